package replica

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Each server compacts for the first time at a different log size. After that, all servers compact at the same
// interval.
func TestCompactionsAreStaggered(t *testing.T) {
	nodeBySize := map[int]raft.NodeID{}
	for id := raft.NodeID(1); id <= 5; id++ {
		trigger := newCompactionTrigger(Options{Core: raft.Config{ID: id}, SnapshotLogBytes: 1 << 20}.WithDefaults())
		pace := compactionPace{}
		fullPeriod := trigger.period(false)
		for !trigger.due(&pace, fullPeriod) {
			pace.since.add(1, 1<<10)
		}

		firstLogBytes := pace.since.bytes
		if otherID, isDuplicate := nodeBySize[firstLogBytes>>16]; isDuplicate || firstLogBytes > 1<<20 {
			t.Errorf("server %d: got the first compaction after %d KiB, want at most 1 MiB and a size different from server %d",
				id, firstLogBytes>>10, otherID)
		}

		nodeBySize[firstLogBytes>>16] = id
		trigger.begin(&pace, 1, fullPeriod)
		pace.since.add(1, 1<<20-1)
		dueEarly := trigger.due(&pace, fullPeriod)
		pace.since.add(1, 1)
		if dueEarly || !trigger.due(&pace, fullPeriod) {
			t.Errorf("server %d does not compact once per MiB after its first compaction", id)
		}
	}
}

// A period is the log growth between two compactions. The full period is the configured limit, and the short period is
// 1/8 of that limit. A compaction normally retains the entries that any follower needs (waitsForAll). Once per full
// period, a compaction ignores followers that lag by more than a full period (waitsForSome).
func TestCompactionIgnoresLaggingFollowersOncePerFullPeriod(t *testing.T) {
	trigger := newCompactionTrigger(Options{SnapshotLogBytes: 800, SnapshotLogEntries: 1000}.WithDefaults())
	shortPeriod := trigger.period(true)
	if shortPeriod != (logSize{entries: 125, bytes: 100}) || trigger.period(false) != trigger.max {
		t.Errorf("got short period %+v and full period %+v, want 1/8 of the configured limits and the full configured limits",
			shortPeriod, trigger.period(false))
	}

	pace := compactionPace{}
	lastFullPeriodIndex := raft.Index(0)
	for applied := raft.Index(10); applied <= 300; applied += 10 { // ten entries of ten bytes fill one short period
		pace.since.add(10, 100)
		c := trigger.begin(&pace, applied, shortPeriod)
		switch {
		case applied%80 != 0 && c.waits != waitsForAll:
			t.Fatalf("at index %d: the compaction does not retain entries for all followers", applied)
		case applied%80 == 0:
			if c.waits != waitsForSome || c.spare != lastFullPeriodIndex {
				t.Fatalf("at index %d: got compaction %+v, want waitsForSome with the minimum match index %d", applied,
					c, lastFullPeriodIndex)
			}
			lastFullPeriodIndex = applied
		}
	}

	pace.since.add(80, 800)
	if c := trigger.begin(&pace, 380, trigger.max); c.waits != waitsForSome || c.spare != lastFullPeriodIndex {
		t.Errorf("after a full period: got compaction %+v, want waitsForSome with the minimum match index %d", c,
			lastFullPeriodIndex)
	}
}

func TestCompactionKeepsFewerLargeEntries(t *testing.T) {
	trigger := newCompactionTrigger(Options{SnapshotLogBytes: 1 << 20}.WithDefaults())
	for _, c := range []struct {
		size logSize
		want raft.Index
	}{
		{logSize{}, 4096},
		{logSize{entries: 100_000, bytes: 6_400_000}, 4096},
		{logSize{entries: 1000, bytes: 1000 << 10}, 500},
		{logSize{entries: 2, bytes: 32 << 20}, 0},
	} {
		if got := trigger.kept(c.size); got != c.want {
			t.Errorf("log size %+v: got %d retained entries, want %d", c.size, got, c.want)
		}
	}

	disabledTrigger := newCompactionTrigger(Options{SnapshotLogBytes: SnapshotOff, SnapshotKeepEntries: SnapshotKeepNone})
	if !disabledTrigger.off || disabledTrigger.kept(logSize{entries: 1, bytes: 1}) != 0 {
		t.Errorf("with SnapshotOff and SnapshotKeepNone: got trigger %+v, want a disabled trigger that retains no entries",
			disabledTrigger)
	}
}
