package shell

import (
	"regexp"
	"strings"
)

// plain matches words that need no quoting.
var plain = regexp.MustCompile(`^[A-Za-z0-9_.:/@%+-]+$`)

// Quote joins words into a POSIX shell command line. It quotes only the words that need it, so that plain words can be
// embedded in an already quoted command.
func Quote(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = word
		if !plain.MatchString(word) {
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}
