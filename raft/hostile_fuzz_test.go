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
//   - A non-member cannot change the term while the core hears from a leader. A removed server can never change it.
func FuzzHostilePeer(f *testing.F) {
	for _, program := range hostileSeeds() {
		f.Add(program)
	}
	f.Fuzz(func(t *testing.T, program []byte) {
		if len(program) > programBytesMax {
			return
		}
		d := newFuzzDriver(t, program)
		for d.hasInput() && d.steps < stepsMax {
			d.runNextOperation()
		}
		d.settle()
	})
}

const (
	programBytesMax = 4 << 10
	// stepsMax limits the number of messages per program, because a single opRepeat can send thousands of messages.
	stepsMax = 4 << 10
)

// The opcodes of a program. Every value from opMessage upward sends one message.
const (
	opTick byte = iota
	opTimeout
	opSync
	opApply
	opFetch
	opStoreChunk
	opReadChunk
	opSettle
	opPropose
	opReadIndex
	opTransfer
	opChange
	opCompact
	opReplyHonestly
	opRepeat
	opRestart
	opMessage
)

// runNextOperation decodes and runs the next operation of the program.
func (d *fuzzDriver) runNextOperation() {
	d.lastAction = d.programOffset
	switch op := d.nextByte(); op {
	case opTick:
		for range 1 + d.nextByte()%8 {
			d.core.Tick()
			d.handleReady()
		}
	case opTimeout:
		for range 40 {
			d.core.Tick()
			d.handleReady()
		}
	case opSync:
		d.sync(1 + int(d.nextByte()%4))
	case opApply:
		d.apply()
	case opFetch:
		d.completeFetches(d.nextByte()%4 > 0)
	case opStoreChunk:
		d.completeChunkWrites(d.nextByte()%8 > 0)
	case opReadChunk:
		d.completeChunkReads(d.nextByte()%8 > 0)
	case opSettle:
		d.settle()
	case opPropose:
		size := d.nextSize()
		d.core.Propose([]raft.Entry{{Data: make([]byte, size)}, {}, {Data: []byte("x")}})
	case opReadIndex:
		d.token++
		d.core.ReadIndex(d.token)
	case opTransfer:
		_ = d.core.Transfer(raft.NodeID(d.nextByte() % 6)) // errors are expected
	case opChange:
		first := raft.Change{Kind: raft.ChangeKind(d.nextByte() % 7), ID: raft.NodeID(d.nextNumber(4))}
		second := raft.Change{Kind: raft.ChangeKind(d.nextByte() % 7), ID: 3}
		_ = d.core.ChangeConfig([]raft.Change{first, second}[:1+d.nextByte()%2])
	case opCompact:
		d.compact(d.nextByte()%2 == 0)
	case opReplyHonestly:
		d.replyHonestly(int(d.nextByte()))
	case opRepeat:
		d.repeatLastMessage(1<<(d.nextByte()%12), d.nextByte())
	case opRestart:
		d.restart()
	default:
		d.lastMessage = d.nextMessage(op)
		d.step(d.lastMessage)
	}
	d.handleReady()
}

// step passes a message to the core and checks its effect.
func (d *fuzzDriver) step(m raft.Message) {
	d.steps++
	d.lastAction = m
	before := d.core.Status()
	isRemoved := before.Committed.Removed(m.From)
	_, isMember := before.Configuration.Member(m.From)
	fromLeader := m.From == before.Leader && m.Term == before.Term
	hadRecentLeader := d.hasRecentLeader()
	queueWasFull := len(d.writes) >= 256 || d.waitingMessages() >= 256
	err := d.core.Step(m)
	after := d.core.Status()
	unchanged := after.Term == before.Term && after.Vote == before.Vote && after.LastIndex == before.LastIndex &&
		after.CommitIndex == before.CommitIndex && after.Role == before.Role
	switch {
	case err != nil && !unchanged:
		d.t.Fatalf("a rejected message (%v) changed the core:\n%+v\n%+v", err, before, after)
	case (m.From == before.ID || m.From == raft.None || (isRemoved && !isMember && !fromLeader)) && err == nil:
		d.t.Fatalf("accepted a message from server %d, which is not a valid peer in configuration %v", m.From,
			before.Configuration)
	case !isMember && !fromLeader && hadRecentLeader && !unchanged:
		d.t.Fatalf("a server outside configuration %v changed the state of a follower of server %d:\n%+v\n%+v",
			before.Configuration, before.Leader, before, after)
	}

	if m.Kind == raft.MsgAppend || m.Kind == raft.MsgHeartbeat || m.Kind == raft.MsgSnapshot {
		if err == nil && after.Leader == m.From && m.Term == after.Term &&
			!queueWasFull { // with a full write queue, the core may drop m
			d.leaderContactTick = d.ticks
		}
	}
}

