package wire

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"io"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// exampleMessage returns a message of the given kind, with the fields that the kind uses.
func exampleMessage(kind raft.MessageKind) raft.Message {
	m := raft.Message{Kind: kind, From: 1, To: 300, Term: 7}
	switch kind {
	case raft.MsgPreVote, raft.MsgVote:
		m.Last = raft.EntryID{Term: 6, Index: 70_000}
	case raft.MsgPreVoteReply, raft.MsgVoteReply:
		m.Reject = true
	case raft.MsgAppend:
		m.Span = raft.Span{
			Prev: raft.EntryID{Term: 6, Index: 70_000},
			Entries: []raft.Entry{
				{Term: 7, Kind: raft.EntryNoop},
				{Term: 7, Kind: raft.EntryCommand, Data: []byte("set x 1")},
			},
		}
		m.Commit = 69_999
		m.Seq = 12
	case raft.MsgAppendReply:
		m.Match = 70_002
		m.Seq = 12
		m.Reject = true
		m.Last = raft.EntryID{Term: 5, Index: 69_000}
	case raft.MsgHeartbeat:
		m.Commit = 69_999
		m.Seq = 1<<63 + 1
	case raft.MsgHeartbeatReply, raft.MsgReadIndex, raft.MsgRecover:
		m.Seq = 1<<63 + 1
	case raft.MsgSnapshot:
		m.Chunk = exampleChunk()
		m.Seq = 13
		m.Chunk.Data = []byte("state of the machine")
	case raft.MsgSnapshotReply:
		m.Chunk = exampleChunk()
		m.Match = 70_000
		m.Seq = 13
	case raft.MsgReadIndexReply:
		m.Commit = 70_000
		m.Seq = 1<<63 + 1
		m.Reject = true
	}

	if kind == raft.MsgVote {
		m.Transfer = true
	}
	return m
}

func exampleChunk() *raft.Chunk {
	jointConfig := raft.Configuration{
		LastID: 300,
		Members: []raft.Member{
			{ID: 1, Voter: true, Outgoing: true, Priority: 2, Address: "127.0.0.1:7001"},
			{ID: 2, Outgoing: true},
			{ID: 300, Voter: true},
			{ID: 301, Learner: true, Address: "[::1]:7301"},
		},
	}

	jointConfig.LastID = 310
	return &raft.Chunk{
		Snapshot: raft.Snapshot{
			Last:               raft.EntryID{Term: 6, Index: 70_000},
			Configuration:      jointConfig,
			ConfigurationIndex: 69_000,
		},
		Offset: 1 << 20,
		Done:   true,
	}
}

// withEncodedSpan returns m with Span.Encoded set, as the decoder would return it.
func withEncodedSpan(m raft.Message) raft.Message {
	if len(m.Span.Entries) > 0 {
		m.Span.Encoded = raft.AppendEntries(nil, m.Span.Entries)
	}
	return m
}

func TestMessagesOfEachKindRoundTrip(t *testing.T) {
	for kind := raft.MsgPreVote; kind <= raft.MsgRecover; kind++ {
		want := withEncodedSpan(exampleMessage(kind))
		for _, m := range []raft.Message{want, exampleMessage(kind)} {
			src := AppendMessage(nil, &m)
			if len(src) > SizeBound(&m) {
				t.Errorf("%v: SizeBound = %d, want at least %d", kind, SizeBound(&m), len(src))
			}

			var got raft.Message
			rest, err := DecodeMessage(append(src, "rest"...), &got)
			if err != nil || string(rest) != "rest" {
				t.Fatalf("%v: DecodeMessage: got trailing bytes %q and error %v, want the appended bytes and no error", kind, rest,
					err)
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%v: got %+v, want %+v", kind, got, want)
			}

			for n := range src {
				if rest, err := DecodeMessage(src[:n], &got); err == nil {
					t.Errorf("%v: decoding succeeded with only %d of %d bytes (trailing bytes %q), want an error", kind, n, len(src),
						rest)
				}
			}
		}
	}
}

