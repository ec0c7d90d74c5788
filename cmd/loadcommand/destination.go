package loadcommand

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Reach holds the connection settings from the flags.
type Reach struct {
	Addrs []string      // host:port, as given
	Conns int           // Pool.Min, for a target without a pool; 0 selects its default
	Pool  connpool.Size // connections to each server
	Write bool          // the load includes writes, so a read-only server is not enough
	Clock clock.Clock   // the run's clock, used for latencies
	Guard *space.Guard  // must admit each server to which the target is redirected; nil except for Open
}

// Target is the system that receives the load.
type Target interface {
	loadgen.Target
	// WaitReady blocks until the target can serve operations. If ctx is done first, it returns the context's error and
	// the cause.
	WaitReady(ctx context.Context) error
	// Leader returns the address of the server that currently receives the load, or "". It does not block.
	Leader() string
	// Settings returns the effective settings for the JSON report. If the value implements fmt.Stringer, the text report
	// includes it too.
	Settings() any
}

// Fallible is implemented by a Target that can fail fatally, such as when a client process exits. Such a failure aborts
// the run.
type Fallible interface {
	// Failed returns a channel that is closed when Err becomes non-nil.
	Failed() <-chan struct{}
	Err() error
}

// Destination describes one kind of Target and the help text of its load command.
type Destination struct {
	// Short, Long and Example are passed to cobra.Command.
	Short, Long, Example string
	// AddressFlag is the name of the server address flag, without dashes. AddressUsage is its help text.
	AddressFlag, AddressUsage string
	// Bind, if not nil, adds protocol-specific flags.
	Bind func(cmd *cobra.Command)
	// Check validates the connection settings, and rejects load options that the target does not support. It need not
	// report missing addresses.
	Check func(reach Reach, load loadgen.Options) error
	// Inspect returns the servers that the load would reach, and a function that closes the connections to them. It
	// must not write, and may wait for the servers until ctx is done. It is nil only if the target has no servers.
	Inspect func(ctx context.Context, reach Reach) (servers []space.Server, release func() error, err error)
	// Open returns a target that is not yet connected. It is called only after Check succeeds.
	Open func(reach Reach) (Target, error)
}
