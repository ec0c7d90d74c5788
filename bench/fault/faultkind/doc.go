// Package faultkind defines the kinds of faults that the benchmark can inject. Each row of its table lists a kind's
// traits, the capabilities that it needs from the system under test, and its description in reports.
//
// Both the benchmark and the reports read the table, so this package imports neither. To add a kind, add a row here,
// implement its injection in package fault, and document it in docs/reference/faults.md.
package faultkind
