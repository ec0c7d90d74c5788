package result

import (
	"errors"
	"fmt"
	"strings"
)

// ErrSchema indicates that a file has an unsupported schema.
var ErrSchema = errors.New("unknown schema")

// ErrNotResult indicates that a path is not a result directory.
var ErrNotResult = errors.New("not a result directory")

// FileError is an error at a specific file, line and field of a result directory.
type FileError struct {
	File  string // file name, relative to the directory
	Line  int    // 1-based; 0 if the error concerns the whole file
	Field string // the column or JSON field; empty for the whole line
	Err   error
}

// Error implements error: "trials.csv line 3, inject_us: ...".
func (e *FileError) Error() string {
	var b strings.Builder
	b.WriteString(e.File)
	if e.Line > 0 {
		fmt.Fprintf(&b, " line %d", e.Line)
	}
	if e.Field != "" {
		fmt.Fprintf(&b, ", %s", e.Field)
	}
	return b.String() + ": " + e.Err.Error()
}

// Unwrap returns the cause.
func (e *FileError) Unwrap() error { return e.Err }

func fileErrorf(file string, line int, field, format string, args ...any) *FileError {
	return &FileError{File: file, Line: line, Field: field, Err: fmt.Errorf(format, args...)}
}
