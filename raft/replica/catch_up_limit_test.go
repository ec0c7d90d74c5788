package replica

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func TestLogWithoutABudgetKeepsBoundedEntriesForACatchUp(t *testing.T) {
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
			t.Errorf("%+v: the log is compacted up to %d", c, got)
		}
	}
}
