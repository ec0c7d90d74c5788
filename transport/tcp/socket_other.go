//go:build !linux

package tcp

import (
	"fmt"
	"net"
	"runtime"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/transport/internal/congestion"
)

// setCongestion rejects any non-empty name, because only Linux supports selecting a congestion control algorithm.
func setCongestion(name string) func(network, address string, c syscall.RawConn) error {
	if name == "" {
		return nil
	}
	return func(string, string, syscall.RawConn) error {
		return fmt.Errorf("Congestion = %q: %w", name, CheckCongestion(name))
	}
}

// CheckCongestion returns an error if this process cannot select the congestion control algorithm. "" is the kernel's
// default.
func CheckCongestion(name string) error {
	if name == "" {
		return nil
	}
	return fmt.Errorf("want none: it cannot be chosen on %s", runtime.GOOS)
}

// setUserTimeout is a no-op without TCP_USER_TIMEOUT. Silent connections are still closed by Transport.listen.
func setUserTimeout(*net.TCPConn, time.Duration) error { return nil }

// segmentsOf returns zero, because TCP segment counters are not supported on this platform.
func segmentsOf(*net.TCPConn) segments { return segments{} }

// sampleOf returns zero, because the congestion window cannot be queried on this platform.
func sampleOf(*net.TCPConn) congestion.Sample { return congestion.Sample{} }

// congestionOf returns "", because the congestion control algorithm cannot be queried on this platform.
func congestionOf(syscall.Conn) string { return "" }
