package link

import (
	"errors"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/transport"
)

const (
	// unreachableAfter is how long dials must fail before the first warning. A normal start or restart takes less.
	unreachableAfter = 3 * time.Second
	// The pause between the warnings about one peer doubles from reminderMin to reminderMax.
	reminderMin, reminderMax = time.Minute, time.Hour
)

// dialFailures tracks the failed dials to a peer since the last successful one. The zero value means that none failed.
type dialFailures struct {
	since, warnAt time.Time
	pause         time.Duration
}

// add records a failed dial that started at begun, and reports whether a warning is due.
func (f *dialFailures) add(begun, now time.Time) bool {
	if f.since.IsZero() {
		f.since, f.warnAt = begun, begun.Add(unreachableAfter)
	}
	if now.Before(f.warnAt) {
		return false
	}
	f.pause = min(max(2*f.pause, reminderMin), reminderMax)
	f.warnAt = now.Add(f.pause)
	return true
}

// warnUnreachable logs a failed dial with its likely causes, if a warning about the peer is due.
func (s *sender) warnUnreachable(err error) {
	if reason := transport.ReasonOf(err); reason != transport.RefusedNone && reason != transport.RefusedTimeout {
		return // the peer was reached, and Refuse or RefusedBy has logged the reason
	}
	p, now := s.peer, time.Now()
	p.mu.Lock()
	due := p.failures.add(s.begun, now)
	since := p.failures.since
	address := p.address
	p.mu.Unlock()
	if o := &p.node.options; due {
		o.Logger.Warn("peer unreachable", "node", o.Self, "peer", p.id, "address", address,
			"for", now.Sub(since).Round(time.Second), "err", err, "likely_causes", likelyCauses(err))
	}
}

// likelyCauses explains a failed dial to an operator. A transport can supply its own explanation: its error then has
// the method LikelyCauses.
func likelyCauses(err error) string {
	var explained interface{ LikelyCauses() string }
	var network net.Error
	switch {
	case errors.As(err, new(*net.DNSError)):
		return "the host name is wrong, or DNS does not know it yet"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "the host is down, the address is wrong, or there is no route to it"
	case errors.As(err, &explained):
		return explained.LikelyCauses()
	case errors.Is(err, syscall.ECONNREFUSED):
		return "the peer is not running, listens on another address, or uses the quic transport"
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET):
		return "the peer uses another transport or has refused this node (see its log), or the address is not a peer port"
	case errors.As(err, &network) && network.Timeout():
		return "the host is down or paused, a firewall drops the packets, the path drops large packets (MTU), " +
			"or the round trip is longer than election_min allows"
	}

	return "the peer is not running, uses another transport, or has another address"
}
