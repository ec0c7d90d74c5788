//go:build !linux

package netlab

import (
	"context"
	"errors"
	"net"
	"os/exec"
	"time"

	"github.com/raftmark/raftmark/internal/harness/netlab/wire"
)

// errSystem says that only Linux has what a lab is made of.
var errSystem = errors.New("the network lab needs Linux and its network namespaces")

// Lab is some hosts and the wire between them.
type Lab struct {
	// Wire carries the packets.
	Wire *wire.Wire
}

// Inside reports false.
func Inside() bool { return false }

// Ready says that there is no lab here.
func Ready() error { return errSystem }

// Enter says that there is no lab here.
func Enter() (code int, err error) { return 0, errSystem }

// Open says that there is no lab here.
func Open(Options) (*Lab, error) { return nil, errSystem }

// On says that there is no lab here.
func (*Lab) On(int, func() error) error { return errSystem }

// Start says that there is no lab here.
func (*Lab) Start(int, *exec.Cmd) error { return errSystem }

// Hosts returns 0.
func (*Lab) Hosts() int { return 0 }

// RoundTrips says that there is no lab here.
func (*Lab) RoundTrips(_, _, _ int, _ time.Duration) ([]time.Duration, error) { return nil, errSystem }

// Dial says that there is no lab here.
func (*Lab) Dial(context.Context, int, string, string) (net.Conn, error) { return nil, errSystem }

// Forget says that there is no lab here.
func (*Lab) Forget(int) error { return errSystem }

// CanForget says that there is no lab here.
func CanForget() error { return errSystem }

// Close does nothing.
func (*Lab) Close() error { return nil }
