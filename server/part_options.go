package server

import (
	"time"

	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
	"github.com/raftmark/raftmark/transport"
)

// ticks converts d to the nearest number of ticks, and at least one.
func (c Config) ticks(d time.Duration) int { return max(1, int((d+c.TickInterval/2)/c.TickInterval)) }

// leaseMax returns the longest lease that this node honors: ElectionMin, rounded to ticks, minus two ticks.
func (c Config) leaseMax() time.Duration {
	return time.Duration(c.ticks(c.ElectionMin)-2) * c.TickInterval
}

// settings.Pass copies each setting to the option field of the same name. The functions below explicitly set only the
// options whose names differ.

// core returns the configuration of the Raft core.
func (c Config) core() raft.Config {
	core := raft.Config{
		ID:               c.Node,
		ElectionTicksMin: c.ticks(c.ElectionMin),
		ElectionTicksMax: c.ticks(c.ElectionMax),
		HeartbeatTicks:   c.ticks(c.Heartbeat),
		LeaseNanos:       c.Lease.Nanoseconds(),
		Seed:             c.Seed,
	}
	settings.Pass(&core, c.Raft)
	core.ApplyUnsynced = !c.Raft.AwaitLeaderSync
	if c.known == nil {
		core.Bootstrap = c.initialConfiguration()
	}
	return core
}

// replicaOptions returns the replica's options, without the log, transport, state machine and snapshots.
func (c Config) replicaOptions() replica.Options {
	o := replica.Options{Core: c.core()}
	settings.Pass(&o, c)
	settings.Pass(&o, c.Raft)
	if c.ClientListener != nil { // without a client port, no request times out
		o.ProposalTimeout = c.Client.RequestTimeout
	}
	return o
}

// transportOptions returns the transport's options, except those that come from the data directory.
func (c Config) transportOptions() transport.Options {
	o := transport.Options{Self: c.Node, Listen: c.PeerListen, Listener: c.PeerListener, Advertise: c.advertise()}
	settings.Pass(&o, c)
	// An election needs a round trip within the election timeout, so that timeout bounds the expected round-trip time. The
	// cap limits how long an unauthenticated peer can keep a connection open.
	o.RoundTripMax = min(max(c.ElectionMin, time.Second), 3*time.Second)
	return o
}

// respOptions returns the options of the client port.
func (c Config) respOptions() resp.Options {
	l := c.Client
	o := resp.Options{
		ArgsMax: l.KeysMax + sessionArgs + 8,
		// A command must fit in one entry, even if the key and value limits add up to more.
		RequestBytesMax: min(max(l.KeysMax*l.KeyBytesMax, 2*l.ValueBytesMax), raft.EntryDataBytesMax) + 4<<10,
		Logger:          c.Logger,
	}
	settings.Pass(&o, l)
	return o
}
