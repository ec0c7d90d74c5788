package readable

import (
	"regexp"
	"strings"
)

// word matches one word. File names, paths and key=value pairs count as single words.
var word = regexp.MustCompile(`[\pL\d][\pL\d_./=-]*`)

// Words converts the transport names in text to upper case.
func Words(text string) string {
	return word.ReplaceAllStringFunc(text, func(found string) string {
		if name := strings.TrimRight(found, "./-"); name == "tcp" || name == "tls" || name == "quic" {
			return strings.ToUpper(found)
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
