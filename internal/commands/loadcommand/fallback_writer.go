package loadcommand

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"
)

// keptWriter writes figures that nobody can measure again. When their reader is gone, or the disk full, all of them go
// to a file in the first of dirs that takes one.
type fallbackWriter struct {
	to, notes io.Writer
	dirs      []string // where a file may go, in this order

	all    []byte
	failed bool
	file   *os.File // open to the end of the program
}

// Write implements io.Writer. It never fails: there is nobody left to tell.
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
		_, _ = k.file.Write(b) // it worked before
	}
	return len(b), nil
}

// keep finds a place for what was written so far.
func (k *fallbackWriter) keep(why error) {
	name := "raftmark-load-" + time.Now().UTC().Format("20060102T150405Z") + "-*.txt" // a terminal may end several runs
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

// writeNew writes text to a file in dir that was not there. The file knows its absolute path.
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
