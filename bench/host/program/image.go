package program

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// runningImage is the file that a Linux process executes, even after its path was replaced or deleted.
const runningImage = "/proc/self/exe"

// executable describes this program as it was when the process started.
type executable struct {
	path  string
	err   error       // why path is unknown
	file  os.FileInfo // nil if unknown
	image string      // runningImage, or "" if the system has none
}

var own = locate()

func locate() (e executable) {
	e.path, e.err = os.Executable()
	if file, err := os.Stat(runningImage); err == nil && runtime.GOOS == "linux" {
		e.file = file
		e.image = runningImage
	} else {
		e.file, _ = os.Stat(e.path)
	}
	return e
}

// Path returns the path that this program had when the process started. Pass it to [Image] or [Pin] to use the file.
func Path() (string, error) {
	if own.err != nil {
		return "", fmt.Errorf("find this executable: %w", own.err)
	}
	return own.path, nil
}

// is reports whether path names this program. The first argument of a child is the path that its parent knows.
func (e executable) is(path string) bool {
	return filepath.IsAbs(path) && (path == e.path || (len(os.Args) > 0 && path == os.Args[0]))
}

// unchanged returns an error if path no longer holds this program.
func (e executable) unchanged(path string) error {
	now, err := os.Stat(path)
	if e.file != nil && (err != nil || !os.SameFile(e.file, now) || e.file.Size() != now.Size()) {
		return changedError(path)
	}
	return nil
}

func (e executable) resolve(path string) (string, error) {
	switch {
	case !e.is(path):
		return path, nil
	case e.image != "":
		return e.image, nil
	}
	return path, e.unchanged(path)
}

// Image returns the file from which this process must read or execute the program at path. That is path itself, unless
// it names this program. Without /proc, Image returns an error if this program was replaced or deleted.
func Image(path string) (string, error) { return own.resolve(path) }

// LookPath is like [exec.LookPath], but finds the [Image] of the program.
func LookPath(name string) (string, error) {
	image, err := Image(name)
	if err != nil {
		return "", err
	}
	return exec.LookPath(image)
}

// Pin makes cmd run the [Image] of its program, and returns cmd. The arguments do not change. Start reports any error.
func Pin(cmd *exec.Cmd) *exec.Cmd {
	if cmd.Err == nil {
		cmd.Path, cmd.Err = Image(cmd.Path)
	}
	return cmd
}

// RestoreName gives a process that was started from [Image] the name of its program. Linux names it "exe", which ps,
// top and pgrep would show. Call it first in main.
func RestoreName() {
	name, _ := os.ReadFile("/proc/self/comm") // exists only on Linux
	if strings.TrimSpace(string(name)) != filepath.Base(runningImage) {
		return
	}
	threads, _ := filepath.Glob("/proc/self/task/*/comm") // the pattern is valid
	for _, thread := range threads {
		_ = os.WriteFile(thread, []byte(filepath.Base(os.Args[0])), 0) // the name is only for display
	}
}
