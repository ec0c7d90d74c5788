// Package validity decides what the findings of an arm mean for its verdict.
//
//	measurement ──findings, with the default severity of their codes──► Judge ──► findings of the summary
//
// Code that measures reports what it saw, and does not change a severity. [Judge] applies [Rules] in order, and is a
// pure function. The same rules decide whether a run is repeated; see [Broken]. The table of exceptions in
// docs/reference/findings.md is generated from them.
//
// The verdict of a saturation search on one attempt, and the parser of earlier results, are not part of it.
package validity
