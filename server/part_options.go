package server

import (
	"time"

	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
	"github.com/raftmark/raftmark/transport"
)

// ticks returns a time in ticks: rounded, at least one.
func (c Config) ticks(d time.Duration) int { return max(1, int((d+c.TickInterval/2)/c.TickInterval)) }

// leaseMax returns the longest lease that this node bears: two ticks less than it keeps still for, rounded to them.
func (c Config) leaseMax() time.Duration {
	return time.Duration(c.ticks(c.ElectionMin)-2) * c.TickInterval
}

// What the parts have of a node's settings they have under the same names, see package settings: the functions below
// name what is called otherwise there.

// core returns the configuration of the protocol.
func (c Config) core() raft.Config {
	core := raft.Config{
		ID:               c.Node,
		ElectionTicksMin: c.ticks(c.ElectionMin), ElectionTicksMax: c.ticks(c.ElectionMax),
		HeartbeatTicks: c.ticks(c.Heartbeat), LeaseNanos: c.Lease.Nanoseconds(), Seed: c.Seed,
	}
	settings.Pass(&core, c.Raft)
	core.ApplyUnsynced = !c.Raft.AwaitLeaderSync
	if c.known == nil {
		core.Bootstrap = c.founders()
	}
	return core
}

// replicaOptions returns those of the driver, without its ports.
func (c Config) replicaOptions() replica.Options {
	o := replica.Options{Core: c.core()}
	settings.Pass(&o, c)
	settings.Pass(&o, c.Raft)
	return o
}

// transportOptions returns those of the transport, without what the data folder says.
func (c Config) transportOptions() transport.Options {
	o := transport.Options{Self: c.Node, Listen: c.PeerListen, Listener: c.PeerListener, Advertise: c.advertise()}
	settings.Pass(&o, c)
	// An election needs a round trip within the election timeout, so that timeout says how slow the network may be. The
	// upper bound limits how long an unauthenticated peer can hold a connection.
	o.RoundTripMax = min(max(c.ElectionMin, time.Second), 3*time.Second)
	return o
}

// respOptions returns those of the client port.
func (c Config) respOptions() resp.Options {
	l := c.Client
	o := resp.Options{
		ArgsMax: l.KeysMax + sessionArgs + 8,
		// What is larger than an entry cannot be a command, whatever the limits of its keys and values add
		// up to.
		RequestBytesMax: min(max(l.KeysMax*l.KeyBytesMax, 2*l.ValueBytesMax), raft.EntryDataBytesMax) + 4<<10,
		Logger:          c.Logger,
	}
	settings.Pass(&o, l)
	return o
}
