// Package abreport presents the result of package ab: as text for a terminal, and as a directory of files.
//
//	ab.json          the [Report]
//	rounds.json      every block, round and turn; [ReadRounds] reads it
//	summary.md       for a job summary or a pull-request comment
//	junit.xml        one test case per metric
//	flamegraph.html  with base.pprof and new.pprof, if the builds were profiled
//
// The text and the Markdown have the same sentences. They say what was established and what was not.
//
// The flame graph shows the difference between two CPU profiles, as a self-contained page without scripts. Its times
// are per operation, so the two builds may have served different numbers of them. A frame is coloured only if its
// change exceeds the sampling error, which treats sample counts as Poisson variables.
package abreport
