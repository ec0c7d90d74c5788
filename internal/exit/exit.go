package exit

import (
	"errors"
	"fmt"
	"strings"
)

// Code is a process exit code. The meanings are part of the command line's contract.
type Code int

// The exit codes.
const (
	OK           Code = 0
	RunError     Code = 1
	UsageError   Code = 2
	Threshold    Code = 3
	Inconclusive Code = 4
	Invalid      Code = 5
	Unsafe       Code = 6
	Storage      Code = 74 // EX_IOERR of sysexits.h
	Interrupted  Code = 130
)

// Error is an error with an exit code. A nil Err means that the message has already been printed.
type Error struct {
	Code Code
	Err  error
}

// Error implements error.
func (e Error) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit code %d", e.Code)
	}
	return e.Err.Error()
}

// Unwrap returns the wrapped error.
func (e Error) Unwrap() error { return e.Err }

// Usage marks err as a usage error, which has exit code 2.
func Usage(err error) error { return Error{Code: UsageError, Err: err} }

// Of returns the exit code for err: 0 for nil, the code of a wrapped [Error], and 1 otherwise.
func Of(err error) Code {
	var own Error
	switch {
	case err == nil:
		return OK
	case errors.As(err, &own):
		return own.Code
	default:
		return RunError
	}
}

// Said reports whether err has no message left to print: it is nil, or it carries only an exit code.
func Said(err error) bool {
	var own Error
	return err == nil || (errors.As(err, &own) && own.Err == nil)
}

// OneLine returns err with its lines joined by semicolons.
func OneLine(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(strings.ReplaceAll(err.Error(), "\n", "; "))
}
