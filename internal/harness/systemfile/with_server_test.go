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
		// The programs include that of server_version.
		if p, err := file.Product(nil); err != nil || !slices.Equal(p.Programs, []string{want}) {
			t.Errorf("got %v, %v; want %s", p.Programs, err, want)
		}
	}
}
