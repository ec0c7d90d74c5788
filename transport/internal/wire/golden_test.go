package wire

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// versioningAdvice is printed when the encoding changes.
const versioningAdvice = "Nodes of other builds read these bytes. If the change is intended, raise FrameVersion for " +
	"the header or ProtocolVersion otherwise. Keep reading the old bytes, or refuse old nodes " +
	"explicitly. Then run `go test ./transport/internal/wire -update`. See \"Versioning\" in doc.go."

func exampleHello() Hello {
	return Hello{
		Head:        exampleHead(),
		Lane:        transport.LaneAppend,
		From:        1,
		To:          300,
		Incarnation: 0x0102030405060708,
		Instance:    0x5152535455565758,
		Disk:        0x1112131415161718,
		Nonce:       0x2122232425262728,
		Previous:    []uint64{0x3132333435363738, 0x4142434445464748},
		Cluster:     "golden",
		Address:     "127.0.0.1:7001",
		ClusterID:   0x6162636465666768,
		Founders:    0x7172737475767778,
		LeaseMax:    time.Second,
		Machine:     "kv/1",
		Addresses:   "peer=127.0.0.1:7001",
	}
}

func exampleHandshakeReply() HandshakeReply {
	return HandshakeReply{
		Head:        exampleHead(),
		Refusal:     transport.RefusedStale,
		Node:        300,
		Incarnation: 9,
		Instance:    12,
		Disk:        10,
		Nonce:       11,
		Cluster:     "golden",
		Address:     "127.0.0.1:7300",
	}
}

// fullMessage has every field set that a message of its kind can carry, whether or not the kind uses it.
func fullMessage(kind raft.MessageKind) raft.Message {
	m := raft.Message{
		Kind: kind,
		From: 1,
		To:   300,
		Term: 1 << 20,
		Last: raft.EntryID{Term: 6, Index: 70_000},
		Span: raft.Span{
			Prev: raft.EntryID{Term: 5, Index: 60_000},
			Entries: []raft.Entry{
				{Term: 6, Kind: raft.EntryCommand, Data: []byte("set x 1")}, {Term: 7, Kind: raft.EntryNoop},
				{Term: 7, Kind: raft.EntryConfig, Data: raft.NewConfiguration(1, 2, 300).AppendTo(nil)},
			},
		},
		Match:    1 << 32,
		Commit:   1 << 40,
		Seq:      math.MaxUint64,
		Reject:   true,
		Transfer: true,
	}
	if hasChunk(kind) {
		m.Chunk = exampleChunk()
		if kind == raft.MsgSnapshot {
			m.Chunk.Data = []byte("state of the machine")
		}
	}
	return withEncodedSpan(m)
}

// zeroMessage has only the fields that a message of its kind requires.
func zeroMessage(kind raft.MessageKind) raft.Message {
	m := raft.Message{Kind: kind}
	if hasChunk(kind) {
		m.Chunk = &raft.Chunk{}
	}
	return m
}

func TestGoldenBytes(t *testing.T) {
	frames := map[string][]byte{
		"hello":      AppendFrame(nil, KindHello, exampleHello().Append(nil)),
		"welcome":    AppendFrame(nil, KindHandshakeReply, exampleHandshakeReply().Append(nil)),
		"keep_alive": KeepAlive(),
	}

	for name, handshake := range map[string][]byte{
		"hello_zero":   Hello{Head: OwnHead()}.Append(nil),
		"welcome_zero": HandshakeReply{Head: OwnHead()}.Append(nil),
	} {
		frames[name] = AppendFrame(nil, KindHello, handshake)
		frames[name][3] = map[byte]byte{'h': byte(KindHello), 'w': byte(KindHandshakeReply)}[name[0]]
		frames[name] = fixChecksums(frames[name])
	}

	var encoder Encoder
	encoder.Reset()
	for kind := raft.MsgPreVote; kind <= raft.MsgRecover; kind++ {
		m := exampleMessage(kind)
		encoder.Add(&m)
		frames["message_"+kind.String()] = encodeFrame(m)
		frames["message_"+kind.String()+"_full"] = encodeFrame(fullMessage(kind))
		frames["message_"+kind.String()+"_zero"] = encodeFrame(zeroMessage(kind))
	}

	frames["messages"] = bytes.Join(encoder.Frame(), nil)
	for name, frame := range frames {
		t.Run(name, func(t *testing.T) { compareGolden(t, name, frame) })
	}
	if !*update {
		checkNoUnusedGolden(t, frames)
	}
}

