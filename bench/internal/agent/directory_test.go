package agent

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestDownloadOmitsOnlyUnfinishedFilesAndLinks(t *testing.T) {
	c := startLocalAgent(t)
	far := filepath.Join(c.Hello().Dir, "result")
	err := errors.Join(
		c.Write(filepath.Join(far, ".ops.csv.gz.tmp"), nil),
		c.Write(filepath.Join(far, "summary.json"), nil),
		c.Write(filepath.Join(far, "data", ".lock"), nil),
		os.Symlink(".lock", filepath.Join(far, "data", "link")),
	)

	near := t.TempDir()
	if err = errors.Join(err, c.ReadDirectory(far, near)); err != nil {
		t.Fatal(err)
	}

	var got []string
	err = fs.WalkDir(os.DirFS(near), ".", func(name string, _ fs.DirEntry, err error) error {
		got = append(got, name)
		return err
	})
	if want := []string{".", "data", "data/.lock", "summary.json"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}
