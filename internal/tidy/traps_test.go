package tidy

import (
	"bytes"
	"fmt"
	"regexp"
	"testing"
)

// trapRow matches a row of the table of traps (known mistakes of benchmark tools) in docs/explanation/testing.md. It
// captures the trap's ID and the column that lists its tests.
var trapRow = regexp.MustCompile(`(?m)^\| (T\d+) \|[^|]*\|([^|]*)\|$`)

// TestEveryKnownBenchmarkMistakeHasATest checks that each row of that table names at least one test. checkMentions
// checks that the named tests exist.
func TestEveryKnownBenchmarkMistakeHasATest(t *testing.T) {
	const page, traps = "docs/explanation/testing.md", 13
	tests := map[string]int{}
	for _, text := range repository(t).Texts {
		if text.Path != page {
			continue
		}
		for _, row := range trapRow.FindAllSubmatch(text.Src, -1) {
			tests[string(row[1])] = len(testMention.FindAll(bytes.TrimSpace(row[2]), -1))
		}
	}
	for n := 1; n <= traps; n++ {
		if name := fmt.Sprintf("T%d", n); tests[name] == 0 {
			t.Errorf("%s: the row of trap %s lists no test", page, name)
		}
	}
	if len(tests) != traps {
		t.Errorf("%s: got %d rows of traps, want %d", page, len(tests), traps)
	}
}
