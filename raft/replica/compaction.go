package replica

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/internal/node/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// compaction is one compaction of the log (§7) on its way, at most one at a time:
//
//	applier     takes a view of the machine
//	compactor   makes the view's state durable in the machine
//	loop        says how far the log may go, and forgets it
//	writer      compacts the stored log
type compaction struct {
	view      raft.View
	state     raft.EntryID // that the machine durably holds
	keep      raft.Index   // entries below it that stay
	keepBytes int          // bounds the size of those entries; 0 for no bound
	covers    int          // bytes of log since the last one
	waits     waits        // for which followers
	spare     raft.Index   // of waitsForSome
	force     bool         // for the room: it is not held up for a follower that is being sent a snapshot
	upto      raft.EntryID // that the log will begin after
	termKnown bool         // of upto
	snapshot  raft.Snapshot
	done      chan error // capacity 1; nil when nobody waits
}

// waits says for which followers the entries stay that they lack.
type waits int

const (
	waitsForNobody waits = iota
	waitsForSome         // who have at least spare
	waitsForAll          // whom the log still reaches, or who are being sent a snapshot
)

// Compact compacts the log now, like an automatic compaction but without waiting for followers. It returns when the
// compaction is complete.
func (r *Replica) Compact(ctx context.Context) error {
	return r.compactNow(ctx, &compaction{keep: raft.Index(r.trigger.keep)})
}

func (r *Replica) compactNow(ctx context.Context, c *compaction) error {
	select {
	case r.compacting <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("compact the log: %w", ctx.Err())
	case <-r.stop:
		return fmt.Errorf("compact the log: %w", raft.ErrClosed)
	}
	c.done = make(chan error, 1)
	r.handOverApply(applyTask{view: func(view raft.View, last raft.EntryID, err error) {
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

// compactWhenDue begins a compaction when the log has grown enough, unless one is under way.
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
	c.view, c.state = view, last
	r.handOverCompaction(c)
}

func (r *Replica) handOverCompaction(c *compaction) {
	if !r.compactions.put(c) {
		c.abandon()
	}
}

// runCompactor does what takes long: it makes the machine durable, and looks up terms in the stored log.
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
	c.upto, c.termKnown = span.Last(), true
	return nil
}

// compact lets the core forget what the machine durably holds, but for what followers may still want.
func (l *loop) compact(c *compaction) {
	if !c.termKnown {
		c.upto.Index = l.compactTo(c)
		if c.upto.Index <= l.core.FirstIndex() {
			l.endCompaction(c, nil) // it begins there already
			return
		}
		if c.upto.Term, c.termKnown = l.core.TermAt(c.upto.Index); !c.termKnown {
			l.handOverCompaction(c) // it is not in memory
			return
		}
	}
	var some bool
	// compactTo has spared the followers that catch up, unless one began while the compactor read the term.
	if c.force || l.keptForCatchUps(c.upto.Index) == c.upto.Index {
		c.snapshot, some = l.core.ForceCompact(c.upto)
	}
	if !some {
		l.endCompaction(c, nil)
		return
	}
	l.size.compact(c.snapshot.Last.Index)
	l.report(Event{Kind: EventCompacted, Term: l.core.Term(), Snapshot: c.snapshot.Last})
	if !l.writes.put(writeTask{handed: l.clock(), compact: c}) {
		c.abandon()
	}
}

// compactTo returns the index that the log may begin after.
func (l *loop) compactTo(c *compaction) raft.Index {
	index := c.state.Index - min(c.keep, c.state.Index)
	if c.keepBytes > 0 {
		index = max(index, min(c.state.Index, l.size.suffixOf(c.keepBytes)))
	}
	if !c.force {
		index = l.keptForCatchUps(index)
	}
	if c.waits == waitsForNobody {
		return index
	}
	least := max(c.spare, l.core.FirstIndex())
	for _, p := range l.core.Status().Peers {
		if c.waits == waitsForAll && p.Streams() {
			return min(index, least)
		}
		has, margin := p.Match, raft.Index(0)
		if has == 0 { // It did not answer in this term. If it led before, it has about what there was when the term began.
			has, margin = p.Next-1, c.keep
		}
		if has >= least {
			index = min(index, max(least, has-min(has, margin)))
		}
	}
	return index
}

// compacted ends a compaction that happened.
func (r *Replica) compacted(c *compaction) {
	r.meter.compactions.Add(1)
	r.endCompaction(c, nil)
}

// endCompaction makes room for the next one. An error stops nothing: the log is compacted later, and if the machine is
// broken, it says so when it applies.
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

// abandon ends a compaction of a replica that stops.
func (c *compaction) abandon() {
	if c.view != nil {
		_ = c.view.Close() // nothing was written
		c.view = nil
	}
	if c.done != nil {
		c.done <- raft.ErrClosed
	}
}
