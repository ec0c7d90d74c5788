package version

import "testing"

func FuzzParse(f *testing.F) {
	for _, want := range []Build{
		{Version: unknown, Go: "go1.26.8"},
		{Version: "v0.1.0", Commit: "v0.1.0", Go: "go1.26.8 X:nodwarf5"},
		{Version: "v0.0.0-20270102110200-abcdef012345+dirty", Commit: "abcdef0123456789", Dirty: true, Go: "go1.26.8"},
	} {
		output := "a wrapper's line\nraftmark " + want.String() + "\n"
		if got, _ := Parse(output); got != want {
			f.Errorf("got %+v, want %+v", got, want)
		}
		f.Add(output)
	}

	f.Fuzz(func(t *testing.T, output string) {
		if got, ok := Parse(output); ok != (got.Version != "") {
			t.Errorf("got %+v and ok = %v, want a version exactly if ok", got, ok)
		}
	})
}
