package wire

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// FuzzFrames reads arbitrary bytes as a stream of frames. It then reads them again with corrected checksums, to reach
// the code that runs after checksum verification. An accepted frame must re-encode to the same bytes.
func FuzzFrames(f *testing.F) {
	for kind := raft.MsgPreVote; kind <= raft.MsgRecover; kind++ {
		m := exampleMessage(kind)
		f.Add(AppendFrame(nil, KindMessages, AppendMessage(nil, &m)), uint8(0))
	}

	f.Add(AppendFrame(nil, KindHello, exampleHello().Append(nil)), uint8(0))
	f.Add(append(AppendFrame(nil, KindHandshakeReply, exampleHandshakeReply().Append(nil)), KeepAlive()...), uint8(200))
	truncated := AppendFrame(nil, KindMessages, make([]byte, 5000))
	truncated[6] = 3 // declares a length of at least 196,608 bytes
	f.Add(truncated, uint8(1))
	f.Fuzz(func(t *testing.T, stream []byte, readSize uint8) {
		if frames := readFrames(t, stream, int(readSize)); len(frames) > 0 && !bytes.HasPrefix(stream, encodeFrames(frames)) {
			t.Errorf("%d accepted frames re-encode to different bytes", len(frames))
		}
		fixedStream := fixChecksums(stream)
		for _, frame := range readFrames(t, fixedStream, int(readSize)) {
			if frame.Kind == KindMessages {
				checkPayload(t, frame.Payload)
			}
		}
	})
}

// readFrames reads the stream in reads of at most readSize bytes, and checks the reader's memory use.
func readFrames(t *testing.T, stream []byte, readSize int) (frames []Frame) {
	if readSize == 0 {
		readSize = len(stream) + 1
	}
	maxBufferBytes := 0
	allocation.AtMost(t, frameAllocationLimit(stream), func() {
		frames = nil
		r := NewReader(&stepReader{data: stream, step: readSize}, transport.FrameBytesLimit)
		for {
			frame, err := r.Next()
			maxBufferBytes = max(maxBufferBytes, cap(r.chunk))
			if err != nil {
				return
			}
			r.Retain()
			frames = append(frames, frame)
		}
	})
	if limit := 2*len(stream) + allocation.Slack; maxBufferBytes > limit {
		t.Errorf("the reader's buffer has %d bytes for a stream of %d bytes, want at most %d", maxBufferBytes, len(stream),
			limit)
	}
	return frames
}

// frameAllocationLimit returns the maximum number of bytes that reading a stream may allocate. The reader's current
// buffer is at most twice the bytes received, and each earlier buffer is half the size of the next. The test itself
// allocates the frames' slice headers.
func frameAllocationLimit(stream []byte) int {
	const frameBytes = 5 * 40 / HeaderBytes
	return (4+frameBytes)*len(stream) + 2*allocation.Slack
}

func encodeFrames(frames []Frame) (stream []byte) {
	for _, f := range frames {
		stream = AppendFrame(stream, f.Kind, f.Payload)
	}
	return stream
}

// fixChecksums returns a copy of the stream with correct checksums.
func fixChecksums(stream []byte) []byte {
	fixedStream := bytes.Clone(stream)
	for rest := fixedStream; len(rest) >= HeaderBytes; {
		h, err := parseHeader(rest, transport.FrameBytesLimit)
		if err != nil || HeaderBytes+h.length > len(rest) {
			break
		}
		frame := rest[: HeaderBytes+h.length : HeaderBytes+h.length]
		putHeader(h.kind, frame, h.length, nil)
		rest = rest[len(frame):]
	}
	return fixedStream
}

// FuzzMessages decodes arbitrary bytes as messages. Every decoded message must survive a round trip.
func FuzzMessages(f *testing.F) {
	for kind := raft.MsgPreVote; kind <= raft.MsgRecover; kind++ {
		for _, m := range []raft.Message{exampleMessage(kind), fullMessage(kind), zeroMessage(kind)} {
			f.Add(AppendMessage(nil, &m))
		}
	}
	f.Fuzz(checkPayload)
}

// checkPayload decodes messages one by one, as receivers do.
func checkPayload(t *testing.T, payload []byte) {
	for len(payload) > 0 {
		var m raft.Message
		var rest []byte
		var err error
		allocation.AtMost(t, messageAllocationLimit(payload), func() { rest, err = DecodeMessage(payload, &m) })
		if err != nil {
			return
		}
		if len(rest) >= len(payload) {
			t.Fatalf("DecodeMessage consumed %d of %d bytes", len(payload)-len(rest), len(payload))
		}
		checkRoundTrip(t, m)
		payload = rest
	}
}

// messageAllocationLimit returns the maximum number of bytes that decoding a message may allocate: twice the message's
// size. That size is the length of the data plus raft.EntryOverheadBytes per entry.
func messageAllocationLimit(payload []byte) int {
	const entryBytesMin = 3
	entries := min(len(payload)/entryBytesMin, raft.MessageEntriesLimit)
	return 2*(len(payload)+entries*raft.EntryOverheadBytes) + allocation.Slack
}

