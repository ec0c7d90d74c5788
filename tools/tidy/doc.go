// Package tidy checks the source tree against the project's rules: allowed imports, size limits, the location of
// package comments, banned names and constructs, and references in the documentation.
//
//	fs.FS ──► Load ──► Tree ──► each Rule ──► []Violation (file:line, problem, reason)
//
// A table in law_test.go encodes the dependency rules of docs/architecture.md. Each row names packages, the
// imports that they must not have, and the reason, which is printed with a violation. Every other rule is a small
// function.
//
// The package contains only tests, so run it with `go test ./tools/tidy`. Each rule must have a fixture in
// testdata/<rule>.txtar: a small tree that breaks the rule, and the expected violations.
//
// The checks read the sources on disk, whether committed or not, and fix nothing. They skip generated output and nested
// modules, except in the search for banned words.
package tidy