func TestMaximumFieldValuesFitMessageOverhead(t *testing.T) {
	const maxU64 = 1<<64 - 1
	id := raft.EntryID{Term: maxU64, Index: maxU64}
	m := raft.Message{
		Kind:     raft.MsgAppend,
		From:     maxU64,
		To:       maxU64,
		Term:     maxU64,
		Last:     id,
		Match:    maxU64,
		Commit:   maxU64,
		Seq:      maxU64,
		Reject:   true,
		Transfer: true,
		Span:     raft.Span{Prev: id},
	}

	src := AppendMessage(nil, &m)
	if len(src) > MessageOverheadBytes {
		t.Errorf("the message takes %d bytes, want at most MessageOverheadBytes = %d", len(src), MessageOverheadBytes)
	}

	var got raft.Message
	if _, err := DecodeMessage(src, &got); err != nil || !reflect.DeepEqual(got, m) {
		t.Errorf("got %+v, %v, want %+v", got, err, m)
	}
}

func TestHandshakeAndReplyRoundTrip(t *testing.T) {
	hello := Hello{
		Head:        exampleHead(),
		Lane:        2,
		From:        1 << 40,
		To:          2,
		Incarnation: 1<<64 - 1,
		Instance:    9,
		Disk:        7,
		Nonce:       8,
		Previous:    []uint64{1, 1<<64 - 1},
		Cluster:     "a.b-c",
		Address:     "host:1",
	}
	if got, err := DecodeHello(hello.Append(nil)); err != nil || !reflect.DeepEqual(got, hello) {
		t.Errorf("hello: got %+v, %v, want %+v", got, err, hello)
	}

	reply := HandshakeReply{
		Head:        OwnHead(),
		Node:        2,
		Incarnation: 3,
		Instance:    1<<64 - 1,
		Disk:        1<<64 - 1,
		Nonce:       1<<64 - 1,
		Previous:    make([]uint64, transport.PreviousMax),
		Cluster:     strings.Repeat("x", clusterBytesMax),
		Address:     strings.Repeat("y", raft.AddressBytesMax),
	}

	src := reply.Append(nil)
	if got, err := DecodeHandshakeReply(src); err != nil || !reflect.DeepEqual(got, reply) {
		t.Errorf("handshake reply: got %+v, %v, want %+v", got, err, reply)
	}

	longestHello := Hello{
		Protocol: 1<<64 - 1, ProtocolMin: 1<<64 - 1, Required: 1<<64 - 1, Optional: 1<<64 - 1,
		From:     1<<64 - 1,
		To:       1<<64 - 1,
		Previous: reply.Previous,
		Cluster:  reply.Cluster,
		Address:  reply.Address,
	}
	if n := len(longestHello.Append(nil)); n > HelloBytesMax {
		t.Errorf("hello takes %d bytes, want at most %d", n, HelloBytesMax)
	}

	longestHello.Head, longestHello.Previous = OwnHead(), append(longestHello.Previous, 0)
	if _, err := DecodeHello(longestHello.Append(nil)); !errors.Is(err, ErrFormat) {
		t.Errorf("hello with %d previous nonces: got %v, want %v", len(longestHello.Previous), err, ErrFormat)
	}

	reply.Address += "y"
	if _, err := DecodeHandshakeReply(reply.Append(nil)); !errors.Is(err, ErrFormat) {
		t.Errorf("handshake reply with an address of %d bytes: got %v, want %v", len(reply.Address), err, ErrFormat)
	}
	if _, err := DecodeHello(append(hello.Append(nil), 0)); !errors.Is(err, ErrFormat) {
		t.Errorf("hello with a trailing byte: got %v, want %v", err, ErrFormat)
	}

	for n := range src {
		if _, err := DecodeHandshakeReply(src[:n]); err == nil {
			t.Errorf("decoding a handshake reply succeeded with only %d of %d bytes, want an error", n, len(src))
		}
	}
}

