package benchtest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// Documented checks that a violated validity condition produced exactly one message, and that the given documentation
// page lists that message in a table row.
func Documented(t *testing.T, page, name, broken string, verdict any, messages []string) {
	t.Helper()
	if len(messages) != 1 {
		t.Errorf("%s: %q; want one reason", name, messages)
		return
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	row := fmt.Sprintf("| %s | %s | %s | %s |\n", name, broken, verdict, strings.TrimPrefix(messages[0], "run 1: "))
	if !strings.Contains(string(text), row) {
		t.Errorf("%s has no row\n%s", page, row)
	}
}

// Lines returns the findings as they appear in an arm's validity list.
func Lines(findings []result.Finding) (lines []string) {
	for _, f := range findings {
		lines = append(lines, f.Line())
	}
	return lines
}

// Text returns the findings, one per line.
func Text(findings []result.Finding) string { return strings.Join(Lines(findings), "\n") }

// Count returns the number of findings with the given severity.
func Count(findings []result.Finding, severity result.Severity) (n int) {
	for _, f := range findings {
		if f.Severity == severity {
			n++
		}
	}
	return n
}
