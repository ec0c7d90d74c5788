package loadcommand

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// fallbackWriter writes results that must not be lost. If a write fails, for example on a closed pipe or a full disk,
// it saves the entire output to a file in the first writable fallback directory.
type fallbackWriter struct {
	to, notes io.Writer
	dirs      []string // fallback directories, in order of preference

	all    []byte
	failed bool
	file   *os.File // stays open until the program exits
}

// Write implements io.Writer. It never returns an error, because the caller has nowhere to report one.
func (k *fallbackWriter) Write(b []byte) (int, error) {
	k.all = append(k.all, b...)
	if !k.failed {
		_, err := k.to.Write(b)
		if err == nil {
			return len(b), nil
		}
		k.failed = true
		k.keep(err)
		return len(b), nil
	}
	if k.file != nil {
		_, _ = k.file.Write(b) // best effort
	}
	return len(b), nil
}

// keep saves the output so far to a fallback file. If no file can be written, it prints the output to k.notes.
func (k *fallbackWriter) keep(why error) {
	name := "raftmark-load-" + time.Now().UTC().Format("20060102T150405Z") + "-*.txt" // * makes the name unique
	errs := []error{fmt.Errorf("print the results: %w", why)}
	for _, dir := range k.dirs {
		file, err := writeNew(dir, name, k.all)
		if err == nil {
			k.file = file
			fmt.Fprintf(k.notes, "%v; saved them in %s\n", errors.Join(errs...), file.Name())
			return
		}
		errs = append(errs, err)
	}
	fmt.Fprintf(k.notes, "%v\n%s", errors.Join(errs...), k.all)
}

// writeNew writes text to a new file in dir. The returned file's Name is an absolute path.
func writeNew(dir, pattern string, text []byte) (*os.File, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return nil, err
	}
	if _, err := file.Write(text); err != nil {
		return nil, errors.Join(err, file.Close(), os.Remove(file.Name()))
	}
	return file, nil
}
