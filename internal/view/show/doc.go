// Package show formats numbers and names, and builds tables, for all reports, the league, ab, probe and advise.
//
//	numbers.go  durations, rates, sizes and counts as text
//	words.go    plurals, lists and labels
//	cells.go    tables and their cells
//
// The default number formats are exported by reports/table: Duration, Significant and Count. Add a new format here, not
// to its caller.
package show
