package systemfile

import (
	"slices"
	"testing"
)

func TestWithServerReplacesTheProgramInACopy(t *testing.T) {
	f, err := Load("etcd")
	if err != nil {
		t.Fatal(err)
	}
	other, err := f.WithServer(nil, "/builds/new")
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[*File]string{f: "etcd", other: "/builds/new"} {
		// The server_version command must use the same executable, so Programs has only one entry.
		if p, err := file.Product(nil); err != nil || !slices.Equal(p.Programs, []string{want}) {
			t.Errorf("got programs %v and error %v, want only %s", p.Programs, err, want)
		}
	}
}
