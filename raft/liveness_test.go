package raft_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check liveness rules. Without them, Raft would still be safe, but a cluster could stall or hold spurious
// elections.

// appendsTo returns the AppendEntries messages in sent that are addressed to the given server.
func appendsTo(sent []raft.Message, to raft.NodeID) []raft.Message {
	return slices.DeleteFunc(slices.Clone(sent), func(m raft.Message) bool {
		return m.Kind != raft.MsgAppend ||
			m.To != to
	})
}

// Raft thesis §9.6: a partitioned server "does not [...] disrupt the cluster when it rejoins". No term increases while
// a majority hears from the leader, regardless of the members, duration and direction of the partition.
func TestPartitionDoesNotIncreaseTerms(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 41))
		n := 3 + 2*rng.IntN(2)
		ids := []raft.NodeID{1, 2, 3, 4, 5}[:n]
		c := newTestCluster(t, raft.Config{}, ids...)
		c.elect(1)
		term := c.core(1).Term()

		for range 20 {
			partitioned := ids[1 : 1+n/2]
			if rng.IntN(2) == 0 {
				partitioned = ids[n-n/2:]
			}
			symmetric := rng.IntN(3) > 0
			inbound := rng.IntN(2) == 0
			c.shouldDrop = func(m raft.Message) bool {
				senderIsolated := slices.Contains(partitioned, m.From)
				receiverIsolated := slices.Contains(partitioned, m.To)
				return senderIsolated != receiverIsolated && (symmetric || receiverIsolated == inbound)
			}
			c.tick(1 + rng.IntN(5*electionTicks))
			c.propose(1, 1)
			c.heal()
			c.tick(1 + rng.IntN(5))
		}

		c.tick(electionTicks)
		for _, id := range ids {
			if s := c.core(id).Status(); s.Term != term || s.Leader != 1 {
				t.Fatalf("seed %d: server %d has term %d and leader %d, want term %d and leader 1",
					seed, id, s.Term, s.Leader, term)
			}
		}
		c.requireSameLogs(ids...)
	}
}

// Raft paper §5.3: "the leader retries AppendEntries RPCs indefinitely". After the loss of any single message, all logs
// converge within a few heartbeats, without a new election.
func TestClusterRecoversFromAnySingleLostMessage(t *testing.T) {
	for dropIndex := range 60 {
		c := newTestCluster(t,
			raft.Config{MessageEntriesMax: 2, InflightMessagesMax: 2, AdaptiveWindow: dropIndex%2 == 0}, 1, 2, 3)
		c.elect(1)
		c.tick(electionTicks)
		messageCount := 0
		c.shouldDrop = func(raft.Message) bool { messageCount++; return messageCount == dropIndex+1 }
		for range 3 {
			c.propose(1, 5)
			c.settle()
		}

		c.core(1).ReadIndex(1)
		c.tick(4 * (electionTicks / 3))
		c.requireSameLogs(1, 2, 3)
		if len(c.nodes[1].reads) != 1 || c.nodes[1].reads[0].Err != nil || c.core(1).Term() != 1 {
			t.Errorf("after losing message %d: got reads %+v and term %d, want one successful read and term 1", dropIndex+1,
				c.nodes[1].reads, c.core(1).Term())
		}
		if t.Failed() {
			t.Fatalf("the cluster did not recover from the loss of message %d", dropIndex+1)
		}
	}
}

