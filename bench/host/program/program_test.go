package program

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

func TestMain(m *testing.M) {
	RestoreName()
	switch os.Args[len(os.Args)-1] {
	case "replace", "delete": // replace or delete this program's executable, then start a child process
		path, _ := Own()
		err := os.Remove(path)
		if err == nil && os.Args[1] == "replace" {
			err = os.WriteFile(path, []byte("#!/bin/sh\necho another build\n"), 0o755)
		}
		out, startErr := Pin(exec.Command(path, "identify")).Output()
		fmt.Printf("%s%v", out, errors.Join(err, startErr))
	case "identify":
		name, _ := os.ReadFile("/proc/self/comm")
		fmt.Printf("%s %s", os.Args[0], name)
	default:
		os.Exit(m.Run())
	}
}

// install atomically replaces path with an executable file that has the given content.
func install(t *testing.T, path, content string) {
	t.Helper()
	if err := errors.Join(os.WriteFile(path+".new", []byte(content), 0o755), os.Rename(path+".new", path)); err != nil {
		t.Fatal(err)
	}
}

func TestChildRunsParentBinaryAfterFileIsReplacedOrDeleted(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc")
	}
	binary, err := os.ReadFile(runningImage)
	if err != nil {
		t.Fatal(err)
	}
	for _, action := range []string{"replace", "delete"} {
		path := filepath.Join(t.TempDir(), "mine")
		install(t, path, string(binary))
		out, err := exec.Command(path, action).CombinedOutput()
		if want := path + " mine\n<nil>"; err != nil || string(out) != want {
			t.Errorf("action %s: got output %q and error %v, want output %q", action, out, err, want)
		}
	}
}

func TestReplacedExecutableIsRejectedWithoutProcfs(t *testing.T) {
	e := executable{path: filepath.Join(t.TempDir(), "mine")}
	install(t, e.path, "one")
	e.file, _ = os.Stat(e.path)
	if got, err := e.resolve(e.path); got != e.path || err != nil {
		t.Errorf("unchanged executable: got path %s and error %v, want the original path", got, err)
	}
	install(t, e.path, "two")
	if _, err := e.resolve(e.path); !errors.Is(err, ErrChanged) {
		t.Errorf("replaced executable: got %v, want %v", err, ErrChanged)
	}
}

func TestWatchDetectsChangedFileContent(t *testing.T) {
	var w Watch
	path := filepath.Join(t.TempDir(), "server")
	for _, step := range []struct {
		content string // empty if the file is absent
		want    error
	}{{"", nil}, {"one", nil}, {"one", nil}, {"two", ErrChanged}, {"", ErrChanged}, {"one", nil}} {
		if step.content == "" {
			_ = os.Remove(path)
		} else {
			install(t, path, step.content)
		}
		if err := w.Check(path); !errors.Is(err, step.want) {
			t.Errorf("content %q: got %v, want %v", step.content, err, step.want)
		}
	}
}
