//go:build !linux

package tcp

import (
	"fmt"
	"net"
	"runtime"
	"syscall"
	"time"
)

// setCongestion rejects any name, because selecting an algorithm is supported only on Linux.
func setCongestion(name string) func(network, address string, c syscall.RawConn) error {
	if name == "" {
		return nil
	}
	return func(string, string, syscall.RawConn) error {
		return fmt.Errorf("Congestion = %q: cannot be chosen on %s", name, runtime.GOOS)
	}
}

// setUserTimeout is a no-op without TCP_USER_TIMEOUT. Silent connections are still closed by Transport.listen.
func setUserTimeout(*net.TCPConn, time.Duration) error { return nil }

// segmentsOf is not supported on this platform.
func segmentsOf(*net.TCPConn) segments { return segments{} }

// congestionOf is not supported on this platform.
func congestionOf(syscall.Conn) string { return "" }
