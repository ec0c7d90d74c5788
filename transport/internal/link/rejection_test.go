package link

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// Node.RejectingPeers lists the rejecting peers: those that have not accepted this node. For a short time after any
// peer refuses this node's disk ID or incarnation, the list also contains raft.None.
//
// In this test, a peer refuses this node's disk ID and then disconnects. The peer must remain listed until it restarts
// and accepts this node.
func TestPeerIsListedAsRejectingUntilItAcceptsNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startNodeWithFakeDialer(t, func(int64) time.Duration { return time.Hour }) // dials to node 2 hang
		defer stopNode(n)
		wantRejectingPeers := func(description string, want ...raft.NodeID) {
			t.Helper()
			if got := n.RejectingPeers(); !slices.Equal(got, want) {
				t.Errorf("%s: RejectingPeers() = %v, want %v", description, got, want)
			}
		}

		peerAccepts := func(incarnation uint64) {
			t.Helper()
			if _, err := admit(n, handshakeFromNode2(incarnation, 50, transport.LaneControl)); err != nil {
				t.Fatal(err)
			}
			if err := n.Peer(2).Agreed(transport.LaneControl); err != nil {
				t.Fatal(err)
			}
		}

		wantRejectingPeers("before any handshake", 2)
		peerAccepts(5)
		wantRejectingPeers("after the peer accepts")
		time.Sleep(time.Second)
		_ = n.RefusedBy(2, transport.RefusedDisk)
		wantRejectingPeers("after the peer refuses", raft.None, 2)
		time.Sleep(time.Hour)

		// The refusal must not expire: the peer may be unreachable while it has data that this node lost.
		wantRejectingPeers("an hour after the refusal", 2)
		peerAccepts(6)
		wantRejectingPeers("after the restarted peer accepts")

		_ = n.RefusedBy(9, transport.RefusedIncarnation)
		wantRejectingPeers("after a non-member refuses", raft.None)
		time.Sleep(n.refusalHold())
		wantRejectingPeers("after the non-member's refusal expires")
		_ = n.RefusedBy(2, transport.RefusedCluster)
		wantRejectingPeers("after a refusal for an unrelated reason")
		n.Reconnect()
		wantRejectingPeers("after Reconnect", 2)
	})
}

// A peer accepts this node on a connection that was opened before the peer refused this node. The refusal must remain
// in effect.
func TestStaleAcceptanceDoesNotCancelRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startNodeWithFakeDialer(t, func(int64) time.Duration { return time.Hour })
		defer stopNode(n)
		if _, err := admit(n, handshakeFromNode2(5, 50, transport.LaneControl)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond)
		_ = n.RefusedBy(2, transport.RefusedIncarnation)
		if err := n.Peer(2).Agreed(transport.LaneControl); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		if got := n.RejectingPeers(); !slices.Equal(got, []raft.NodeID{2}) {
			t.Errorf("RejectingPeers() = %v, want node 2", got)
		}
	})
}
