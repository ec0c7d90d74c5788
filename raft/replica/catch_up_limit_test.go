package replica

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Compaction retains the entries that a lagging follower needs to catch up. If the log has no size limit, compaction
// does so only while the follower lags by at most 2^20 entries. If the log has a size limit, the follower may lag by
// more.
func TestUnboundedLogLimitsEntriesRetainedForCatchUp(t *testing.T) {
	const followerIndex, requestedIndex = 100, 5000
	for _, c := range []struct {
		logBytesMax       int
		followerLag, want raft.Index
	}{
		{LogBytesUnbounded, 1 << 20, followerIndex}, {LogBytesUnbounded, 1<<20 + 1, requestedIndex},
		{1 << 30, 1 << 21, followerIndex},
	} {
		l := &loop{Replica: &Replica{}}
		l.logBytesMax = c.logBytesMax
		l.appliedIndex = followerIndex + c.followerLag
		l.catchUps = map[raft.NodeID]*catchUp{2: {needs: followerIndex}}
		if got := l.keptForCatchUps(requestedIndex); got != c.want {
			t.Errorf("%+v: got compaction index %d, want the index in the want field", c, got)
		}
	}
}
