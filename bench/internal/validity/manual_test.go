package validity

import (
	"flag"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the table of rules in the manual")

func TestRulesAreDocumented(t *testing.T) {
	const page, begin, end = "../../../docs/reference/findings.md", "<!-- rules -->\n", "<!-- /rules -->"
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want := "| rule | effect |\n| --- | --- |\n"
	for _, rule := range Rules() {
		want += "| " + rule.Name + " | " + rule.Text + " |\n"
	}
	head, rest, _ := strings.Cut(string(data), begin)
	got, tail, found := strings.Cut(rest, end)
	if found && *update {
		if err := os.WriteFile(page, []byte(head+begin+want+end+tail), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != want {
		t.Errorf("the table of rules in %s is out of date: run make golden", page)
	}
}
