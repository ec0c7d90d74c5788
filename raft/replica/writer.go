package replica

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// writeTask is the part of a Ready that concerns the disk.
type writeTask struct {
	queuedAt  time.Duration // when the task was queued, on the replica's clock
	install   *install      // snapshot that resets the log before the write
	hardState *raft.HardState
	spans     []raft.Span
	write     raft.WriteID // 0 if there is nothing to write
	sends     []raft.Message
	isLeader  bool        // this server was the leader when the task was queued
	compact   *compaction // compaction to run after the write
}

// runWriter makes writes durable, and then sends the messages that waited for them. All writes queued during one sync
// share the next one, without added delay: group commit on the leader, and one sync for many messages on a follower.
func (r *Replica) runWriter() {
	defer r.slowDisk.Took(0)

	var merged writeTask
	for tasks := range r.writes.batches() {
		if tasks[0].isLeader {
			procs.YieldIfSingle() // let the transport send first, so that followers write in parallel
		}

		for rest := tasks; len(rest) > 0; {
			n := countMergeable(rest)
			merged.merge(rest[:n])
			if err := r.write(&merged); err != nil {
				r.fail(fmt.Errorf("write the log: %w", err))
				return
			}
			rest = rest[n:]
		}
	}
}

// countMergeable returns how many leading tasks, at least one, can be merged into one write. A snapshot installation
// starts a new write, so that it stays ordered after earlier tasks and before later ones.
func countMergeable(tasks []writeTask) int {
	for i := 1; i < len(tasks); i++ {
		if tasks[i].install != nil {
			return i
		}
	}
	return len(tasks)
}

// write executes a task: it installs a snapshot, appends to the log, reports the write and compacts, in that order.
func (r *Replica) write(t *writeTask) error {
	if t.install != nil {
		if err := r.compactLog(t.install.snapshot); err != nil {
			return err
		}
		r.durable.set(t.install.snapshot.Last.Index)
		close(t.install.logged)
	}

	if t.write != 0 {
		if err := r.appendAndSync(t); err != nil {
			return err
		}
	}

	// The write is durable, so votes and acknowledgements may leave.
	for i := range t.sends {
		r.transport.Send(t.sends[i])
	}
	if t.write != 0 {
		r.inbox.post(func(w *work) { w.synced = t.write })
	}
	if n := len(t.spans); n > 0 { // notify the core first: it must see the write before a dependent compaction
		r.durable.set(t.spans[n-1].LastIndex())
	}

	if t.compact != nil {
		if err := r.compactLog(t.compact.snapshot); err != nil {
			return err
		}
		r.compacted(t.compact)
	}

	return nil
}

// appendAndSync writes t to the log and waits until it is durable.
func (r *Replica) appendAndSync(t *writeTask) error {
	begin := time.Now()
	r.noteWrite(t.queuedAt)
	if t.hardState != nil || len(t.spans) > 0 {
		wait, err := r.log.Append(t.hardState, t.spans)
		if err != nil {
			return err
		}
		if err := wait(); err != nil {
			return err
		}
	}
	r.writeBegan.Store(0)

	// Record how long the write took.
	took := time.Since(begin)
	r.slowDisk.Took(took)
	r.meter.synced(took, t.spans)
	r.tracer.wrote(t.spans, begin.Sub(r.started), begin.Sub(r.started)+took)
	if n := len(t.spans); n > 0 && r.journal.Active() {
		r.journal.mark(telemetry.Wrote, 0, t.spans[n-1].Last(), begin.Sub(r.started), begin.Sub(r.started)+took)
	}

	return nil
}

// compactLog compacts the stored log up to a snapshot. Stall detection treats it as a write.
func (r *Replica) compactLog(upto raft.Snapshot) error {
	r.noteWrite(r.clock())
	defer r.writeBegan.Store(0)
	defer r.journal.Finished(telemetry.Truncation, time.Now())
	return r.log.Compact(upto)
}

// noteWrite records the start of a write for stall detection. It stores at least 1, because 0 means no write.
func (r *Replica) noteWrite(queuedAt time.Duration) { r.writeBegan.Store(max(1, int64(queuedAt))) }

// oldestWriteAge returns how long ago the oldest pending write was queued, or 0 if there is none. The write in progress
// may be younger than a queued one, because compactions run between writes.
func (r *Replica) oldestWriteAge() time.Duration {
	age := r.since(&r.writeBegan)
	if waiting, ok := r.writes.first(); ok {
		age = max(age, r.clock()-waiting.queuedAt)
	}
	return age
}

// applyAge returns the duration of the state machine call in progress, or 0 if there is none.
func (r *Replica) applyAge() time.Duration { return r.since(&r.applyBegan) }

// since returns the time elapsed since the given timestamp, or 0 if the timestamp is not set.
func (r *Replica) since(began *atomic.Int64) time.Duration {
	if at := began.Load(); at != 0 {
		return r.clock() - time.Duration(at)
	}
	return 0
}

// merge combines tasks into one write, in order. Only the first may install a snapshot.
func (t *writeTask) merge(tasks []writeTask) {
	clear(t.spans)
	clear(t.sends)
	*t = writeTask{
		queuedAt: tasks[0].queuedAt,
		install:  tasks[0].install,
		spans:    t.spans[:0],
		sends:    t.sends[:0],
	}

	for i := range tasks {
		task := &tasks[i]
		if task.hardState != nil {
			t.hardState = task.hardState
		}
		if task.write != 0 {
			t.write = task.write
		}
		if task.compact != nil {
			t.compact = task.compact // at most one compaction is in progress
		}
		t.spans = append(t.spans, task.spans...)
		t.sends = append(t.sends, task.sends...)
	}
}