func encodeFrame(m raft.Message) []byte {
	var e Encoder
	e.Reset()
	e.Add(&m)
	return bytes.Join(e.Frame(), nil)
}

func compareGolden(t *testing.T, name string, frame []byte) {
	t.Helper()
	path := filepath.Join("testdata", name+".golden")
	got := hexLines(frame)
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("the bytes of %s changed; got\n%swant\n%s%s", name, got, want, versioningAdvice)
	}
}

// checkNoUnusedGolden checks that every golden file is used. It skips the files for old protocol versions, which other
// tests use.
func checkNoUnusedGolden(t *testing.T, frames map[string][]byte) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join("testdata", "*.golden"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".golden")
		if _, ok := frames[name]; !ok && !strings.Contains(name, "_of_protocol_") {
			t.Errorf("%s is not used by any test", path)
		}
	}
}

// The decoders must accept the golden files, which represent the bytes that other builds send.
func TestGoldenBytesDecode(t *testing.T) {
	for kind := raft.MsgPreVote; kind <= raft.MsgRecover; kind++ {
		for suffix, want := range map[string]raft.Message{
			"":      withEncodedSpan(exampleMessage(kind)),
			"_full": fullMessage(kind),
			"_zero": zeroMessage(kind),
		} {
			frame := goldenFrame(t, "message_"+kind.String()+suffix)
			if got := decodeAll(t, frame.Payload); !reflect.DeepEqual(got, []raft.Message{want}) {
				t.Errorf("%v%s: got %+v, want %+v; %s", kind, suffix, got, want, versioningAdvice)
			}
		}
	}

	if h, err := DecodeHello(goldenFrame(t, "hello").Payload); err != nil || !reflect.DeepEqual(h, exampleHello()) {
		t.Errorf("hello: got %+v, %v; want the example hello. %s", h, err, versioningAdvice)
	}
	if w, err := DecodeHandshakeReply(goldenFrame(t, "welcome").Payload); err != nil ||
		!reflect.DeepEqual(w, exampleHandshakeReply()) {
		t.Errorf("handshake reply: got %+v, %v; want the example reply. %s", w, err, versioningAdvice)
	}
	if f := goldenFrame(t, "keep_alive"); f.Kind != KindKeepAlive || len(f.Payload) > 0 {
		t.Errorf("keep-alive: got %+v, want a frame without payload. %s", f, versioningAdvice)
	}
}

// goldenFrame reads the frame in the named golden file.
func goldenFrame(t *testing.T, name string) Frame {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".golden"))
	if err != nil {
		t.Fatal(err)
	}
	raw, err := hex.DecodeString(strings.Join(strings.Fields(string(text)), ""))
	if err != nil {
		t.Fatal(err)
	}
	frame, err := NewReader(bytes.NewReader(raw), transport.FrameBytesLimit).Next()
	if err != nil {
		t.Fatalf("%s: %v; %s", name, err, versioningAdvice)
	}
	return frame
}

// An empty entry takes more space in memory than on the wire, so the decoder must check the entry count before it
// allocates.
func TestDecoderEnforcesEntryCountLimit(t *testing.T) {
	for count, want := range map[int]error{raft.MessageEntriesLimit: nil, raft.MessageEntriesLimit + 1: ErrFormat} {
		m := raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1}
		for range count {
			m.Span.Entries = append(m.Span.Entries, raft.Entry{Term: 1, Kind: raft.EntryCommand})
		}
		src := AppendMessage(nil, &m)
		var got raft.Message
		if _, err := DecodeMessage(src, &got); !errors.Is(err, want) {
			t.Errorf("%d entries: got %v, want %v", count, err, want)
		}
	}
}

func hexLines(data []byte) string {
	var b strings.Builder
	for len(data) > 0 {
		n := min(16, len(data))
		fmt.Fprintf(&b, "% x\n", data[:n])
		data = data[n:]
	}
	return b.String()
}