// repeatLastMessage resends the last message many times. The bits of fieldMask select the fields to increment.
func (d *fuzzDriver) repeatLastMessage(times int, fieldMask byte) {
	m := d.lastMessage
	for i := 0; i < times && d.steps < stepsMax; i++ {
		if fieldMask&1 != 0 {
			m.Seq++
		}
		if fieldMask&2 != 0 {
			m.Term++
		}
		if fieldMask&4 != 0 {
			m.Span.Prev = m.Span.Last()
		}
		if fieldMask&8 != 0 {
			m.Commit = m.Commit + 1
			m.Match = m.Match + 1
		}
		if fieldMask&16 != 0 && m.Chunk != nil {
			chunk := *m.Chunk
			chunk.Offset += uint64(len(chunk.Data))
			m.Chunk = &chunk
		}
		if fieldMask&32 != 0 && m.Chunk != nil {
			chunk := *m.Chunk
			chunk.Snapshot.Last.Index++
			m.Chunk = &chunk
		}
		if fieldMask&64 != 0 {
			m.Last.Index++
			m.Reject = !m.Reject
		}

		d.step(m)
		d.handleReady()
		if fieldMask&128 != 0 {
			d.sync(len(d.writes))
		}
	}
}

// replyHonestly replies to a recently sent message as a correct follower or voter would. offsetFromNewest selects that
// message.
func (d *fuzzDriver) replyHonestly(offsetFromNewest int) {
	if len(d.sent) == 0 {
		return
	}
	sent := d.sent[len(d.sent)-1-offsetFromNewest%len(d.sent)]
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
		m.Chunk = &raft.Chunk{
			Snapshot: raft.Snapshot{Last: sent.Chunk.Snapshot.Last},
			Done:     sent.Chunk.Done,
			Offset:   sent.Chunk.Offset + uint64(len(sent.Chunk.Data)),
		}
		m.Match = sent.Chunk.Snapshot.Last.Index
	case raft.MsgReadIndex, raft.MsgRecover:
		m.Kind, m.Commit = raft.MsgReadIndexReply, d.core.CommitIndex()
	default:
		return
	}

	d.lastMessage = m
	d.step(m)
}

// nextMessage decodes a message from the program. The numeric fields are arbitrary, but usually plausible.
func (d *fuzzDriver) nextMessage(op byte) raft.Message {
	m := raft.Message{
		Kind: raft.MessageKind(op % 17),
		From: d.nextSender(),
		To:   1,
		Term: raft.Term(d.nextNumber(uint64(d.core.Term()))),
	}
	if op >= 0xf0 {
		m.To = raft.NodeID(d.nextByte() % 5)
	}

	last := uint64(d.core.LastIndex())
	commit := uint64(d.core.CommitIndex())
	flags := d.nextByte()
	if flags&1 != 0 {
		m.Last = raft.EntryID{Term: raft.Term(d.nextNumber(uint64(d.core.Term()))), Index: raft.Index(d.nextNumber(last))}
	}
	if flags&2 != 0 {
		m.Span = d.nextSpan(last, commit, m.Term)
	}
	if flags&4 != 0 {
		m.Match = raft.Index(d.nextNumber(last))
	}
	if flags&8 != 0 {
		m.Commit = raft.Index(d.nextNumber(commit))
	}
	if flags&16 != 0 {
		m.Seq = d.nextNumber(d.seq)
	}

	m.Reject = flags&32 != 0
	m.Transfer = flags&128 != 0
	if flags&64 != 0 {
		m.Chunk = d.nextChunk(last, m.Term)
	}
	return m
}

