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
	t             *testing.T
	program       []byte
	programOffset int
	cfg           raft.Config
	core          *raft.Core

	// The work that the core has requested. Log entries and writes become durable in the order of the requests.
	base        raft.EntryID // the entry that precedes entries[0]
	entries     []raft.Entry
	writes      []pendingWrite
	applies     []raft.Apply
	restores    []raft.Snapshot // snapshots to restore before the pending applies
	fetches     []raft.Fetch
	chunkReads  []raft.ReadChunk
	chunkWrites []raft.StoreChunk

	hardState    raft.HardState // last durable hard state
	durableIndex raft.Index
	applied      raft.Index

	sent              []raft.Message // most recent messages sent
	lastMessage       raft.Message   // last message passed to Step
	lastAction        any            // last action, for failure messages
	seq               uint64         // highest Seq of any message sent
	snapshotOffset    uint64         // bytes received of the incoming snapshot
	token             uint64
	steps             int
	ticks             uint64
	leaderContactTick uint64
	startCount        uint64
	term              raft.Term
	vote              raft.NodeID
	commit            raft.Index
}

type pendingWrite struct {
	id              raft.WriteID
	hardState       raft.HardState
	upto            raft.Index
	waitingMessages int // number of messages that wait for this write
}

// sentMax limits how many sent messages are kept for replyHonestly.
const sentMax = 64

func newFuzzDriver(t *testing.T, program []byte) *fuzzDriver {
	d := &fuzzDriver{t: t, program: program}
	options := d.nextByte()
	d.cfg = raft.Config{
		ID:                    1,
		Voters:                []raft.NodeID{1, 2, 3},
		ElectionTicksMin:      10,
		HeartbeatTicks:        2,
		Seed:                  uint64(options),
		UncommittedEntriesMax: 8,
		UncommittedBytesMax:   2 << 10,
		TailEntriesMax:        8,
		TailBytesMax:          2 << 10,
		MessageEntriesMax:     4,
		MessageBytesMax:       1 << 10,
		InflightMessagesMax:   4,
		InflightBytesMax:      2 << 10,
		ApplyBytesMax:         1 << 10,
		SnapshotChunkBytes:    128,
		SnapshotInflightBytes: 512,
		ReadsMax:              8,
		NoPreVote:             options&1 != 0,
		AdaptiveWindow:        options&2 != 0,
	}
	if options&4 != 0 {
		d.cfg.LeaseNanos = 1
	}
	if options&8 != 0 {
		d.cfg.Voters = nil // a joining server
	}

	d.start(raft.Boot{})
	return d
}

func (d *fuzzDriver) start(boot raft.Boot) {
	d.startCount++
	d.cfg.Incarnation = d.startCount
	core, err := raft.New(d.cfg, boot)
	if err != nil {
		d.t.Fatalf("start %d of the core: %v", d.startCount, err)
	}
	d.core = core
	d.term, d.vote, d.commit = core.Term(), core.Status().Vote, core.CommitIndex()
	d.ticks = 0
	d.leaderContactTick = math.MaxUint64
}

func (d *fuzzDriver) hasInput() bool { return d.programOffset < len(d.program) }

// nextByte returns the program's next byte, or 0 after the end of the program.
func (d *fuzzDriver) nextByte() byte {
	if !d.hasInput() {
		return 0
	}
	d.programOffset++
	return d.program[d.programOffset-1]
}

func (d *fuzzDriver) nextBytes(n int) []byte {
	b := d.program[min(d.programOffset, len(d.program)):min(d.programOffset+n, len(d.program))]
	d.programOffset += len(b)
	return b
}

// nextNumber decodes a number from the program. Any value is possible, but most values are close to base.
func (d *fuzzDriver) nextNumber(base uint64) uint64 {
	b := d.nextByte()
	delta := uint64(b >> 4)
	switch b & 0xf {
	case 0:
		return delta
	case 1:
		return math.MaxUint64 - delta
	case 2:
		return 1<<62 + delta - 8
	case 3:
		return 1<<63 + delta - 8
	case 4:
		var raw [8]byte
		copy(raw[:], d.nextBytes(8))
		return binary.LittleEndian.Uint64(raw[:])
	case 5:
		return base + 1000*delta
	case 6, 7:
		return base + delta - 8
	case 8, 9:
		return base - delta
	default:
		return base + delta/8
	}
}

// nextSize decodes a payload size from the program.
func (d *fuzzDriver) nextSize() int {
	return []int{0, 1, 10, 100, 128, 512, 1000, 8000}[d.nextByte()%8]
}

