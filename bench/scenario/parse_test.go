package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// Arm names consist of the values of the axes, and compare matches the arms of different releases by name.
func TestUnquotedValuesOfAxesHaveOneSpelling(t *testing.T) {
	s, _, err := decodeScenario(Default(), []byte(`axes:
  link.loss: [0.0, 0.010, 1e-3, "0.10"]
  rate: [1_000]
  client_tls: [True]
  machine: [mem, null]
  vars.release: [3.10, 0644, 1_000]
`))
	want := map[string][]string{
		"link.loss":    {"0", "0.01", "1e-3", "0.10"},
		"rate":         {"1000"},
		"client_tls":   {"true"},
		"machine":      {"mem", "null"},
		"vars.release": {"3.10", "0644", "1000"},
	}
	if err != nil || !reflect.DeepEqual(s.Axes, want) {
		t.Errorf("got %v and error %v, want %v", s.Axes, err, want)
	}
}

// An earlier release continues a study only if the text of its scenarios is unchanged.
func TestStoredScenarioIsEncodedUnchanged(t *testing.T) {
	stored, err := os.ReadFile(filepath.Join("testdata", "stored.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	s, _, err := decodeScenario(Default(), stored)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := Marshal(s); err != nil || !bytes.Equal(got, stored) {
		t.Errorf("got error %v and\n%s\nwant\n%s", err, got, stored)
	}
}