// The leader also recovers if all messages in flight are lost, at any pipeline depth: a full flow-control window does
// not block replication forever (compare etcd's test replicate_pause). A follower that is merely slow receives no entry
// twice.
func TestLeaderResendsLostWindow(t *testing.T) {
	for _, window := range []int{1, 2, 64} {
		node := newLeader(t, raft.Config{InflightMessagesMax: window, MessageEntriesMax: 1}, 3)
		node.core.Propose(commands(5, 1))
		node.handleReady()
		initialAppends := appendsTo(node.takeSent(), 2)
		if len(initialAppends) != min(window, 5) {
			t.Fatalf("window size %d: got %d messages in flight, want as many of the 5 entries as the window allows", window,
				len(initialAppends))
		}

		// Slow follower: it replies to two heartbeats before the entries are durable. The leader probes it with an empty
		// AppendEntries, and resends nothing.
		var probes []raft.Message
		for range 2 {
			for range electionTicks / 3 {
				node.core.Tick()
			}
			node.handleReady()
			for _, m := range node.takeSent() {
				if m.To == 2 && m.Kind == raft.MsgHeartbeat {
					probes = append(probes, appendsTo(node.recv(t, raft.Message{
						Kind: raft.MsgHeartbeatReply,
						From: 2,
						Term: 1,
						Seq:  m.Seq,
					}), 2)...)
				}
			}
		}

		if len(probes) == 0 || len(probes[0].Span.Entries) > 0 {
			t.Fatalf("window size %d: sent %+v to a follower that acknowledged nothing, want an empty AppendEntries", window,
				probes)
		}

		// Lost window: the follower rejects the probe, and the leader resends from the first entry.
		sent := node.recv(t, raft.Message{
			Kind:   raft.MsgAppendReply,
			From:   2,
			Term:   1,
			Seq:    probes[0].Seq,
			Reject: true,
			Match:  probes[0].Span.Prev.Index,
			Last:   raft.EntryID{Term: 1, Index: 1},
		})

		resent := appendsTo(sent, 2)
		if len(resent) != 1 || resent[0].Span.Prev.Index != 1 || len(resent[0].Span.Entries) != 1 {
			t.Errorf("window size %d: got %+v, want the first entry resent", window, resent)
		}
	}
}

// A full window blocks new messages. As soon as an acknowledgement frees a slot, the leader sends the next message,
// without waiting for a tick.
func TestAcknowledgementFreesWindowSlot(t *testing.T) {
	node := newLeader(t, raft.Config{InflightMessagesMax: 2, MessageEntriesMax: 1}, 3)
	node.core.Propose(commands(9, 1))
	node.handleReady()
	if got := len(appendsTo(node.takeSent(), 2)); got != 2 {
		t.Fatalf("%d messages in flight, want 2", got)
	}
	for match := raft.Index(2); match <= 8; match++ {
		sent := appendsTo(node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: match}), 2)
		if len(sent) != 1 || sent[0].Span.LastIndex() != match+2 {
			t.Fatalf("after the acknowledgement of index %d: sent %+v, want one message with entry %d", match, sent, match+2)
		}
	}
}

// A leader probes a follower with one message at a time. One acknowledgement ends the probe state, and the leader then
// pipelines entries.
func TestAcknowledgementEndsProbeState(t *testing.T) {
	node := newServer(t, 3, 1, 1, 1)
	node.becomeLeader(t, 3)
	reject := func(index raft.Index, hint raft.EntryID) []raft.Message {
		return appendsTo(node.recv(t, raft.Message{
			Kind:   raft.MsgAppendReply,
			From:   2,
			Term:   2,
			Reject: true,
			Match:  index,
			Last:   hint,
			Seq:    1,
		}), 2)
	}

	sent := reject(3, raft.EntryID{Term: 1, Index: 1})
	if len(sent) != 1 || sent[0].Span.Prev.Index != 1 || node.core.Status().Peers[0].State != "probe" {
		t.Fatalf("got %+v, want a probe after entry 1", sent)
	}

	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 2, Match: 4})
	for i := range 3 {
		node.core.Propose(commands(1, 1))
		node.handleReady()
		if got := len(appendsTo(node.takeSent(), 2)); got != 1 || node.core.Status().Peers[0].State != "replicate" {
			t.Errorf("command %d: sent %d messages in state %s, want 1 message in state replicate", i, got,
				node.core.Status().Peers[0].State)
		}
	}
}

// The core never waits to fill a batch: a single command is sent with the next Ready.
func TestSingleCommandIsSentImmediately(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	node.core.Propose(commands(1, 1))
	var r raft.Ready
	node.core.Ready(&r)
	if len(appendsTo(r.SendNow, 2)) != 1 || len(appendsTo(r.SendNow, 3)) != 1 || len(r.Append) != 1 {
		t.Errorf("got %+v, want the command sent and written", r)
	}
}

