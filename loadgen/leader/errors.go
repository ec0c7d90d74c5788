package leader

import "errors"

// Errors of unsuccessful operations.
var (
	ErrClosed   = errors.New("target closed")
	ErrDeadline = errors.New("deadline passed")
	ErrOverload = errors.New("too many operations wait for a leader")
)
