package sim

import (
	"time"

	"github.com/raftmark/raftmark/raft"
)

// atStore schedules the given function to run after all queued work of the server's snapshot store.
func (w *world) atStore(n *node, do func()) {
	n.store = max(n.store, w.now) + 50*time.Microsecond + expDuration(w.diskRand, 500*time.Microsecond)
	w.later(n, n.store-w.now, event{kind: eventDo, do: do})
}

// storeChunk stores a chunk. The server may crash after the snapshot is durable but before the core learns of it.
func (w *world) storeChunk(n *node, c raft.StoreChunk) {
	err := w.StoreChunk(&n.Node, &c.Chunk, nil)
	if err == nil && w.on(DiskError) && w.diskRand.IntN(50) == 0 {
		n.Store.Fail(&c.Chunk)
		err = errInjected
	}

	w.cov.ChunksStored++
	if w.crashAt(n) {
		return
	}

	w.later(n, expDuration(w.diskRand, 100*time.Microsecond), event{
		kind: eventDo,
		do: func() {
			n.Core.ChunkStored(c, err)
			w.turn(n)
		},
	})
}

// readChunk reads a chunk. It first creates a snapshot if there is no suitable one, and occasionally even if there is.
func (w *world) readChunk(n *node, c raft.ReadChunk) {
	anew := (c.Of == raft.EntryID{}) && n.Store.Serves(&c) && w.diskRand.IntN(4) == 0
	if w.ReadChunk(&n.Node, c, anew, nil) {
		w.cov.SnapshotsMade++
	}
	w.cov.ChunksRead++
	w.turn(n)
}

// restore restores the state machine after the log was reset.
func (w *world) restore(n *node, s *raft.Snapshot) {
	received := w.Restore(&n.Node, s)
	if received == nil || w.crashAt(n) {
		return
	}
	w.atStore(n, func() {
		if n.Store.Received == received {
			n.Store.Received = nil
		}
	})
}

// compact persists the state machine and compacts the log once enough entries are applied.
func (w *world) compact(n *node) {
	if !w.plan.classes.has(Compaction) || int(n.Applied-n.Log.First.Index) < w.plan.logEntriesMax {
		return
	}
	w.persistMachine(n)
	if w.crashAt(n) {
		return
	}
	if w.Compact(&n.Node, n.Durable.Index) {
		w.cov.Compactions++
		w.startSync(n)
	}
}
