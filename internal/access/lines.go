package access

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The minimum lengths of a secret that is not the only one in its file.
const (
	secretBytesMin = 8
	// wrappedEndBytesMin applies to a line that continues the base64 text of the previous line.
	wrappedEndBytesMin = 16
	// slashedSecretBytesMin applies to base64 text that begins like a comment.
	slashedSecretBytesMin = 16
)

// flaw is the reason why a line is not a secret.
type flaw int

const (
	noFlaw flaw = iota
	comment
	tooShort
	wrappedEnd
)

// String implements [fmt.Stringer].
func (f flaw) String() string {
	switch f {
	case comment:
		return "is a comment"
	case tooShort:
		return fmt.Sprintf("has fewer than %d characters", secretBytesMin)
	case wrappedEnd:
		return "is the short end of wrapped base64 text"
	default:
		return "is a secret"
	}
}

// line is a line of a [Source] that is not empty.
type line struct {
	number int
	text   string
	flaw   flaw
}

func (l line) isSecret() bool { return l.flaw == noFlaw }

// parseLines returns lines of which at least one is a secret, or an error.
func parseLines(text string) ([]line, error) {
	var lines []line
	previous := ""
	for i, content := range strings.Split(text, "\n") {
		if content != "" {
			lines = append(lines, line{i + 1, content, flawOf(content, previous)})
		}
		previous = content
	}

	switch {
	case len(lines) == 0:
		return nil, errors.New("0 bytes: want a secret")
	case len(lines) == 1:
		lines[0].flaw = noFlaw
	case !slices.ContainsFunc(lines, line.isSecret): // a short secret needs no file of its own
		first := slices.IndexFunc(lines, func(l line) bool { return l.flaw != comment })
		if first < 0 {
			return nil, fmt.Errorf("all %d lines are comments: want a line with a secret", len(lines))
		}
		lines[first].flaw = noFlaw
	}
	return lines, nil
}

func flawOf(text, previous string) flaw {
	switch {
	case isComment(text):
		return comment
	case len(strings.TrimSpace(text)) < secretBytesMin:
		return tooShort
	case len(text) < wrappedEndBytesMin && continuesBase64(previous, text):
		return wrappedEnd
	default:
		return noFlaw
	}
}

// isComment recognizes the comments of configuration tools, the boundaries of PEM, and rules such as "========".
func isComment(text string) bool {
	text = strings.TrimSpace(text)
	for _, prefix := range []string{"#", ";", "-----"} {
		if strings.HasPrefix(text, prefix) {
			return true
		}
	}
	if strings.HasPrefix(text, "//") && !isBase64Secret(text) {
		return true
	}
	return strings.Trim(text, "-=*_/ ") == ""
}

// isBase64Secret reports whether a tool may have generated the text. One in 4,096 such secrets begins with two slashes.
// Two slashes in front of a padded base64 secret disable it, because they leave an invalid length. In front of a hex
// secret, they may leave a valid one.
func isBase64Secret(text string) bool {
	_, hexErr := hex.DecodeString(strings.TrimPrefix(text, "//"))
	_, err := base64.StdEncoding.DecodeString(text)
	return hexErr != nil && err == nil && len(text) >= slashedSecretBytesMin
}

// continuesBase64 reports whether two lines are one base64 text, as openssl (64 columns) or base64 (76) wraps it.
func continuesBase64(previous, text string) bool {
	if len(previous) != 64 && len(previous) != 76 {
		return false
	}

	_, hexErr := hex.DecodeString(previous) // openssl rand -hex 32 also prints 64 characters
	_, err := base64.StdEncoding.DecodeString(previous + text)
	return hexErr != nil && err == nil
}
