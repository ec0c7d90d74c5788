package transporttest

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// payload returns an encoded span with one command of size bytes.
func payload(size int) raft.Span {
	span := raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, size)}}}
	span.Encoded = raft.AppendEntries(nil, span.Entries)
	return span
}

// leader starts two nodes and returns the first. The second node answers each append, and the callback is called when
// the first node receives the answer.
func (e *env) leader(replied func()) *node {
	return e.cluster(2, func(_ *transport.Options, n *node) {
		switch {
		case n == nil:
		case n.id == 1:
			n.onMessage = func(raft.Message) { replied() }
		default:
			n.onMessage = func(m raft.Message) {
				n.Send(raft.Message{Kind: raft.MsgAppendReply, From: 2, To: 1, Term: 1, Match: m.Span.LastIndex(), Seq: m.Seq})
			}
		}
	})[0]
}

// RoundTrip measures the round-trip time of a 128-byte append and its reply, with one append in flight.
func RoundTrip(b *testing.B, construct New, config Config) {
	e := newEnv(b, construct, config)
	replies := make(chan struct{}, 1)
	leader := e.leader(func() { replies <- struct{}{} })
	span := payload(128)
	b.ReportAllocs()

	var seq uint64
	took := make([]time.Duration, 0, 1<<20)
	for b.Loop() {
		seq++
		begin := time.Now()
		leader.Send(raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Span: span, Commit: 1, Seq: seq})
		<-replies
		if len(took) < cap(took) {
			took = append(took, time.Since(begin))
		}
	}

	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2]), "p50-ns")
}

// Throughput measures a pipelined stream of 128-byte appends, with at most 1024 in flight. The follower answers every
// message.
func Throughput(b *testing.B, construct New, config Config) {
	const window = 1024
	e := newEnv(b, construct, config)
	credit := make(chan struct{}, window)
	leader := e.leader(func() { <-credit })
	span := payload(128)
	b.ReportAllocs()

	var seq uint64
	for b.Loop() {
		seq++
		credit <- struct{}{}
		leader.Send(raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Span: span, Commit: 1, Seq: seq})
	}

	for range window { // wait for all replies
		credit <- struct{}{}
	}
	b.StopTimer()
	m := leader.Metrics().Lanes[1]
	b.ReportMetric(float64(m.MessagesSent)/float64(m.FramesSent), "msg/frame")
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "msg/s")
}
