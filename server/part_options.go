package server

import (
	"time"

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

// core returns the configuration of the Raft core.
func (c Config) core() raft.Config {
	core := raft.Config{
		ID:               c.Node,
		ElectionTicksMin: c.ticks(c.ElectionMin),
		ElectionTicksMax: c.ticks(c.ElectionMax),
		HeartbeatTicks:   c.ticks(c.Heartbeat),
		LeaseNanos:       c.Lease.Nanoseconds(),
		Seed:             c.Seed,

		ApplyUnsynced:         !c.Raft.AwaitLeaderSync,
		NoPreVote:             c.Raft.NoPreVote,
		NoCheckQuorum:         c.Raft.NoCheckQuorum,
		DisconnectHints:       c.Raft.DisconnectHints != nil && *c.Raft.DisconnectHints,
		AdaptiveTimeout:       c.Raft.AdaptiveTimeout,
		AdaptiveWindow:        c.Raft.AdaptiveWindow,
		MessageEntriesMax:     c.Raft.MessageEntriesMax,
		MessageBytesMax:       c.Raft.MessageBytesMax,
		InflightMessagesMax:   c.Raft.InflightMessagesMax,
		InflightBytesMax:      c.Raft.InflightBytesMax,
		UncommittedEntriesMax: c.Raft.UncommittedEntriesMax,
		UncommittedBytesMax:   c.Raft.UncommittedBytesMax,
		TailEntriesMax:        c.Raft.TailEntriesMax,
		TailBytesMax:          c.Raft.TailBytesMax,
		ApplyBytesMax:         c.Raft.ApplyBytesMax,
		PromoteLagMax:         c.Raft.PromoteLagMax,
		SnapshotChunkBytes:    c.Raft.SnapshotChunkBytes,
		SnapshotInflightBytes: c.Raft.SnapshotInflightBytes,
	}
	if !c.Raft.NoLeaderReturn {
		core.ReturnTicks = c.ticks(leaderReturnDelay)
	}
	if c.known == nil {
		core.Bootstrap = c.initialConfiguration()
	}
	return core
}

// replicaOptions returns the replica's options, without the log, transport, state machine and snapshots.
func (c Config) replicaOptions() replica.Options {
	o := replica.Options{
		Core:                c.core(),
		DiskStallMax:        time.Duration(c.DiskStallMax),
		LogBytesMax:         int(c.LogBytesMax),
		TickInterval:        c.TickInterval,
		TraceOneIn:          c.TraceOneIn,
		Logger:              c.Logger,
		HoldMax:             c.Raft.HoldMax,
		SnapshotLogBytes:    c.Raft.SnapshotLogBytes,
		SnapshotLogEntries:  c.Raft.SnapshotLogEntries,
		SnapshotKeepEntries: c.Raft.SnapshotKeepEntries,
	}
	if c.ClientListener != nil { // without a client port, no request times out
		o.ProposalTimeout = c.Client.RequestTimeout
	}
	return o
}

// transportOptions returns the transport's options, except those that come from the data directory.
func (c Config) transportOptions() transport.Options {
	return transport.Options{
		Self:            c.Node,
		Cluster:         c.Cluster,
		Listen:          c.PeerListen,
		Listener:        c.PeerListener,
		Advertise:       c.advertise(),
		DeadPeerTimeout: c.DeadPeerTimeout,
		Tuning:          c.Tuning,
		Insecure:        c.Insecure,
		Logger:          c.Logger,
		// An election needs a round trip within the election timeout, so that timeout bounds the expected round-trip
		// time. The cap limits how long an unauthenticated peer can keep a connection open.
		RoundTripMax: min(max(c.ElectionMin, time.Second), 3*time.Second),
	}
}

// respOptions returns the options of the client port.
func (c Config) respOptions() resp.Options {
	l := c.Client
	return resp.Options{
		ConnectionsMax:      l.ConnectionsMax,
		InflightRequestsMax: l.InflightRequestsMax,
		InflightBytesMax:    l.InflightBytesMax,
		InflightBytesAllMax: l.InflightBytesAllMax,
		UnreadBytesMax:      int(l.UnreadBytesMax),
		UnreadBytesAllMax:   int(l.UnreadBytesAllMax),
		RequestTimeout:      l.RequestTimeout,
		ArgsMax:             l.KeysMax + sessionArgs + 8,
		// A command must fit in one entry, even if the key and value limits add up to more.
		RequestBytesMax: min(max(l.KeysMax*l.KeyBytesMax, 2*l.ValueBytesMax), raft.EntryDataBytesMax) + 4<<10,
		Logger:          c.Logger,
	}
}
