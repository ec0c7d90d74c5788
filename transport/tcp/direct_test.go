package tcp_test

import (
	"runtime"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// A receiver that does not read fills the socket, so Send first writes whole frames itself, then part of one, and then
// queues. Every message that it accepts must arrive intact and in order.
func TestDirectWritesKeepTheOrderWhenTheSocketFills(t *testing.T) {
	a, b := open(t, transport.Options{Self: 1, Cluster: "c"}), open(t, transport.Options{Self: 2, Cluster: "c"})
	delivered := make(chan uint64)
	if err := b.Start(func(m raft.Message) {
		select {
		case delivered <- m.Seq:
		case <-t.Context().Done():
		}
	}, func(raft.NodeID, bool) {}); err != nil {
		t.Fatal(err)
	}
	if err := a.SetPeers(map[raft.NodeID]string{2: b.Addr()}, 0); err != nil {
		t.Fatal(err)
	}
	if err := a.Start(func(raft.Message) {}, func(raft.NodeID, bool) {}); err != nil {
		t.Fatal(err)
	}
	m := raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Span: raft.Span{
		Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, 15_000)}},
	}}
	send := func() bool {
		for began := time.Now(); time.Since(began) < 50*time.Microsecond; { // a burst would be queued
			runtime.Gosched()
		}
		m.Seq++
		return a.Send(m)
	}
	sent := func() uint64 { return a.Metrics().Lanes[transport.LaneAppend].MessagesSent }
	for direct := false; !direct; <-delivered { // until the connection is up and idle
		if !send() || m.Seq > 1000 {
			t.Fatalf("message %d was dropped, or none was written before Send returned", m.Seq)
		}
		direct = sent() == m.Seq
	}
	next := m.Seq + 1
	for m.Seq < sent()+50 {
		if !send() {
			t.Fatalf("message %d was dropped", m.Seq)
		}
	}
	for ; next <= m.Seq; next++ {
		if got := <-delivered; got != next {
			t.Fatalf("got message %d, want %d", got, next)
		}
	}
}
