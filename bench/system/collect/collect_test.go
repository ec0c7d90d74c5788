package collect

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/access"
	wait "github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// The function thin downsamples the telemetry polls: it discards half of them whenever their total size exceeds the
// limit.
func TestDownsamplingKeepsPollWithSlowestCommit(t *testing.T) {
	var polls []poll
	for i := range 100 {
		p := poll{journals: [][]byte{make([]byte, 10)}, slowest: time.Duration(i % 7)}
		if i == 13 {
			p.slowest = time.Second
		}
		polls = thin(append(polls, p), 100)
	}
	if len(polls) > 10 || polls[0].slowest != time.Second {
		t.Errorf("got polls %v, want at most 10, starting with the poll that has the slowest commit", polls)
	}
}

type slowStateMachine struct{ replica.Machine }

func (m slowStateMachine) Apply(span raft.Span, results [][]byte) error {
	time.Sleep(200 * time.Millisecond)
	return m.Machine.Apply(span, results)
}

// startSingleNode runs a node that has no peers and never calls fsync.
func startSingleNode(t *testing.T, c server.Config) *server.Node {
	c.Node, c.DataDir, c.Sync, c.WALPrimeBytes = 1, t.TempDir(), storage.SyncNone, -1
	c.DiskStallMax = server.StallLimit(time.Minute)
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
	t.Cleanup(func() { _ = node.Abort() })
	return node
}

func TestLargeRequestsAndReadsAreRecorded(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	node := startSingleNode(t, server.Config{ClientListener: listener})
	collector := Start(t.Context(), []Source{Admin(http.DefaultClient, node.AdminAddr())})
	conn, err := net.Dial("tcp", node.ClientAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	replies := bufio.NewReader(conn)
	value := strings.Repeat("x", telemetry.LargeBytes)
	for _, request := range []string{
		fmt.Sprintf("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$%d\r\n%s\r\n", len(value), value), "GET k\r\n",
	} {
		for reply := "-"; reply[0] == '-'; { // requests fail until a leader is elected
			fmt.Fprint(conn, request)
			if reply, err = replies.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
		}
	}

	collector.Stop()
	recording := diagnosis.Digest(diagnosis.Observation{To: 1 << 62, Journals: collector.Journals()})
	if len(recording.ReadBody) == 0 || recording.ReadBody[0].Read == nil ||
		min(recording.Nodes[0].Totals[telemetry.LargeRead],
			recording.Nodes[0].Totals[telemetry.LargeWrite]) < telemetry.LargeBytes {
		t.Errorf("got recording %+v, want a traced read, a large read and a large write", recording)
	}
}

// The state machine is so slow that it remains the main cause of latency even on a busy host.
func TestDiagnosisIdentifiesSlowStateMachine(t *testing.T) {
	node := startSingleNode(t, server.Config{
		OpenMachine: func(string) (replica.Machine, error) { return slowStateMachine{kv.NewNull()}, nil },
	})
	var commits atomic.Int64
	done := make(chan struct{})
	t.Cleanup(func() { <-done })

	go func() {
		defer close(done)
		for t.Context().Err() == nil {
			if _, err := node.Replica().ProposeWait(t.Context(), []byte("x")); err == nil { // needs a leader
				commits.Add(1)
			}
		}
	}()

	wait.Until(t, "a commit", func() bool { return commits.Load() > 0 })
	var d diagnosis.Diagnosis
	wait.Longer(t, "three commits", time.Second, func(duration time.Duration) bool {
		before := commits.Load()
		observation, _ := Cluster(t.Context(), []string{node.AdminAddr()}, access.Credentials{}, duration)
		d = observation.Diagnose()
		return commits.Load()-before >= 3
	})
	if cause, _ := d.Reason(); cause.Code != diagnosis.Apply || cause.Node != 1 || cause.Advice == "" {
		t.Errorf("got diagnosis %+v, want Apply on node 1 as the main cause of latency", d)
	}
}
