package textfile

import (
	"errors"
	"fmt"
)

var (
	// ErrEmpty means that the text contains no value.
	ErrEmpty = errors.New("the file is empty")
	// ErrUnknownKey means that the destination has no field for a key.
	ErrUnknownKey = errors.New("unknown field")
)

// Error is an error at a line of a file.
type Error struct {
	Line int // 1-based
	Err  error
}

// Error implements error. It omits the line, which each caller formats in its own way.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ErrorLine returns the line of an error, or 0 if it has none.
func ErrorLine(err error) int {
	if located, ok := errors.AsType[*Error](err); ok {
		return located.Line
	}
	return 0
}

// Position returns "file:line", or only the file if line is 0.
func Position(file string, line int) string {
	if line == 0 {
		return file
	}
	return fmt.Sprintf("%s:%d", file, line)
}
