package voters

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/internal/quorum"
)

// Majority reports whether the given predicate is true for a majority of the voters, or for both majorities if c is
// joint (§6).
func Majority(c raft.Configuration, can func(raft.NodeID) bool) bool {
	count := func(votes func(*raft.Member) bool) quorum.Result {
		yes := 0
		voters := 0
		for i := range c.Members {
			if m := &c.Members[i]; votes(m) {
				voters++
				if can(m.ID) {
					yes++
				}
			}
		}
		return quorum.Tally(yes, 0, voters)
	}

	return quorum.Joint(count(func(m *raft.Member) bool { return m.Outgoing }),
		count(func(m *raft.Member) bool { return m.Voter })) == quorum.Won
}
