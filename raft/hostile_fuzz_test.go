package raft_test

import (
	"math"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// FuzzHostilePeer interprets its input as a program, and runs it against one Raft core of a three-server cluster. The
// program chooses the messages from peers and non-members, and the progress of the core's disk and state machine. Every
// message field is arbitrary. The transport authenticates senders, so a member can only lie about content. Raft does
// not guarantee agreement with Byzantine members, but these properties must hold:
//
//   - Nothing panics, and every disk operation that the core requests is valid.
//   - Term and commit index never decrease, there is one vote per term, and no committed entry is removed.
//   - Memory stays within its limits, however long the disk stalls (see hostile_bounds_test.go).
//   - Non-members cannot change the term while the core hears from a leader, and removed servers never can.
func FuzzHostilePeer(f *testing.F) {
	for _, program := range hostileSeeds() {
		f.Add(program)
	}
	f.Fuzz(func(t *testing.T, program []byte) {
		if len(program) > programBytesMax {
			return
		}
		h := newFuzzDriver(t, program)
		for h.hasInput() && h.steps < stepsMax {
			h.operation()
		}
		h.settle()
	})
}

const (
	programBytesMax = 4 << 10
	// stepsMax limits the number of messages per program, because opRepeat can send many.
	stepsMax = 4 << 10
)

// The opcodes of a program. Every value from opMessage upward sends one message.
const (
	opTick byte = iota
	opTimeout
	opSync
	opApply
	opFetch
	opStore
	opRead
	opSettle
	opPropose
	opReadIndex
	opTransfer
	opChange
	opCompact
	opHonest
	opRepeat
	opRestart
	opMessage
)

// operation decodes and runs the next operation of the program.
func (h *fuzzDriver) operation() {
	h.lastAction = h.at
	switch op := h.byte(); op {
	case opTick:
		for range 1 + h.byte()%8 {
			h.core.Tick()
			h.handleReady()
		}
	case opTimeout:
		for range 40 {
			h.core.Tick()
			h.handleReady()
		}
	case opSync:
		h.sync(1 + int(h.byte()%4))
	case opApply:
		h.apply()
	case opFetch:
		h.fetch(h.byte()%4 > 0)
	case opStore:
		h.store(h.byte()%8 > 0)
	case opRead:
		h.readChunk(h.byte()%8 > 0)
	case opSettle:
		h.settle()
	case opPropose:
		size := h.size()
		h.core.Propose([]raft.Entry{{Data: make([]byte, size)}, {}, {Data: []byte("x")}})
	case opReadIndex:
		h.token++
		h.core.ReadIndex(h.token)
	case opTransfer:
		_ = h.core.Transfer(raft.NodeID(h.byte() % 6)) // errors are expected
	case opChange:
		first := raft.Change{Kind: raft.ChangeKind(h.byte() % 7), ID: raft.NodeID(h.number(4))}
		second := raft.Change{Kind: raft.ChangeKind(h.byte() % 7), ID: 3}
		_ = h.core.ChangeConfig([]raft.Change{first, second}[:1+h.byte()%2])
	case opCompact:
		h.compact(h.byte()%2 == 0)
	case opHonest:
		h.replyHonestly(int(h.byte()))
	case opRepeat:
		h.repeat(1<<(h.byte()%12), h.byte())
	case opRestart:
		h.restart()
	default:
		h.last = h.message(op)
		h.step(h.last)
	}
	h.handleReady()
}

// step passes a message to the core and checks its effect.
func (h *fuzzDriver) step(m raft.Message) {
	h.steps++
	h.lastAction = m
	before := h.core.Status()
	removed := before.Committed.Removed(m.From)
	_, member := before.Configuration.Member(m.From)
	fromLeader := m.From == before.Leader && m.Term == before.Term
	heard, full := h.hasRecentLeader(), len(h.writes) >= 256 || h.waitingMessages() >= 256
	err := h.core.Step(m)
	after := h.core.Status()
	unchanged := after.Term == before.Term && after.Vote == before.Vote && after.LastIndex == before.LastIndex &&
		after.CommitIndex == before.CommitIndex && after.Role == before.Role
	switch {
	case err != nil && !unchanged:
		h.t.Fatalf("a rejected message (%v) changed the core:\n%+v\n%+v", err, before, after)
	case (m.From == before.ID || m.From == raft.None || (removed && !member && !fromLeader)) && err == nil:
		h.t.Fatalf("accepted a message from %d, which cannot be a peer in %v", m.From, before.Configuration)
	case !member && !fromLeader && heard && !unchanged:
		h.t.Fatalf("a non-member of %v changed the state of a server that follows %d:\n%+v\n%+v",
			before.Configuration, before.Leader, before, after)
	}
	if m.Kind == raft.MsgAppend || m.Kind == raft.MsgHeartbeat || m.Kind == raft.MsgSnapshot {
		if err == nil && after.Leader == m.From && m.Term == after.Term &&
			!full { // with a full write queue, the core may drop m
			h.heardAt = h.ticked
		}
	}
}

// repeat resends the last message many times. The bits of change select the fields to increment.
func (h *fuzzDriver) repeat(times int, change byte) {
	m := h.last
	for i := 0; i < times && h.steps < stepsMax; i++ {
		if change&1 != 0 {
			m.Seq++
		}
		if change&2 != 0 {
			m.Term++
		}
		if change&4 != 0 {
			m.Span.Prev = m.Span.Last()
		}
		if change&8 != 0 {
			m.Commit, m.Match = m.Commit+1, m.Match+1
		}
		if change&16 != 0 && m.Chunk != nil {
			chunk := *m.Chunk
			chunk.Offset += uint64(len(chunk.Data))
			m.Chunk = &chunk
		}
		if change&32 != 0 && m.Chunk != nil {
			chunk := *m.Chunk
			chunk.Snapshot.Last.Index++
			m.Chunk = &chunk
		}
		if change&64 != 0 {
			m.Last.Index++
			m.Reject = !m.Reject
		}
		h.step(m)
		h.handleReady()
		if change&128 != 0 {
			h.sync(len(h.writes))
		}
	}
}

// replyHonestly replies to a recently sent message as a correct follower or voter would. back selects the message,
// counting from the newest.
func (h *fuzzDriver) replyHonestly(back int) {
	if len(h.sent) == 0 {
		return
	}
	sent := h.sent[len(h.sent)-1-back%len(h.sent)]
	m := raft.Message{From: sent.To, To: sent.From, Term: sent.Term, Seq: sent.Seq}
	switch sent.Kind {
	case raft.MsgPreVote:
		m.Kind = raft.MsgPreVoteReply
	case raft.MsgVote:
		m.Kind = raft.MsgVoteReply
	case raft.MsgAppend:
		m.Kind, m.Match = raft.MsgAppendReply, sent.Span.LastIndex()
	case raft.MsgHeartbeat:
		m.Kind = raft.MsgHeartbeatReply
	case raft.MsgSnapshot:
		m.Kind = raft.MsgSnapshotReply
		m.Chunk = &raft.Chunk{Snapshot: raft.Snapshot{Last: sent.Chunk.Snapshot.Last}, Done: sent.Chunk.Done,
			Offset: sent.Chunk.Offset + uint64(len(sent.Chunk.Data))}
		m.Match = sent.Chunk.Snapshot.Last.Index
	case raft.MsgReadIndex, raft.MsgRecover:
		m.Kind, m.Commit = raft.MsgReadIndexReply, h.core.CommitIndex()
	default:
		return
	}
	h.last = m
	h.step(m)
}

// message decodes a message from the program. Its numbers are arbitrary, but most are close to plausible values.
func (h *fuzzDriver) message(op byte) raft.Message {
	m := raft.Message{
		Kind: raft.MessageKind(op % 17), From: h.sender(), To: 1, Term: raft.Term(h.number(uint64(h.core.Term()))),
	}
	if op >= 0xf0 {
		m.To = raft.NodeID(h.byte() % 5)
	}
	last, commit := uint64(h.core.LastIndex()), uint64(h.core.CommitIndex())
	flags := h.byte()
	if flags&1 != 0 {
		m.Last = raft.EntryID{Term: raft.Term(h.number(uint64(h.core.Term()))), Index: raft.Index(h.number(last))}
	}
	if flags&2 != 0 {
		m.Span = h.span(last, commit, m.Term)
	}
	if flags&4 != 0 {
		m.Match = raft.Index(h.number(last))
	}
	if flags&8 != 0 {
		m.Commit = raft.Index(h.number(commit))
	}
	if flags&16 != 0 {
		m.Seq = h.number(h.seq)
	}
	m.Reject, m.Transfer = flags&32 != 0, flags&128 != 0
	if flags&64 != 0 {
		m.Chunk = h.chunk(last, m.Term)
	}
	return m
}

func (h *fuzzDriver) sender() raft.NodeID {
	switch b := h.byte(); {
	case b < 0x80:
		return 2
	case b < 0xc0:
		return 3
	case b < 0xf0:
		return raft.NodeID(b % 8)
	default:
		return raft.NodeID(h.number(math.MaxUint64))
	}
}

// span decodes the entries of an AppendEntries message from the program.
func (h *fuzzDriver) span(last, commit uint64, messageTerm raft.Term) raft.Span {
	shape := h.byte()
	near := last
	if shape&0x80 != 0 {
		near = commit
	}
	index := raft.Index(h.number(near))
	prev := raft.EntryID{Index: index}
	if term, ok := h.core.TermAt(index); ok && shape&0x40 == 0 {
		prev.Term = term // pass the consistency check
	} else {
		prev.Term = raft.Term(h.number(uint64(h.core.Term())))
	}
	s := raft.Span{Prev: prev}
	term := prev.Term
	for range shape % 9 {
		bits := h.byte()
		if bits&0x80 != 0 {
			term = raft.Term(h.number(uint64(h.core.Term())))
		} else if bits&0x40 != 0 {
			term = messageTerm
		}
		e := raft.Entry{Term: term, Kind: raft.EntryKind(bits % 5)}
		switch {
		case e.Kind == raft.EntryConfig:
			e.Data = h.configuration(bits)
		case bits&0x20 != 0:
			e.Data = make([]byte, h.size())
		}
		s.Entries = append(s.Entries, e)
	}
	return s
}

// configuration returns an encoded configuration, or arbitrary bytes.
func (h *fuzzDriver) configuration(bits byte) []byte {
	if bits&0x10 != 0 {
		return h.bytes(int(h.byte() % 32))
	}
	return h.randomConfiguration().AppendTo(nil)
}

func (h *fuzzDriver) randomConfiguration() raft.Configuration {
	var c raft.Configuration
	members, flags := h.byte(), h.byte()
	for id := raft.NodeID(1); id <= 8; id++ {
		if members&(1<<(id-1)) == 0 {
			continue
		}
		c.Members = append(c.Members, raft.Member{
			ID: id, Voter: id < 4 || flags&1 != 0, Learner: id >= 4 && flags&1 == 0, Outgoing: flags&2 != 0 && id%2 == 0,
			Priority: uint8(id) & (flags >> 4),
		})
		c.LastID = id
	}
	if flags&4 != 0 {
		c.LastID = raft.NodeID(h.number(uint64(c.LastID)))
	}
	if flags&8 != 0 {
		for len(c.Members) < raft.MembersMax {
			id := c.LastID + 1
			c.Members, c.LastID = append(c.Members, raft.Member{ID: id, Voter: true}), id
		}
	}
	return c
}

// chunk decodes a snapshot chunk from the program.
func (h *fuzzDriver) chunk(last uint64, messageTerm raft.Term) *raft.Chunk {
	if h.byte()%16 == 0 {
		return &raft.Chunk{}
	}
	c := &raft.Chunk{Offset: h.number(h.accepted), Done: h.byte()%4 == 0, Data: make([]byte, h.size())}
	term, index := raft.Term(h.number(uint64(messageTerm))), raft.Index(h.number(last+4))
	c.Snapshot = raft.Snapshot{
		Last: raft.EntryID{Term: term, Index: index}, ConfigurationIndex: raft.Index(h.number(0)),
		Configuration: raft.NewConfiguration(1, 2, 3),
	}
	if h.byte()%4 == 0 {
		c.Snapshot.Configuration = h.randomConfiguration()
	}
	return c
}
