package link

import (
	"bytes"
	"errors"
	"io"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// compressedFrame returns a compressed frame from node 2 to node 1, with an entry of the given size.
func compressedFrame(size int) *wire.Reader {
	m := raft.Message{Kind: raft.MsgAppend, From: 2, To: 1, Term: 1}
	m.Span.Entries = []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, size)}}
	e := wire.Encoder{Compressor: wire.NewCompressor(new(atomic.Uint64))}
	e.Reset()
	e.Add(&m)
	return wire.NewReader(bytes.NewReader(bytes.Join(e.Frame(), nil)), wire.HelloBytesMax)
}

func TestCompressedFrameNeedsTheSettingAndMustFitAFrame(t *testing.T) {
	const frameBytes = transport.FrameBytesMin
	for name, c := range map[string]struct {
		compression bool
		size        int
		want        transport.Refusal
	}{
		"valid":       {true, frameBytes / 2, transport.RefusedNone},
		"not offered": {false, frameBytes / 2, transport.RefusedMalformed},
		"too large":   {true, frameBytes, transport.RefusedMalformed},
	} {
		n, _ := startAcceptOnlyNode(t, func(o *transport.Options) {
			o.Compression = c.compression
			o.FrameBytesMax = frameBytes
		})
		hello := wire.Hello{Head: wire.OwnHead(), Lane: transport.LaneAppend, From: 2, To: 1, Incarnation: 1, Cluster: "c"}
		peer, leave, err := n.Admit(hello, func() {})
		if err != nil {
			t.Fatal(err)
		}

		err = peer.Receive(hello.Lane, compressedFrame(c.size))
		leave()
		delivered := errors.Is(err, io.EOF) && n.Metrics().Lanes[hello.Lane].MessagesReceived == 1
		if transport.OwnReasonOf(err) != c.want || delivered != (c.want == transport.RefusedNone) {
			t.Errorf("%s: got %v and delivered = %v, want the refusal %v", name, err, delivered, c.want)
		}
	}
}

func TestCompressedFrameIsRefusedBeforeTheHandshake(t *testing.T) {
	n, _ := startAcceptOnlyNode(t, func(o *transport.Options) { o.Compression = true })
	_, err := n.ReadHello(compressedFrame(32<<10), raft.None)
	if transport.OwnReasonOf(err) != transport.RefusedMalformed {
		t.Errorf("got %v, want the refusal %v", err, transport.RefusedMalformed)
	}
}

// Release 0.6.0 refuses a required feature and a compressed frame, and ignores an unknown optional feature.
func TestCompressingNodeInteroperatesWithRelease060(t *testing.T) {
	released := wire.Head{Protocol: 6, ProtocolMin: 4, Optional: 0b11} // FEC and lane keep-alives
	n, _ := startAcceptOnlyNode(t, func(o *transport.Options) { o.Compression = true })

	var sent bytes.Buffer
	answer := wire.HandshakeReply{Head: released, Node: 2, Incarnation: 1, Cluster: "c"}
	reply, err := n.Handshake(struct {
		io.Reader
		io.Writer
	}{bytes.NewReader(wire.AppendFrame(nil, wire.KindHandshakeReply, answer.Append(nil))), &sent}, 2, transport.LaneAppend)
	if err != nil || n.Compressor(transport.LaneAppend, reply.Optional) != nil {
		t.Errorf("dial: got error %v, want an uncompressed connection", err)
	}
	inbound := wire.Hello{Head: released, From: 2, To: 1, Incarnation: 1, Cluster: "c"}
	if err := n.CheckHello(inbound, raft.None); err != nil {
		t.Errorf("accept: %v", err)
	}

	hello, err := wire.DecodeHello(sent.Bytes()[wire.HeaderBytes:])
	if err != nil {
		t.Fatal(err)
	}
	want := wire.Head{Protocol: 6, ProtocolMin: 4, Optional: wire.FeatureLaneKeepAlives | wire.FeatureCompression}
	for _, got := range []wire.Head{hello.Head, n.HandshakeReply(nil).Head} {
		if got != want {
			t.Errorf("this node sends %+v, want %+v", got, want)
		}
	}
}
