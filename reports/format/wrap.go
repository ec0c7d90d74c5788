package format

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// ConsoleWidth is the number of columns that results on the console use.
const ConsoleWidth = 80

// Lines breaks text into lines of at most width characters. A longer word gets its own line.
func Lines(text string, width int) (lines []string) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return unicode.IsSpace(r) && r != '\u00a0' }) {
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
		b.WriteString(Hang(indent, indent, text))
	}
	return b.String()
}

// Hang returns a paragraph as lines that fit the console. The first line starts with first, and the others with indent.
func Hang(first, indent, text string) string {
	if text != "" && !strings.ContainsFunc(text, unicode.IsControl) && utf8.RuneCountInString(first+text) <= ConsoleWidth {
		return first + text + "\n"
	}
	var b strings.Builder
	for _, line := range Lines(text, ConsoleWidth-max(utf8.RuneCountInString(first), len(indent))) {
		b.WriteString(first + line + "\n")
		first = indent
	}
	return b.String()
}

// Unruled returns the text of a table without the rules below its headers.
func Unruled(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if line == "\n" || strings.Trim(line, "- \n") != "" {
			b.WriteString(line)
		}
	}
	return b.String()
}

// Printable strips control characters, so that a label cannot inject terminal escapes.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}
