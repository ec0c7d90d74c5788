package simworld

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// Disk is a server's log on stable storage: what is durable, and the writes that were handed over and are not. It is
// the model of a write-ahead log: writes become durable in order, each whole or not at all.
type Disk struct {
	Hard   raft.HardState
	Log    Log
	Writes []Write
	Lost   bool  // everything that was promised, once: the server came back with an empty disk, or never does
	had    []Log // as the log was before each loss of its end that the server still recovers from
}

// Write is one batch and the messages that wait for it.
type Write struct {
	ID    raft.WriteID // 0: the core does not wait for it
	Hard  *raft.HardState
	Spans []raft.Span
	end   raft.Index // of the log once it is written
	sum   uint64     // of the log up to end, when it was handed over
	sends []raft.Message
	// Begin, when not nil, is a snapshot or compaction that the log begins anew after: a step of its own.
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

// setHard stores a hard state: terms never fall, a vote is never changed within a term, and the commit index is
// never ahead of the log beside it.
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

// LoseEnd cuts the log to an index that it reaches. The server knows when it starts again: see raft.HardState.Recover.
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

// hasOrHad reports whether the log up to an index is durable here, or was, before its end was lost: the leader may have
// heard of it, and counts it until it hears of the loss. The server grants no vote meanwhile.
func (d *Disk) hasOrHad(index raft.Index, sum uint64) bool {
	if d.Log.has(index, sum) {
		return true
	}
	return slices.ContainsFunc(d.had, func(l Log) bool { return l.has(index, sum) })
}

// State returns what the disk says of the log.
func (d *Disk) State() raft.LogState {
	base := &d.Log.Configurations[0]
	return raft.LogState{
		HardState: d.Hard, First: d.Log.First, Last: d.Log.Last(),
		Configuration: base.Configuration, ConfigurationIndex: base.Index,
	}
}

// boot returns what a core that starts from this disk must know.
func (d *Disk) boot(applied raft.Index) raft.Boot {
	return raft.Boot{
		Log:            d.State(),
		Tail:           d.Log.Span(max(d.Hard.Commit, applied, d.Log.First.Index), d.Log.LastIndex()),
		Configurations: slices.Clone(d.Log.Configurations[1:]),
		Applied:        applied,
	}
}
