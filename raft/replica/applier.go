package replica

import (
	"fmt"
	"iter"
	"time"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// applyTask is one task for the applier goroutine. Exactly one group of fields is set.
type applyTask struct {
	// A range of entries to apply, and the proposals that wait for them, in index order.
	apply   raft.Apply
	waiting []*Proposal
	// Reads to serve once readIndex is applied.
	reads     []*Read
	readIndex raft.Index
	// A request for a snapshot view of the state machine.
	view viewFunc
	// A snapshot to restore.
	install *install
}

// viewFunc receives a snapshot view of the state machine and the last entry in it, or an error. It is called exactly
// once, and must not block.
type viewFunc func(view raft.View, last raft.EntryID, err error)

// readBytesMax bounds one read of the log for applying or for a slow follower.
const readBytesMax = 1 << 20

// applier is the only goroutine that calls the state machine.
type applier struct {
	*Replica
	applied raft.EntryID
	pace    compactionPace
	reads   []applyTask // waiting for their read index
	results [][]byte    // reused buffer

	// A new iterator for each call of Preload would be an allocation per batch.
	preloadEntries iter.Seq[*raft.Entry] // over preloadTasks
	preloadTasks   []applyTask
}

// run applies committed entries in batches, and completes the proposals of each batch.
func (a *applier) run() {
	defer func() { a.failTasks(a.reads, raft.ErrClosed) }()

	for tasks := range a.applies.batches() {
		a.preload(tasks)
		for i := range tasks {
			if err := a.runTask(&tasks[i]); err != nil {
				a.failTasks(tasks[i:], ErrUnknown)
				if !a.stopping() {
					a.fail(fmt.Errorf("apply: %w", err))
				}
				return
			}
		}
	}
}

// preload shows a PreloadingMachine the entries of all tasks. A single task often has too few to keep a disk busy.
func (a *applier) preload(tasks []applyTask) {
	machine, ok := a.machine.(PreloadingMachine)
	if !ok {
		return
	}

	a.applyBegan.Store(max(1, int64(a.clock()))) // a hung read is a stall, as in Apply
	defer a.applyBegan.Store(0)

	if a.preloadEntries == nil {
		a.preloadEntries = a.yieldPreloadEntries
	}
	a.preloadTasks = tasks
	machine.Preload(a.preloadEntries)
	a.preloadTasks = nil
}

func (a *applier) yieldPreloadEntries(yield func(*raft.Entry) bool) {
	for i := range a.preloadTasks {
		entries := a.preloadTasks[i].apply.Span.Entries
		for j := range entries {
			if !yield(&entries[j]) {
				return
			}
		}
	}
}

// runTask executes one task. An error stops the replica.
func (a *applier) runTask(t *applyTask) error {
	switch {
	case t.reads != nil:
		a.await(t)
		return nil
	case t.view != nil:
		view, err := a.view()
		t.view(view, a.applied, err)
		t.view = nil
		return nil
	case t.install != nil:
		if err := a.install(t.install); err != nil {
			return err
		}
	default:
		if err := a.apply(t); err != nil {
			return err
		}
		a.compactWhenDue()
	}

	// The applied index has advanced: serve the reads that waited for it, and tell the loop.
	a.serveWaiting()
	upto := a.applied.Index
	a.inbox.post(func(w *work) { w.applied = upto })
	return nil
}

// view takes a view of the state machine. No entries are applied during the call.
func (a *applier) view() (raft.View, error) {
	defer a.journal.Finished(telemetry.View, time.Now())
	return a.machine.Snapshot()
}

// enqueueApply queues a task for the applier. If the replica is stopping, it fails the task.
func (r *Replica) enqueueApply(t applyTask) {
	if !r.applies.put(t) {
		r.failTasks([]applyTask{t}, ErrUnknown)
	}
}

// failTasks fails the proposals of tasks with err, and their reads and view requests with raft.ErrClosed.
func (r *Replica) failTasks(tasks []applyTask, err error) {
	for i := range tasks {
		t := &tasks[i]
		for _, p := range t.waiting {
			p.complete(err)
		}
		r.failReads(t.reads, raft.ErrClosed)
		if t.view != nil {
			t.view(nil, raft.EntryID{}, raft.ErrClosed)
		}
		*t = applyTask{}
	}
}

// apply applies one range, and reads entries that are no longer in memory from the log.
func (a *applier) apply(t *applyTask) error {
	span := t.apply.Span
	for {
		if len(span.Entries) == 0 {
			var err error
			if span, err = a.log.Read(span.LastIndex(), t.apply.Upto, readBytesMax); err != nil {
				return err
			}
			invariant.Check1(len(span.Entries) > 0, "nothing read after %v", span.Prev)
			a.preload([]applyTask{{apply: raft.Apply{Span: span}}})
		}

		var wanted [][]byte // nil if no proposal is waiting, so that the state machine builds no replies
		if len(t.waiting) > 0 {
			a.results = append(a.results[:0], make([][]byte, len(span.Entries))...)
			wanted = a.results
		}

		began := a.clock()
		a.applyBegan.Store(max(1, int64(began)))
		err := a.applySpan(span, wanted, t.waiting)
		a.applyBegan.Store(0)
		if err != nil {
			return err
		}

		// Record the progress, for metrics, traces and the next compaction.
		now := a.clock()
		a.meter.latency.applied(began, now, t.waiting, span.LastIndex())
		a.applied = span.Last()
		if wanted != nil && a.journal.Active() {
			a.journal.mark(telemetry.Applied, 0, a.applied, began, now)
		}
		a.pace.since.add(len(span.Entries), entriesSize(span.Entries))
		a.meter.appliedEntries.Add(uint64(len(span.Entries)))
		if a.tracer.samplesAny(&span) {
			a.tracer.applied(&span, now)
		}

		// Answer the callers, and continue with the rest of the range.
		a.answeredIndex.Store(uint64(span.LastIndex()))
		t.waiting = a.completeProposals(t.waiting, span)
		if span.LastIndex() >= t.apply.Upto {
			break
		}
		span = raft.Span{Prev: span.Last()}
	}

	invariant.Check2(len(t.waiting) == 0, "%d proposals wait beyond %d", len(t.waiting), t.apply.Upto)
	return nil
}

// completeProposals completes the proposals whose entries are in span and returns the others.
func (a *applier) completeProposals(waiting []*Proposal, span raft.Span) []*Proposal {
	done := 0
	for _, p := range waiting {
		if p.ID.Index > span.LastIndex() {
			break
		}
		done++

		i := p.ID.Index - span.Prev.Index - 1
		invariant.Check2(span.Entries[i].Term == p.ID.Term, "proposal %v waits for an entry of term %d",
			p.ID, span.Entries[i].Term)

		p.Result = a.results[i]
		id := p.ID // the caller owns p again after complete
		p.complete(nil)
		if a.tracer.samples(id.Index) {
			a.tracer.answered(id, a.clock())
		}
	}

	return waiting[done:]
}
