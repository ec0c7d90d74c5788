package quic

import (
	"errors"
	"log/slog"
	"sync"
	"syscall"
	"time"
)

// isPacketLoss reports whether an error of sendmsg(2) concerns only that datagram, so that a later one may pass.
// quic-go closes a connection after any send error but two, which it must still see: EMSGSIZE, and EIO, after which it
// disables GSO. Go retries EAGAIN and EINTR. The remaining errors mean that the socket or the call is invalid.
func isPacketLoss(err error) bool {
	errno, _ := errors.AsType[syscall.Errno](err)
	switch errno {
	case syscall.EPERM, syscall.EACCES, // a firewall rule, a full conntrack table, or a prohibit route
		syscall.ENOBUFS, syscall.ENOMEM, // a full queue, or memory pressure
		syscall.ENETDOWN, syscall.ENETUNREACH, syscall.EHOSTDOWN, syscall.EHOSTUNREACH, // a link or route flaps
		syscall.EADDRNOTAVAIL, syscall.ENODEV, syscall.ENXIO, // an address or interface is being replaced
		syscall.ECONNREFUSED, syscall.ECONNRESET, // an ICMP message about an earlier datagram
		syscall.EINVAL: // on Linux: a blackhole route, a full neighbor table, or a GSO segment above the MTU
		return true
	default:
		return false
	}
}

// sendErrors logs the errors that count as packet loss, at most once per minute.
type sendErrors struct {
	logger *slog.Logger // may be nil

	mu     sync.Mutex
	total  uint64
	logged time.Time
}

func (e *sendErrors) add(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.total++
	if e.logger != nil && time.Since(e.logged) >= time.Minute {
		e.logged = time.Now()
		e.logger.Warn("the kernel refused to send a datagram, which counts as packet loss", "err", err, "total", e.total)
	}
}
