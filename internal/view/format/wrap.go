package format

import (
	"strings"
	"unicode/utf8"
)

// ConsoleWidth is the number of columns that results on the console use.
const ConsoleWidth = 80

// Lines breaks text into lines of at most width characters. A longer word gets its own line.
func Lines(text string, width int) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		last := len(lines) - 1
		if last >= 0 && utf8.RuneCountInString(lines[last])+1+utf8.RuneCountInString(word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// Wrap returns the paragraphs as indented lines that fit the console.
func Wrap(indent string, paragraphs ...string) string {
	var b strings.Builder
	for _, text := range paragraphs {
		for _, line := range Lines(text, ConsoleWidth-len(indent)) {
			b.WriteString(indent + line + "\n")
		}
	}
	return b.String()
}
