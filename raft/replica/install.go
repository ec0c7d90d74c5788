package replica

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// install is a received snapshot that is replacing the log and the state machine. It is already durable and is
// discarded last, so the next start can redo an interrupted installation (see install_redo.go). Three goroutines act in
// turn:
//
//	writer               resets the log to start after the snapshot
//	applier              restores the state machine from the snapshot
//	snapshot goroutine   discards the snapshot
type install struct {
	snapshot raft.Snapshot
	logged   chan struct{} // closed by the writer
}

// chunkStored tells the core that a chunk was stored.
func (l *loop) chunkStored(done *chunkStored) {
	if done.err == nil && done.store.Chunk.Done {
		l.received = done.store.Chunk.Snapshot.Last
	}
	l.core.ChunkStored(done.store, done.err)
}

// beginInstall starts to install the snapshot in the current Ready, if any. Call it before queuing the Ready's other
// work.
func (l *loop) beginInstall() *install {
	if l.ready.Restore == nil {
		return nil
	}
	in := &install{snapshot: *l.ready.Restore, logged: make(chan struct{})}
	l.received = raft.EntryID{}
	l.size.truncate(0)
	refuse(l.pending, ErrUnknown) // the snapshot replaces the entries of these proposals
	l.pending = emptied(l.pending)
	l.pendingBytes = 0
	l.enqueueApply(applyTask{install: in})
	return in
}

// discardStaleSnapshot discards a received snapshot if the commit index has already passed it.
func (l *loop) discardStaleSnapshot() {
	if l.received != (raft.EntryID{}) && l.received.Index <= l.core.CommitIndex() {
		l.snapshotTasks.put(snapshotTask{discard: l.received})
		l.received = raft.EntryID{}
	}
}

// install restores the state machine once the log has been reset.
func (a *applier) install(in *install) error {
	select {
	case <-in.logged:
	case <-a.stop:
		return raft.ErrClosed
	}
	defer a.journal.Finished(telemetry.View, time.Now())

	last := in.snapshot.Last
	if err := a.restore(last); err != nil {
		return fmt.Errorf("restore the state machine from the snapshot of %v: %w", last, err)
	}
	a.applied = last
	a.pace = compactionPace{wholeAt: last.Index}
	a.snapshotTasks.put(snapshotTask{discard: last})
	a.noteInstalled(last)
	return nil
}

func (r *Replica) noteInstalled(last raft.EntryID) {
	r.meter.installed.Add(1)
	r.inbox.post(func(w *work) { w.installed = append(w.installed, last) })
}

func (a *applier) restore(last raft.EntryID) error {
	a.snapshots.mu.Lock()
	received, state, ok, err := a.snapshots.port.Received()
	a.snapshots.mu.Unlock()
	if err != nil {
		return err
	}
	if !ok || received.Last != last {
		if ok {
			_ = state.Close() // the stream was not read, so the error is irrelevant
		}
		return fmt.Errorf("the received snapshot ends at %v: %w", received.Last, raft.ErrOutOfRange)
	}
	err = a.machine.Restore(last.Index, stoppable{Reader: state, stopping: a.stopping})
	return cmp.Or(err, state.Close())
}

// stoppable is a reader that fails when the replica stops.
type stoppable struct {
	io.Reader
	stopping func() bool
}

// Read implements io.Reader.
func (s stoppable) Read(p []byte) (int, error) {
	if s.stopping() {
		return 0, raft.ErrClosed
	}
	return s.Reader.Read(p)
}