// exampleHead returns a Head that also offers an older protocol version and has an unknown optional feature.
func exampleHead() Head {
	return Head{Protocol: ProtocolVersion, ProtocolMin: 3, Optional: 1 << 40}
}

// readGoldenHead decodes the handshake in a golden file, and returns its Head (the version and feature fields).
func readGoldenHead(t *testing.T, path string) (Head, error) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	raw, err := hex.DecodeString(strings.Join(strings.Fields(string(text)), ""))
	if err != nil {
		t.Fatal(err)
	}

	frame, err := NewReader(bytes.NewReader(raw), HelloBytesMax).Next()
	if err != nil {
		return Head{}, err
	}
	if frame.Kind == KindHello {
		h, err := DecodeHello(frame.Payload)
		return h.Head, err
	}

	w, err := DecodeHandshakeReply(frame.Payload)
	return w.Head, err
}

func TestEncoderSharesLongSpansAndCopiesShortOnes(t *testing.T) {
	var enc Encoder
	enc.Reset()
	longAppend := exampleMessage(raft.MsgAppend)
	longAppend.Span.Entries[1].Data = bytes.Repeat([]byte("x"), 5000)
	longAppend = withEncodedSpan(longAppend)
	shortAppend := withEncodedSpan(exampleMessage(raft.MsgAppend))
	want := []raft.Message{shortAppend, longAppend, shortAppend, longAppend, longAppend}
	for i := range want {
		enc.Add(&want[i])
	}

	length := enc.Bytes()
	frame := enc.Frame()
	if &frame[1][0] != &longAppend.Span.Encoded[0] {
		t.Error("the encoder copied the entries of a long message, want the frame to refer to them without copying")
	}
	if got, sliceCount := len(bytes.Join(frame, nil)), len(frame); got != length || sliceCount != 7 {
		t.Errorf("got a frame of %d bytes in %d slices, want %d bytes in 7 slices", got, sliceCount, length)
	}

	for name, src := range map[string]io.Reader{
		"single read":     bytes.NewReader(bytes.Join(frame, nil)),
		"one-byte reads":  iotest.OneByteReader(bytes.NewReader(bytes.Join(frame, nil))),
		"half-size reads": iotest.HalfReader(bytes.NewReader(bytes.Join(frame, nil))),
	} {
		f, err := NewReader(src, 1<<20).Next()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := decodeAll(t, f.Payload); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: messages differ after a round trip", name)
		}
	}
}

func decodeAll(t *testing.T, payload []byte) (messages []raft.Message) {
	t.Helper()
	for len(payload) > 0 {
		var m raft.Message
		rest, err := DecodeMessage(payload, &m)
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, m)
		payload = rest
	}
	return messages
}

func TestReaderKeepsRetainedFramesIntact(t *testing.T) {
	var stream []byte
	sizes := []int{0, 1, 100, 3000, 5000, 70_000, 300_000, 10, 1_500_000, 64 << 10}
	const rounds = 30
	for round := range rounds {
		for i, size := range sizes {
			stream = AppendFrame(stream, KindMessages, bytes.Repeat([]byte{byte(i + round)}, size))
		}
	}

	for _, step := range []int{1 << 30, 1000} {
		r := NewReader(&stepReader{data: stream, step: step}, 2<<20)
		var retainedFrames []Frame
		for round := range rounds {
			for i, size := range sizes {
				f, err := r.Next()
				if err != nil || len(f.Payload) != size {
					t.Fatalf("frame of %d bytes: got %d bytes and error %v", size, len(f.Payload), err)
				}
				if want := bytes.Repeat([]byte{byte(i + round)}, size); !bytes.Equal(f.Payload, want) {
					t.Fatalf("frame of %d bytes is corrupt", size)
				}
				if i%3 != 1 {
					r.Retain()
					retainedFrames = append(retainedFrames, f)
				}
			}
		}

		if _, err := r.Next(); !errors.Is(err, io.EOF) {
			t.Errorf("at the end of the stream: got %v, want io.EOF", err)
		}
		for n, f := range retainedFrames {
			if len(f.Payload) > 0 && f.Payload[0] != f.Payload[len(f.Payload)-1] {
				t.Fatalf("retained frame %d was overwritten", n)
			}
		}
	}
}

