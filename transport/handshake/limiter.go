package handshake

import (
	"crypto/tls"
	"net"
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

// Limiter limits the handshakes of one port. Each port has its own, so that a peer never queues behind clients.
type Limiter struct {
	slots   chan struct{}
	waiting atomic.Int64
}

// NewLimiter returns a limiter with one slot per two CPUs, and at least one.
func NewLimiter() *Limiter {
	return &Limiter{slots: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))}
}

// Free returns the number of slots that no handshake holds.
func (l *Limiter) Free() int { return cap(l.slots) - len(l.slots) }

// Waiting returns the number of handshakes that wait for their turn.
func (l *Limiter) Waiting() int { return int(l.waiting.Load()) }

// acquire waits for a slot, until closed is closed or the deadline passes. A zero deadline never passes.
func (l *Limiter) acquire(closed <-chan struct{}, deadline time.Time) error {
	l.waiting.Add(1)
	defer l.waiting.Add(-1)

	var expired <-chan time.Time
	if !deadline.IsZero() {
		timer := time.NewTimer(time.Until(deadline))
		defer timer.Stop()
		expired = timer.C
	}

	select {
	case l.slots <- struct{}{}:
	case <-closed:
		return net.ErrClosed
	case <-expired:
		return os.ErrDeadlineExceeded
	}

	// Without this, handshakes on one CPU would run back to back, and each would find the slot free.
	runtime.Gosched()
	return nil
}

func (l *Limiter) release() { <-l.slots }

// Pace returns a copy of config whose handshakes take turns before they answer the ClientHello. It is for QUIC, which
// has no connection to wrap, and does not reveal when a handshake waits for its client. A handshake therefore gives up
// its slot as it starts to compute. That keeps the run queue short, but lets handshakes use every idle CPU.
func (l *Limiter) Pace(config *tls.Config) *tls.Config {
	paced := config.Clone()
	paced.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if err := l.acquire(hello.Context().Done(), time.Time{}); err != nil {
			return nil, err
		}
		l.release()

		if config.GetConfigForClient == nil {
			return config, nil
		}
		return config.GetConfigForClient(hello)
	}
	return paced
}
