package systemfile

import (
	"fmt"
	"io"
	"os"
	"os/exec"
)

// WithServer returns a copy of the file that runs a different server executable, whose absolute path is given by build.
// That executable replaces the program of the "start" key in every command.
func (f *File) WithServer(vars map[string]string, build string) (*File, error) {
	all, err := f.resolve(vars)
	if err != nil {
		return nil, err
	}
	if len(f.processes) == 0 {
		return nil, fmt.Errorf("%s: start: missing, so the file works only with --targets", f.source)
	}

	words, _ := f.processes[0].words(f.sample(all)) // argument errors are reported when a node starts
	if len(words) == 0 {
		return nil, fmt.Errorf("%s: start: names no program", f.source)
	}

	other := *f
	other.server = words[0].Text
	other.build = build
	return &other, nil
}

// executable returns what runs in place of a program that the file names.
func (f *File) executable(program string) string {
	if f.build != "" && program == f.server {
		return f.build
	}
	return program
}

// startsWithShebang reports whether a program can be found and read, and starts with "#!".
func startsWithShebang(program string) bool {
	path, err := exec.LookPath(program)
	if err != nil {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	var start [2]byte
	_, err = io.ReadFull(file, start[:])
	return err == nil && string(start[:]) == "#!"
}
