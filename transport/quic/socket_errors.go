package quic

import (
	"errors"
	"syscall"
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
