package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestNewClusterRefusesToOverwriteUserFiles(t *testing.T) {
	for _, name := range []string{"settings.yaml", "cluster.json", "cluster.log", "node-2/node.yaml"} {
		dir := t.TempDir()
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte("{}"), 0o644); err != nil {
			t.Fatal(err)
		}
		runInProcess(t.Context(), "cluster", "status", "--dir", dir) // must not mark dir as a cluster directory
		code, _, stderr := runInProcess(t.Context(), "cluster", "up", "--dir", dir)
		if code != 2 || !strings.Contains(stderr, path) {
			t.Errorf("%s: got exit code %d and error %q, want a usage error that names the file", name, code, stderr)
		}
		if got, err := os.ReadFile(path); string(got) != "{}" {
			t.Errorf("%s: got content %q and error %v, want the user's file unchanged", name, got, err)
		}
	}
}
