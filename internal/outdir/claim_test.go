package outdir_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/raftmark/raftmark/internal/outdir"
)

func TestConcurrentClaimsGetTheirOwnSecond(t *testing.T) {
	parent := filepath.Join(t.TempDir(), "results")
	names := []string{"quick", "quick", "quick", "overview", "overview", "standard"}
	dirs := make([]string, len(names))
	var claims sync.WaitGroup
	for i, name := range names {
		claims.Go(func() {
			dir, release, err := outdir.Claim("", parent, name)
			if err != nil {
				t.Error(err)
				return
			}
			t.Cleanup(release)
			dirs[i] = dir
		})
	}
	claims.Wait()

	stamps := map[string]bool{}
	for i, dir := range dirs {
		stamp, name, _ := strings.Cut(filepath.Base(dir), "-")
		if name != names[i] || stamps[stamp] {
			t.Errorf("got %q, want a different second before each of %q", dirs, names)
		}
		stamps[stamp] = true
	}
}

func TestClaimedDirectoryIsExclusive(t *testing.T) {
	dir := t.TempDir()
	_, release, err := outdir.Claim(dir, "", "")
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := outdir.Claim(dir, "", ""); !errors.Is(err, outdir.ErrLocked) {
		t.Errorf("a second claim: got %v, want ErrLocked", err)
	}

	release()
	if _, err := os.Stat(dir); err != nil {
		t.Errorf("release removed a directory that the user had made: %v", err)
	}
}

func TestUnusedClaimLeavesNothing(t *testing.T) {
	base := t.TempDir()
	for _, dir := range []string{"", filepath.Join(base, "a", "b")} {
		_, release, err := outdir.Claim(dir, filepath.Join(base, "results"), "quick")
		if err != nil {
			t.Fatal(err)
		}
		release()
		if left, _ := os.ReadDir(base); len(left) > 0 {
			t.Errorf("Claim(%q) left %v", dir, left)
		}
	}
}
