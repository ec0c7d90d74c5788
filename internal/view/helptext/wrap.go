package helptext

import (
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/internal/view/format"
)

const (
	// Indent is the margin of the text below a heading.
	Indent = "  "
	// gap separates two columns.
	gap = "  "
	// continuation is the further indentation of the lines that continue a command.
	continuation = "    "
)

// Row is a line of a table with two columns.
type Row struct{ Name, Text string }

// Table returns indented rows, whose texts wrap in the second column. width is that of the first column.
func Table(rows []Row, width int) string {
	var b strings.Builder
	margin := Indent + strings.Repeat(" ", width) + gap
	for _, r := range rows {
		if len(r.Name) > width || r.Text == "" {
			b.WriteString(Indent + r.Name + "\n" + format.Hang(margin, margin, r.Text))
			continue
		}

		first := Indent + r.Name
		b.WriteString(format.Hang(first+margin[len(first):], margin, r.Text))
	}
	return b.String()
}

// SplitLead divides a text into its first paragraph and the rest. Indented paragraphs stay with the first one.
func SplitLead(text string) (lead, rest []string) {
	if text = strings.TrimSpace(text); text == "" {
		return nil, nil
	}

	paragraphs := strings.Split(text, "\n\n")
	end := 1
	for end < len(paragraphs) && isIndented(paragraphs[end]) {
		end++
	}
	return paragraphs[:end], paragraphs[end:]
}

func isIndented(text string) bool {
	return strings.HasPrefix(text, " ") || strings.HasPrefix(text, "\t")
}

// Fill wraps paragraphs, and begins each line with margin. A line that begins with the program's name is a command.
func Fill(margin string, paragraphs []string, program string) string {
	var filled []string
	for _, paragraph := range paragraphs {
		if !isIndented(paragraph) {
			filled = append(filled, format.Wrap(margin, paragraph))
			continue
		}

		var b strings.Builder
		for line := range strings.SplitSeq(paragraph, "\n") {
			b.WriteString(indentedLine(margin+strings.ReplaceAll(line, "\t", Indent), program))
		}
		filled = append(filled, b.String())
	}
	return strings.Join(filled, "\n")
}

// indentedLine wraps a line of an indented paragraph.
func indentedLine(line, program string) string {
	text := strings.TrimLeft(line, " ")
	margin := line[:len(line)-len(text)]

	if _, second, ok := strings.Cut(text, gap); ok {
		second = strings.TrimLeft(second, " ")
		first := line[:len(line)-len(second)]
		return format.Hang(first, strings.Repeat(" ", utf8.RuneCountInString(first)), second)
	}
	if strings.HasPrefix(text, program+" ") {
		return commandLine(margin, text)
	}
	return format.Hang(margin, margin, text)
}

// Examples wraps commands, one per line, and the comments between them.
func Examples(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if comment, ok := strings.CutPrefix(line, "# "); ok {
			b.WriteString(format.Wrap(Indent+"# ", comment))
		} else if line == "" {
			b.WriteString("\n")
		} else {
			b.WriteString(commandLine(Indent, line))
		}
	}
	return b.String()
}

// commandLine continues a command with backslashes if it is too long.
func commandLine(margin, command string) string {
	const backslash = ` \`
	var b strings.Builder
	parts := unbreakable(command)
	line := margin + parts[0]
	for i, part := range parts[1:] {
		width := utf8.RuneCountInString(line + " " + part)
		if isLast := i == len(parts)-2; !isLast {
			width += len(backslash)
		}

		if width <= format.ConsoleWidth {
			line += " " + part
			continue
		}
		b.WriteString(line + backslash + "\n")
		line = margin + continuation + part
	}
	return b.String() + line + "\n"
}

// unbreakable splits a command at the spaces where it can be continued: outside quotes, parentheses and comments, and
// not between a flag and its value.
func unbreakable(command string) (parts []string) {
	var quote rune
	start := 0
	word := 0 // the start of the current word
	for i, r := range command {
		switch {
		case quote != 0:
			if r == quote {
				quote = 0
			}
		case r == '\'' || r == '"':
			quote = r
		case r == '(':
			quote = ')'
		case r == '#' && i == word:
			return append(parts, command[start:])
		case r == ' ':
			beforeValue := command[word] == '-' && !strings.HasPrefix(command[i+1:], "-")
			word = i + 1
			if !beforeValue {
				parts = append(parts, command[start:i])
				start = word
			}
		}
	}
	return append(parts, command[start:])
}
