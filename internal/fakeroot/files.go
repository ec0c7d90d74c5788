package fakeroot

import (
	"os"
	"path/filepath"
	"testing"
)

// Files maps paths to contents, to fake kernel files such as those in /proc.
type Files map[string]string

// Root writes the files to a new temporary directory, and returns its path.
func (f Files) Root(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range f {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}
