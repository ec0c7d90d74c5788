package systemfile

import (
	"fmt"
	"strings"
	"testing"
)

func TestDisclosure(t *testing.T) {
	const file = "version: 1\nname: mine\nwrite: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\ndisclose: "
	for text, want := range map[string]string{
		"{features: has  watches., tuning: [batches], flush_bytes: 1KiB}": "{has watches [batches] 1024 0}",

		"{flush_bytes: 4096, entry_bytes: 8}": "{ [] 4096 8}",
		"{entry_bytes: -1}":                   "disclose.entry_bytes: -1, want 0 to",
		"{flush_bytes: much}":                 `disclose.flush_bytes: "much", want a size above 0`,
		"{tuning: [a, ' ']}":                  "disclose.tuning[1]: empty",
	} {
		f, err := Parse("mine.yaml", []byte(file+text))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(f.Disclosure())
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}

	for _, name := range Builtin() {
		if must(Load(name))(t).Disclosure().Features == "" {
			t.Errorf("%s does not disclose its features", name)
		}
	}
}
