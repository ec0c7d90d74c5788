package raft_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime/debug"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

// TestStepSurvivesArbitraryMessages sends messages that no correct server would send: arbitrary content from members,
// messages from non-members, and extreme values. Raft does not guarantee agreement with Byzantine members, but the core
// must not panic.
func TestStepSurvivesArbitraryMessages(t *testing.T) {
	seeds := uint64(2000)
	if testing.Short() || race.Enabled {
		seeds = 200
	}
	droppedCount := uint64(0)
	for seed := range seeds {
		if *seedFlag == 0 || *seedFlag == seed {
			droppedCount += stepRandomMessages(t, seed)
		}
		if t.Failed() {
			return
		}
	}
	if droppedCount == 0 {
		t.Error("no message was dropped, so the generator produces no invalid messages")
	}
}

// stepRandomMessages drives one server with random calls and messages, and returns how many messages it dropped.
func stepRandomMessages(t *testing.T, seed uint64) (droppedCount uint64) {
	t.Helper()
	var m raft.Message
	defer func() {
		if p := recover(); p != nil {
			t.Fatalf("%v, after %+v\n%s\ngo test ./raft -tags invariants -run TestStepSurvivesArbitraryMessages -seed=%d",
				p, m, debug.Stack(), seed)
		}
	}()

	rng := rand.New(rand.NewPCG(seed, 1))
	leaseNanos := int64(rng.IntN(2))
	node := newTestNode(t, raft.Config{
		ElectionTicksMin:      3,
		NoCheckQuorum:         leaseNanos == 0 && rng.IntN(2) == 0,
		NoPreVote:             rng.IntN(2) == 0,
		Seed:                  seed,
		UncommittedEntriesMax: 1 + rng.IntN(20),
		TailEntriesMax:        1 + rng.IntN(20),
		MessageEntriesMax:     1 + rng.IntN(5),
		InflightMessagesMax:   1 + rng.IntN(3),
		SnapshotChunkBytes:    1 + rng.IntN(4),
		SnapshotInflightBytes: 1 + rng.IntN(9),
		LeaseNanos:            leaseNanos,
		AdaptiveWindow:        rng.IntN(2) == 0,
	}, raft.Boot{})

	for i := range int64(300) {
		switch rng.IntN(10) {
		case 0:
			node.core.Tick()
			node.core.SetClock(i)
		case 8:
			node.core.ReadIndex(uint64(i))
			node.core.Transfer(raft.NodeID(rng.IntN(5)))
		case 9:
			node.core.ChangeConfig([]raft.Change{{Kind: raft.ChangeKind(rng.IntN(7)), ID: raft.NodeID(rng.IntN(6))}})
			if term, ok := node.core.TermAt(node.applied); ok {
				node.core.Compact(raft.EntryID{Term: term, Index: node.applied})
			}
		case 1:
			node.core.Propose([]raft.Entry{{Data: []byte("x")}, {Data: []byte("y")}})
		case 2, 3:
			node.handleReady()
		default:
			m = randomMessage(rng, node.core)
			invalidSender := isInvalidSender(node.core, m)
			before := node.core.Status()
			err := node.core.Step(m)
			after := node.core.Status()
			if invalidSender && (err == nil || after.Term != before.Term || after.LastIndex != before.LastIndex) {
				t.Fatalf("accepted a message from server %d, which is not a peer: %+v", m.From, m)
			}
			// Allow three extra entries. A message can make the server leader, and a new leader appends a no-op. A message can
			// also commit a configuration, after which the leader appends the next configuration.
			if m.Kind != raft.MsgSnapshot && after.LastIndex > before.LastIndex+raft.Index(len(m.Span.Entries))+3 {
				t.Fatalf("the last index grew from %d to %d after a message with %d entries",
					before.LastIndex, after.LastIndex, len(m.Span.Entries))
			}
		}
	}
	return node.core.Status().Dropped
}

// isInvalidSender reports whether the core must reject m because of its sender.
func isInvalidSender(c *raft.Core, m raft.Message) bool {
	configuration, _ := c.Configuration()
	_, member := configuration.Member(m.From)
	switch m.Kind {
	case raft.MsgPreVote, raft.MsgVote, raft.MsgAppend, raft.MsgHeartbeat, raft.MsgSnapshot, raft.MsgTimeoutNow:
		return m.From == 1 || m.From == raft.None // requests from unknown servers are accepted
	default:
		return m.From == 1 || m.From == raft.None || (!member && m.From != c.Leader())
	}
}

// randomMessage returns a random message. Most of its numbers are close to plausible values.
func randomMessage(rng *rand.Rand, c *raft.Core) raft.Message {
	number := func(base uint64) uint64 {
		switch rng.IntN(12) {
		case 0:
			return math.MaxUint64 - rng.Uint64N(3)
		case 1:
			return rng.Uint64()
		case 2:
			return 0
		default:
			return base + rng.Uint64N(5) - min(base, 2)
		}
	}

	term := func() raft.Term { return raft.Term(number(uint64(c.Term()))) }
	index := func() raft.Index {
		if rng.IntN(2) == 0 {
			return raft.Index(number(uint64(c.CommitIndex())))
		}
		return raft.Index(number(uint64(c.LastIndex())))
	}

	m := raft.Message{
		Kind:   raft.MessageKind(rng.IntN(15)),
		From:   raft.NodeID(2 + rng.IntN(2)),
		To:     1,
		Term:   term(),
		Last:   raft.EntryID{Term: term(), Index: index()},
		Match:  index(),
		Commit: index(),
		Reject: rng.IntN(2) == 0,
		Span:   raft.Span{Prev: raft.EntryID{Term: term(), Index: index()}},
	}
	if rng.IntN(2) == 0 {
		voters := []raft.NodeID{1, 2, 3, 4, 5, 6}[rng.IntN(3) : 3+rng.IntN(4)]
		m.Chunk = &raft.Chunk{
			Snapshot: raft.Snapshot{
				Last:               raft.EntryID{Term: term(), Index: index()},
				Configuration:      raft.NewConfiguration(voters...),
				ConfigurationIndex: index(),
			},
			Offset: number(2),
			Data:   make([]byte, rng.IntN(5)),
			Done:   rng.IntN(2) == 0,
		}
		m.Transfer = rng.IntN(2) == 0
	}
	if rng.IntN(4) > 0 {
		m.Term = c.Term() + raft.Term(rng.IntN(2))
	}
	if rng.IntN(20) == 0 {
		m.From = raft.NodeID(rng.IntN(6))
	}

	entryTerm := m.Span.Prev.Term
	for range rng.IntN(6) {
		if rng.IntN(3) == 0 {
			entryTerm += raft.Term(rng.IntN(2))
		}
		if rng.IntN(30) == 0 {
			entryTerm = term()
		}
		e := raft.Entry{Term: entryTerm, Kind: raft.EntryKind(rng.IntN(5)), Data: fmt.Append(nil, rng.IntN(9))}
		if e.Kind == raft.EntryConfig && rng.IntN(8) > 0 {
			e.Data = raft.NewConfiguration([]raft.NodeID{1, 2, 3, 4}[rng.IntN(3):]...).AppendTo(nil)
		}
		m.Span.Entries = append(m.Span.Entries, e)
	}

	if rng.IntN(2) == 0 && entryTerm < 1<<40 {
		m.Term = max(m.Term, entryTerm)
	}
	return m
}
