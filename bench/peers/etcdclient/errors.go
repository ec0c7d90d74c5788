package etcdclient

import "errors"

// Errors that the client generates itself.
var (
	ErrClosed   = errors.New("the target was closed")
	ErrDeadline = errors.New("deadline passed")
	ErrCounter  = errors.New("the value is not an integer that can be incremented")
)
