package forksafe

import (
	"errors"
	"syscall"
	"time"
)

// A child usually calls exec within milliseconds. The limit is a count instead of a deadline, so that a pause of the
// whole host does not use it up.
const (
	bindAttemptsMax = 100
	bindInterval    = 10 * time.Millisecond
)

// Bind calls listen, and retries for about a second while the address is in use.
func Bind[Socket any](listen func() (Socket, error)) (Socket, error) {
	for attempt := 1; ; attempt++ {
		socket, err := listen()
		if !errors.Is(err, syscall.EADDRINUSE) || attempt == bindAttemptsMax {
			return socket, err
		}
		time.Sleep(bindInterval)
	}
}
