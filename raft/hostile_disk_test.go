package raft_test

import (
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// fuzzDriver drives one Raft core whose peers are malicious. Its disk and state machine are correct, but make progress
// only when the fuzz program (see FuzzHostilePeer) says so.
type fuzzDriver struct {
	t    *testing.T
	in   []byte
	at   int
	cfg  raft.Config
	core *raft.Core

	// The work that the core has requested. Invariant: spans and writes become durable in the order of the requests.
	base    raft.EntryID // the entry just before the first one in entries
	entries []raft.Entry
	writes  []pendingWrite
	applies []raft.Apply
	restore []raft.Snapshot // snapshots to restore before the pending applies
	fetches []raft.Fetch
	reads   []raft.ReadChunk
	stores  []raft.StoreChunk

	hard    raft.HardState // last durable hard state
	durable raft.Index
	applied raft.Index

	sent       []raft.Message // most recent messages sent
	last       raft.Message   // last message passed to Step
	lastAction any            // last action, for failure messages
	seq        uint64         // highest Seq of any message sent
	accepted   uint64         // bytes received of the incoming snapshot
	token      uint64
	steps      int
	ticked     uint64
	heardAt    uint64
	starts     uint64
	term       raft.Term
	vote       raft.NodeID
	commit     raft.Index
}

type pendingWrite struct {
	id    raft.WriteID
	hard  raft.HardState
	upto  raft.Index
	sends int // number of messages that wait for this write
}

// sentMax limits how many sent messages are kept for replyHonestly.
const sentMax = 64

func newFuzzDriver(t *testing.T, program []byte) *fuzzDriver {
	h := &fuzzDriver{t: t, in: program}
	options := h.byte()
	h.cfg = raft.Config{
		ID: 1, Voters: []raft.NodeID{1, 2, 3}, ElectionTicksMin: 10, HeartbeatTicks: 2, Seed: uint64(options),
		UncommittedEntriesMax: 8, UncommittedBytesMax: 2 << 10, TailEntriesMax: 8, TailBytesMax: 2 << 10,
		MessageEntriesMax: 4, MessageBytesMax: 1 << 10, InflightMessagesMax: 4, InflightBytesMax: 2 << 10,
		ApplyBytesMax: 1 << 10, SnapshotChunkBytes: 128, SnapshotInflightBytes: 512, ReadsMax: 8,
		NoPreVote: options&1 != 0, AdaptiveWindow: options&2 != 0,
	}
	if options&4 != 0 {
		h.cfg.LeaseNanos = 1
	}
	if options&8 != 0 {
		h.cfg.Voters = nil // a joining server
	}
	h.start(raft.Boot{})
	return h
}

func (h *fuzzDriver) start(boot raft.Boot) {
	h.starts++
	h.cfg.Incarnation = h.starts
	core, err := raft.New(h.cfg, boot)
	if err != nil {
		h.t.Fatalf("start %d: %v", h.starts, err)
	}
	h.core = core
	h.term, h.vote, h.commit = core.Term(), core.Status().Vote, core.CommitIndex()
	h.ticked, h.heardAt = 0, math.MaxUint64
}

func (h *fuzzDriver) hasInput() bool { return h.at < len(h.in) }

// byte returns the program's next byte, and zeros after its end.
func (h *fuzzDriver) byte() byte {
	if !h.hasInput() {
		return 0
	}
	h.at++
	return h.in[h.at-1]
}

func (h *fuzzDriver) bytes(n int) []byte {
	b := h.in[min(h.at, len(h.in)):min(h.at+n, len(h.in))]
	h.at += len(b)
	return b
}

// number decodes a number from the program. Any value is possible, but most are close to the argument.
func (h *fuzzDriver) number(near uint64) uint64 {
	b := h.byte()
	small := uint64(b >> 4)
	switch b & 0xf {
	case 0:
		return small
	case 1:
		return math.MaxUint64 - small
	case 2:
		return 1<<62 + small - 8
	case 3:
		return 1<<63 + small - 8
	case 4:
		var raw [8]byte
		copy(raw[:], h.bytes(8))
		return binary.LittleEndian.Uint64(raw[:])
	case 5:
		return near + 1000*small
	case 6, 7:
		return near + small - 8
	case 8, 9:
		return near - small
	default:
		return near + small/8
	}
}

// size decodes a payload size from the program.
func (h *fuzzDriver) size() int {
	return []int{0, 1, 10, 100, 128, 512, 1000, 8000}[h.byte()%8]
}

// hasRecentLeader reports whether the core heard from a leader within the minimum election timeout.
func (h *fuzzDriver) hasRecentLeader() bool {
	if h.core.Leader() == h.cfg.ID {
		return true
	}
	return h.core.Leader() != raft.None && h.heardAt <= h.ticked &&
		h.ticked-h.heardAt < uint64(h.cfg.ElectionTicksMin)
}

// handleReady collects all pending work from the core. A driver must do this after every call (see doc.go).
func (h *fuzzDriver) handleReady() {
	var r raft.Ready
	for h.core.Ready(&r) {
		h.record(&r)
	}
	h.checkInvariants()
}

// record queues the work of a Ready, and checks that its appends are valid.
func (h *fuzzDriver) record(r *raft.Ready) {
	h.sent = append(append(h.sent, r.SendNow...), r.SendAfterSync...)
	for i := range h.sent {
		h.seq = max(h.seq, h.sent[i].Seq)
	}
	h.sent = h.sent[max(0, len(h.sent)-sentMax):]
	if r.Restore != nil {
		h.restore = append(h.restore, *r.Restore)
		h.base, h.entries, h.applies = r.Restore.Last, nil, nil
	}
	for _, s := range r.Append {
		if s.Prev.Index < h.base.Index || s.Prev != h.id(s.Prev.Index) {
			h.t.Fatalf("after %+v: got an append after entry %v, which is not in the log range (%v, %d]", h.lastAction, s.Prev,
				h.base, h.lastIndex())
		}
		if s.Prev.Index < h.commit && h.lastIndex() > s.Prev.Index && s.Prev.Index < h.lastIndex() {
			h.t.Fatalf("after %+v: truncated the log after index %d, but the commit index is %d", h.lastAction, s.Prev.Index,
				h.commit)
		}
		h.durable = min(h.durable, s.Prev.Index)
		for i := range h.writes {
			h.writes[i].upto = min(h.writes[i].upto, s.Prev.Index)
		}
		n := s.Prev.Index - h.base.Index
		h.entries = append(h.entries[:n:n], s.Entries...)
	}
	if r.Write != 0 {
		h.writes = append(h.writes, pendingWrite{id: r.Write, hard: *r.HardState, upto: h.lastIndex()})
	}
	if n := len(h.writes); n > 0 {
		h.writes[n-1].sends += len(r.SendAfterSync)
	}
	h.applies = append(h.applies, r.Apply...)
	h.fetches = append(h.fetches, r.Fetch...)
	h.reads = append(h.reads, r.ReadChunks...)
	for i := range r.StoreChunks {
		h.accepted = r.StoreChunks[i].Chunk.Offset + uint64(len(r.StoreChunks[i].Chunk.Data))
		h.stores = append(h.stores, r.StoreChunks[i])
	}
}

func (h *fuzzDriver) lastIndex() raft.Index { return h.base.Index + raft.Index(len(h.entries)) }

func (h *fuzzDriver) id(index raft.Index) raft.EntryID {
	if index == h.base.Index {
		return h.base
	}
	if index < h.base.Index || index > h.lastIndex() {
		h.t.Fatalf("after %+v: index %d is outside the log range (%v, %d]", h.lastAction, index, h.base, h.lastIndex())
	}
	return raft.EntryID{Term: h.entries[index-h.base.Index-1].Term, Index: index}
}

// sync makes the n oldest pending writes durable.
func (h *fuzzDriver) sync(n int) {
	n = min(n, len(h.writes))
	if n == 0 {
		return
	}
	w := h.writes[n-1]
	h.durable, h.hard = max(h.durable, w.upto), w.hard
	h.writes = slices.Delete(h.writes, 0, n)
	h.core.Synced(w.id)
	h.handleReady()
}

// apply restores any pending snapshot, and then applies all pending entries.
func (h *fuzzDriver) apply() {
	if n := len(h.restore); n > 0 && len(h.writes) == 0 {
		h.applied = h.restore[n-1].Last.Index
		h.restore = nil
		h.core.Applied(h.applied)
		h.handleReady()
	}
	if len(h.restore) > 0 {
		return // the log must be reset first
	}
	for _, a := range h.applies {
		if a.Span.Prev.Index != h.applied || a.Upto < h.applied || a.Upto > h.lastIndex() {
			h.t.Fatalf("after %+v: invalid apply range (%d, %d] with applied index %d and last log index %d",
				h.lastAction, a.Span.Prev.Index, a.Upto, h.applied, h.lastIndex())
		}
		h.applied = a.Upto
	}
	h.applies = nil
	h.core.Applied(h.applied)
	h.handleReady()
}

// fetch completes all pending entry fetches, with an error unless ok is set.
func (h *fuzzDriver) fetch(ok bool) {
	fetches := h.fetches
	h.fetches = nil
	for _, f := range fetches {
		var span raft.Span
		err := error(raft.ErrOutOfRange)
		if ok && f.After >= h.base.Index && f.After < h.lastIndex() {
			n := f.After - h.base.Index
			span = raft.Span{Prev: h.id(f.After), Entries: h.entries[n : n+1 : n+1]}
			err = nil
		}
		h.core.Fetched(f, span, err)
		h.handleReady()
	}
}

// store completes all pending chunk writes, with an error unless ok is set.
func (h *fuzzDriver) store(ok bool) {
	stores := h.stores
	h.stores = nil
	for _, s := range stores {
		var err error
		if !ok {
			err = raft.ErrOutOfRange
		}
		h.core.ChunkStored(s, err)
		h.handleReady()
	}
}

// readChunk completes all pending chunk reads, with an error unless ok is set.
func (h *fuzzDriver) readChunk(ok bool) {
	reads := h.reads
	h.reads = nil
	for _, r := range reads {
		snapshotID := r.Of
		if snapshotID == (raft.EntryID{}) && h.applied >= h.base.Index && h.applied <= h.lastIndex() {
			snapshotID = h.id(h.applied)
		}
		snapshot, known := h.core.SnapshotOf(snapshotID)
		if !ok || !known || r.Offset > snapshotStreamBytes {
			h.core.ChunkRead(r, raft.Chunk{}, raft.ErrOutOfRange)
		} else {
			n := min(uint64(r.BytesMax), snapshotStreamBytes-r.Offset)
			h.core.ChunkRead(r, raft.Chunk{Snapshot: snapshot, Offset: r.Offset, Data: make([]byte, n),
				Done: r.Offset+n == snapshotStreamBytes}, nil)
		}
		h.handleReady()
	}
}

// snapshotStreamBytes is the length of the snapshots that the core sends.
const snapshotStreamBytes = 2000

// settle completes all pending work, for a few rounds.
func (h *fuzzDriver) settle() {
	for range 4 {
		h.sync(len(h.writes))
		h.store(true)
		h.apply()
		h.fetch(true)
		h.readChunk(true)
	}
}

func (h *fuzzDriver) compact(force bool) {
	if h.applied <= h.base.Index || len(h.restore) > 0 || h.applied > h.durable {
		return
	}
	do := h.core.Compact
	if force {
		do = h.core.ForceCompact
	}
	if s, ok := do(h.id(h.applied)); ok {
		h.entries = slices.Clone(h.entries[s.Last.Index-h.base.Index:])
		h.base = s.Last
	}
}

// restart restarts the core from its durable state. It does nothing if work is pending, because then the log in
// h.entries may differ from the one on disk.
func (h *fuzzDriver) restart() {
	h.settle()
	if len(h.writes)+len(h.restore)+len(h.applies)+len(h.stores) > 0 || h.base.Index > 0 {
		return
	}
	log := raft.LogState{HardState: h.hard, Last: h.id(h.lastIndex())}
	at := max(h.hard.Commit, h.applied)
	boot := raft.Boot{Log: log, Applied: h.applied, Tail: raft.Span{Prev: h.id(at), Entries: slices.Clone(h.entries[at:])}}
	for i, e := range h.entries {
		if e.Kind == raft.EntryConfig {
			c, err := raft.DecodeConfiguration(e.Data)
			if err != nil {
				h.t.Fatalf("entry %d: %v", i+1, err)
			}
			boot.Configurations = append(boot.Configurations, raft.ConfigurationAt{Index: raft.Index(i + 1), Configuration: c})
		}
	}
	h.fetches, h.reads, h.sent = nil, nil, nil
	h.start(boot)
}
