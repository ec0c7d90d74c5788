// Package faultkind is the table of fault kinds. A row gives a kind's traits, the abilities that it needs from the
// system under test, and its wording in reports.
//
// The benchmark and the reports both read the table, and the package imports neither. To add a kind, add a row here,
// its injection in package fault, and a row in docs/reference/faults.md.
package faultkind
