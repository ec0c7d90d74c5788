package netlab

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// closedPort has no listener, so the kernel refuses a connection to it immediately.
	closedPort = 9
	// probeLate is the extra time that a probe may take. The kernel retransmits a lost probe after one second.
	probeLate = 500 * time.Millisecond
	// probeGap is the minimum time between overlapping probes, so that they do not queue behind each other.
	probeGap = 10 * time.Millisecond
)

// RoundTrips measures up to n round-trip times between two hosts, by timing TCP connection attempts to a closed port.
// It omits probes that lost a packet or were interrupted. Each probe starts when the previous one has ended, or
// earlier on a slow link: all probes then start within about one round trip.
func (l *Lab) RoundTrips(from, to, n int, expected time.Duration) ([]time.Duration, error) {
	times := make([]time.Duration, n)
	errs := make([]error, n)
	var probes sync.WaitGroup
	for i := range n {
		ended := make(chan struct{})
		probes.Go(func() {
			defer close(ended)
			err := l.On(from, func() (err error) { times[i], err = l.refused(to, expected+probeLate); return err })
			// The probe timed out, or Go's scheduler sent a signal. The kernel does not restart a call that has a timeout.
			if !errors.Is(err, unix.EINPROGRESS) && !errors.Is(err, unix.EINTR) {
				errs[i] = err
			}
		})
		select {
		case <-ended:
		case <-time.After(max(probeGap, expected/time.Duration(n))):
		}
	}

	probes.Wait()
	if err := cmp.Or(errs...); err != nil {
		return nil, fmt.Errorf("probe host %d: %w", to, err)
	}
	return slices.DeleteFunc(times, func(d time.Duration) bool { return d == 0 }), nil
}

// refused returns how long a host takes to refuse a connection, or EINPROGRESS on timeout. It uses a blocking system
// call, because Go's scheduler would add almost a millisecond.
func (l *Lab) refused(host int, within time.Duration) (time.Duration, error) {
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
	err = unix.Connect(socket, &unix.SockaddrInet4{Port: closedPort, Addr: l.Addr(host).As4()})
	switch took := time.Since(began); {
	case errors.Is(err, unix.ECONNREFUSED):
		return took, nil
	case err == nil:
		return 0, errors.New("the probe port is unexpectedly open")
	default:
		return 0, err
	}
}
