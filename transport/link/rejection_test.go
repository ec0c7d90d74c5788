package link

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// A peer refuses this node because of its disk ID and then disappears. It remains listed until a new process of that
// peer accepts this node.
func TestRejectionEndsWhenAllPeersAccept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startDialer(t, func(int64) time.Duration { return time.Hour }) // dials to node 2 hang
		defer stopNode(n)
		check := func(what string, want ...raft.NodeID) {
			t.Helper()
			if got := n.Doubters(); !slices.Equal(got, want) {
				t.Errorf("%s: Doubters() = %v, want %v", what, got, want)
			}
		}
		accept := func(incarnation uint64) {
			t.Helper()
			if _, err := admit(n, helloOf(incarnation, 50, transport.LaneControl)); err != nil {
				t.Fatal(err)
			}
			if err := n.Peer(2).Agreed(transport.LaneControl); err != nil {
				t.Fatal(err)
			}
		}
		check("before any handshake", 2)
		accept(5)
		check("accepted")
		time.Sleep(time.Second)
		_ = n.RefusedBy(2, transport.RefusedDisk)
		check("refused by the peer", raft.None, 2)
		time.Sleep(time.Hour)
		check("the peer is gone", 2) // it may only be unreachable, and still have data that this node has lost
		accept(6)
		check("another process accepts")

		_ = n.RefusedBy(9, transport.RefusedLife)
		check("refused by a non-member", raft.None)
		time.Sleep(n.refusalHold())
		check("the non-member is gone")
		_ = n.RefusedBy(2, transport.RefusedCluster)
		check("refused for another reason")
		n.Reconnect()
		check("after Reconnect", 2)
	})
}

// An acceptance on a connection that predates a refusal must not cancel the refusal.
func TestStaleAcceptanceDoesNotCancelRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startDialer(t, func(int64) time.Duration { return time.Hour })
		defer stopNode(n)
		if _, err := admit(n, helloOf(5, 50, transport.LaneControl)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond)
		_ = n.RefusedBy(2, transport.RefusedLife)
		if err := n.Peer(2).Agreed(transport.LaneControl); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		if got := n.Doubters(); !slices.Equal(got, []raft.NodeID{2}) {
			t.Errorf("Doubters() = %v, want node 2", got)
		}
	})
}
