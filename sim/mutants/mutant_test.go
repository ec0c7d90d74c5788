package mutants

import (
	"path/filepath"
	"testing"
)

// root is the repository root, relative to this directory.
const root = "../.."

// A mutant is a deliberate bug, given as text edits to the source. The edits must match the current source, so a change
// to the code has to update the affected mutants.
func TestEveryMutantApplies(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}

	names := map[string]bool{}
	for _, m := range all {
		if names[m.Name] || m.Rule == "" || len(m.Edits) == 0 {
			t.Errorf("mutant %q has a duplicate name, no rule or no edits", m.Name)
		}
		names[m.Name] = true
		if _, err := m.Apply(root); err != nil {
			t.Error(err)
		}
	}

	if len(all) < 40 {
		t.Errorf("got %d mutants, want at least 40", len(all))
	}
	if _, err := (Mutant{Name: "lost", Edits: []Edit{{"raft/core.go", "no such text", ""}}}).Apply(root); err == nil {
		t.Errorf("applied a mutant whose text does not occur in %s", filepath.Join(root, "raft/core.go"))
	}
}
