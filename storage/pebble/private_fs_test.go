package pebble

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestSystemFSCreatesOnlyPrivateFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	closeOpened := func(file vfs.File, err error) {
		t.Helper()
		must(err)
		must(file.Close())
	}
	must(errors.Join(os.WriteFile("replaced", []byte("old"), 0o644), os.Link("replaced", "link")))

	fsys := SystemFS()
	closeOpened(fsys.Create("created", vfs.WriteCategoryUnspecified))
	closeOpened(fsys.Create("replaced", vfs.WriteCategoryUnspecified))
	closeOpened(fsys.OpenReadWrite("opened", vfs.WriteCategoryUnspecified))
	closeOpened(fsys.OpenReadWrite("link", vfs.WriteCategoryUnspecified))
	must(fsys.MkdirAll(filepath.Join("parent", "child"), 0o755))

	for _, name := range []string{"created", "replaced", "opened", "parent", "parent/child"} {
		info, err := os.Stat(name)
		must(err)
		if info.Mode()&0o077 != 0 || (!info.IsDir() && info.Size() != 0) {
			t.Errorf("%s: got the mode %v and %d bytes, want it private and empty", name, info.Mode(), info.Size())
		}
	}
	if text, err := os.ReadFile("link"); string(text) != "old" {
		t.Errorf("the hard link has %q (%v), want the old content", text, err)
	}
}
