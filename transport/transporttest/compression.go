package transporttest

import (
	"fmt"

	"github.com/raftmark/raftmark/internal/filler"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// testCompression restarts one node of a compressing pair with the setting off and on again, as in a rollback and a
// rolling upgrade. Entries and snapshots must arrive in both directions, compressed only while both nodes set it.
func testCompression(e *env) {
	if e.config.ByID {
		return // the messages are not encoded
	}

	nodes := e.cluster(2, func(o *transport.Options, _ *node) { o.Compression = true })
	peers := addresses(nodes...)
	seq := uint64(0)
	for round, compression := range []bool{true, false, true} {
		if round > 0 {
			if err := nodes[1].Close(); err != nil {
				e.Fatalf("close: %v", err)
			}
			options := e.options(2)
			options.Listen = nodes[1].addr
			options.Compression = compression
			nodes[1] = e.open(options)
			nodes[1].start(peers)
		}

		for i, from := range nodes {
			for _, kind := range []raft.MessageKind{raft.MsgAppend, raft.MsgSnapshot} {
				passText(from, nodes[1-i], kind, &seq, compression)
			}
		}
		for _, n := range nodes {
			if got := n.Metrics().Refusals[transport.RefusedMalformed.String()]; got > 0 {
				e.Errorf("round %d: node %d refused %d frames", round, n.id, got)
			}
		}
	}
}

// passText sends messages with text, and checks their content and their size on the wire. It compares them at the end,
// to detect a buffer that a later frame overwrites.
func passText(from, to *node, kind raft.MessageKind, seq *uint64, compressed bool) {
	const count, size = 4, 200 << 10
	e := from.env
	lane := transport.LaneOf(kind)
	before := to.Metrics().Lanes[lane]
	var savedBefore uint64

	var want, got [count]raft.Message
	for i := range want {
		*seq++
		data := make([]byte, size)
		filler.Text(data, *seq)
		want[i] = exampleOf(kind, from.id, to.id)
		want[i].Seq = *seq
		if kind == raft.MsgSnapshot {
			want[i].Chunk.Data = data
		} else {
			want[i].Span.Entries[1].Data = data
		}
		got[i] = from.pass(to, want[i])
		if i == 0 { // the first attempt may have been written to the connection of the stopped process
			savedBefore = from.Metrics().Lanes[lane].BytesSaved
		}
	}

	what := fmt.Sprintf("%v from node %d to node %d", kind, from.id, to.id)
	for i := range want {
		if !sameMessage(got[i], want[i]) {
			e.Errorf("%s: message %d was corrupted in transit", what, i)
		}
	}

	var after transport.LaneMetrics
	e.eventually(what+" is counted", func() bool {
		after = to.Metrics().Lanes[lane]
		return after.MessagesReceived >= before.MessagesReceived+count
	})
	mean := (after.BytesReceived - before.BytesReceived) / (after.MessagesReceived - before.MessagesReceived)
	saved := from.Metrics().Lanes[lane].BytesSaved - savedBefore
	if (mean < size/2) != compressed || (saved > 0) != compressed {
		e.Errorf("%s: %d bytes took %d on the wire, and %d were saved in all; want compressed = %v",
			what, size, mean, saved, compressed)
	}
}
