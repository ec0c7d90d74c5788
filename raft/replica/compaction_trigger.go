package replica

import (
	"github.com/raftmark/raftmark/internal/stagger"
	"github.com/raftmark/raftmark/raft"
)

// compactionTrigger schedules automatic compactions: at the configured thresholds, or at an eighth of them while
// persisting the state machine is cheap. Entries compacted that early are still in the stored log's memory, and are
// never written to a table (thesis §5.1.2 weighs the same two costs).
type compactionTrigger struct {
	off       bool
	max       logSize
	keep      int
	remaining float64 // fraction of the first period that this server waits; see [stagger.Share]
}

const (
	// shortPeriods is the number of short periods in a full one.
	shortPeriods = 8
	// Persisting counts as cheap if it writes at most 1/machineShare of the compacted log's size.
	machineShare = 4
)

func newCompactionTrigger(o Options) compactionTrigger {
	return compactionTrigger{
		off:       o.SnapshotLogBytes == SnapshotOff,
		max:       logSize{entries: o.SnapshotLogEntries, bytes: o.SnapshotLogBytes},
		keep:      max(o.SnapshotKeepEntries, 0),
		remaining: 1 - stagger.Share(uint64(o.Core.ID)),
	}
}

// period returns how much is applied between two compactions.
func (t *compactionTrigger) period(cheap bool) logSize {
	if cheap {
		return t.max.times(1. / shortPeriods)
	}
	return t.max
}

// due reports whether enough was applied since the last compaction. After the period changes, each server waits a
// different fraction of it. Otherwise all servers would always compact at the same time.
func (t *compactionTrigger) due(p *compactionPace, period logSize) bool {
	if period != p.period {
		period = period.times(t.remaining)
	}
	return !t.off && p.since.reaches(period)
}

// kept returns how many entries to keep, given the size of the last period's entries: Options.SnapshotKeepEntries, but
// at most half of the period's bytes.
func (t *compactionTrigger) kept(last logSize) raft.Index {
	if t.off || last.entries == 0 {
		return raft.Index(t.keep)
	}
	mean := max(1, last.bytes/last.entries)
	return raft.Index(min(t.keep, min(last.bytes, t.max.bytes)/2/mean))
}

// begin starts a compaction at the end of period. index is the applied index.
func (t *compactionTrigger) begin(p *compactionPace, index raft.Index, period logSize) *compaction {
	c := &compaction{keep: t.kept(p.since), covers: p.since.bytes, waits: waitsForAll}
	p.sinceWhole.add(p.since.entries, p.since.bytes)
	if p.sinceWhole.reaches(t.max) {
		c.waits, c.spare = waitsForSome, p.wholeAt
		p.sinceWhole, p.wholeAt = logSize{}, index
	}
	p.since, p.period = logSize{}, period
	return c
}

// compactionPace tracks the applier's progress toward the next compaction.
type compactionPace struct {
	since  logSize // applied since the last compaction started
	period logSize // the period that triggered it, or zero

	// Lagging followers are given up on only once per full period, however often the log is compacted.
	sinceWhole logSize    // applied between wholeAt and the last compaction
	wholeAt    raft.Index // applied index at the end of the last full period
}
