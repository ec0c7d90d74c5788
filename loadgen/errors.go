package loadgen

import "errors"

// ErrStuck is returned by Run and ReadBack if the target did not complete its operations even after it was closed.
var ErrStuck = errors.New("target did not end all operations")

// ErrRefused indicates that a reachable server rejected a request. Match it with errors.Is.
var ErrRefused = errors.New("refused")
