// Package expr implements the placeholders and conditions of system files.
//
//	t, err := expr.ParseTemplate(`--peers {{each ","}}{{peer}}{{end}}`, known)
//	words, err := t.Words(scope)
//
//	e, err := expr.Parse(`json.leader == node and status == 200`, known)
//	leads, err := e.True(scope)
//
// docs/reference/system-files.md describes the syntax. The package does not use text/template, because a command must
// be split into arguments before values are inserted, and a misspelled name must be an error in every branch.
//
// # Invariants
//
//  1. An inserted value never adds, splits or joins arguments, and a shell never interprets it.
//  2. Evaluation terminates: the only loop is over the nodes, and loops do not nest. The output is bounded.
package expr