// FuzzGreetings decodes arbitrary bytes as a handshake and as a handshake reply.
func FuzzGreetings(f *testing.F) {
	f.Add(exampleHello().Append(nil))
	f.Add(exampleHandshakeReply().Append(nil))
	f.Add(Hello{Head: OwnHead()}.Append(nil))
	f.Add(Head{Protocol: 99, ProtocolMin: 98}.appendTo(nil))
	f.Fuzz(func(t *testing.T, src []byte) {
		var h Hello
		var w HandshakeReply
		var err error
		allocation.AtMost(t, 2*len(src)+allocation.Slack, func() { h, err = DecodeHello(src) })
		if err == nil && h.Readable() {
			encoded := h.Append(nil)
			if redecoded, err := DecodeHello(encoded); err != nil || !reflect.DeepEqual(redecoded, h) ||
				len(encoded) > len(src) {
				t.Errorf("round trip of hello %+v: got %+v, %v", h, redecoded, err)
			}
		}

		allocation.AtMost(t, 2*len(src)+allocation.Slack, func() { w, err = DecodeHandshakeReply(src) })
		if err == nil && w.Readable() {
			encoded := w.Append(nil)
			if redecoded, err := DecodeHandshakeReply(encoded); err != nil || !reflect.DeepEqual(redecoded, w) ||
				len(encoded) > len(src) {
				t.Errorf("round trip of handshake reply %+v: got %+v, %v", w, redecoded, err)
			}
		}
	})
}

func checkRoundTrip(t *testing.T, m raft.Message) {
	if m.Chunk != nil {
		if err := m.Chunk.Snapshot.Configuration.Validate(); err != nil {
			t.Errorf("decoded a chunk with an invalid configuration: %v", err)
		}
	}
	if size := len(AppendMessage(nil, &m)); size > SizeBound(&m) {
		t.Errorf("%+v takes %d bytes, want at most SizeBound = %d", m, size, SizeBound(&m))
	}
	if m.Span.Encoded != nil && len(m.Span.Entries) > len(m.Span.Encoded) {
		t.Errorf("decoded %d entries from %d bytes", len(m.Span.Entries), len(m.Span.Encoded))
	}
	var redecoded raft.Message
	rest, err := DecodeMessage(AppendMessage(nil, &m), &redecoded)
	if err != nil || len(rest) != 0 || !reflect.DeepEqual(redecoded, m) {
		t.Errorf("round trip of %+v: got %+v, %d trailing bytes and error %v", m, redecoded, len(rest), err)
	}
}

// FuzzRoundTrip builds messages and checks that they survive a round trip, whether the encoder copies their data or
// refers to it without copying.
func FuzzRoundTrip(f *testing.F) {
	f.Add(uint8(5), uint64(1), uint64(2), uint64(3), uint64(4), uint64(5), []byte("data"), uint8(3), true)
	f.Add(uint8(8), uint64(1)<<63, uint64(200), uint64(1), uint64(2), uint64(127), []byte("state"), uint8(64), false)
	f.Add(uint8(12), uint64(1), uint64(2), uint64(3), uint64(4), uint64(5), []byte("no state"), uint8(9), true)
	f.Add(uint8(6), uint64(1)<<63, uint64(0), uint64(1), uint64(0), uint64(127), []byte{}, uint8(0), false)
	f.Fuzz(func(t *testing.T, kind uint8, a, b, c, d, e uint64, data []byte, count uint8, reject bool) {
		m := raft.Message{
			Kind:     raft.MessageKind(kind%13 + 1),
			From:     raft.NodeID(a),
			To:       raft.NodeID(b),
			Term:     raft.Term(c),
			Last:     raft.EntryID{Term: raft.Term(d), Index: raft.Index(e)},
			Match:    raft.Index(a ^ c),
			Commit:   raft.Index(b ^ d),
			Seq:      c ^ e,
			Reject:   reject,
			Transfer: !reject,
		}

		m.Chunk = fuzzedChunk(m.Kind, a, b, data, count)
		m.Span.Prev = raft.EntryID{Term: raft.Term(e), Index: raft.Index(d)}
		for i := range int(count) {
			entry := raft.Entry{Term: raft.Term(c), Kind: raft.EntryKind(i%3 + 1)}
			if size := len(data) * i / int(count); size > 0 {
				entry.Data = data[:size]
			}
			m.Span.Entries = append(m.Span.Entries, entry)
		}

		want := withEncodedSpan(m)
		for _, threshold := range []int{1, 1 << 30} {
			enc := Encoder{SharedBytesMin: threshold}
			enc.Reset()
			enc.Add(&m)
			enc.Add(&want)
			frame, err := NewReader(bytes.NewReader(bytes.Join(enc.Frame(), nil)), transport.FrameBytesLimit).Next()
			if err != nil {
				t.Fatal(err)
			}
			got := decodeAll(t, frame.Payload)
			if !reflect.DeepEqual(got, []raft.Message{want, want}) {
				t.Errorf("got %+v, want two copies of %+v", got, want)
			}
		}
	})
}

// fuzzedChunk returns a snapshot chunk with a valid configuration, or nil if the message kind carries no chunk.
func fuzzedChunk(kind raft.MessageKind, a, b uint64, data []byte, count uint8) *raft.Chunk {
	if !hasChunk(kind) {
		return nil
	}
	var members []raft.Member
	for i := range min(int(count), raft.MembersMax) {
		members = append(members, raft.Member{
			ID:       raft.NodeID(i + 1),
			Voter:    true,
			Outgoing: a&(1<<(i%64)) != 0,
			Priority: uint8(b),
			Address:  string(data),
		})
		if len(data) > raft.AddressBytesMax {
			members[i].Address = ""
		}
	}

	c := &raft.Chunk{
		Snapshot: raft.Snapshot{
			Last:               raft.EntryID{Term: raft.Term(a), Index: raft.Index(b)},
			ConfigurationIndex: raft.Index(a & b),
			Configuration:      raft.Configuration{Members: members, LastID: raft.NodeID(max(b, uint64(len(members))))},
		},
		Offset: a ^ b,
		Done:   b%2 == 0,
	}
	if kind == raft.MsgSnapshot && len(data) > 0 {
		c.Data = data
	}
	return c
}
