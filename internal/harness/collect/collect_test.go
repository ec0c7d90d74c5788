package collect

import (
	"net"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

func TestThinningKeepsTheSlowestCommit(t *testing.T) {
	var polls []poll
	for i := range 100 {
		p := poll{journals: [][]byte{make([]byte, 10)}, slowest: time.Duration(i % 7)}
		if i == 13 {
			p.slowest = time.Second
		}
		polls = thin(append(polls, p), 100)
	}
	if len(polls) > 10 || polls[0].slowest != time.Second {
		t.Errorf("got %v, want at most 10 polls, starting with the slowest", polls)
	}
}

type slowMachine struct{ replica.Machine }

func (m slowMachine) Apply(span raft.Span, results [][]byte) error {
	time.Sleep(200 * time.Millisecond)
	return m.Machine.Apply(span, results)
}

// The node has no peers and does not sync, and its state machine outweighs the delays of a busy host.
func TestClusterWithASlowStateMachine(t *testing.T) {
	c := server.Config{
		Node: 1, DataDir: t.TempDir(), Sync: storage.SyncNone, WALPrimeBytes: -1,
		DiskStallMax: server.StallLimit(time.Minute),
		OpenMachine:  func(string) (replica.Machine, error) { return slowMachine{kv.NewNull()}, nil },
	}
	for _, l := range []*net.Listener{&c.PeerListener, &c.AdminListener} {
		var err error
		if *l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
	}
	c.Peers = map[raft.NodeID]server.Peer{1: {Peer: c.PeerListener.Addr().String()}}
	node, err := server.Start(c)
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() { <-done; _ = node.Abort() })
	go func() {
		defer close(done)
		for t.Context().Err() == nil {
			_, _ = node.Replica().ProposeWait(t.Context(), []byte("x")) // it fails until the election
		}
	}()
	var d diagnosis.Diagnosis
	for range 20 { // a stalled host may commit nothing during an observation
		seen, _ := Cluster(t.Context(), []string{node.AdminAddr()}, time.Second)
		d = seen.Diagnose()
		if cause, _ := d.Reason(); cause.Code == diagnosis.Apply && cause.Node == 1 && cause.Advice != "" {
			return
		}
	}
	t.Errorf("got %+v, want the cause apply at node 1", d)
}
