package server

import (
	"errors"
	"math"
	"os"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/segments"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// configureSpace sets the replica's options that concern disk space.
func (n *Node) configureSpace(o *replica.Options) {
	if folder, ok := n.snapshots.(*snapshot.Folder); ok {
		o.EncodeSnapshot = folder.Encode
	}
	// A snapshot leaves as much free as a node needs to accept commands again.
	o.SpareDiskBytes = func() uint64 { return n.room.freeAbove(n.room.reserve + n.room.reserve/resumeReserves) }
	if n.config.OpenMachine == nil {
		o.FreesSpace = kv.FreesSpace
	}
}

// freeAbove measures how many bytes are free in addition to keep. If the measurement fails, there is no limit.
func (r *diskSpace) freeAbove(keep int64) uint64 {
	space, err := r.measure(r.dir)
	if err != nil {
		return math.MaxUint64
	}
	return uint64(max(0, clampBytes(space.FreeBytes)-keep))
}

// stagerOf returns m if it can build a received state without a snapshot file, and otherwise nil.
func stagerOf(m machine) snapshot.Stager {
	stager, _ := m.(snapshot.Stager)
	return stager
}

// admitAfterCleanup checks the free space at startup. A node that has run before needs less than a new one, and
// removes the temporary files of its last run first.
func (r *diskSpace) admitAfterCleanup(c Config) error {
	refusal := r.admit(startReserves)
	if refusal == nil {
		return nil
	}
	if _, err := os.Stat(storage.SnapshotDir(c.DataDir)); err != nil {
		return refusal // no node has run in this directory
	}
	// Claiming the directory takes the lock and checks the formats. Returning done aborts the claim before it writes.
	done := errors.New("cleaned up")
	_, err := storage.NewClaimAfter(storage.Options{Dir: c.DataDir, Cluster: c.Cluster, Node: c.Node}, func() error {
		if err := new(parts).checkFormats(c.DataDir); err != nil {
			return err
		}
		segments.RemoveLeftovers(storage.Options{Dir: c.DataDir, Logger: c.Logger})
		received, err := snapshot.RemoveLeftovers(snapshot.Options{Dir: storage.SnapshotDir(c.DataDir)})
		if err == nil {
			err = kv.RemoveLeftovers(kv.Options{Dir: storage.MachineDir(c.DataDir)}, received)
		}
		if err != nil {
			return err
		}
		return done
	})
	if !errors.Is(err, done) {
		return errors.Join(refusal, err)
	}
	return r.admit(restartReserves)
}
