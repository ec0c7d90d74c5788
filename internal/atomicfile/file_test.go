package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkOnlyFile checks that path is the only entry of its directory and has the given contents.
func checkOnlyFile(t *testing.T, path, want string) {
	t.Helper()
	entries, _ := os.ReadDir(filepath.Dir(path))
	if got, err := os.ReadFile(path); err != nil || string(got) != want || len(entries) != 1 {
		t.Errorf("got content %q, error %v and directory entries %v, want a single file with the content %q", got, err,
			entries, want)
	}
}

func TestWriteSetsFileMode(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o027))
	path := filepath.Join(t.TempDir(), "f")
	for o, want := range map[Options]fs.FileMode{
		{}:                            0o640,
		{Mode: 0o644, Sync: SyncFile}: 0o644,
		{Mode: 0o600, Sync: SyncAll}:  0o600,
	} {
		mustSucceed(t, Write(path, []byte(want.String()), o))
		checkOnlyFile(t, path, want.String())
		if info, _ := os.Stat(path); info.Mode() != want {
			t.Errorf("%+v: got mode %v, want %v", o, info.Mode(), want)
		}
	}
}

// Backups have mode 0600, and may be written to a file system that does not support chmod.
func TestWriteWithMode0600SkipsChmod(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	defer syscall.Umask(syscall.Umask(0o277)) // this umask removes the write permission, and a chmod would restore it
	mustSucceed(t, Write(path, nil, Options{Mode: 0o600}))
	if info, _ := os.Stat(path); info.Mode() != 0o400 {
		t.Errorf("got mode %v, want 0400 (0600 minus the umask)", info.Mode())
	}
}

func TestAbortKeepsTheTarget(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	mustSucceed(t, Write(path, []byte("old"), Options{}))
	f, err := Create(path, Options{Mode: 0o644, Visible: true})
	mustSucceed(t, err)
	_, err = f.Write([]byte("new"))
	mustSucceed(t, err)
	if info, _ := f.file.Stat(); info.Mode() != 0o600 || !strings.HasPrefix(info.Name(), "f.") {
		t.Errorf("got temporary file %s with mode %v, want a name without a leading dot and mode 0600", info.Name(),
			info.Mode())
	}
	f.Abort()
	checkOnlyFile(t, path, "old")
}

func TestFailedRenameLeavesNoTemporaryFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "directory")
	mustSucceed(t, os.Mkdir(path, 0o755))
	err := Write(path, nil, Options{})
	if entries, _ := os.ReadDir(filepath.Dir(path)); err == nil || len(entries) != 1 {
		t.Errorf("got error %v and directory entries %v, want an error and no new file", err, entries)
	}
}

func TestCreateDirAndReplaceFilesAreAtomic(t *testing.T) {
	path := filepath.Join(t.TempDir(), "d")
	fileWriter := func(name string, callbackErr error) func(string) error {
		return func(dir string) error {
			return errors.Join(os.WriteFile(filepath.Join(dir, name), []byte(name), 0o644), callbackErr)
		}
	}
	mustSucceed(t, CreateDir(path, fileWriter("a", nil)))
	if CreateDir(path, fileWriter("b", nil)) == nil || ReplaceFiles(path, fileWriter("b", fs.ErrInvalid)) == nil {
		t.Error("want errors from CreateDir on an existing directory and from ReplaceFiles with a failing callback")
	}
	checkOnlyFile(t, filepath.Join(path, "a"), "a")
	mustSucceed(t, os.WriteFile(filepath.Join(path, "a"), []byte("old"), 0o644))
	mustSucceed(t, ReplaceFiles(path, fileWriter("a", nil)))
	checkOnlyFile(t, filepath.Join(path, "a"), "a")
	if entries, _ := os.ReadDir(filepath.Dir(path)); len(entries) != 1 {
		t.Errorf("temporary directories remain: %v", entries)
	}
}

func TestRecoverCompletesReplacementAndDeletesLeftovers(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "a")
	mustSucceed(t, os.WriteFile(path, []byte("old"), 0o644))
	mustSucceed(t, CreateDir(filepath.Join(dir, pendingDir), func(newDir string) error {
		return os.WriteFile(filepath.Join(newDir, "a"), []byte("new"), 0o644)
	}))
	file, err := Create(path, Options{})
	mustSucceed(t, err)
	defer file.Abort()
	_, err = TempDir(path)
	mustSucceed(t, err)
	mustSucceed(t, Recover(dir))
	checkOnlyFile(t, path, "new")
}
