package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// FuzzScenario checks that Parse does not panic on arbitrary text, and that an accepted scenario survives a round trip.
func FuzzScenario(f *testing.F) {
	files, err := filepath.Glob("../scenarios/*.yaml")
	if err != nil || len(files) == 0 {
		f.Fatalf("found %d scenario files with error %v, want at least one", len(files), err)
	}

	invalidFiles, err := filepath.Glob(filepath.Join("testdata", "bad", "*.yaml"))
	if err != nil {
		f.Fatal(err)
	}

	for _, name := range append(files, invalidFiles...) {
		text, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}

	f.Add([]byte("name: &a [*a]\n"))
	f.Add([]byte("matrix: {? {} : - }\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := Parse("f.yaml", text)
		if err != nil {
			return
		}
		encoded, err := Marshal(s)
		if err != nil {
			t.Fatalf("%+v cannot be encoded: %v", s, err)
		}
		reparsed, err := Parse("f.yaml", encoded)
		if err != nil || !reflect.DeepEqual(reparsed, s) {
			t.Errorf("%+v changed in a round trip: got %+v and error %v after parsing\n%s", s, reparsed, err, encoded)
		}
	})
}