// If pipelined messages are reordered, as after a reconnect, no entry is lost or stored out of order.
func TestReorderedPipelineConverges(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 43))
		c := newTestCluster(t, raft.Config{MessageEntriesMax: 1, InflightMessagesMax: 1 + rng.IntN(8)}, 1, 2, 3)
		c.elect(1)
		var delayed []raft.Message
		c.shouldDrop = func(m raft.Message) bool {
			delayed = append(delayed, m)
			return true
		}
		for range 10 {
			c.propose(1, 1+rng.IntN(3))
			c.settle()
			rng.Shuffle(len(delayed), func(i, j int) { delayed[i], delayed[j] = delayed[j], delayed[i] })
			batch := delayed
			delayed = nil
			for _, m := range batch {
				_ = c.nodes[m.To].core.Step(m)
				if rng.IntN(3) == 0 {
					_ = c.nodes[m.To].core.Step(m)
				}
			}
			c.settle()
		}

		c.heal()
		c.tick(electionTicks)
		c.requireSameLogs(1, 2, 3)
		if t.Failed() || c.core(1).Term() != 1 {
			t.Fatalf("seed %d: got term %d, want converged logs in term 1", seed, c.core(1).Term())
		}
	}
}

// The leader never reduces the rate of heartbeats to an unresponsive server. Otherwise that server's election timer
// would expire after it reconnects.
func TestHeartbeatsToSilentFollowerDoNotBackOff(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	heartbeats := map[raft.NodeID]int{}
	for range 100 * electionTicks {
		node.core.Tick()
		node.handleReady()
		for _, m := range node.takeSent() {
			if m.Kind == raft.MsgHeartbeat {
				heartbeats[m.To]++
				if m.To == 2 {
					node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 1, Seq: m.Seq})
				}
			}
		}
	}
	if want := 100 * electionTicks / (electionTicks / 3); heartbeats[2] != want || heartbeats[3] != want {
		t.Errorf("got heartbeat counts %v, want %d for each follower", heartbeats, want)
	}
}

// Any message from the leader resets the election timer, even a snapshot chunk that the follower rejects.
func TestRejectedChunksResetElectionTimer(t *testing.T) {
	node := newServer(t, 3, 1)
	for i := range uint64(20) {
		for range electionTicks - 1 {
			node.core.Tick()
		}
		sent := node.recv(t, raft.Message{
			Kind:  raft.MsgSnapshot,
			From:  2,
			Term:  1,
			Seq:   i,
			Chunk: chunkOf(snapshotUpto(1, 9), 5+i, "x", false),
		})
		if m := requireOne(t, sent, raft.MsgSnapshotReply); !m.Reject || m.Chunk.Offset != 0 || node.core.Leader() != 2 {
			t.Fatalf("got %+v and leader %d, want a rejection at offset 0 and leader 2", m, node.core.Leader())
		}
	}
}

// Raft thesis §4.2.2: "a server that is not part of its own latest configuration should still start new
// elections, as it might still be needed until the C_new entry is committed. [...] It does not count its
// own vote in elections unless it is part of its latest configuration."
func TestRemovedServerCampaignsUntilRemovalIsCommitted(t *testing.T) {
	for _, change := range []raft.ChangeKind{raft.Remove, raft.Demote} {
		c := newTestCluster(t, raft.Config{}, 1, 2)
		c.elect(1)
		c.isolate(1)
		c.change(1, raft.Change{Kind: change, ID: 1}) // server 2 now has the shorter log and cannot win
		c.settle()
		c.core(1).StepDown()
		c.heal()
		for range 20 * electionTicks {
			c.tick(1)
			if c.core(2).Role() == raft.Leader && c.core(2).TermCommitted() {
				break
			}
		}
		if s := c.core(2).Status(); s.Role != raft.Leader || s.ConfigurationIndex > s.CommitIndex {
			t.Errorf("%v: got %+v, want server 2 as leader, with the change committed", change, s)
		}
		if s := c.core(1).Status(); s.Role == raft.Leader || c.configuration(1) != c.configuration(2) {
			t.Errorf("%v: got %+v, want server 1 to have stepped down, with the same configuration", change, s)
		}

		term := c.core(1).Term()
		c.isolate(1)
		c.tick(5*electionTicks, 1)
		if got := c.core(1).Role(); got != raft.Follower || c.core(1).Term() != term {
			t.Errorf("%v: got %v in term %d after the change was committed, want a follower in term %d",
				change, got, c.core(1).Term(), term)
		}
	}
}

