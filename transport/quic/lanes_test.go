package quic_test

import (
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/quic"
	"github.com/raftmark/raftmark/transport/transporttest"
)

// connectNodes opens and starts both nodes, and waits until each has received a message from the other.
func (p *nodePair) connectNodes(change func(*transport.Options)) {
	p.t.Helper()
	for id := 1; id <= 2; id++ {
		options := transport.Options{
			Self:            raft.NodeID(id),
			Cluster:         "pair",
			Incarnation:     1,
			Identity:        p.identities[id],
			DeadPeerTimeout: transporttest.Patience(),
		}
		change(&options)
		node, err := quic.New(options)
		if err != nil {
			p.t.Fatal(err)
		}
		p.t.Cleanup(func() { _ = node.Close() })
		p.nodes[id] = node
	}

	p.start(1, p.nodes[2].Addr())
	p.start(2, p.nodes[1].Addr())
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
}

func TestAppendsAreSpreadOverStreams(t *testing.T) {
	p := newNodePair(t)
	p.connectNodes(func(o *transport.Options) { o.AppendStreams = 3 })
	const appends = 2000
	data := make([]byte, 3000)
	go func() {
		for seq := range uint64(appends) {
			m := raft.Message{
				Kind: raft.MsgAppend,
				From: 1,
				To:   2,
				Term: 1,
				Seq:  seq + 1,
				Span: raft.Span{
					Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: data}},
				},
			}
			for !p.nodes[1].Send(m) {
				time.Sleep(time.Millisecond)
			}
		}
	}()

	got := map[uint64]bool{}
	for len(got) < appends {
		select {
		case m := <-p.delivered[2]:
			if m.Kind != raft.MsgAppend {
				continue
			}
			if got[m.Seq] || len(m.Span.Entries) != 1 || len(m.Span.Entries[0].Data) != len(data) {
				t.Fatalf("append %d is a duplicate or corrupt", m.Seq)
			}
			got[m.Seq] = true
		case <-time.After(time.Minute):
			t.Fatalf("%d of %d appends arrived; metrics:\n%v", len(got), appends, p.nodes[2].Metrics())
		}
	}

	if m := p.nodes[2].Metrics(); m.Disconnects > 0 {
		t.Errorf("got disconnects, want none; metrics:\n%v", m)
	}
}

// Votes and heartbeats normally share one stream, the control lane. The receiver blocks while it delivers a vote, which
// stalls that stream. Heartbeats then arrive only if they are sent as QUIC datagrams.
func TestHeartbeatDatagramsBypassStalledControlLane(t *testing.T) {
	for _, useDatagrams := range []bool{true, false} {
		p := newNodePair(t)
		release := make(chan struct{})
		p.deliveryHooks[2] = func(m raft.Message) {
			if m.Kind == raft.MsgVote {
				<-release
			}
		}

		p.connectNodes(func(o *transport.Options) { o.HeartbeatDatagrams = useDatagrams })
		t.Cleanup(func() { close(release) }) // must run before Close, which waits for deliveries
		for len(p.delivered[2]) > 0 {
			<-p.delivered[2]
		}

		p.nodes[1].Send(raft.Message{Kind: raft.MsgVote, From: 1, To: 2, Term: 5})
		controlLaneMetrics := func() transport.LaneMetrics { return p.nodes[1].Metrics().Lanes[transport.LaneControl] }
		for deadline := time.Now().Add(time.Minute); controlLaneMetrics().MessagesQueued > 0 && time.Now().Before(deadline); {
			time.Sleep(time.Millisecond)
		}

		bypassed := false
		timeout := 300 * time.Millisecond
		if useDatagrams { // a busy host may need longer
			timeout = time.Minute
		}

		for deadline := time.Now().Add(timeout); time.Now().Before(deadline) && !bypassed; {
			p.nodes[1].Send(raft.Message{Kind: raft.MsgHeartbeat, From: 1, To: 2, Term: 5, Seq: 77})
			select {
			case m := <-p.delivered[2]:
				bypassed = m.Seq == 77
			case <-time.After(5 * time.Millisecond):
			}
		}

		if bypassed != useDatagrams {
			t.Errorf("with HeartbeatDatagrams = %v: got heartbeat delivery = %v, want delivery only with datagrams",
				useDatagrams, bypassed)
		}
	}
}

// The peer stops reading the append stream, which fills that stream's flow-control window. The connection's window must
// have capacity left for the other streams, so that heartbeats still arrive.
func TestFullAppendWindowDoesNotBlockHeartbeats(t *testing.T) {
	p := newNodePair(t)
	release := make(chan struct{})
	p.deliveryHooks[2] = func(m raft.Message) {
		if m.Kind == raft.MsgAppend {
			<-release
		}
	}

	p.connectNodes(func(o *transport.Options) {
		o.ReceiveWindowBytes = 256 << 10
		o.WriteTimeout = time.Minute
	})
	t.Cleanup(func() { close(release) }) // must run before Close, which waits for deliveries

	data := make([]byte, 64<<10)
	span := raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: data}}}
	for p.nodes[1].Send(raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Span: span, Seq: 1}) {
	}

	for len(p.delivered[2]) > 0 {
		<-p.delivered[2]
	}
	var maxLatency time.Duration
	for seq := uint64(100); seq < 150; seq++ {
		maxLatency = max(maxLatency, p.awaitDelivery(1, 2, seq))
	}
	t.Logf("the slowest of 50 heartbeats took %v while the append window was full", maxLatency)
}

// The peer reads a large append only after WriteTimeout has passed. The write must still succeed, because its deadline
// is extended by the frame's transfer time at the minimum rate, BodyRateMin.
func TestWriteDeadlineGrowsWithFrameSize(t *testing.T) {
	const timeout = 200 * time.Millisecond
	p := newNodePair(t)
	release := make(chan struct{})
	unblock := sync.OnceFunc(func() { close(release) })
	p.deliveryHooks[2] = func(m raft.Message) {
		if m.Kind == raft.MsgAppend {
			<-release
		}
	}

	p.connectNodes(func(o *transport.Options) {
		o.ReceiveWindowBytes = 64 << 10
		o.WriteTimeout = timeout
	})
	t.Cleanup(unblock) // must run before Close, which waits for deliveries

	span := raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, 512<<10)}}}
	p.nodes[1].Send(raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Seq: 1 << 20})
	p.nodes[1].Send(raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Seq: 1<<20 + 1, Span: span})
	time.AfterFunc(3*timeout, unblock)
	for deadline := time.After(time.Minute); ; {
		select {
		case m := <-p.delivered[2]:
			if m.Seq != 1<<20+1 {
				continue
			}
		case <-deadline:
			t.Fatalf("the append did not arrive; metrics:\n%v", p.nodes[1].Metrics())
		}
		break
	}

	if m := p.nodes[1].Metrics(); m.Disconnects > 0 {
		t.Errorf("got disconnects, want none; metrics:\n%v", m)
	}
}

func TestUnsupportedOptionsAreRefused(t *testing.T) {
	_, err := quic.New(transport.Options{Self: 1, Cluster: "c", Congestion: "bbr"})
	if !errors.Is(err, transport.ErrIdentityRequired) || !strings.Contains(err.Error(), "Congestion") {
		t.Errorf("New: got %v, want errors for both the missing Identity and the unsupported Congestion", err)
	}
	_, err = quic.New(transport.Options{Self: 1, Cluster: "c", Listener: &net.TCPListener{}})
	if err == nil || !strings.Contains(err.Error(), "Listener") {
		t.Errorf("New with a listener: got %v, want an error that names Listener", err)
	}
}
