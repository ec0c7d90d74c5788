package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftmark/raftmark/internal/need"
)

func TestFindsErrorsOfAnotherPlatform(t *testing.T) {
	need.FullSuite(t)
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":     {Data: []byte("module example.org/a\ngo 1.26\n")},
		"a.go":       {Data: []byte("package a\nimport \"syscall\"\nfunc F() int { return syscall.Gettid() }\n")},
		"a_linux.go": {Data: []byte("package a\nconst onlyOnLinux = 1\n")},
		"a_test.go":  {Data: []byte("package a\nfunc g() int { return onlyOnLinux }\n")},
	})
	if err != nil {
		t.Fatal(err)
	}

	if err := typeCheck(dir, "linux/arm64", []string{"./..."}); err != nil {
		t.Errorf("linux/arm64: %v", err)
	}

	err = typeCheck(dir, "darwin/arm64", []string{"./..."})
	for _, position := range []string{"a.go:3:", "a_test.go:2:"} {
		if err == nil || !strings.Contains(err.Error(), position) {
			t.Errorf("darwin/arm64: got %v, want an error at %s", err, position)
		}
	}
}
