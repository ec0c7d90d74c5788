package quantity

import (
	"strings"
	"time"
)

// Duration is like [time.ParseDuration], but also accepts the units min and d, and spaces: "2 min 30 s", "1d12h".
func Duration(text string) (d time.Duration, ok bool) {
	words := strings.Fields(text)
	const number = "0123456789."
	for i := 1; i < len(words); i++ {
		if strings.TrimRight(words[i-1], number) != words[i-1] && strings.TrimLeft(words[i], number) != words[i] {
			return 0, false // "1 5s" is not 15s
		}
	}

	text = strings.ReplaceAll(strings.Join(words, ""), "min", "m")
	days, rest, hasDays := strings.Cut(text, "d")
	if !hasDays {
		d, err := time.ParseDuration(text)
		return d, err == nil
	}
	if strings.Trim(days, number) != "" || strings.ContainsAny(rest, "+-") {
		return 0, false
	}

	d, err := time.ParseDuration(strings.Repeat(days+"h", 24) + rest)
	return d, err == nil
}
