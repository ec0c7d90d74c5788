// Package claims checks the numbers that a Markdown file quotes against stored results.
//
// A claim is the text between two HTML comments, which the rendered page does not show. A file first names its sources,
// with paths relative to the file. A name can also refer to a part of another source:
//
//	<!-- claims:
//	run = results/20260102T150405Z-standard
//	tcp = run.arms[transport=tcp]
//	-->
//
// An inline claim has one value:
//
//	takes <!-- claim: tcp.steady.response_us.p99 us -->1.93 ms<!-- /claim --> at the 99th percentile
//
// A multi-line claim has a template, for example for a table:
//
//	<!-- claim:
//	| transport | p50 | p99 |
//	| --- | --- | --- |
//	| tcp | {tcp.steady.response_us.p50 us} | {tcp.steady.response_us.p99 us} |
//	-->
//	| transport | p50 | p99 |
//	| --- | --- | --- |
//	| tcp | 862 µs | 1.93 ms |
//	<!-- /claim -->
//
// A template line can be repeated for each value of a variable:
//
//	$n in 1 64 1024: | $n | {tcp.closed[proposers=$n].per_s comma} | {tcp.closed[proposers=$n].p99_us us} |
//
// Templates can also live in a separate file:
//
//	<!-- claim: figures.txt#outages -->
//	...
//	<!-- /claim -->
//
// That file begins with its sources, one per line, with paths relative to itself. Each template follows its name in
// brackets, such as [outages].
//
// An expression is one or more values joined by + - * /, evaluated from left to right, followed by a format. A value is
// a number, or a path that begins with a source's name. A path can contain:
//
//   - the fields of summary.json; the prefixes manifest and elections select the fields of manifest.json and
//     elections.json;
//   - table, the table of results, which has the values and ratios that reports show;
//   - trials, timeline, stages, exchange, election_trials or election_hours, which list the rows of that CSV file;
//   - list[NAME], the element with that name or kind, or list[a=b,c>1], a filter (quote values that contain a comma);
//   - the aggregates list.count, list.sum(field), list.min(field), list.max(field) and list.median(field);
//   - an aggregate of the difference between two fields, such as list.max(a-b);
//   - report[TITLE], a section of the result's published report, or report[facts], the text above its sections;
//   - dir, the result's path as written in the file.
//
// A source may also be one CSV file, such as the data of a chart. Its name then refers to the list of its rows.
//
// Formats: us and ms (a duration, three digits), count (groups with thin spaces), comma (98,346), commit (12
// characters), date (2006-01-02), or one verb of package fmt, such as %.1f. Text and integers need no format.
//
// These are errors:
//
//  1. A source that is corrupt, has an unknown schema, or is not a result (see package result).
//  2. A value that is null because its sample was too small, or -1 because it was not observed.
//  3. A path that matches no element, or several where one is expected.
//  4. A section of a report that does not match the SHA256SUMS of its site (see package site).
//  5. A comment that resembles a marker but is not a valid one. Fenced code is ignored.
//
// Claims about an invalid, unsafe or interrupted result are mismatches, unless "(invalid)" follows the source's path.
// Marking a valid result as "(invalid)" is an error.
package claims
