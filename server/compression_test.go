package server

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

func TestCompressedSnapshotRestoresTheState(t *testing.T) {
	t.Parallel()
	const keys, valueBytes = 100, 4 << 10
	peers := freshPeers(t, 1, 2)
	start := func(id raft.NodeID) *Node {
		c := Config{Node: id, DataDir: t.TempDir(), Peers: map[raft.NodeID]Peer{id: peers[id]}, Join: id > 1}
		c.Compression = true
		c.Raft.SnapshotKeepEntries = -1
		c.Raft.TailEntriesMax = 4
		return startTCPNode(t, c)
	}

	nodes := map[raft.NodeID]*Node{1: start(1)}
	leader := awaitLeader(t, nodes)
	c := dial(t, leader.ClientAddr())
	for key := range keys {
		c.sendLines(fmt.Sprintf("SET k%d %s", key, strings.Repeat(fmt.Sprintf("item%04d", key), valueBytes/8)))
		c.expect("+OK")
	}
	if err := postJSON(t, leader.AdminAddr(), "/snapshot", struct{}{}, &SnapshotAnswer{}); err != nil {
		t.Fatal(err)
	}

	joiner := start(2)
	changeMembers(t, nodes, MemberChange{Op: "add", ID: 2, Peer: peers[2]})
	poll.Until(t, "the joiner has the leader's state from a snapshot", func() bool {
		want, wantErr := leader.stateHash()
		got, err := joiner.stateHash()
		return wantErr == nil && err == nil && got == want && joiner.Status().Metrics.SnapshotsInstalled > 0
	})

	status := joiner.Status()
	stored, received := status.Metrics.SnapshotBytesReceived, status.Transport.Lanes[transport.LaneSnapshot].BytesReceived
	saved := leader.Status().Transport.Lanes[transport.LaneSnapshot].BytesSaved
	if stored < keys*valueBytes || received > stored/2 || saved < stored/2 {
		t.Errorf("a snapshot of %d bytes took %d on the wire and saved %d, want it at least halved", stored, received, saved)
	}
}