func (d *fuzzDriver) nextSender() raft.NodeID {
	switch b := d.nextByte(); {
	case b < 0x80:
		return 2
	case b < 0xc0:
		return 3
	case b < 0xf0:
		return raft.NodeID(b % 8)
	default:
		return raft.NodeID(d.nextNumber(math.MaxUint64))
	}
}

// nextSpan decodes the entries of an AppendEntries message from the program.
func (d *fuzzDriver) nextSpan(last, commit uint64, messageTerm raft.Term) raft.Span {
	shape := d.nextByte()
	baseIndex := last
	if shape&0x80 != 0 {
		baseIndex = commit
	}

	index := raft.Index(d.nextNumber(baseIndex))
	prev := raft.EntryID{Index: index}
	if term, ok := d.core.TermAt(index); ok && shape&0x40 == 0 {
		prev.Term = term // pass the consistency check
	} else {
		prev.Term = raft.Term(d.nextNumber(uint64(d.core.Term())))
	}

	s := raft.Span{Prev: prev}
	term := prev.Term
	for range shape % 9 {
		bits := d.nextByte()
		if bits&0x80 != 0 {
			term = raft.Term(d.nextNumber(uint64(d.core.Term())))
		} else if bits&0x40 != 0 {
			term = messageTerm
		}
		e := raft.Entry{Term: term, Kind: raft.EntryKind(bits % 5)}
		switch {
		case e.Kind == raft.EntryConfig:
			e.Data = d.nextConfigurationData(bits)
		case bits&0x20 != 0:
			e.Data = make([]byte, d.nextSize())
		}
		s.Entries = append(s.Entries, e)
	}
	return s
}

// nextConfigurationData returns an encoded configuration, or arbitrary bytes.
func (d *fuzzDriver) nextConfigurationData(bits byte) []byte {
	if bits&0x10 != 0 {
		return d.nextBytes(int(d.nextByte() % 32))
	}
	return d.nextConfiguration().AppendTo(nil)
}

func (d *fuzzDriver) nextConfiguration() raft.Configuration {
	var c raft.Configuration
	members := d.nextByte()
	flags := d.nextByte()
	for id := raft.NodeID(1); id <= 8; id++ {
		if members&(1<<(id-1)) == 0 {
			continue
		}
		c.Members = append(c.Members, raft.Member{
			ID:       id,
			Voter:    id < 4 || flags&1 != 0,
			Learner:  id >= 4 && flags&1 == 0,
			Outgoing: flags&2 != 0 && id%2 == 0,
			Priority: uint8(id) & (flags >> 4),
		})
		c.LastID = id
	}

	if flags&4 != 0 {
		c.LastID = raft.NodeID(d.nextNumber(uint64(c.LastID)))
	}
	if flags&8 != 0 {
		for len(c.Members) < raft.MembersMax {
			id := c.LastID + 1
			c.Members = append(c.Members, raft.Member{ID: id, Voter: true})
			c.LastID = id
		}
	}
	return c
}

// nextChunk decodes a snapshot chunk from the program.
func (d *fuzzDriver) nextChunk(last uint64, messageTerm raft.Term) *raft.Chunk {
	if d.nextByte()%16 == 0 {
		return &raft.Chunk{}
	}
	c := &raft.Chunk{Offset: d.nextNumber(d.snapshotOffset), Done: d.nextByte()%4 == 0, Data: make([]byte, d.nextSize())}
	term := raft.Term(d.nextNumber(uint64(messageTerm)))
	index := raft.Index(d.nextNumber(last + 4))
	c.Snapshot = raft.Snapshot{
		Last:               raft.EntryID{Term: term, Index: index},
		ConfigurationIndex: raft.Index(d.nextNumber(0)),
		Configuration:      raft.NewConfiguration(1, 2, 3),
	}
	if d.nextByte()%4 == 0 {
		c.Snapshot.Configuration = d.nextConfiguration()
	}
	return c
}
