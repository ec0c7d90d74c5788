// Package format formats numbers and names, and builds tables. It is used by all reports and charts, by the
// cross-system comparison and by the commands ab, probe and advise.
//
//	numbers.go  durations, rates, sizes and counts as text
//	words.go    plurals, lists and labels
//	cells.go    tables and their cells
//	wrap.go     paragraphs for the console
//
// Define new formats in this package instead of in the calling code.
//
// Paragraphs are not wrapped by go-pretty, which pads lines with spaces, and breaks paths and numbers in the middle.
package format
