// Package result reads and writes result directories. A result directory holds everything that a benchmark measured,
// and is the only input of a report. An arm is one configuration under test, a run is one repetition of an arm, and a
// trial is one injected fault.
//
//	bench ──► Writer ──► DIR/manifest.json  scenario.yaml  calibration.json
//	                         trials.csv  timeline.csv  stages.csv  events.jsonl  ops.csv.gz
//	                         intervals.hlog  response-ARM.hgrm  service-ARM.hgrm
//	                         exchange.csv  saturation.csv           depending on the scenario
//	                         summary.json  summary.csv  benchfmt.txt  ci-smaller-is-better.json  ci-bigger-is-better.json
//	                         history/runN-ARM.csv.gz  history/logs.csv       ──► raftmark check
//	                         SHA256SUMS                    ──► Open ──► Result ──► reports
//
// An election study has elections.json, elections.csv and elections-steady.csv instead of the per-operation and
// per-trial files; see [Result.Elections].
//
// # Writing
//
//  1. Write methods may be called repeatedly; the last call wins. Each replaces its file atomically (write, fsync,
//     rename).
//  2. Call WriteSummary after WriteManifest and WriteTrials, because summary.csv and benchfmt.txt include their data.
//     WriteCI writes the two files for CI actions, from the [Table] that package analysis computes.
//  3. Finish an OpsWriter or IntervalsWriter with Close or Abort. Its file appears at Close.
//  4. Close the Writer last. It writes SHA256SUMS; a directory without that file is still readable.
//  5. A Writer is not safe for concurrent use.
//
// # Reading
//
// [Open] guarantees:
//
//  1. manifest.json and summary.json exist, and their schemas have a known major version.
//  2. Each file in SHA256SUMS is unchanged. A CSV file ends with a newline and has every required column. Columns are
//     found by name, and unknown ones are ignored.
//  3. Every record and finding belongs to an arm of the summary. The number of trials agrees with the summary, except
//     in a provisional result (Manifest.Interrupted without Finished), whose verdict is never ok. The timeline bins of
//     an arm are ordered and do not overlap.
//  4. Quantiles are finite and ordered.
//
// A violation is a [*FileError] with the file, line and field. The rows of ops.csv.gz are validated as they are read.
// Other files may be missing if the summary does not refer to their content; Result.Missing lists them. A published
// result may omit files and compress others; see [ReadFile].
//
// The benchmark decides whether a measurement is valid, and records the reasons as a list of [Finding].
//
// # Corrections of earlier results
//
// If a result with reads and writes has no read_response_us, raftmark derives the split from intervals.hlog when it
// opens the result. This covers the steady phases and the fractions of the knee, each without up to 250 ms at either
// end.
//
// If trials.csv has no read_outage_ms, a successful read may have ended its outages. raftmark corrects such an outage
// when it opens the result, if that adds more than 10 ms and the arm has a stored successful read. The files do not
// change. For a fault without commit_us, it takes the longest gap between acknowledged writes in ops.csv.gz (warning
// outage-corrected). Otherwise it takes first_write_us − last_ack_us (outage-corrected-bound), or ends the outage at
// end_us if no write did. These last two are lower bounds, which pass no upper limit.
//
// If trials.csv has no normal_ms, every gap of a trial counted as an outage. The stored values stay, and the methods of
// [Trial] say which of them are only upper bounds.
package result
