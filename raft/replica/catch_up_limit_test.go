package replica

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// If the log size is unbounded, compaction retains at most 2^20 entries for a follower that is catching up. If the log
// has a size limit, that entry limit does not apply.
func TestUnboundedLogLimitsEntriesRetainedForCatchUp(t *testing.T) {
	const followerIndex, requestedIndex = 100, 5000
	for _, c := range []struct {
		logBytesMax       int
		followerLag, want raft.Index
	}{
		{LogBytesUnbounded, 1 << 20, followerIndex}, {LogBytesUnbounded, 1<<20 + 1, requestedIndex}, {1 << 30, 1 << 21, followerIndex},
	} {
		l := &loop{Replica: &Replica{}}
		l.logBytesMax, l.appliedIndex = c.logBytesMax, followerIndex+c.followerLag
		l.catchUps = map[raft.NodeID]*catchUp{2: {needs: followerIndex}}
		if got := l.keptForCatchUps(requestedIndex); got != c.want {
			t.Errorf("case %+v: got compaction index %d", c, got)
		}
	}
}
