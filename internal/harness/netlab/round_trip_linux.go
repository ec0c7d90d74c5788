package netlab

import (
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// closedPort is one that nothing listens on: the kernel of its host refuses a connection at once.
	closedPort = 9
	// probeLate is how much longer than expected a probe may take: the kernel sends a lost one again after a second.
	probeLate = 500 * time.Millisecond
)

// RoundTrips measures up to n round trips between two hosts, one after another, as their kernels have them: the time
// until a connection is refused. Those that lost a packet, or were
// interrupted, are left out.
func (l *Lab) RoundTrips(from, to, n int, expected time.Duration) (times []time.Duration, err error) {
	err = l.On(from, func() error {
		for range n {
			took, err := refused(to, expected+probeLate)
			// It took longer; or a signal of Go's scheduler came, after which the kernel does not go on with a limited wait.
			if errors.Is(err, unix.EINPROGRESS) || errors.Is(err, unix.EINTR) {
				continue
			}
			if err != nil {
				return fmt.Errorf("probe host %d: %w", to, err)
			}
			times = append(times, took)
		}
		return nil
	})
	return times, err
}

// refused returns how long it takes until a connection is refused, or EINPROGRESS. It blocks its thread: the scheduler
// would add most of a millisecond.
func refused(host int, within time.Duration) (time.Duration, error) {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, err
	}
	defer func() { _ = unix.Close(socket) }() // nothing was sent
	limit := unix.NsecToTimeval(within.Nanoseconds())
	if err := unix.SetsockoptTimeval(socket, unix.SOL_SOCKET, unix.SO_SNDTIMEO, &limit); err != nil {
		return 0, err
	}
	began := time.Now()
	err = unix.Connect(socket, &unix.SockaddrInet4{Port: closedPort, Addr: Addr(host).As4()})
	switch took := time.Since(began); {
	case errors.Is(err, unix.ECONNREFUSED):
		return took, nil
	case err == nil:
		return 0, errors.New("the probe port is unexpectedly open")
	default:
		return 0, err
	}
}
