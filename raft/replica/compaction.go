package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// compaction is a log compaction (§7) in progress. Only one runs at a time. It passes through four goroutines:
//
//	applier      takes a snapshot view of the state machine
//	compactor    persists the view
//	event loop   chooses the compaction index and compacts the core's log
//	writer       compacts the stored log
type compaction struct {
	view      raft.View
	state     raft.EntryID // last entry in the persisted state
	keep      raft.Index   // number of applied entries to retain
	keepBytes int          // size limit of the retained entries; 0 for no limit
	covers    int          // log bytes applied since the last compaction
	waits     waits        // which followers to keep entries for
	spare     raft.Index   // minimum match index for waitsForSome
	force     bool         // also discard entries needed by followers that are receiving a snapshot
	upto      raft.EntryID // the log will start after this entry
	termKnown bool         // upto.Term is set
	snapshot  raft.Snapshot
	done      chan error // capacity 1; nil if no caller waits
}

// waits selects the lagging followers for which a compaction keeps entries.
type waits int

const (
	waitsForNone waits = iota
	waitsForSome       // followers whose match index is at least compaction.spare
	waitsForAll        // followers that can still catch up from the log, or are receiving a snapshot
)

// Compact compacts the log now, like an automatic compaction but without waiting for followers. It returns when the
// compaction is complete.
func (r *Replica) Compact(ctx context.Context) error {
	return r.compactNow(ctx, &compaction{keep: raft.Index(r.trigger.keep)})
}

func (r *Replica) compactNow(ctx context.Context, c *compaction) error {
	if why := r.CheckSpace(); errors.Is(why, errNoInodes) {
		return fmt.Errorf("compact the log: %w", why)
	}

	select {
	case r.compacting <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("compact the log: %w", ctx.Err())
	case <-r.stop:
		return fmt.Errorf("compact the log: %w", raft.ErrClosed)
	}

	c.done = make(chan error, 1)
	r.enqueueApply(applyTask{view: func(view raft.View, last raft.EntryID, err error) {
		r.beginCompaction(c, view, last, err)
	}})

	select {
	case err := <-c.done:
		if err != nil {
			err = fmt.Errorf("compact the log: %w", err)
		}
		return err
	case <-ctx.Done():
		return fmt.Errorf("compact the log: %w", ctx.Err())
	case <-r.done:
		return fmt.Errorf("compact the log: %w", raft.ErrClosed)
	}
}

// compactWhenDue starts a compaction if the log has grown enough and none is in progress.
func (a *applier) compactWhenDue() {
	period := a.trigger.period(a.cheapToCompact.Load())
	if !a.trigger.due(&a.pace, period) {
		return
	}
	select {
	case a.compacting <- struct{}{}:
	default:
		return
	}
	c := a.trigger.begin(&a.pace, a.applied.Index, period)
	view, err := a.view()
	a.beginCompaction(c, view, a.applied, err)
}

func (r *Replica) beginCompaction(c *compaction, view raft.View, last raft.EntryID, err error) {
	if err != nil {
		r.endCompaction(c, fmt.Errorf("view the state machine: %w", err))
		return
	}
	c.view = view
	c.state = last
	r.enqueueCompaction(c)
}

func (r *Replica) enqueueCompaction(c *compaction) {
	if !r.compactions.put(c) {
		c.abandon()
	}
}

// runCompactor runs the slow steps: it persists the state machine, and looks up terms in the stored log.
func (r *Replica) runCompactor() {
	for todo := range r.compactions.batches() {
		for _, c := range todo {
			if err := r.prepare(c); err != nil {
				r.endCompaction(c, err)
				continue
			}
			r.inbox.post(func(w *work) { w.compactions = append(w.compactions, c) })
		}
	}
}

func (r *Replica) prepare(c *compaction) error {
	if c.view != nil {
		defer r.journal.Finished(telemetry.Snapshot, time.Now())
		r.procs.Borrow()
		defer r.procs.Return()
		err := c.view.Persist()
		if err == nil && c.covers > 0 {
			r.cheapToCompact.Store(c.view.Written() <= c.covers/machineShare)
		}
		err = cmp.Or(err, c.view.Close())
		c.view = nil
		if err != nil {
			return fmt.Errorf("persist the state machine: %w", err)
		}
		return nil
	}

	span, err := r.log.Read(c.upto.Index-1, c.upto.Index, 1)
	if err != nil {
		return fmt.Errorf("read the log: %w", err)
	}
	c.upto = span.Last()
	c.termKnown = true
	return nil
}

// compact discards the persisted entries from the core's log, except those that followers may still need.
func (l *loop) compact(c *compaction) {
	if !c.termKnown {
		c.upto.Index = l.compactTo(c)
		if c.upto.Index <= l.core.FirstIndex() {
			l.endCompaction(c, nil) // already compacted
			return
		}
		c.upto.Term, c.termKnown = l.core.TermAt(c.upto.Index)
		if !c.termKnown {
			l.enqueueCompaction(c) // the term is not in memory
			return
		}
	}

	var some bool
	// The compaction index allows for followers that are catching up by snapshot, but another follower may have started to
	// do so while the compactor read the term.
	if c.force || l.keptForCatchUps(c.upto.Index) == c.upto.Index {
		c.snapshot, some = l.core.ForceCompact(c.upto)
	}
	if !some {
		l.endCompaction(c, nil)
		return
	}

	l.size.compact(c.snapshot.Last.Index)
	l.report(Event{Kind: EventCompacted, Term: l.core.Term(), Snapshot: c.snapshot.Last})
	if !l.writes.put(writeTask{queuedAt: l.clock(), compact: c}) {
		c.abandon()
	}
}

// compactTo returns the index up to which the log may be compacted.
func (l *loop) compactTo(c *compaction) raft.Index {
	index := c.state.Index - min(c.keep, c.state.Index)
	if c.keepBytes > 0 {
		index = max(index, min(c.state.Index, l.size.suffixOf(c.keepBytes)))
	}
	if !c.force {
		index = l.keptForCatchUps(index)
	}
	if c.waits == waitsForNone {
		return index
	}

	minimum := max(c.spare, l.core.FirstIndex())
	for _, p := range l.core.Status().Peers {
		if c.waits == waitsForAll && p.Streams() {
			return min(index, minimum)
		}
		has, margin := p.Match, raft.Index(0)
		if has == 0 { // No reply in this term. If it is a former leader, its log ends near the start of this term.
			has = p.Next - 1
			margin = c.keep
		}
		if has >= minimum {
			index = min(index, max(minimum, has-min(has, margin)))
		}
	}

	return index
}

// compacted completes a successful compaction.
func (r *Replica) compacted(c *compaction) {
	r.meter.compactions.Add(1)
	r.endCompaction(c, nil)
}

// endCompaction allows the next compaction to start. An error is not fatal: the log is compacted later, and a broken
// state machine fails in Apply.
func (r *Replica) endCompaction(c *compaction, err error) {
	if err != nil {
		r.meter.compactionsFailed.Add(1)
		r.logger.Warn("log compaction failed", "index", c.state.Index, "err", err)
	}
	if c.done != nil {
		c.done <- err
	}
	<-r.compacting
}

// abandon cancels a compaction because the replica is stopping.
func (c *compaction) abandon() {
	if c.view != nil {
		_ = c.view.Close() // the view has written nothing, so the error is irrelevant
		c.view = nil
	}
	if c.done != nil {
		c.done <- raft.ErrClosed
	}
}
