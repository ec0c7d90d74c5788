//go:build !linux

package netlab

import (
	"context"
	"errors"
	"net"
	"os/exec"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// errSystem reports that the lab requires Linux.
var errSystem = errors.New("the network lab needs Linux and its network namespaces")

// Lab is a set of emulated hosts and the packet relay that connects them.
type Lab struct {
	// Wire relays the packets.
	Wire *relay.Wire
	subnet
}

// Inside reports false.
func Inside() bool { return false }

// Ready is supported on Linux only.
func Ready() error { return errSystem }

// Available is supported on Linux only.
func Available() error { return errSystem }

// Enter is supported on Linux only.
func Enter() (code int, err error) { return 0, errSystem }

// Open is supported on Linux only.
func Open(Options) (*Lab, error) { return nil, errSystem }

// On is supported on Linux only.
func (*Lab) On(int, func() error) error { return errSystem }

// Start is supported on Linux only.
func (*Lab) Start(int, *exec.Cmd) error { return errSystem }

// Hosts returns 0.
func (*Lab) Hosts() int { return 0 }

// RoundTrips is supported on Linux only.
func (*Lab) RoundTrips(_, _, _ int, _ time.Duration) ([]time.Duration, error) { return nil, errSystem }

// Dial is supported on Linux only.
func (*Lab) Dial(context.Context, int, string, string) (net.Conn, error) { return nil, errSystem }

// SocketsOn is supported on Linux only.
func (*Lab) SocketsOn(int) func(network, address string, socket syscall.RawConn) error {
	return func(string, string, syscall.RawConn) error { return errSystem }
}

// Forget is supported on Linux only.
func (*Lab) Forget(int) error { return errSystem }

// CanForget is supported on Linux only.
func CanForget() error { return errSystem }

// Close does nothing.
func (*Lab) Close() error { return nil }
