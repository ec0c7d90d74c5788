// Package report presents the result of package ab: as text for a terminal, and as a directory of files.
//
//	ab.json          the [Report]
//	rounds.json      every block, round and turn; [ReadRounds] reads it
//	summary.md       for a job summary or a pull-request comment
//	junit.xml        one test case per metric
//	flamegraph.html  with base.pprof and new.pprof, if the builds were profiled
//
// The terminal and Markdown reports share their wording. Both state the outcome and its limitations.
//
// The flame graph shows the difference between two CPU profiles, as a self-contained page without scripts. Its times
// are per operation, so the builds are comparable even if their throughput differs. A frame is colored only if its
// change exceeds the sampling error, assuming Poisson-distributed sample counts.
package report
