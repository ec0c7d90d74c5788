package server

import (
	"log/slog"
	"runtime"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

func TestNodesShareCPUsOnLoopbackAndOnEmulatedNetwork(t *testing.T) {
	const loopback, remote = "127.0.0.1:7100", "10.77.0.1:7100"
	t.Setenv("GOMAXPROCS", "")
	enough := runtime.GOMAXPROCS(0) + 1

	for _, tc := range []struct {
		name          string
		address       string
		nodes         int
		peersAreLocal bool
		wantShared    bool
		wantHold      time.Duration
	}{
		{"loopback", loopback, enough, false, true, sharedHoldMax},
		{"loopback inside the lab", loopback, enough, true, true, sharedHoldMax},
		{"other hosts", remote, enough, false, false, 0},
		{"emulated hosts", remote, enough, true, true, 0},
		{"one emulated host", remote, 1, true, false, 0},
	} {
		c := Config{
			OwnsProcess:   true,
			PeersAreLocal: tc.peersAreLocal,
			Peers:         map[raft.NodeID]Peer{},
			Logger:        slog.New(slog.DiscardHandler),
		}
		for i := range tc.nodes {
			c.Peers[raft.NodeID(i+1)] = Peer{Peer: tc.address}
		}

		c.shareCPUs() // GOMAXPROCS would change only with c.procs.Return
		if c.procs.Shared() != tc.wantShared || c.Raft.HoldMax != tc.wantHold {
			t.Errorf("%s: got shared CPUs %t and hold_max %v, want %t and %v",
				tc.name, c.procs.Shared(), c.Raft.HoldMax, tc.wantShared, tc.wantHold)
		}
	}
}
