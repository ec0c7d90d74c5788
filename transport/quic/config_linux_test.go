package quic_test

import (
	"testing"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/quic"
)

func checkGSO(t *testing.T, node *quic.Transport, want bool) {
	t.Helper()
	if status, err := node.Status(); err != nil || status.Socket.GSO != want {
		t.Errorf("got GSO = %v, %v; want %v", status.Socket.GSO, err, want)
	}
}

func TestStatusReportsGSODisabledByEnvironment(t *testing.T) {
	t.Setenv("QUIC_GO_DISABLE_GSO", "true")
	checkGSO(t, newNodePair(t).open(1, 1, ""), false)
}

func TestStatusReportsGSORejectedByDevice(t *testing.T) {
	if race.Enabled {
		t.Skip("quic-go does not synchronize its fallback")
	}
	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	a.RejectGSO()
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitEntry(raft.MsgAppend, 1, 1<<20)
	checkGSO(t, a, false)
	checkGSO(t, b, true)
}
