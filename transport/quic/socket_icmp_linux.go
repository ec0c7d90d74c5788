package quic

import (
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"
)

// errorsPerDrain limits one call of readErrorQueue. The kernel reports the remaining errors to the next read or send.
const errorsPerDrain = 64

// enableErrorQueue makes the kernel report ICMP errors on conn. An IPv6 socket may also carry IPv4, so it needs both
// options.
func enableErrorQueue(conn *net.UDPConn) error {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		failed = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_RECVERR, 1)
		if failed == nil { // fails on an IPv4 socket
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_IPV6, unix.IPV6_RECVERR, 1)
		}
	})
	return errors.Join(err, os.NewSyscallError("setsockopt IP_RECVERR", failed))
}

// causedByICMP reports whether err is one of the errors to which the kernel converts ICMP and ICMPv6 messages.
func causedByICMP(err error) bool {
	errno, _ := errors.AsType[unix.Errno](err)
	switch errno {
	case unix.ECONNREFUSED, unix.EHOSTUNREACH, unix.ENETUNREACH, unix.EHOSTDOWN, unix.ENONET, unix.ENOPROTOOPT,
		unix.EOPNOTSUPP, unix.EMSGSIZE, unix.EPROTO, unix.EACCES:
		return true
	default:
		return false
	}
}

// readErrorQueue removes the queued errors without blocking. For each port unreachable message, it calls found with
// the destination and the first quoteBytes of the datagram that the message quotes.
func readErrorQueue(conn *net.UDPConn, found func(to netip.AddrPort, quoted []byte)) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return
	}

	quoted := make([]byte, quoteBytes)
	oob := make([]byte, 256)
	_ = raw.Control(func(fd uintptr) { // fails only if the socket is closed
		for range errorsPerDrain {
			n, oobn, _, to, err := unix.Recvmsg(int(fd), quoted, oob, unix.MSG_ERRQUEUE|unix.MSG_DONTWAIT)
			if err != nil {
				return
			}
			if !isPortUnreachable(oob[:oobn]) {
				continue
			}
			switch to := to.(type) {
			case *unix.SockaddrInet4:
				found(netip.AddrPortFrom(netip.AddrFrom4(to.Addr), uint16(to.Port)), quoted[:n])
			case *unix.SockaddrInet6:
				found(netip.AddrPortFrom(netip.AddrFrom16(to.Addr).Unmap(), uint16(to.Port)), quoted[:n])
			}
		}
	})
}

// isPortUnreachable reports whether oob holds a sock_extended_err whose first field, the error number, is
// ECONNREFUSED. Only port unreachable is converted to that number.
func isPortUnreachable(oob []byte) bool {
	messages, _ := unix.ParseSocketControlMessage(oob)
	for _, m := range messages {
		v4 := m.Header.Level == unix.IPPROTO_IP && m.Header.Type == unix.IP_RECVERR
		v6 := m.Header.Level == unix.IPPROTO_IPV6 && m.Header.Type == unix.IPV6_RECVERR
		if (v4 || v6) && len(m.Data) >= 4 {
			return unix.Errno(binary.NativeEndian.Uint32(m.Data)) == unix.ECONNREFUSED
		}
	}
	return false
}
