// Package validity decides what the findings of an arm mean for its verdict.
//
//	measurement ──findings, with the default severity of their codes──► Judge ──► findings of the summary
//
// Code that measures reports what it saw, and does not change a severity. [Judge] applies [Rules] in order, and is a
// pure function. The same rules decide whether a run is repeated; see [Broken]. The table of exceptions in
// docs/reference/findings.md is generated from them.
//
// The verdict of a saturation search on one attempt, and the parser of earlier results, are not part of it.
//
// # Overload and send lag
//
// Saturated nodes can make a generator on the same host late. That is only a warning if the missing work, in seconds of
// the schedule, is over four times the maximum send lag, and was not just a burst after a stall. Within twice that lag,
// a stall of the generator can explain it, and the measurement is invalid.
package validity
