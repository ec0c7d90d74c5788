package server

import (
	"context"

	"github.com/raftmark/raftmark/kv"
	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/segments"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/transport/quic"
)

// This file names the abilities that only some parts of a node have. The node finds them by type assertions, so a
// changed method would silently disable a feature. The checks below make that a compile error. They are here because
// the parts must not import their consumers.

// failureReporter is a part that uses the disk.
type failureReporter interface {
	// Failure returns the record of the part's first I/O error. It may be nil.
	Failure() *storage.Failure
}

var (
	_, _, _ failureReporter = (*pebble.Log)(nil), (*segments.Log)(nil), (*snapshot.Folder)(nil)
	_, _, _ failureReporter = (*kv.Pebble)(nil), (*kv.Mem)(nil), (*kv.Null)(nil)
	_, _    failureReporter = (*statemachine.Machine)(nil), ownMachine{}
	_, _, _ failureReporter = (*dataDir)(nil), (*recorder)(nil), (*gate)(nil)
)

// tableReporter is a log or a state machine that flushes and compacts SSTables.
type tableReporter interface {
	Tables() storage.TableWork
}

var _, _ tableReporter = (*pebble.Log)(nil), (*kv.Pebble)(nil)

// limitedMachine is a state machine whose replies can be large.
type limitedMachine interface {
	ReadWithin(command []byte, limit int) (reply []byte, size int, err error)
	LimitReplies(available func() int)
}

var _, _ limitedMachine = (*kv.Pebble)(nil), (*kv.Mem)(nil)

// reclaimer is a state machine whose files keep dead values until they are compacted.
type reclaimer interface {
	DiskUsage() kv.DiskUsage
	NewDeadMeter() *kv.DeadMeter
	Reclaim(ctx context.Context, available func() uint64) (lacking uint64, err error)
}

var _ reclaimer = (*kv.Pebble)(nil)

// udpTransport is a transport that detects packet loss itself, so the kernel counts no retransmissions for it.
type udpTransport interface {
	PacketsLost() uint64
	Status() (quic.Status, error)
}

var _ udpTransport = (*quic.Transport)(nil)

// The abilities that other packages define.
var (
	_, _    replica.IncarnationLog    = (*pebble.Log)(nil), (*segments.Log)(nil)
	_, _, _ replica.WriteBackMachine  = (*kv.Pebble)(nil), (*kv.Mem)(nil), (*kv.Null)(nil)
	_       replica.PreloadingMachine = (*kv.Pebble)(nil)
	_       replica.Prober            = (*quic.Transport)(nil)
	_       snapshot.Stager           = (*kv.Pebble)(nil)
)
