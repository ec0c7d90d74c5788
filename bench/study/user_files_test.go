package study

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/outdir"
)

func writeText(t *testing.T, path, text string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

func checkFileContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); string(got) != want {
		t.Errorf("%s: got %q, %v, want %q", path, got, err, want)
	}
}

func TestStudyRefusesToOverwriteUserIndexPage(t *testing.T) {
	dir := t.TempDir()
	writeText(t, filepath.Join(dir, "index.html"), "mine")
	if err := Run(t.Context(), Options{Dir: dir}); !errors.Is(err, outdir.ErrForeign) {
		t.Errorf("got %v, want %v", err, outdir.ErrForeign)
	}
}

// Measure writes incomplete results to a directory named unfinishedDir. The user may have a directory of that name.
func TestMeasureKeepsUserDirectoryNamedUnfinished(t *testing.T) {
	studyDir := Folder{Path: t.TempDir()}
	notesPath := writeText(t, filepath.Join(studyDir.Path, unfinishedDir, "notes.txt"), "mine")
	if err := studyDir.Measure(t.Context(), "cell", bench.Options{Scenario: scenario.Scenario{Runs: -1}}); err == nil {
		t.Fatal("an invalid scenario was measured")
	}
	checkFileContent(t, notesPath, "mine")
}

func TestStoringResultAgainKeepsUserFiles(t *testing.T) {
	cellDir := filepath.Join(t.TempDir(), "cell")
	for _, text := range []string{"first", "second"} {
		dir := t.TempDir()
		writeText(t, filepath.Join(dir, "summary.json"), text)
		if err := store(dir, cellDir, []string{"summary.json", "absent.csv"}); err != nil {
			t.Fatal(err)
		}
		checkFileContent(t, filepath.Join(cellDir, "summary.json"), text)
		if text == "first" {
			writeText(t, filepath.Join(cellDir, "notes.txt"), "mine")
		}
	}
	checkFileContent(t, filepath.Join(cellDir, "notes.txt"), "mine")
}
