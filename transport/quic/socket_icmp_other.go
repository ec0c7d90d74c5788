//go:build !linux

package quic

import (
	"errors"
	"net"
	"net/netip"
)

// enableErrorQueue fails, because only Linux reports ICMP errors on an unconnected socket.
func enableErrorQueue(*net.UDPConn) error { return errors.ErrUnsupported }

func causedByICMP(error) bool { return false }

func readErrorQueue(*net.UDPConn, func(netip.AddrPort, []byte)) {}
