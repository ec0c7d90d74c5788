package link

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// TestDoubtIsOverWhenAllPeersAccept has a peer refuse this node for its disk, again and again until it is gone, and
// another process take its place.
func TestDoubtIsOverWhenAllPeersAccept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := dialer(t, func(int64) time.Duration { return time.Hour }) // node 2 is only heard of
		defer end(n)
		check := func(what string, want ...raft.NodeID) {
			t.Helper()
			if got := n.Doubters(); !slices.Equal(got, want) {
				t.Errorf("%s: doubters %v, want %v", what, got, want)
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
		check("before anything was heard", 2)
		accept(5)
		check("accepted")
		time.Sleep(time.Second)
		_ = n.RefusedBy(2, transport.RefusedDisk)
		check("refused by the peer", raft.None, 2)
		time.Sleep(time.Hour)
		check("the peer is gone", 2) // it may be away, and know what this node has forgotten
		accept(6)
		check("another process accepts")

		_ = n.RefusedBy(9, transport.RefusedLife)
		check("refused by a stranger", raft.None)
		time.Sleep(n.refusalHold())
		check("the stranger is gone")
		_ = n.RefusedBy(2, transport.RefusedCluster)
		check("refused for another reason")
		n.Reconnect()
		check("all are to greet anew", 2)
	})
}

// TestAcceptedBeforeTheRefusal has a peer say that it accepts this node on a connection from before it refused it.
func TestAcceptedBeforeTheRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := dialer(t, func(int64) time.Duration { return time.Hour })
		defer end(n)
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
			t.Errorf("doubters %v, want node 2", got)
		}
	})
}
