package format

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftmark/raftmark/transport/transportkind"
)

// word matches one word. File names, paths, key=value pairs and a setting "transport: tls" count as single words.
var word = regexp.MustCompile(`(?:transport: )?[\pL\d][\pL\d_./=-]*`)

// commonStack matches the stacks that cannot be mistaken for a path.
var commonStack = regexp.MustCompile(`^[a-z][a-z\d]*(/(bbr|cubic|reno|fec|datagrams|rto=[\d.]+\pL+))*$`)

// Stack returns the label of a transport with its tuning, such as "QUIC" or "TLS/BBR/rto=10ms". It returns any other
// text unchanged.
func Stack(name string) string {
	parts := strings.Split(name, "/")
	label := transportkind.Named(parts[0]).Label
	if label == "" {
		return name
	}

	parts[0] = label
	for i, part := range parts {
		if part == "bbr" || part == "cubic" || part == "fec" {
			parts[i] = strings.ToUpper(part)
		}
	}
	return strings.Join(parts, "/")
}

// Words replaces the names of transports and stacks in text with their labels, such as "TCP" and "QUIC/FEC".
func Words(text string) string {
	return word.ReplaceAllStringFunc(text, func(found string) string {
		name := strings.TrimRight(found, "./-")
		if commonStack.MatchString(name) {
			return Stack(name) + found[len(name):]
		}
		return found
	})
}

// Arm formats the label of a benchmark configuration for display, such as "TCP" or "no disconnect hints".
func Arm(label string) string {
	if name, ok := strings.CutSuffix(label, " false"); ok && !strings.Contains(name, ",") {
		return "no " + name
	}
	if !strings.Contains(label, ",") {
		label = strings.TrimSuffix(label, " true")
	}
	return Words(label)
}

// Titled capitalizes the first letter.
func Titled(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + text[size:]
}

// ListMax is the maximum number of items that a sentence lists.
const ListMax = 3

// Listed joins words as "a, b and c".
func Listed(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " and " + words[len(words)-1]
}

// Named joins the words like [Listed]. If there are more than ListMax, it returns a count instead, such as "5 arms".
func Named(words []string, noun string) string {
	if len(words) > ListMax {
		return Plural(len(words), noun)
	}
	return Listed(words)
}

// Plural formats a count with its noun, as in "1 run" or "3 runs".
func Plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return Grouped(int64(n)) + " " + noun
}

// Span joins two quantities and writes a shared unit once: "146 to 534 ms". Equal quantities are written once.
func Span(from, join, to string) string {
	if from == to {
		return to
	}
	if number, unit, ok := strings.Cut(from, " "); ok && strings.HasSuffix(to, " "+unit) {
		from = number
	}
	return from + join + to
}

// Distinct returns the non-empty strings in order, with duplicates removed.
func Distinct(texts ...string) (kept []string) {
	for _, text := range texts {
		if text != "" && !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}

// DistinctOf maps each item to a string and applies [Distinct].
func DistinctOf[T any](items []T, text func(T) string) []string {
	var texts []string
	for _, item := range items {
		texts = append(texts, text(item))
	}
	return Distinct(texts...)
}

// Slug converts a name to a string that is safe in a file name.
func Slug(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= '0' && r <= '9', r == '-':
			return r
		case r >= 'A' && r <= 'Z':
			return r - 'A' + 'a'
		default:
			return '-'
		}
	}, name)
}
