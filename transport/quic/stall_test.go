package quic_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
)

// stallTestTimeout is the DeadPeerTimeout of these tests. A stream stalls after one and a half times as long.
const stallTestTimeout = 2 * time.Second

// sendEntry sends a message with size bytes of data on the append lane or the snapshot lane.
func (p *nodePair) sendEntry(from int, kind raft.MessageKind, seq uint64, size int) {
	m := raft.Message{Kind: kind, From: raft.NodeID(from), To: raft.NodeID(3 - from), Term: 1, Seq: seq}
	if kind == raft.MsgSnapshot {
		snapshot := raft.Snapshot{Last: raft.EntryID{Term: 1, Index: 1}, Configuration: raft.NewConfiguration(1, 2)}
		m.Chunk = &raft.Chunk{Snapshot: snapshot, Data: make([]byte, size)}
	} else {
		m.Span.Entries = []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, size)}}
	}
	p.nodes[from].Send(m)
}

// awaitEntry sends such a message from node 1, and again after each reconnect, until it arrives. Heartbeats continue.
func (p *nodePair) awaitEntry(kind raft.MessageKind, seq uint64, size int) {
	p.t.Helper()
	heartbeat := time.NewTicker(50 * time.Millisecond)
	defer heartbeat.Stop()
	connects := p.nodes[1].Metrics().Connects
	p.sendEntry(1, kind, seq, size)

	for timeout := time.After(2 * deliveryTimeout); ; {
		select {
		case m := <-p.delivered[2]:
			if m.Kind == kind && m.Seq == seq {
				return
			}
		case <-heartbeat.C:
			p.nodes[1].Send(raft.Message{Kind: raft.MsgHeartbeat, From: 1, To: 2, Term: 1})
			if now := p.nodes[1].Metrics().Connects; now != connects {
				connects = now
				p.sendEntry(1, kind, seq, size)
			}
		case <-timeout:
			p.t.Fatalf("%v %d did not arrive; metrics:\n%v", kind, seq, p.nodes[1].Metrics())
		}
	}
}

func TestMessagesResumeAfterPathMTUShrinks(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, c := range map[string]struct {
		kind    raft.MessageKind
		options transport.Options
	}{
		"append":      {kind: raft.MsgAppend},
		"snapshot":    {kind: raft.MsgSnapshot},
		"FEC":         {raft.MsgAppend, transport.Options{FEC: true}},
		"two streams": {raft.MsgAppend, transport.Options{AppendStreams: 2, HeartbeatDatagrams: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newNodePair(t)
			log := &logWatcher{text: "the path MTU has shrunk", seen: make(chan struct{})}
			for id := 1; id <= 2; id++ {
				o := c.options
				o.Self = raft.NodeID(id)
				o.Cluster = "pair"
				o.Identity = p.identities[id]
				o.DeadPeerTimeout, o.Logger = stallTestTimeout, slog.New(slog.NewTextHandler(log, nil))
				o.RoundTripMax = 10 * time.Second // so that the deadline of a partial frame does not expire first
				p.nodes[id] = newTransport(t, o)
			}

			relay := newMTULimitedRelay(t, 1472, p.nodes[1].Addr(), p.nodes[2].Addr())
			p.start(1, relay.LocalAddr().String())
			p.start(2, relay.LocalAddr().String())
			for begun := time.Now(); relay.packetSize(1) < 1300; {
				if time.Since(begun) > deliveryTimeout {
					t.Fatalf("packets have only %d bytes", relay.packetSize(1))
				}
				p.awaitEntry(c.kind, 1, 8<<10)
			}

			relay.limit.Store(1200)
			p.awaitEntry(c.kind, 2, 1200)
			if !log.found.Load() {
				t.Errorf("no warning names the path MTU; metrics:\n%v", p.nodes[2].Metrics())
			}
		})
	}
}

// One frame fills the link for twice the stall limit. Meanwhile, the snapshot lane is idle,
// the second append stream is unused, the heartbeats bypass the control stream, and the opposite direction is idle.
func TestSlowLinkDoesNotStall(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	const bytesPerSecond = 64 << 10
	p := newNodePair(t)
	link := faults.New(faults.DatagramLevel, 1)
	log := &logWatcher{text: "connection stalled", seen: make(chan struct{})}
	p.connectNodes(func(o *transport.Options) {
		o.DeadPeerTimeout, o.Logger = stallTestTimeout, slog.New(slog.NewTextHandler(log, nil))
		o.AppendStreams = 2
		o.HeartbeatDatagrams = true
		if o.Self == 1 {
			o.Faults = link
		}
	})

	p.awaitEntry(raft.MsgSnapshot, 1, 1)
	limit := faults.Rule{Direction: faults.Out, Action: faults.Bandwidth, Bandwidth: bytesPerSecond}
	if err := link.Add(limit); err != nil {
		t.Fatal(err)
	}

	p.awaitEntry(raft.MsgAppend, 2, 7*bytesPerSecond)
	if log.found.Load() {
		t.Error("a connection that made progress was closed as stalled")
	}
}

// The heartbeats are datagrams, so only keep-alives pass through the control stream. The reader of the append stream
// is blocked. Node 1 has a much longer DeadPeerTimeout than node 2.
func TestUnusedAndUnreadStreamsDoNotStall(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	p := newNodePair(t)
	log := &logWatcher{text: "connection stalled", seen: make(chan struct{})}
	p.deliveryHooks[2] = func(m raft.Message) {
		if m.Kind == raft.MsgAppend {
			select {
			case <-log.seen:
			case <-time.After(5 * stallTestTimeout / 2):
			}
		}
	}

	p.connectNodes(func(o *transport.Options) {
		o.DeadPeerTimeout, o.Logger = stallTestTimeout, slog.New(slog.NewTextHandler(log, nil))
		o.HeartbeatDatagrams = true
		if o.Self == 1 {
			o.DeadPeerTimeout = time.Minute
		}
	})

	p.awaitEntry(raft.MsgSnapshot, 1, 1)
	p.awaitEntry(raft.MsgAppend, 1, 1)
	if log.found.Load() {
		t.Error("a healthy connection was closed as stalled")
	}
}
