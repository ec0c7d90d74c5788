package collect

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

func TestClusterHealthDiagnosis(t *testing.T) {
	// memberStatuses returns the statuses of the responding nodes. The match index of stuckNode stays at 0.
	memberStatuses := func(leader uint64, commit raft.Index, stuckNode raft.NodeID,
		respondingNodes []uint64) (statuses []member) {
		var m member
		m.Raft.Leader = leader
		m.Raft.CommitIndex = uint64(commit)
		for id := raft.NodeID(1); id <= 3; id++ {
			memberEntry := server.Member{ID: id, Admin: "listed", Active: true, Match: commit}
			if id == stuckNode {
				memberEntry.Match = 0
				memberEntry.Lag = commit
			}
			m.Raft.Members.Members = append(m.Raft.Members.Members, memberEntry)
		}
		for _, m.Node = range respondingNodes {
			statuses = append(statuses, m)
		}
		return statuses
	}

	for name, c := range map[string]struct {
		leader          uint64
		newCommits      raft.Index
		stuckNode       raft.NodeID
		respondingNodes []uint64
		want            diagnosis.Code
	}{
		"idle":                        {1, 0, 0, []uint64{2, 1, 3}, ""},
		"followers behind a firewall": {1, 9, 0, []uint64{1}, ""},
		"leader behind a firewall":    {1, 9, 0, []uint64{2, 3}, ""},
		"dead follower":               {1, 9, 3, []uint64{2, 1}, diagnosis.MemberDown},
		"partitioned follower":        {1, 9, 3, []uint64{3, 2, 1}, diagnosis.MemberDown},
		"idle, leader unreachable":    {1, 0, 0, []uint64{2, 3}, ""},
		"failing elections":           {0, 0, 0, []uint64{1, 2, 3}, diagnosis.NoLeader},
		"two dead nodes":              {0, 0, 0, []uint64{1}, diagnosis.NoQuorum},
	} {
		var observation Seen
		observation.assess(memberStatuses(c.leader, 1, c.stuckNode, c.respondingNodes),
			memberStatuses(c.leader, 1+c.newCommits, c.stuckNode, c.respondingNodes))
		d := observation.Diagnose()
		if got, _ := d.Reason(); got.Code != c.want {
			t.Errorf("%s: got cause %+v, want a cause with code %q", name, got, c.want)
		}
	}

	var observation Seen
	observation.assess(memberStatuses(1, 1, 0, []uint64{1, 2, 3}),
		memberStatuses(1, 1, 0, []uint64{2, 3}))
	if !observation.Recording.NoLeader {
		t.Errorf("after the leader stopped responding: got %+v, want NoLeader to be set", observation.Recording)
	}
}

// statusTransport is an http.RoundTripper that replies with the status of each admin address, without using the
// network.
type statusTransport map[string]status

func (s statusTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	err := json.NewEncoder(w).Encode(s[r.URL.Host])
	return w.Result(), err
}

// If a member's admin address is unknown, findMembers guesses it. Here, the guess for node 2 is right, the guess for
// node 3 reaches a node of a different cluster, and the guess for node 4 reaches no node.
func TestWrongAdminAddressGuessIsNotMemberFailure(t *testing.T) {
	newStatus := func(node, leader uint64, peerPort int) (s status) {
		s.Node = node
		s.Raft.Leader = leader
		s.UptimeNs = time.Hour
		for id := raft.NodeID(1); id <= 4; id++ {
			peer := server.Peer{Peer: fmt.Sprintf("127.0.0.%d:%d", id, peerPort)}
			s.Raft.Members.Members = append(s.Raft.Members.Members, server.Member{ID: id, Peer: peer, Active: true})
		}
		return s
	}

	for leader := range uint64(5) {
		client := &http.Client{Transport: statusTransport{
			"127.0.0.1:1": newStatus(1, leader, 2),
			"127.0.0.2:1": newStatus(2, leader, 2),
			"127.0.0.3:1": newStatus(3, 3, 9),
		}}
		members, _ := findMembers(t.Context(), client, clock.New(), []string{"127.0.0.1:1"}, nil)
		var observation Seen
		observation.assess(members, members)
		d := observation.Diagnose()
		if got, _ := d.Reason(); len(members) != 2 || got.Code != map[uint64]diagnosis.Code{0: diagnosis.NoLeader}[leader] {
			t.Errorf("leader %d: got %d members and cause %+v, want 2 members and no member reported as down", leader,
				len(members), got)
		}
	}
}