// hasRecentLeader reports whether the core heard from a leader within the minimum election timeout.
func (d *fuzzDriver) hasRecentLeader() bool {
	if d.core.Leader() == d.cfg.ID {
		return true
	}
	return d.core.Leader() != raft.None && d.leaderContactTick <= d.ticks &&
		d.ticks-d.leaderContactTick < uint64(d.cfg.ElectionTicksMin)
}

// handleReady collects all pending work from the core. A driver must do this after every call (see doc.go).
func (d *fuzzDriver) handleReady() {
	var r raft.Ready
	for d.core.Ready(&r) {
		d.queueWork(&r)
	}
	d.checkInvariants()
}

// queueWork queues the work of a Ready, and checks that the appended entries continue the log.
func (d *fuzzDriver) queueWork(r *raft.Ready) {
	d.sent = append(append(d.sent, r.SendNow...), r.SendAfterSync...)
	for i := range d.sent {
		d.seq = max(d.seq, d.sent[i].Seq)
	}

	d.sent = d.sent[max(0, len(d.sent)-sentMax):]
	if r.Restore != nil {
		d.restores = append(d.restores, *r.Restore)
		d.base = r.Restore.Last
		d.entries = nil
		d.applies = nil
	}

	for _, s := range r.Append {
		if s.Prev.Index < d.base.Index || s.Prev != d.entryID(s.Prev.Index) {
			d.t.Fatalf("after %+v: got an append after entry %v, which is not in the log range (%v, %d]", d.lastAction, s.Prev,
				d.base, d.lastIndex())
		}
		if s.Prev.Index < d.commit && d.lastIndex() > s.Prev.Index && s.Prev.Index < d.lastIndex() {
			d.t.Fatalf("after %+v: truncated the log after index %d, but the commit index is %d", d.lastAction, s.Prev.Index,
				d.commit)
		}
		d.durableIndex = min(d.durableIndex, s.Prev.Index)
		for i := range d.writes {
			d.writes[i].upto = min(d.writes[i].upto, s.Prev.Index)
		}
		n := s.Prev.Index - d.base.Index
		d.entries = append(d.entries[:n:n], s.Entries...)
	}

	if r.Write != 0 {
		d.writes = append(d.writes, pendingWrite{id: r.Write, hardState: *r.HardState, upto: d.lastIndex()})
	}
	if n := len(d.writes); n > 0 {
		d.writes[n-1].waitingMessages += len(r.SendAfterSync)
	}

	d.applies = append(d.applies, r.Apply...)
	d.fetches = append(d.fetches, r.Fetch...)
	d.chunkReads = append(d.chunkReads, r.ReadChunks...)
	for i := range r.StoreChunks {
		d.snapshotOffset = r.StoreChunks[i].Chunk.Offset + uint64(len(r.StoreChunks[i].Chunk.Data))
		d.chunkWrites = append(d.chunkWrites, r.StoreChunks[i])
	}
}

func (d *fuzzDriver) lastIndex() raft.Index { return d.base.Index + raft.Index(len(d.entries)) }

func (d *fuzzDriver) entryID(index raft.Index) raft.EntryID {
	if index == d.base.Index {
		return d.base
	}
	if index < d.base.Index || index > d.lastIndex() {
		d.t.Fatalf("after %+v: index %d is outside the log range (%v, %d]", d.lastAction, index, d.base, d.lastIndex())
	}
	return raft.EntryID{Term: d.entries[index-d.base.Index-1].Term, Index: index}
}

// sync makes the n oldest pending writes durable.
func (d *fuzzDriver) sync(n int) {
	n = min(n, len(d.writes))
	if n == 0 {
		return
	}
	w := d.writes[n-1]
	d.durableIndex = max(d.durableIndex, w.upto)
	d.hardState = w.hardState
	d.writes = slices.Delete(d.writes, 0, n)
	d.core.Synced(w.id)
	d.handleReady()
}

// apply restores any pending snapshot, and then applies all pending entries.
func (d *fuzzDriver) apply() {
	if n := len(d.restores); n > 0 && len(d.writes) == 0 {
		d.applied = d.restores[n-1].Last.Index
		d.restores = nil
		d.core.Applied(d.applied)
		d.handleReady()
	}
	if len(d.restores) > 0 {
		return // the write that resets the log must be durable before the snapshot is restored
	}

	for _, a := range d.applies {
		if a.Span.Prev.Index != d.applied || a.Upto < d.applied || a.Upto > d.lastIndex() {
			d.t.Fatalf("after %+v: invalid apply range (%d, %d] with applied index %d and last log index %d",
				d.lastAction, a.Span.Prev.Index, a.Upto, d.applied, d.lastIndex())
		}
		d.applied = a.Upto
	}

	d.applies = nil
	d.core.Applied(d.applied)
	d.handleReady()
}

