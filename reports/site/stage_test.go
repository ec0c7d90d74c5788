package site

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// stageChanges returns the stage of a site with the files a and b, in which both are replaced.
func stageChanges(t *testing.T) *stage {
	t.Helper()
	s, err := openStage(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b"} {
		errOld := writeFile(filepath.Join(s.site, name), []byte("old"))
		staged, err := s.checkOut(name)
		if err := errors.Join(errOld, err, writeFile(staged, []byte("new"))); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func wantFiles(t *testing.T, site, a, b string) {
	t.Helper()
	gotA, _ := os.ReadFile(filepath.Join(site, "a"))
	gotB, _ := os.ReadFile(filepath.Join(site, "b"))
	if string(gotA) != a || string(gotB) != b || exists(filepath.Join(site, stageDir)) {
		t.Errorf("got %q and %q, want %q and %q and no stage", gotA, gotB, a, b)
	}
}

func TestFailedCommitIsUndone(t *testing.T) {
	s := stageChanges(t)
	// The commit replaces b, and then cannot move the file a onto a directory.
	if err := os.Mkdir(filepath.Join(s.replaced, "a"), 0o755); err != nil {
		t.Fatal(err)
	}
	if s.commit() == nil || s.close() != nil {
		t.Error("want an error from commit, and none from close")
	}
	wantFiles(t, s.site, "old", "old")
}

func TestCommitKeepsAConcurrentChange(t *testing.T) {
	s := stageChanges(t)
	if err := writeFile(filepath.Join(s.site, "a"), []byte("mine")); err != nil {
		t.Fatal(err)
	}
	if s.commit() == nil || s.close() != nil {
		t.Error("want an error from commit, and none from close")
	}
	wantFiles(t, s.site, "mine", "old")
}

func TestKilledCommitLosesNothing(t *testing.T) {
	s := stageChanges(t)
	if err := errors.Join(s.swap("b"), os.Rename(filepath.Join(s.site, "a"), filepath.Join(s.replaced, "a"))); err != nil {
		t.Fatal(err)
	}

	next, err := openStage(s.site)
	if err != nil || next.close() != nil {
		t.Fatal(err)
	}
	wantFiles(t, s.site, "old", "new")
}
