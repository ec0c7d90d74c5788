// Package format formats numbers and names, and builds tables. It is used by all reports and charts, by the
// cross-system comparison and by the commands ab, probe and advise.
//
//	numbers.go  durations, rates, sizes and counts as text
//	words.go    plurals, lists and labels
//	cells.go    tables and their cells
//
// Define new formats in this package instead of in the calling code.
package format
