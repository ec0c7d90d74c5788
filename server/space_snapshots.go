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
	if snapshots, ok := n.snapshots.(*snapshot.Folder); ok {
		o.EncodeSnapshot = snapshots.Encode
	}
	// A snapshot must leave enough free space for the node to accept writes.
	o.SpareDiskBytes = func() uint64 { return n.space.freeAbove(n.space.reserve + n.space.reserve/resumeReserves) }
	if n.config.OpenMachine == nil {
		o.FreesSpace = kv.FreesSpace
	}
}

// freeAbove returns the free disk space minus keep, in bytes. It returns math.MaxUint64 if the measurement fails.
func (r *diskSpace) freeAbove(keep int64) uint64 {
	space, err := r.measure(r.dir)
	if err != nil {
		return math.MaxUint64
	}
	return uint64(max(0, clampBytes(space.FreeBytes)-keep))
}

// stagerOf returns m if m can ingest a received snapshot directly, without a snapshot file. Otherwise it returns nil.
func stagerOf(m machine) snapshot.Stager {
	stager, _ := m.(snapshot.Stager)
	return stager
}

// admitAfterCleanup checks the free space at startup. If space is low and the node has run before, it removes the
// temporary files of the last run, and checks again with a lower threshold.
func (r *diskSpace) admitAfterCleanup(c Config) error {
	refusal := r.admit(startReserves)
	if refusal == nil {
		return nil
	}
	if _, err := os.Stat(storage.SnapshotDir(c.DataDir)); err != nil {
		return refusal // no node has run in this directory
	}

	// NewClaimAfter locks the directory and checks the file formats. The callback returns a sentinel error, so that
	// NewClaimAfter stops before it writes anything.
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
