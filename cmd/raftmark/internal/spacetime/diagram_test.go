package spacetime

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/reports/plot"
)

// failoverRecord returns a recorded run with a 300 ms leaderless period, five heartbeats and five vote requests.
func failoverRecord() chronicle.Record {
	roleChange := func(at time.Duration, node raft.NodeID, role raft.Role) chronicle.Step {
		return chronicle.Step{Kind: chronicle.StepRole, At: at, Node: node, Role: role, Term: raft.Term(node)}
	}
	r := chronicle.Record{
		End: 3 * time.Second,
		Steps: []chronicle.Step{
			roleChange(time.Second, 1, raft.Leader), roleChange(1500*time.Millisecond, 1, raft.Follower),
			roleChange(1800*time.Millisecond, 2, raft.Leader),
		},
	}

	for range 5 {
		for _, kind := range []raft.MessageKind{raft.MsgHeartbeat, raft.MsgVote} {
			r.Messages = append(r.Messages, chronicle.Message{
				From:  1,
				To:    2,
				Kind:  kind,
				Sent:  1600 * time.Millisecond,
				Ended: 1601 * time.Millisecond,
			})
		}
	}
	return r
}

// Seed builds the space-time diagram of a seeded simulation. Part selects the time range and limits the messages.
func TestDiagramShowsLongestFailover(t *testing.T) {
	diagram, err := Seed(failoverRecord(), Part{Seed: 7, MessagesMax: 5})
	if err != nil || diagram.From != 1470 || diagram.To != 1830 {
		t.Errorf("got a time range of %v to %v ms and error %v, want 1470 to 1830 ms", diagram.From, diagram.To, err)
	}
	if len(diagram.Messages) != 5 || diagram.Messages[0].Family != plot.FamilyVote ||
		!strings.HasSuffix(diagram.Title, "omitted: 5 heartbeats") {
		t.Errorf("got %d messages and title %q, want the 5 vote requests and a title that lists the omitted heartbeats",
			len(diagram.Messages), diagram.Title)
	}
}

func TestRangeAfterEndOfRunIsRejected(t *testing.T) {
	_, err := Seed(failoverRecord(), Part{From: time.Minute, MessagesMax: 1})
	if err == nil || !strings.Contains(err.Error(), "3s") {
		t.Errorf("got %v, want an error that states the duration of the run", err)
	}
}
