package result

import (
	"os"
	"path/filepath"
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

	// A resumed result counts the logs that it has.
	if err := os.Truncate(filepath.Join(dir, LogsDir, "run1", "node-1.log"), logsBytesMax); err != nil {
		t.Fatal(err)
	}
	resumed := &Writer{dir: dir}
	if err := resumed.WriteLog("run2", 1, "more\n"); err != nil || sizeBelow(filepath.Join(dir, LogsDir)) != logsBytesMax {
		t.Errorf("got error %v, or a log beyond the limit", err)
	}
}