// stepReader returns at most step bytes per Read.
type stepReader struct {
	data []byte
	step int
}

func (s *stepReader) Read(p []byte) (int, error) {
	if len(s.data) == 0 {
		return 0, io.EOF
	}
	n := copy(p, s.data[:min(s.step, len(s.data))])
	s.data = s.data[n:]
	return n, nil
}

func TestReaderReusesBufferIfNoFrameIsRetained(t *testing.T) {
	frame := AppendFrame(nil, KindMessages, make([]byte, 100))
	r := NewReader(bytes.NewReader(bytes.Repeat(frame, 20_000)), 1<<20)
	for range 10_000 { // lets the buffer grow to its steady-state size
		if _, err := r.Next(); err != nil {
			t.Fatal(err)
		}
	}
	allocs := testing.AllocsPerRun(5000, func() {
		if _, err := r.Next(); err != nil {
			t.Fatal(err)
		}
	})
	if allocs != 0 {
		t.Errorf("got %v allocations per frame, want 0", allocs)
	}
}

// Large frames that the receiver retains, such as those from a busy leader, use little more memory than their size.
func TestRetainedLargeFramesWasteLittleMemory(t *testing.T) {
	const count = 100
	for _, maxFrameBytes := range []int{100_000, 1 << 20} {
		random := rand.New(rand.NewPCG(1, 2))
		var frames []byte
		for range count {
			frames = AppendFrame(frames, KindMessages, make([]byte, maxFrameBytes/2+random.IntN(maxFrameBytes/2)))
		}
		allocation.AtMost(t, len(frames)*5/4, func() {
			r := NewReader(bytes.NewReader(frames), maxFrameBytes)
			for range count {
				if _, err := r.Next(); err != nil {
					t.Fatal(err)
				}
				r.Retain()
			}
		})
	}
}

func TestReaderRefusesBadFrames(t *testing.T) {
	validFrame := AppendFrame(nil, KindMessages, []byte("payload"))
	flipBit := func(offset int) []byte {
		corruptFrame := bytes.Clone(validFrame)
		corruptFrame[offset] ^= 0x10
		return corruptFrame
	}

	for offset := range validFrame {
		_, err := NewReader(bytes.NewReader(flipBit(offset)), 1<<20).Next()
		want := ErrFormat
		if offset == 2 {
			want = ErrVersion
		}
		if !errors.Is(err, want) && !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("bit flipped in byte %d: got %v, want %v", offset, err, want)
		}
	}

	if _, err := NewReader(bytes.NewReader(validFrame), 6).Next(); !errors.Is(err, ErrFormat) {
		t.Errorf("frame above the size limit: got %v, want %v", err, ErrFormat)
	}
	for n := 1; n < len(validFrame); n++ {
		if _, err := NewReader(bytes.NewReader(validFrame[:n]), 1<<20).Next(); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("frame truncated to %d of %d bytes: got %v, want io.ErrUnexpectedEOF", n, len(validFrame), err)
		}
	}
}

func TestReaderDoesNotAllocateDeclaredLength(t *testing.T) {
	truncated := AppendFrame(nil, KindMessages, nil)
	truncated[7] = 2 // declares a payload length of 32 MiB
	result := testing.Benchmark(func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if _, err := NewReader(bytes.NewReader(truncated), 64<<20).Next(); err == nil {
				b.Fatal("reading a truncated frame succeeded, want an error")
			}
		}
	})
	if got := result.AllocedBytesPerOp(); got > 2*chunkBytesMax {
		t.Errorf("%d bytes allocated for a declared length of 32 MiB, want at most %d", got, 2*chunkBytesMax)
	}
}
