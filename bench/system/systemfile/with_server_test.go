package systemfile

import (
	"slices"
	"testing"
)

func TestWithServerReturnsCopyWithDifferentExecutable(t *testing.T) {
	originalFile, err := Load("etcd")
	if err != nil {
		t.Fatal(err)
	}
	modifiedFile, err := originalFile.WithServer(nil, "/builds/new")
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[*File]string{originalFile: "etcd", modifiedFile: "/builds/new"} {
		// The server_version command must use the same executable, so Programs has only one entry.
		if p, err := file.Product(nil); err != nil || !slices.Equal(p.Programs, []string{want}) {
			t.Errorf("got programs %v and error %v, want only %s", p.Programs, err, want)
		}
	}
}
