package transport

import (
	"fmt"
	"net"
	"net/netip"
)

// CheckLoopback returns an error that wraps ErrPlaintext unless the host in address, "host:port", is a loopback IP
// address or localhost. It does not resolve other names, because their addresses may change.
func CheckLoopback(address string) error {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("parse address %q: %w", address, err)
	}
	if host == "localhost" {
		return nil
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsLoopback() {
		return nil
	}
	return fmt.Errorf("%w: %q without an identity", ErrPlaintext, address)
}

// CheckReachable returns an error unless address is a "host:port" that can be dialed, which excludes wildcard hosts and
// port 0.
func CheckReachable(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("parse address %q: %w", address, err)
	}
	if ip, err := netip.ParseAddr(host); host == "" || (err == nil && ip.IsUnspecified()) || port == "" || port == "0" {
		return fmt.Errorf("%w: %q", ErrUnreachable, address)
	}
	return nil
}
