package wire

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func TestEncoderSharesLongChunks(t *testing.T) {
	snapshotMessage := func(size int) raft.Message {
		m := exampleMessage(raft.MsgSnapshot)
		m.Chunk.Data = bytes.Repeat([]byte("s"), size)
		return m
	}

	longChunk := snapshotMessage(256 << 10)
	shortChunk := snapshotMessage(100)
	longChunkLongEntries := snapshotMessage(5000) // encodable, although real messages never have both
	longChunkLongEntries.Span = raft.Span{Entries: []raft.Entry{{
		Term: 1,
		Kind: raft.EntryCommand,
		Data: make([]byte, 5000),
	}}}

	longChunkLongEntries = withEncodedSpan(longChunkLongEntries)
	longChunkShortEntries := snapshotMessage(5000)
	longChunkShortEntries.Span = withEncodedSpan(exampleMessage(raft.MsgAppend)).Span
	want := []raft.Message{shortChunk, longChunk, longChunkLongEntries, longChunkShortEntries, longChunk}
	var enc Encoder
	enc.Reset()
	for i := range want {
		enc.Add(&want[i])
	}

	frame := enc.Frame()
	if &frame[1][0] != &longChunk.Chunk.Data[0] || &frame[len(frame)-1][0] != &longChunk.Chunk.Data[0] {
		t.Error("the data of a long chunk was copied")
	}
	if got := len(frame); got != 10 {
		t.Errorf("the frame has %d slices, want 10", got)
	}

	f, err := NewReader(bytes.NewReader(bytes.Join(frame, nil)), 1<<20).Next()
	if err != nil {
		t.Fatal(err)
	}

	got := decodeAll(t, f.Payload)
	if !reflect.DeepEqual(got, want) {
		t.Error("messages differ after a round trip")
	}

	data := got[1].Chunk.Data
	if offset := bytes.Index(f.Payload, data); offset < 0 || &f.Payload[offset] != &data[0] {
		t.Error("the data of a chunk was copied while decoding")
	}
	if !Aliases(&got[1]) {
		t.Error("Aliases = false for a message with chunk data")
	}

	reply := exampleMessage(raft.MsgSnapshotReply)
	if Aliases(&reply) {
		t.Error("Aliases = true for a snapshot reply")
	}
}

func TestLargestChunkFitsSizeBound(t *testing.T) {
	const maxU64 = 1<<64 - 1
	var members []raft.Member
	for i := range raft.MembersMax {
		members = append(members, raft.Member{
			ID:       maxU64 - raft.MembersMax + raft.NodeID(i+1),
			Voter:    true,
			Outgoing: true,
			Priority: 255,
			Address:  strings.Repeat("a", raft.AddressBytesMax),
		})
	}

	id := raft.EntryID{Term: maxU64, Index: maxU64}
	m := raft.Message{
		Kind:   raft.MsgSnapshot,
		From:   maxU64,
		To:     maxU64,
		Term:   maxU64,
		Last:   id,
		Span:   raft.Span{Prev: id},
		Match:  maxU64,
		Commit: maxU64,
		Seq:    maxU64,
		Chunk: &raft.Chunk{
			Snapshot: raft.Snapshot{
				Last:               id,
				Configuration:      raft.Configuration{Members: members, LastID: maxU64},
				ConfigurationIndex: maxU64,
			},
			Offset: maxU64,
			Done:   true,
			Data:   make([]byte, 256<<10),
		},
	}

	src := AppendMessage(nil, &m)
	if len(src) > SizeBound(&m) {
		t.Errorf("the message takes %d bytes, want at most SizeBound = %d", len(src), SizeBound(&m))
	}
	if n := len(m.Chunk.Snapshot.Configuration.AppendTo(nil)); n > configurationBytesMax {
		t.Errorf("the configuration takes %d bytes, want at most %d", n, configurationBytesMax)
	}

	var got raft.Message
	if _, err := DecodeMessage(src, &got); err != nil || !reflect.DeepEqual(got, m) {
		t.Errorf("the round trip failed or changed the message: %v", err)
	}
}

func TestMalformedChunksAreRefused(t *testing.T) {
	wantRefused := func(name string, m raft.Message, change func(src []byte) []byte) {
		t.Helper()
		var got raft.Message
		if _, err := DecodeMessage(change(AppendMessage(nil, &m)), &got); !errors.Is(err, ErrFormat) {
			t.Errorf("%s: got %v, want %v", name, err, ErrFormat)
		}
	}

	unchanged := func(src []byte) []byte { return src }
	withoutChunk := exampleMessage(raft.MsgSnapshot)
	withoutChunk.Chunk = nil
	wantRefused("InstallSnapshot without a chunk", withoutChunk, unchanged)
	withoutChunk.Kind = raft.MsgSnapshotReply
	wantRefused("reply without a chunk", withoutChunk, unchanged)
	heartbeat := exampleMessage(raft.MsgHeartbeat)
	heartbeat.Chunk = exampleChunk()
	wantRefused("heartbeat with a chunk", heartbeat, unchanged)

	invalidConfig := exampleMessage(raft.MsgSnapshot)
	invalidConfig.Chunk.Snapshot.Configuration.LastID = 5 // invalid: LastID is below a member's ID
	wantRefused("invalid configuration", invalidConfig, unchanged)
	wantRefused("Done flag with the value 2", exampleMessage(raft.MsgSnapshotReply), func(src []byte) []byte {
		src[len(src)-1] = 2
		return src
	})
	wantRefused("truncated data", exampleMessage(raft.MsgSnapshot), func(src []byte) []byte { return src[:len(src)-1] })

	var u uvarints
	u.src = append(u.src, 1, 1, 1, 0xff, 0xff, 0xff, 0xff, 0x0f) // declares a configuration length of 4 GiB
	if _, err := decodeChunk(&u, raft.MsgSnapshot); !errors.Is(err, ErrFormat) {
		t.Errorf("oversized configuration length: got %v, want %v", err, ErrFormat)
	}

	emptyChunk := exampleMessage(raft.MsgSnapshot)
	*emptyChunk.Chunk = raft.Chunk{}
	var got raft.Message
	if _, err := DecodeMessage(AppendMessage(nil, &emptyChunk), &got); err != nil || !reflect.DeepEqual(got, emptyChunk) {
		t.Errorf("round trip of an empty chunk: got %+v, %v; want an empty chunk", got.Chunk, err)
	}
}
