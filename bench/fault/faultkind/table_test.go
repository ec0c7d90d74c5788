package faultkind

import (
	"os"
	"strings"
	"testing"
)

// Reports build sentences from the descriptive fields of each fault kind, so these fields must not be empty.
func TestEveryFaultKindHasAllDescriptions(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range append(table[:len(table):len(table)], leaderStop) {
		if k.Name == "" || seen[k.Name] || k.Does == "" || k.Order == "" || k.Election == "" {
			t.Errorf("fault kind %q: got %+v, want a unique Name and non-empty description fields (Does, Order and Election)",
				k.Name, k)
		}
		seen[k.Name] = true
	}
}

func TestReferencePageDescribesEveryKind(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/faults.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range table {
		if row := "| `" + k.Name + "` | " + k.Does + " |"; !strings.Contains(string(page), row) {
			t.Errorf("docs/reference/faults.md has no row that begins with %q", row)
		}
	}
}
