package tidy

import (
	"bytes"
	"io/fs"
	"os"
	"strings"
	"testing"
)

// The file at the path that os.Executable returns may have been replaced by another build. All other packages must use
// package program, which finds the binary that is actually running.
func TestOnlyPackageProgramLocatesTheExecutable(t *testing.T) {
	var found []string
	root := os.DirFS("../..")
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && path != "." && (entry.Name() == "testdata" || entry.Name()[0] == '.') {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, path)
		if bytes.Contains(source, []byte("os.Executable()")) {
			found = append(found, path)
		}
		return err
	})
	if err != nil || len(found) != 1 || found[0] != "bench/host/program/image.go" {
		t.Errorf("os.Executable is called in %v (error: %v); use program.Path with program.Pin", found, err)
	}
}
