package access

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// secretLengthMin excludes single words, and the guessable end of wrapped base64 text.
	secretLengthMin = 16
	// distinctMin excludes rulers. Random hex text of secretLengthMin characters misses it once in two million times.
	distinctMin = 5
)

var errNoSecret = fmt.Errorf("no secret: want a line of %d or more random characters without spaces that begins "+
	"with a letter or a digit; create one with: openssl rand -hex 32", secretLengthMin)

// line is a line of a [Source] that is not blank, without the white space at its ends.
type line struct {
	number int
	text   string
}

func splitLines(text string) []line {
	var lines []line
	for i, content := range strings.Split(text, "\n") {
		if content = strings.TrimSpace(content); content != "" {
			lines = append(lines, line{i + 1, content})
		}
	}
	return lines
}

// isSecret is the only definition of a secret. It needs no list of comment styles, because a comment either has
// several words or begins with punctuation.
func (l line) isSecret() bool {
	characters := []rune(l.text)
	separates := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }
	if len(characters) < secretLengthMin || slices.ContainsFunc(characters, separates) {
		return false
	}

	slices.Sort(characters)
	if len(slices.Compact(characters)) < distinctMin {
		return false
	}
	return l.beginsAlphanumeric() || isGeneratedBase64(l.text)
}

func (l line) beginsAlphanumeric() bool {
	first, _ := utf8.DecodeRuneInString(l.text)
	return unicode.IsLetter(first) || unicode.IsDigit(first)
}

// isGeneratedBase64 admits the random base64 texts that begin with "+" or "/". A path can be valid base64 too, but
// rarely has a digit. "//" begins only one random text in 4,096, and any number of comments.
func isGeneratedBase64(text string) bool {
	_, err := base64.StdEncoding.DecodeString(text)
	return err == nil && strings.ContainsAny(text, "0123456789=") && !strings.HasPrefix(text, "//")
}
