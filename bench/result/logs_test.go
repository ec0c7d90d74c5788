package result

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestLogsHaveNoSecretsAndALimit(t *testing.T) {
	dir := t.TempDir()
	w, err := Create(dir)
	if err != nil {
		t.Fatal(err)
	}
	w.AddSecrets("correct-horse-battery")

	if err := w.WriteLog("run1", 1, "elected with correct-horse-battery\n"); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, LogsDir, "run1", "node-1.log"))
	if err != nil || !strings.HasPrefix(string(text), "elected with") || strings.Contains(string(text), "horse") {
		t.Errorf("got %q and error %v, want the line without its secret", text, err)
	}

	// A resumed result counts the logs that it has taken over.
	if err := os.Truncate(filepath.Join(dir, LogsDir, "run1", "node-1.log"), logsBytesMax); err != nil {
		t.Fatal(err)
	}
	resumed, err := Create(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	err = errors.Join(resumed.CopyLogs(dir), resumed.WriteLog("run2", 1, "more\n"),
		EachLog(resumed.Dir(), func(name string, _ []byte) error { names = append(names, name); return nil }))
	if want := []string{logsOmittedFile, "run1/node-1.log"}; err != nil || !slices.Equal(names, want) {
		t.Errorf("got the logs %q and error %v, want %q", names, err, want)
	}
}
