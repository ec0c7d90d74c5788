package replica

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// If the log size is unbounded, compaction retains at most 2^20 entries for a follower that is catching up. If the log
// has a size limit, that entry limit does not apply.
func TestUnboundedLogLimitsEntriesRetainedForCatchUp(t *testing.T) {
	const needs, index = 100, 5000
	for _, c := range []struct {
		budget     int
		kept, want raft.Index
	}{
		{LogBytesUnbounded, 1 << 20, needs}, {LogBytesUnbounded, 1<<20 + 1, index}, {1 << 30, 1 << 21, needs},
	} {
		l := &loop{Replica: &Replica{}}
		l.logBytesMax, l.appliedIndex = c.budget, needs+c.kept
		l.catchUps = map[raft.NodeID]*catchUp{2: {needs: needs}}
		if got := l.keptForCatchUps(index); got != c.want {
			t.Errorf("case %+v: got compaction index %d", c, got)
		}
	}
}
