// Package contract checks that the commands still produce every name that a release produced: parts, arms, metrics,
// files, columns and the values of findings.
//
//	a release's program and source ──TestRecord──► testdata/COMMIT.txt ──┐
//	                                               testdata/retired.txt ─┴─► Check ◄── the output of a current test
//
// Each line of COMMIT.txt is "subject: name". A file lists only what the other releases lack, and is never edited.
// retired.txt has regular expressions for the lines that were retired, each below the reason and the replacement.
//
//	subject          recorded from                                   checked in
//	plan             the built-in scenarios, and the overview        cmd/raftmark
//	run KIND         a toy run of bench or ab                        the end-to-end tests of bench and cmd/raftmark
//	published NAME   exports and charts of a published result        reports, with reports/testdata/releases
//	raw data         charts that need every operation or run         reports, with a complete stored result
//	findings         the source, because most findings are rare      this package
//
// A toy run can be invalid on a slow host, and then exports no metrics. Metric names therefore come from the published
// results, which each release exports and renders again. No check measures anything itself.
//
// To record a release, add it to stored.All, copy its published results to reports/testdata/releases (see
// docs/how-to/release.md), and run this in a Git checkout:
//
//	RAFTMARK_RECORD=/path/of/raftmark RAFTMARK_RECORD_AS=COMMIT go test -run TestRecord ./internal/testkit/contract
package contract
