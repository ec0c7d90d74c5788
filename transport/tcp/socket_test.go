package tcp_test

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
	"github.com/raftmark/raftmark/transport/tcp"
)

func TestQUICOnlyOptionsAreRefused(t *testing.T) {
	_, err := tcp.New(transport.Options{Self: 1, Cluster: "c", AppendStreams: 2, HeartbeatDatagrams: true})
	for _, field := range []string{"AppendStreams = 2", "HeartbeatDatagrams = true"} {
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("got %v, want an error about %s", err, field)
		}
	}
}

// TestSocketMetricsCountTraffic sends one message of a known size and compares what both ends counted.
func TestSocketMetricsCountTraffic(t *testing.T) {
	a := newTransport(t, transport.Options{Self: 1, Cluster: "c"})
	b := newTransport(t, transport.Options{Self: 2, Cluster: "c"})
	delivered := make(chan raft.Message, 1)
	start := func(node *tcp.Transport, peers map[raft.NodeID]string) {
		if err := node.SetPeers(peers, 0); err != nil {
			t.Fatal(err)
		}
		if err := node.Start(func(m raft.Message) { delivered <- m }, func(raft.NodeID, bool) {}); err != nil {
			t.Fatal(err)
		}
	}

	start(b, nil)
	start(a, map[raft.NodeID]string{2: b.Addr()})
	deadline := time.Now().Add(time.Minute)
	for a.Metrics().Connects < 2 {
		if time.Now().After(deadline) {
			t.Fatalf("not connected:\n%v", a.Metrics())
		}
		time.Sleep(time.Millisecond)
	}

	senderBefore := a.Metrics().Socket
	receiverBefore := b.Metrics().Socket
	m := raft.Message{
		Kind: raft.MsgAppend,
		From: 1,
		To:   2,
		Term: 1,
		Span: raft.Span{
			Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, 100<<10)}},
		},
	}

	m.Span.Encoded = raft.AppendEntries(nil, m.Span.Entries)
	if !a.Send(m) {
		t.Fatal("Send refused the message")
	}

	<-delivered
	for a.Metrics().Lanes[transport.LaneAppend].MessagesSent == 0 { // a message is counted only after its write returns
		if time.Now().After(deadline) {
			t.Fatal("the message that arrived was not counted as sent")
		}
		time.Sleep(time.Millisecond)
	}

	senderAfter := a.Metrics().Socket
	receiverAfter := b.Metrics().Socket
	wantBytes := uint64(len(m.Span.Encoded) + wire.HeaderBytes)
	if got := senderAfter.SendBytes - senderBefore.SendBytes; got < wantBytes || got > wantBytes+1000 {
		t.Errorf("sent %d bytes, want %d plus a small overhead", got, wantBytes)
	}
	if got := receiverAfter.ReceiveBytes - receiverBefore.ReceiveBytes; got < wantBytes || got > wantBytes+1000 {
		t.Errorf("received %d bytes, want %d plus a small overhead", got, wantBytes)
	}
	if got := senderAfter.Sends - senderBefore.Sends; got == 0 || got > 20 {
		t.Errorf("got %d write calls, want 1 to 20 (the message and any keep-alives)", got)
	}
	if receiverAfter.Receives == receiverBefore.Receives {
		t.Error("no read call was counted")
	}
	if runtime.GOOS != "linux" {
		return
	}
	if senderAfter.SendSegments <= senderBefore.SendSegments ||
		receiverAfter.ReceiveSegments <= receiverBefore.ReceiveSegments {
		t.Errorf("TCP segment counts did not grow: sender before %+v, after %+v; receiver before %+v, after %+v",
			senderBefore, senderAfter, receiverBefore, receiverAfter)
	}
}
