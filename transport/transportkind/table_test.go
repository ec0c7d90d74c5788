package transportkind

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestRowsAreComplete(t *testing.T) {
	validName := regexp.MustCompile(`^[a-z][a-z0-9]*$`)
	for i, k := range kinds {
		if !validName.MatchString(k.Name) || slices.Index(All(), k.Name) != i {
			t.Errorf("got the name %q, want a unique one that matches %s", k.Name, validName)
		}
		if k.Label == "" || k.Description == "" {
			t.Errorf("%s: got Label %q and Description %q, want both", k.Name, k.Label, k.Description)
		}
		if k.Name != Mem && k.Network != OverTCP && k.Network != OverUDP {
			t.Errorf("%s: got Network %q, want OverTCP or OverUDP", k.Name, k.Network)
		}
	}
}

func TestReferenceListsEveryTransport(t *testing.T) {
	for _, page := range []string{"docs/reference/node-settings.md", "docs/reference/scenarios.md"} {
		text, err := os.ReadFile("../../" + page)
		if err != nil {
			t.Fatal(err)
		}

		for _, name := range All() {
			if !regexp.MustCompile("(?m)^\\| `transport` \\|.*\\b" + name + `\b`).Match(text) {
				t.Errorf("%s: the key transport does not list %s; see CONTRIBUTING.md", page, name)
			}
		}
	}
}

func TestNamesAreListedInProse(t *testing.T) {
	for want, names := range map[string]Names{"": nil, "a": {"a"}, "a or b": {"a", "b"}, "a, b or c": {"a", "b", "c"}} {
		if got := names.Or(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEachSettingNamesItsTransports(t *testing.T) {
	for _, s := range Settings(&Tuning{}) {
		for _, name := range s.Transports {
			if !Named(name).Networked() {
				t.Errorf("Tuning.%s: got the transport %q, want a tag \"only\" with some of %v", s.Field, name, Networked())
			}
		}
	}
}