// The driver calls StepDown if the leader's disk stalls. The leader becomes a follower, keeps its vote, and waits for
// an election timeout so that another server can campaign first.
func TestStepDownRevertsLeaderToFollower(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	node.core.StepDown()
	if s := node.core.Status(); s.Role != raft.Follower || s.Leader != raft.None || s.Term != 1 || s.Vote != 1 {
		t.Errorf("got %+v, want a follower that has no leader and has voted for itself", s)
	}
	for range electionTicks - 1 {
		node.core.Tick()
	}
	if got := node.core.Role(); got != raft.Follower {
		t.Errorf("got %v before an election timeout has passed, want a follower", got)
	}
	before := node.core.Status()
	node.core.StepDown()
	if after := node.core.Status(); after.Role != before.Role || after.Term != before.Term {
		t.Errorf("StepDown changed a follower to %+v", after)
	}
}

// If a follower rejects entries that it has already acknowledged, it must have lost its disk. For the rest of the term,
// the follower does not count toward any quorum, receives no entries, and cannot be a transfer target.
func TestLeaderExcludesFollowerThatLostItsDisk(t *testing.T) {
	node := newLeader(t, raft.Config{}, 5)
	ack := func(from raft.NodeID) {
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: from, Term: 1, Match: 4})
	}
	node.core.Propose(commands(3, 1))
	node.handleReady()
	ack(2)
	rejection := raft.Message{
		Kind:   raft.MsgAppendReply,
		From:   2,
		Term:   1,
		Reject: true,
		Match:  4,
		Last:   raft.EntryID{Term: 1, Index: 1},
	}

	for _, staleSeq := range []uint64{0, 1} { // sequence numbers from an older term, or from before the acknowledgement
		rejection.Seq = staleSeq
		node.recv(t, rejection)
		if node.core.Status().Peers[0].Lost {
			t.Fatalf("a stale rejection with Seq %d was treated as a lost disk", staleSeq)
		}
	}

	node.core.Propose(commands(1, 1))
	node.handleReady()
	rejection.Seq = appendsTo(node.takeSent(), 2)[0].Seq
	node.recv(t, rejection)
	if p := node.core.Status().Peers[0]; !p.Lost {
		t.Fatalf("got peer status %+v, want Lost set", p)
	}

	ack(3)
	if got := node.core.CommitIndex(); got != 1 {
		t.Errorf("got commit index %d, want 1: of five servers, only the leader and server 3 still have the entries", got)
	}

	node.reads = nil
	seq := node.read(t, 1, 4)
	node.ackRound(t, 2, seq)
	if got := node.ackRound(t, 3, seq); len(got) > 0 {
		t.Errorf("got %+v, want no read: the server that lost its disk must not count", got)
	}
	if got := node.ackRound(t, 4, seq); confirmedTokens(got) != "[1]" {
		t.Errorf("got %+v, want read 1 confirmed", got)
	}
	if err := node.core.Transfer(2); !errors.Is(err, raft.ErrNoQuorum) {
		t.Errorf("transfer to the server that lost its disk: got %v, want %v", err, raft.ErrNoQuorum)
	}

	node.core.Propose(commands(1, 1))
	node.handleReady()
	if sent := appendsTo(node.takeSent(), 2); len(sent) > 0 {
		t.Errorf("sent %+v to the server that lost its disk, want nothing", sent)
	}

	ack(4)
	if got := node.core.CommitIndex(); got != 4 {
		t.Errorf("got commit index %d, want 4: three servers have that entry", got)
	}
}
