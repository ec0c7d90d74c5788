package replica

import (
	"github.com/raftmark/raftmark/internal/stagger"
	"github.com/raftmark/raftmark/raft"
)

// compactionTrigger schedules automatic compactions. The period between them is the configured threshold (a full
// period), or an eighth of it (a short period) while persisting the state machine is cheap. With short periods, the log
// store discards entries while they are still in its memtable, so it never flushes them to a table. Thesis §5.1.2
// discusses the same trade-off.
type compactionTrigger struct {
	off       bool
	max       logSize
	keep      int
	remaining float64 // fraction of the first period after which this server compacts; see [stagger.Share]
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

// period returns the amount of log to apply between two compactions.
func (t *compactionTrigger) period(cheap bool) logSize {
	if cheap {
		return t.max.times(1. / shortPeriods)
	}
	return t.max
}

// due reports whether enough entries were applied since the last compaction. After the period changes, each server
// waits for a different fraction of the new period, so that the servers do not all compact at the same time.
func (t *compactionTrigger) due(p *compactionPace, period logSize) bool {
	if period != p.period {
		period = period.times(t.remaining)
	}
	return !t.off && p.since.reaches(period)
}

// kept returns how many applied entries a compaction retains: Options.SnapshotKeepEntries, limited to half of the bytes
// of the last period. last is the amount of log applied in that period.
func (t *compactionTrigger) kept(last logSize) raft.Index {
	if t.off || last.entries == 0 {
		return raft.Index(t.keep)
	}
	mean := max(1, last.bytes/last.entries)
	return raft.Index(min(t.keep, min(last.bytes, t.max.bytes)/2/mean))
}

// begin returns the compaction that ends the given period. index is the applied index.
func (t *compactionTrigger) begin(p *compactionPace, index raft.Index, period logSize) *compaction {
	c := &compaction{keep: t.kept(p.since), covers: p.since.bytes, waits: waitsForAll}
	p.sinceWhole.add(p.since.entries, p.since.bytes)
	if p.sinceWhole.reaches(t.max) {
		c.waits = waitsForSome
		c.spare = p.wholeAt
		p.sinceWhole = logSize{}
		p.wholeAt = index
	}
	p.since = logSize{}
	p.period = period
	return c
}

// compactionPace tracks the applier's progress toward the next compaction.
type compactionPace struct {
	since  logSize // log applied since the last compaction started
	period logSize // period of the last compaction, or zero

	// Entries that lagging followers need are discarded only once per full period, even with short periods.
	sinceWhole logSize    // log applied between wholeAt and the last compaction
	wholeAt    raft.Index // applied index at the end of the last full period
}
