// Package helptext wraps the parts of a command's help to the width of the console: paragraphs, examples and tables.
//
// Paragraphs are filled, so their line breaks in the source do not matter. An indented paragraph keeps its line breaks.
// In it, two or more spaces begin a second column, which wraps within itself. A long command line is continued with
// backslashes, so that it can still be pasted into a shell.
package helptext
