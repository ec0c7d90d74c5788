package collect

import (
	"testing"

	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

func TestHealth(t *testing.T) {
	// view returns the statuses of the responding nodes. The match index of the stuck node stays at 0.
	view := func(leader uint64, commit raft.Index, stuck raft.NodeID, responding []uint64) (all []member) {
		var m member
		m.Raft.Leader, m.Raft.CommitIndex = leader, uint64(commit)
		for id := raft.NodeID(1); id <= 3; id++ {
			listed := server.Member{ID: id, Peer: server.Peer{Admin: "listed"}, Active: true, Match: commit}
			if id == stuck {
				listed.Match, listed.Lag = 0, commit
			}
			m.Raft.Members.Members = append(m.Raft.Members.Members, listed)
		}
		for _, m.Node = range responding {
			all = append(all, m)
		}
		return all
	}
	for name, c := range map[string]struct {
		leader     uint64
		commits    raft.Index
		stuck      raft.NodeID
		responding []uint64
		want       diagnosis.Code
	}{
		"idle":                        {1, 0, 0, []uint64{2, 1, 3}, ""},
		"followers behind a firewall": {1, 9, 0, []uint64{1}, ""},
		"leader behind a firewall":    {1, 9, 0, []uint64{2, 3}, ""},
		"dead follower":               {1, 9, 3, []uint64{2, 1}, diagnosis.MemberDown},
		"partitioned follower":        {1, 9, 3, []uint64{3, 2, 1}, diagnosis.MemberDown},
		"dead leader":                 {1, 0, 0, []uint64{2, 3}, diagnosis.NoLeader},
		"failing elections":           {0, 0, 0, []uint64{1, 2, 3}, diagnosis.NoLeader},
		"two dead":                    {0, 0, 0, []uint64{1}, diagnosis.NoQuorum},
	} {
		var s Seen
		s.assess(view(c.leader, 1, c.stuck, c.responding), view(c.leader, 1+c.commits, c.stuck, c.responding))
		d := s.Diagnose()
		if got, _ := d.Reason(); got.Code != c.want {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}

func TestUnlistedAdminAddressHasTheKnownPort(t *testing.T) {
	if got := adminOf(server.Peer{Peer: "127.0.0.2:7001"}, "127.0.0.1:7201"); got != "127.0.0.2:7201" {
		t.Errorf("got %s, want 127.0.0.2:7201", got)
	}
}
