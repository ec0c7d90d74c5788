// Package systemfile reads system files, which describe a replicated server in YAML: how to start its nodes, how to
// write and read a key, and how to find the leader.
//
//	name or path ──► Load ──► File ──Product(vars)──────────► product.Product, for servers that raftmark starts
//	                               ──Attach(vars, targets)──► product.Cluster, for servers that already run
//	                               ──AttachMetrics(targets)─► scrape.Source, for a diagnosis of such servers
//	                               ──Calibrate──────────────► the driver's own latency and rate limit
//
// docs/reference/system-files.md describes the format. Package expr evaluates its placeholders and conditions, and
// package driver sends its requests. The built-in system files are in the directory "builtin".
//
// [Schema] does not use invopop/jsonschema, which links a second YAML library, and would still need our rules for
// descriptions, bounds, commands and variables.
//
// # Invariants
//
//  1. Load runs no command, and reads no file other than the system file.
//  2. A failed write counts as not applied only if it was never sent, or if the reply to the write itself meets the
//     condition "definite" or "permanent".
//  3. A failed reply means "no such key" only if it is an HTTP 404, or if "missing" tests its status or error.
//  4. The password and the captured values appear neither in [File.Text], nor in an error.
package systemfile
