package readable

import (
	"regexp"
	"strings"
)

// word matches a word. A file name, a path, or a key with its value is one word.
var word = regexp.MustCompile(`[\pL\d][\pL\d_./=-]*`)

// Words capitalizes the names of transports in a text.
func Words(text string) string {
	return word.ReplaceAllStringFunc(text, func(found string) string {
		if name := strings.TrimRight(found, "./-"); name == "tcp" || name == "tls" || name == "quic" {
			return strings.ToUpper(found)
		}
		return found
	})
}

// Arm returns an arm's label as a page shows it: "TCP", "disconnect hints" or "no disconnect hints".
func Arm(label string) string {
	if name, ok := strings.CutSuffix(label, " false"); ok && !strings.Contains(name, ",") {
		return "no " + name
	}
	if !strings.Contains(label, ",") {
		label = strings.TrimSuffix(label, " true")
	}
	return Words(label)
}
