package simworld

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// Disk is a server's stable storage: the durable state and the pending writes. It models a write-ahead log, in which
// writes become durable atomically and in order.
type Disk struct {
	Hard   raft.HardState
	Log    Log
	Writes []Write
	Lost   bool  // the disk was wiped: the server restarted empty, or never restarts
	had    []Log // the log before each loss of entries; cleared when recovery completes
}

// Write is one batch of log updates, and the messages to send once it is durable.
type Write struct {
	ID    raft.WriteID // 0 if the core does not wait for this write
	Hard  *raft.HardState
	Spans []raft.Span
	end   raft.Index // last index after this write
	sum   uint64     // prefix hash up to end, when the write was requested
	sends []raft.Message
	// Begin, if not nil, makes the log start after this snapshot. Such a write contains nothing else.
	Begin *raft.Snapshot
}

// persist makes the oldest write durable and returns it.
func (d *Disk) persist() (Write, error) {
	w := Pop(&d.Writes)
	if err := d.store(&w); err != nil {
		return w, fmt.Errorf("write %d: %w", w.ID, err)
	}
	return w, nil
}

func (d *Disk) store(w *Write) error {
	if w.Begin != nil {
		d.Log.begin(*w.Begin, w.sum)
		return nil
	}

	for _, s := range w.Spans {
		if len(s.Entries) > 0 && s.Prev.Index < d.Hard.Commit {
			return fmt.Errorf("it removes entries after %v; commit index %d is durable", s.Prev, d.Hard.Commit)
		}
		if err := d.Log.Store(s); err != nil {
			return err
		}
	}

	if len(w.Spans) > 0 {
		if sum, ok := d.Log.sum(w.end); !ok || sum != w.sum {
			return fmt.Errorf("entries up to %d changed after they were handed over", w.end)
		}
	}
	if w.Hard == nil {
		return nil
	}
	return d.setHard(*w.Hard)
}

// setHard stores a hard state. It checks that the term and commit index never decrease, that a vote never changes
// within a term, and that the commit index is within the log.
func (d *Disk) setHard(next raft.HardState) error {
	switch {
	case next.Term < d.Hard.Term:
		return fmt.Errorf("term from %d back to %d", d.Hard.Term, next.Term)
	case next.Term == d.Hard.Term && d.Hard.Vote != raft.None && next.Vote != d.Hard.Vote:
		return fmt.Errorf("vote of term %d from %d to %d", next.Term, d.Hard.Vote, next.Vote)
	case next.Commit < d.Hard.Commit:
		return fmt.Errorf("commit index from %d back to %d", d.Hard.Commit, next.Commit)
	case next.Commit > d.Log.LastIndex():
		return fmt.Errorf("commit index %d, but the log ends at %v", next.Commit, d.Log.Last())
	}

	d.Hard = next
	if !d.Recovering() {
		d.had = nil
	}
	return nil
}

// LoseEnd truncates the log to upto, which must be in it. The server detects the loss at restart: see
// raft.HardState.Recover.
func (d *Disk) LoseEnd(upto raft.Index) {
	last := d.Log.Last()
	d.had = append(d.had, d.Log.clone())
	d.Log.Truncate(upto)
	d.Hard.Commit = min(d.Hard.Commit, upto)
	if last.UpToDate(d.Hard.Recover) {
		d.Hard.Recover = last
	}
}

// Recovering reports whether the log has lost its end and the server has not caught up since.
func (d *Disk) Recovering() bool { return d.Hard.Recover != raft.EntryID{} }

// hasOrHad reports whether the log up to index is durable, or was durable before the disk lost it. The leader may count
// lost entries toward a quorum until it learns of the loss, because the server does not vote while it recovers.
func (d *Disk) hasOrHad(index raft.Index, sum uint64) bool {
	if d.Log.has(index, sum) {
		return true
	}
	return slices.ContainsFunc(d.had, func(l Log) bool { return l.has(index, sum) })
}

// State returns the stored log state.
func (d *Disk) State() raft.LogState {
	base := &d.Log.Configurations[0]
	return raft.LogState{
		HardState:          d.Hard,
		First:              d.Log.First,
		Last:               d.Log.Last(),
		Configuration:      base.Configuration,
		ConfigurationIndex: base.Index,
	}
}

// boot returns the boot state for a core that starts from this disk.
func (d *Disk) boot(applied raft.Index) raft.Boot {
	return raft.Boot{
		Log:            d.State(),
		Tail:           d.Log.Span(max(d.Hard.Commit, applied, d.Log.First.Index), d.Log.LastIndex()),
		Configurations: slices.Clone(d.Log.Configurations[1:]),
		Applied:        applied,
	}
}
