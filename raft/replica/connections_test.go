package replica

import (
	"log/slog"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// The transport reports each connect and disconnect to the event loop as a hint. A node suspects that a peer is down
// only after losing the last connection to that peer. This must also work if a burst of hints overflows the loop's
// inbox.
func TestDisconnectHintRequiresLossOfLastConnection(t *testing.T) {
	for _, burstSize := range []int{0, peerHintsMax - 1, peerHintsMax} {
		core, err := raft.New(raft.Config{ID: 1, Voters: []raft.NodeID{1, 2, 3}, DisconnectHints: true}, raft.Boot{})
		if err != nil {
			t.Fatal(err)
		}
		if err := core.Step(raft.Message{Kind: raft.MsgHeartbeat, From: 2, To: 1, Term: 1}); err != nil {
			t.Fatal(err)
		}

		l := &loop{
			core: core,
			Replica: &Replica{
				logger:  slog.New(slog.DiscardHandler),
				observe: func(Event) {},
				inbox:   newInbox(1, 1),
			},
		}

		deliverHints := func(burstSize int, hints ...peerHint) {
			for i := range burstSize {
				l.inbox.peerHint(3, i%2 == 0)
			}
			for _, h := range hints {
				l.inbox.peerHint(h.id, h.up)
			}
			l.inbox.take(&l.work)
			l.observePeers()
		}

		connected := peerHint{id: 2, up: true}
		disconnected := peerHint{id: 2}
		deliverHints(burstSize, connected, connected, connected, peerHint{id: 3, up: true})
		deliverHints(0, disconnected)
		deliverHints(0, peerHint{id: 3})
		deliverHints(burstSize, disconnected)
		if core.Leader() != 2 {
			t.Fatalf("burst of %d hints: the follower considers the leader down although one connection remains", burstSize)
		}

		deliverHints(burstSize, disconnected)
		if core.Leader() != raft.None || core.Role() != raft.PreCandidate {
			t.Errorf("burst of %d hints, all connections closed: got role %v and leader %d, want a pre-candidate and no leader",
				burstSize, core.Role(), core.Leader())
		}
	}
}