// completeFetches completes all pending entry fetches, with an error unless ok is set.
func (d *fuzzDriver) completeFetches(ok bool) {
	fetches := d.fetches
	d.fetches = nil
	for _, f := range fetches {
		var span raft.Span
		err := error(raft.ErrOutOfRange)
		if ok && f.After >= d.base.Index && f.After < d.lastIndex() {
			n := f.After - d.base.Index
			span = raft.Span{Prev: d.entryID(f.After), Entries: d.entries[n : n+1 : n+1]}
			err = nil
		}
		d.core.Fetched(f, span, err)
		d.handleReady()
	}
}

// completeChunkWrites completes all pending chunk writes, with an error unless ok is set.
func (d *fuzzDriver) completeChunkWrites(ok bool) {
	stores := d.chunkWrites
	d.chunkWrites = nil
	for _, s := range stores {
		var err error
		if !ok {
			err = raft.ErrOutOfRange
		}
		d.core.ChunkStored(s, err)
		d.handleReady()
	}
}

// completeChunkReads completes all pending chunk reads, with an error unless ok is set.
func (d *fuzzDriver) completeChunkReads(ok bool) {
	reads := d.chunkReads
	d.chunkReads = nil
	for _, r := range reads {
		snapshotID := r.Of
		if snapshotID == (raft.EntryID{}) && d.applied >= d.base.Index && d.applied <= d.lastIndex() {
			snapshotID = d.entryID(d.applied)
		}
		snapshot, known := d.core.SnapshotOf(snapshotID)
		if !ok || !known || r.Offset > snapshotStreamBytes {
			d.core.ChunkRead(r, raft.Chunk{}, raft.ErrOutOfRange)
		} else {
			n := min(uint64(r.BytesMax), snapshotStreamBytes-r.Offset)
			d.core.ChunkRead(r, raft.Chunk{
				Snapshot: snapshot,
				Offset:   r.Offset,
				Data:     make([]byte, n),
				Done:     r.Offset+n == snapshotStreamBytes,
			}, nil)
		}
		d.handleReady()
	}
}

// snapshotStreamBytes is the length of the snapshots that the core sends.
const snapshotStreamBytes = 2000

// settle completes all pending work. It repeats this four times, because completed work can cause more work.
func (d *fuzzDriver) settle() {
	for range 4 {
		d.sync(len(d.writes))
		d.completeChunkWrites(true)
		d.apply()
		d.completeFetches(true)
		d.completeChunkReads(true)
	}
}

func (d *fuzzDriver) compact(force bool) {
	if d.applied <= d.base.Index || len(d.restores) > 0 || d.applied > d.durableIndex {
		return
	}
	compactLog := d.core.Compact
	if force {
		compactLog = d.core.ForceCompact
	}
	if s, ok := compactLog(d.entryID(d.applied)); ok {
		d.entries = slices.Clone(d.entries[s.Last.Index-d.base.Index:])
		d.base = s.Last
	}
}

// restart restarts the core from its durable state. It does nothing if work is pending, because d.entries may then
// differ from the log on disk.
func (d *fuzzDriver) restart() {
	d.settle()
	if len(d.writes)+len(d.restores)+len(d.applies)+len(d.chunkWrites) > 0 || d.base.Index > 0 {
		return
	}

	log := raft.LogState{HardState: d.hardState, Last: d.entryID(d.lastIndex())}
	tailStart := max(d.hardState.Commit, d.applied)
	boot := raft.Boot{
		Log:     log,
		Applied: d.applied,
		Tail:    raft.Span{Prev: d.entryID(tailStart), Entries: slices.Clone(d.entries[tailStart:])},
	}

	for i, e := range d.entries {
		if e.Kind == raft.EntryConfig {
			c, err := raft.DecodeConfiguration(e.Data)
			if err != nil {
				d.t.Fatalf("entry %d: %v", i+1, err)
			}
			boot.Configurations = append(boot.Configurations, raft.ConfigurationAt{Index: raft.Index(i + 1), Configuration: c})
		}
	}

	d.fetches = nil
	d.chunkReads = nil
	d.sent = nil
	d.start(boot)
}
