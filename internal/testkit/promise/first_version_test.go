package promise_test

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/control"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/mem"
)

// keys is a user-defined loadgen.Recorder that collects the key of each operation. If the Recorder interface gained a
// method, this file would no longer compile.
type keys struct {
	mu   sync.Mutex
	seen map[string]bool
}

func (k *keys) Record(op *loadgen.Op) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.seen[string(op.Key)] = true
}

// This program was written from the documentation of the first release, e8195fe. The project promises that such
// programs still compile and work, so the code in this file, including its names and messages, must not change.
func TestProgramForTheFirstVersion(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	clients := listen(t)
	admin := listen(t)
	link, err := mem.NewNetwork().Transport(transport.Options{
		Self:    1,
		Cluster: "demo",
		Peers:   map[raft.NodeID]string{1: "127.0.0.1:7101"},
	})
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	node, err := server.Start(server.Config{
		Cluster:        "demo",
		Node:           1,
		DataDir:        dir,
		Transport:      server.TransportMem,
		PeerTransport:  link,
		Peers:          map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:7101", Client: clients.Addr().String()}},
		ClientListener: clients,
		AdminListener:  admin,
		DiskReserve:    server.ByteLimit(-1),
	})
	if err != nil {
		t.Fatal(err)
	}

	target, err := resp.New(resp.Options{Addrs: []string{clients.Addr().String()}})
	if err != nil {
		t.Fatal(err)
	}
	if err := target.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}

	recorded := &keys{seen: map[string]bool{}}
	histograms := loadgen.NewHistograms()
	g, err := loadgen.New(loadgen.Options{
		Rate:     500,
		Duration: 200 * time.Millisecond,
		Workload: loadgen.Workload{Keys: 10},
	}, target, loadgen.Tee(recorded, histograms))
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(ctx); err != nil {
		t.Fatal(err)
	}
	if s := histograms.Stats(); len(recorded.seen) == 0 || s.OK == 0 || s.ResponseUs.P50 == nil {
		t.Errorf("got %d keys and %+v, want operations", len(recorded.seen), s)
	}
	if answer, err := control.New(admin.Addr().String()).Members(ctx); err != nil || answer.Leader != 1 {
		t.Errorf("got leader %d, %v, want 1", answer.Leader, err)
	}
	if err := target.Close(); err != nil {
		t.Error(err)
	}
	if err := node.Stop(ctx); err != nil {
		t.Error(err)
	}

	log, err := pebble.Open(storage.Options{Dir: t.TempDir(), Cluster: "demo", Node: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Close(); err != nil {
		t.Error(err)
	}
}

// This program was also written for the first release. It uses only the key-value state machine.
func TestMachineForTheFirstVersion(t *testing.T) {
	machine, err := kv.OpenPebble(kv.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := machine.Close(); err != nil {
			t.Error(err)
		}
	}()
	entries := []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: kv.AppendSet(nil, []byte("key"), []byte("value"), 0)}}
	results := make([][]byte, len(entries))
	if err := machine.Apply(raft.Span{Entries: entries}, results); err != nil {
		t.Fatal(err)
	}
	if reply, err := kv.DecodeReply(results[0]); err != nil || reply.Kind != kv.ReplyOK {
		t.Errorf("got %+v, %v, want OK", reply, err)
	}
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}
