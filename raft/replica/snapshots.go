package replica

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// snapshotFiles guards the snapshot store, which the snapshot goroutine shares with the applier.
type snapshotFiles struct {
	mu     sync.Mutex
	port   Snapshots
	stores atomic.Int32 // chunks waiting to be stored; they take priority over creating a snapshot
}

// snapshotTask is one task for the snapshot goroutine. The core's flow control bounds the number of chunk tasks.
type snapshotTask struct {
	read    *raft.ReadChunk
	release raft.NodeID // a follower that needs no more chunks
	store   *raft.StoreChunk
	review  bool
	discard raft.EntryID // discard the received snapshot if it ends at this entry

	estimate uint64     // for store: estimated snapshot size; 0 if unknown
	commit   raft.Index // for store and review: the current commit index
}

// chunkRead and chunkStored are the results of a ReadChunk and a StoreChunk.
type chunkRead struct {
	want     raft.ReadChunk
	chunk    raft.Chunk
	estimate uint64 // estimated size of the snapshot
	err      error
}

type chunkStored struct {
	store raft.StoreChunk
	err   error
}

// enqueueChunks queues the chunk reads and stores of the current Ready.
func (l *loop) enqueueChunks() {
	for _, want := range l.ready.ReadChunks {
		l.requestChunk(want)
	}
	for _, store := range l.ready.StoreChunks {
		task := snapshotTask{store: &store, commit: l.core.CommitIndex()}
		if l.announced.snapshot == store.Chunk.Snapshot.Last {
			task.estimate = l.announced.bytes
		}
		l.snapshots.stores.Add(1)
		l.snapshotTasks.put(task)
	}
}

// announced is the size that a leader estimated for a snapshot: see [loop.announceSize].
type announced struct {
	snapshot raft.EntryID
	bytes    uint64
}

// runSnapshots reads, creates and stores snapshots, concurrently with the event loop.
func (r *Replica) runSnapshots(sender *snapshotSender, receiver *snapshotReceiver) {
	for tasks := range r.snapshotTasks.batches() {
		for i := range tasks {
			r.doSnapshot(&tasks[i], sender, receiver)
		}
	}
	for follower := range sender.sources { // Machine.Close blocks until all snapshot views are closed
		sender.closeStream(follower)
	}
}

func (r *Replica) doSnapshot(t *snapshotTask, sender *snapshotSender, receiver *snapshotReceiver) {
	defer r.journal.Finished(telemetry.Snapshot, time.Now())
	switch {
	case t.read != nil:
		done := chunkRead{want: *t.read}
		if done.chunk, done.estimate, done.err = sender.read(t.read); done.err != nil {
			r.meter.snapshotsAborted.Add(1)
			r.logger.Warn("cannot read a snapshot for a follower", "peer", t.read.To, "err", done.err)
		}
		r.inbox.post(func(w *work) { w.chunksRead = append(w.chunksRead, done) })
	case t.release != raft.None:
		sender.release(t.release)
	case t.store != nil:
		done := chunkStored{store: *t.store, err: receiver.store(t)}
		r.inbox.post(func(w *work) { w.chunksStored = append(w.chunksStored, done) })
	case t.review:
		receiver.review(t.commit)
	default:
		if err := r.discard(t.discard); err != nil {
			r.logger.Warn("cannot discard a snapshot", "index", t.discard.Index, "err", err)
		}
	}
}

// discard removes the received snapshot, unless a newer one has replaced it.
func (r *Replica) discard(id raft.EntryID) error {
	r.snapshots.mu.Lock()
	defer r.snapshots.mu.Unlock()
	received, state, ok, err := r.snapshots.port.Received()
	if err != nil || !ok {
		return err
	}
	if err := state.Close(); err != nil || received.Last != id {
		return err
	}
	return r.snapshots.port.Discard()
}
