package tidy

import (
	"bytes"
	"fmt"
	"regexp"
	"testing"
)

// trapRow matches a row of the table of traps (known mistakes that benchmark tools make) in
// docs/contributing/testing.md. It captures the trap's ID and the column that lists the tests for the trap.
var trapRow = regexp.MustCompile(`(?m)^\| (T\d+) \|[^|]*\|([^|]*)\|$`)

// TestEveryKnownBenchmarkMistakeHasATest checks that each row of the table of traps names at least one test. The
// separate rule checkMentions verifies that the named tests exist.
func TestEveryKnownBenchmarkMistakeHasATest(t *testing.T) {
	const page, trapCount = "docs/contributing/testing.md", 13
	testCountByTrap := map[string]int{}
	for _, text := range repository(t).Texts {
		if text.Path != page {
			continue
		}
		for _, row := range trapRow.FindAllSubmatch(text.Src, -1) {
			testCountByTrap[string(row[1])] = len(testMention.FindAll(bytes.TrimSpace(row[2]), -1))
		}
	}
	for n := 1; n <= trapCount; n++ {
		if name := fmt.Sprintf("T%d", n); testCountByTrap[name] == 0 {
			t.Errorf("%s: the row of trap %s lists no test", page, name)
		}
	}
	if len(testCountByTrap) != trapCount {
		t.Errorf("%s: got %d rows of traps, want %d", page, len(testCountByTrap), trapCount)
	}
}
