package raft_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules in §6 of the Raft paper and chapter 4 of the Raft thesis, in the order of those texts.

// newServerWithConfiguration returns server 1 of a cluster that is bootstrapped with configuration c.
func newServerWithConfiguration(t *testing.T, c raft.Configuration) *testNode {
	t.Helper()
	return newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, Bootstrap: c}, raft.Boot{})
}

// mustApplyChanges returns the result of applying the changes to c.
func mustApplyChanges(t *testing.T, c raft.Configuration, changes ...raft.Change) raft.Configuration {
	t.Helper()
	next, err := c.With(changes)
	if err != nil {
		t.Fatal(err)
	}
	return next
}

// jointConfiguration returns the joint configuration C_old,new for the given old and new voters.
func jointConfiguration(oldVoters, newVoters []raft.NodeID) raft.Configuration {
	members := map[raft.NodeID]*raft.Member{}
	c := raft.Configuration{}
	for id := range raft.NodeID(20) {
		members[id] = &raft.Member{ID: id}
	}
	for _, id := range oldVoters {
		members[id].Outgoing = true
	}
	for _, id := range newVoters {
		members[id].Voter = true
	}
	for id := range raft.NodeID(20) {
		if m := members[id]; m.Voter || m.Outgoing {
			c.Members = append(c.Members, *m)
			c.LastID = id
		}
	}
	return c
}

func configEntry(term raft.Term, c raft.Configuration) raft.Entry {
	return raft.Entry{Term: term, Kind: raft.EntryConfig, Data: c.AppendTo(nil)}
}

// campaignWithPreVotesFrom ticks until the server starts an election, and grants its pre-vote on behalf of the peers.
func (node *testNode) campaignWithPreVotesFrom(t *testing.T, peers []raft.NodeID) {
	t.Helper()
	for range 2*electionTicks + 1 {
		if node.core.Role() == raft.Follower {
			node.core.Tick()
		}
	}
	node.handleReady()
	term := node.core.Term() + 1
	for _, id := range peers {
		if node.core.Role() == raft.PreCandidate {
			node.recv(t, raft.Message{Kind: raft.MsgPreVoteReply, From: id, Term: term})
		}
	}
	node.takeSent()
}

func (node *testNode) configuration() string {
	c, _ := node.core.Configuration()
	return c.String()
}

// §6: "Once a given server adds the new configuration entry to its log, it uses that configuration for all
// future decisions (a server always uses the latest configuration in its log, regardless of whether the
// entry is committed)."
func TestConfigurationTakesEffectWhenAppended(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.join(1, 4)
	c.isolate(1)
	c.change(1, raft.Change{Kind: raft.Promote, ID: 4})
	if s := c.core(1).Status(); s.Configuration.String() != "1 2 3 4" || s.ConfigurationIndex <= s.CommitIndex {
		t.Errorf("leader: got configuration %q at index %d and commit index %d, want the uncommitted configuration 1 2 3 4",
			s.Configuration, s.ConfigurationIndex, s.CommitIndex)
	}

	node := newServer(t, 3, 1)
	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		Term: 1,
		Span: raft.Span{
			Prev:    node.entryID(1),
			Entries: []raft.Entry{configEntry(1, raft.NewConfiguration(1, 2, 3, 4, 5))},
		},
	})
	if got, want := node.configuration(), "1 2 3 4 5"; got != want {
		t.Errorf("follower: got %q, want %q", got, want)
	}

	node.campaignWithPreVotesFrom(t, []raft.NodeID{2, 3}) // with the server's own pre-vote, this is a majority of five
	node.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: 2, Term: 2})
	if got := node.core.Role(); got != raft.Candidate {
		t.Errorf("after two of five votes: got role %v, want candidate", got)
	}
}

// Raft thesis §4.1: "a server must be prepared to fall back to the previous configuration in its log". Configuration
// entries can be truncated like any others, even several in a row.
func TestTruncationRevertsConfiguration(t *testing.T) {
	node := newServer(t, 3, 1)
	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		Term: 1,
		Span: raft.Span{
			Prev: node.entryID(1),
			Entries: []raft.Entry{
				configEntry(1, raft.NewConfiguration(1, 2, 3, 4)), {Term: 1, Kind: raft.EntryCommand},
				configEntry(1, raft.NewConfiguration(1, 2, 3, 4, 5)),
			},
		},
	})

	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 3,
		Term: 2,
		Span: raft.Span{Prev: node.entryID(3), Entries: entriesOf(2)},
	})
	if got, want := node.configuration(), "1 2 3 4"; got != want {
		t.Errorf("after truncating the second configuration: got %q, want %q", got, want)
	}

	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		Term: 3,
		Span: raft.Span{Prev: node.entryID(1), Entries: entriesOf(3)},
	})
	if got, want := node.configuration(), "1 2 3"; got != want {
		t.Errorf("after truncating both configurations: got %q, want %q", got, want)
	}
	if _, index := node.core.Configuration(); index != 0 {
		t.Errorf("got index %d for the bootstrap configuration, want 0", index)
	}
}

// After a restart, a server uses the latest configuration in its log, whether or not that configuration is committed.
func TestConfigurationSurvivesRestart(t *testing.T) {
	log := []raft.Entry{
		{Term: 1, Kind: raft.EntryNoop}, configEntry(1, raft.NewConfiguration(1, 2, 3, 4)),
		configEntry(1, raft.NewConfiguration(1, 2, 3, 4, 5)),
	}
	boot := raft.Boot{
		Log:  raft.LogState{HardState: raft.HardState{Term: 1, Commit: 2}, Last: raft.EntryID{Term: 1, Index: 3}},
		Tail: raft.Span{Prev: raft.EntryID{Term: 1, Index: 2}, Entries: log[2:]},
		Configurations: []raft.ConfigurationAt{
			{Index: 2, Configuration: raft.NewConfiguration(1, 2, 3, 4)},
			{Index: 3, Configuration: raft.NewConfiguration(1, 2, 3, 4, 5)},
		},
	}

	node := newTestNode(t, raft.Config{}, boot)
	node.log = log
	if got, want := node.configuration(), "1 2 3 4 5"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		Term: 2,
		Span: raft.Span{Prev: node.entryID(2), Entries: entriesOf(2)},
	})
	if got, want := node.configuration(), "1 2 3 4"; got != want {
		t.Errorf("after truncating the uncommitted entry: got %q, want %q", got, want)
	}

	boot.Log.First = raft.EntryID{Term: 1, Index: 2}
	boot.Applied = 2
	boot.Log.Configuration = raft.NewConfiguration(1, 7)
	boot.Log.ConfigurationIndex = 2
	boot.Configurations = nil
	node = newTestNode(t, raft.Config{}, boot)
	if node.configuration() != "1 7" {
		t.Errorf("got configuration %q, want voters 1 and 7, the configuration of the compacted log prefix",
			node.configuration())
	}
}

// §6: "the cluster leader may not be part of the new configuration. In this case, the leader steps down (returns to
// follower state) once it has committed the C_new log entry. [...] there will be a period of time (while it is
// committing C_new) when the leader is managing a cluster that does not include itself; it replicates log entries but
// does not count itself in majorities." It then transfers leadership (Raft thesis §4.2.2, §3.10).
func TestRemovedLeaderTransfersLeadership(t *testing.T) {
	for _, changes := range [][]raft.Change{
		{{Kind: raft.Remove, ID: 1}},
		{{Kind: raft.Demote, ID: 1}},
		{{Kind: raft.Remove, ID: 1}, {Kind: raft.Remove, ID: 4}}, // joint
	} {
		c := newTestCluster(t, raft.Config{}, 1, 2, 3, 4)
		c.elect(1)
		c.isolate(1, 2)
		c.change(1, changes...)
		c.settle()
		leader := c.core(1)
		if got := c.core(2).LastIndex(); got != leader.LastIndex() || leader.Role() != raft.Leader {
			t.Fatalf("%v: server 1 is %v and server 2 has %d of %d entries, want a leader that has replicated all entries",
				changes, leader.Role(), got, leader.LastIndex())
		}
		if got := leader.CommitIndex(); got != 1 {
			t.Errorf("%v: got commit index %d, want 1: only one of the three other servers has the entry", changes, got)
		}

		c.heal()
		c.tick(1, 1)
		c.tick(electionTicks)
		if s := leader.Status(); s.Role == raft.Leader || s.CommitIndex < 2 {
			t.Errorf("%v: got %v with commit index %d, want a follower whose removal is committed",
				changes, s.Role, s.CommitIndex)
		}

		successor := raft.None
		for _, id := range []raft.NodeID{2, 3} {
			if c.core(id).Role() == raft.Leader {
				successor = id
			}
		}
		if successor == raft.None {
			t.Fatalf("%v: no leader after the old one stepped down", changes)
		}
		if got := c.core(successor).Term(); got != 2 {
			t.Errorf("%v: the successor is in term %d, want term 2 after a leadership transfer", changes, got)
		}
	}
}

// Raft thesis §4.2.2: the leader steps down when its removal is committed, not when an earlier entry is.
func TestLeaderStaysUntilItsRemovalIsCommitted(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	leader := c.core(1)
	c.propose(1, 1)
	c.change(1, raft.Change{Kind: raft.Remove, ID: 1})
	c.nodes[1].handleReady()
	for _, id := range []raft.NodeID{2, 3} {
		c.nodes[1].recv(t, raft.Message{Kind: raft.MsgAppendReply, From: id, Term: 1, Match: 2})
	}
	if leader.Role() != raft.Leader || leader.CommitIndex() != 2 || leader.TransferTo() != raft.None {
		t.Errorf("got %+v, want a leader that has committed the entries before its removal", leader.Status())
	}
	if n := leader.Propose(commands(1, 1)); n != 1 {
		t.Error("the leader rejected a command before its removal was committed, which stalls the cluster")
	}
}

// §6: "servers disregard RequestVote RPCs when they believe a current leader exists [...] if a server receives a
// RequestVote RPC within the minimum election timeout of hearing from a current leader, it does not update its term or
// grant its vote." This applies to leaders, followers and learners, and also to requests from unknown servers.
func TestVoteRequestsCannotDeposeActiveLeader(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.join(1, 4)
	for _, id := range c.ids {
		for _, from := range []raft.NodeID{3, 9} {
			if from == id {
				continue
			}
			before := c.core(id).Status()
			sent := c.nodes[id].recv(t, raft.Message{
				Kind: raft.MsgVote,
				From: from,
				Term: 7,
				Last: raft.EntryID{Term: 6, Index: 99},
			})
			after := c.core(id).Status()
			if len(sent) > 0 || after.Term != before.Term || after.Role != before.Role || after.Leader != before.Leader {
				t.Errorf("server %d, RequestVote from %d: sent %+v, status before %+v, after %+v", id, from, sent, before, after)
			}
		}
	}
}

// Raft thesis §4.1: "Raft [...] allows only one server to be added or removed from the cluster at once". A change is
// rejected until the previous one is committed, or, after a joint change, until the joint phase has ended.
func TestOneChangeAtATime(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.isolate(1)
	c.change(1, raft.Change{Kind: raft.AddLearner, ID: 4})
	nextChange := []raft.Change{{Kind: raft.AddLearner, ID: 5}}
	if err := c.core(1).ChangeConfig(nextChange); !errors.Is(err, raft.ErrChangePending) ||
		!strings.Contains(err.Error(), "1 2 3 +4") {
		t.Errorf("got %v, want %v naming the pending configuration", err, raft.ErrChangePending)
	}

	c.heal()
	c.tick(electionTicks)
	if err := c.core(1).ChangeConfig(nextChange); err != nil {
		t.Errorf("after the previous change was committed: got %v", err)
	}

	c.settle()
	// Joint change: the first acknowledgements commit C_old,new, and the leader appends C_new in the same call.
	c.change(1, raft.Change{Kind: raft.Remove, ID: 2}, raft.Change{Kind: raft.Remove, ID: 3})
	if err := c.core(1).ChangeConfig(nextChange); !errors.Is(err, raft.ErrChangePending) ||
		!strings.Contains(err.Error(), "→") {
		t.Errorf("got %v, want %v naming the joint configuration", err, raft.ErrChangePending)
	}

	c.nodes[1].handleReady()
	last := c.core(1).LastIndex()
	c.nodes[1].recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: last})
	if err := c.core(1).ChangeConfig([]raft.Change{{Kind: raft.AddLearner, ID: 6}}); err != nil {
		// Server 1 alone is a majority of C_new, so C_new is committed as soon as it is durable.
		t.Errorf("after the joint phase: got %v, %+v", err, c.core(1).Status())
	}
}

// This is the fix for the bug in thesis §4.1, from the raft-dev mailing list (2015): "a leader may not append a new
// configuration entry until it has committed an entry from its current term".
func TestChangeRequiresCommitInCurrentTerm(t *testing.T) {
	node := newServer(t, 3, 1)
	node.becomeLeader(t, 3)
	change := []raft.Change{{Kind: raft.AddLearner, ID: 4}}
	err := node.core.ChangeConfig(change)
	if !errors.Is(err, raft.ErrTermNotCommitted) || node.core.LastIndex() != 2 {
		t.Errorf("got error %v and last index %d, want error %v and last index 2", err, node.core.LastIndex(),
			raft.ErrTermNotCommitted)
	}
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 2, Match: 1})
	if err := node.core.ChangeConfig(change); !errors.Is(err, raft.ErrTermNotCommitted) {
		t.Errorf("with only an older term's entry on a majority: got %v, want %v", err, raft.ErrTermNotCommitted)
	}
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 2, Match: 2})
	if err := node.core.ChangeConfig(change); err != nil {
		t.Errorf("after the no-op was committed: got %v, want no error", err)
	}
}

// Raft thesis §4.1: "A server accepts AppendEntries requests from a leader that is not part of the server's latest
// configuration", and "A server also grants its vote to a candidate that is not part of the server's latest
// configuration". The reason is that the server's own configuration may be outdated.
func TestRequestsFromNonMembersAreProcessed(t *testing.T) {
	node := newServer(t, 3, 1)
	sent := node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 9,
		Term: 2,
		Span: raft.Span{Prev: node.entryID(1), Entries: entriesOf(2)},
	})
	if m := requireOne(t, sent, raft.MsgAppendReply); m.Reject || m.To != 9 || m.Match != 2 || node.core.Leader() != 9 {
		t.Errorf("got %+v and leader %d, want entry 2 accepted from leader 9", m, node.core.Leader())
	}
	for _, kind := range []raft.MessageKind{raft.MsgPreVote, raft.MsgVote} {
		follower := newServer(t, 3, 1)
		sent = follower.recv(t, raft.Message{Kind: kind, From: 9, Term: 2, Last: follower.entryID(1)})
		if len(sent) != 1 || sent[0].Reject || sent[0].To != 9 {
			t.Errorf("%v from a non-member: got %+v, want it granted", kind, sent)
		}
	}
}

// Raft thesis §4.2.1: a learner receives the log, and never campaigns. It must still vote when asked, because an entry
// that it has not received yet may have promoted it (raft-rs#57, etcd#10998).
func TestLearnerVotesButNeverCampaigns(t *testing.T) {
	c := mustApplyChanges(t, raft.NewConfiguration(2, 3), raft.Change{Kind: raft.AddLearner, ID: 4})
	cfg := raft.Config{ID: 4, ElectionTicksMin: electionTicks, Bootstrap: c}
	node := newTestNode(t, cfg, raft.Boot{})
	for range 10 * electionTicks {
		node.core.Tick()
	}

	node.handleReady()
	if s := node.core.Status(); s.Role != raft.Follower || s.Term != 0 || len(node.takeSent()) != 0 {
		t.Errorf("learner without a leader: got %+v, want a follower in term 0 that sends no messages", s)
	}
	if m := requireOne(t, node.recv(t, raft.Message{Kind: raft.MsgVote, From: 2, Term: 1}), raft.MsgVoteReply); m.Reject {
		t.Error("a learner rejected a vote request")
	}

	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	if sent := node.recv(t, raft.Message{Kind: raft.MsgTimeoutNow, From: 2, Term: 1}); len(sent) > 0 ||
		node.core.Role() != raft.Follower {
		t.Errorf("learner after TimeoutNow: got role %v and messages %+v, want role follower and no messages",
			node.core.Role(), sent)
	}

	joiningServer := newTestNode(t, raft.Config{ID: 7, Voters: []raft.NodeID{}, ElectionTicksMin: electionTicks},
		raft.Boot{})
	for range 10 * electionTicks {
		joiningServer.core.Tick()
	}

	joiningServer.handleReady()
	if got := joiningServer.core.Role(); got != raft.Follower || len(joiningServer.takeSent()) > 0 {
		t.Errorf("server with an empty configuration: got role %v, want a follower that sends no messages", got)
	}
}

// Raft thesis §4.2.1: "a new server joins the cluster as a non-voting member: the leader replicates log entries
// to it, but it is not yet counted towards majorities for voting or commitment purposes".
func TestLearnersDoNotCountTowardQuorum(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	for _, id := range []raft.NodeID{4, 5} {
		c.join(1, id)
	}

	c.tick(electionTicks)
	c.requireSameLogs(1, 2, 3, 4, 5)
	before := c.core(1).CommitIndex()
	c.isolate(1, 4, 5)
	c.propose(1, 1)
	c.settle()
	if got := c.core(1).CommitIndex(); got != before {
		t.Errorf("got commit index %d with only the leader and two learners, want %d", got, before)
	}
	if got, want := c.core(5).LastIndex(), c.core(1).LastIndex(); got != want {
		t.Errorf("the learner's last index is %d, want %d", got, want)
	}

	c.core(1).ReadIndex(1)
	c.settle()
	if len(c.nodes[1].reads) > 0 {
		t.Errorf("learners confirmed a read: %+v", c.nodes[1].reads)
	}

	c.tick(3 * electionTicks)
	if c.core(1).Role() == raft.Leader {
		t.Error("the leader did not step down, although it hears only from learners")
	}
}

// Raft thesis §4.2.1: "the leader [...] waits for the new server to catch up" before it promotes that server.
func TestPromotionRequiresCaughtUpLearner(t *testing.T) {
	c := newTestCluster(t, raft.Config{PromoteLagMax: 5}, 1, 2, 3)
	c.elect(1)
	c.join(1, 4)
	c.isolate(4)
	c.propose(1, 6)
	c.settle()
	promote := []raft.Change{{Kind: raft.Promote, ID: 4}}
	err := c.core(1).ChangeConfig(promote)
	if !errors.Is(err, raft.ErrNotCaughtUp) || !strings.Contains(fmt.Sprint(err),
		"server 4 matches up to 2 of 8; want at most 5") {
		t.Errorf("got %v, want %v stating the match index and the maximum lag", err, raft.ErrNotCaughtUp)
	}

	c.heal()
	c.tick(electionTicks)
	c.isolate(4)
	c.propose(1, 5)
	c.settle()
	if err := c.core(1).ChangeConfig(promote); err != nil {
		t.Errorf("promoting a learner that is 5 entries behind: got %v, want no error", err)
	}

	c.tick(electionTicks)
	if got, want := c.configuration(1), "1 2 3 4"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	secondCluster := newTestCluster(t, raft.Config{}, 1, 2, 3)
	secondCluster.elect(1)
	secondCluster.join(1, 4)
	secondCluster.isolate(4)
	secondCluster.tick(3 * electionTicks)
	if err := secondCluster.core(1).ChangeConfig(promote); !errors.Is(err, raft.ErrNotCaughtUp) {
		t.Errorf("unreachable learner: got %v, want %v", err, raft.ErrNotCaughtUp)
	}
}

// Raft thesis §4.4 (availability): a change is rejected unless a majority of the new configuration is reachable.
func TestChangeRequiresReachableMajority(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.isolate(3)
	c.tick(3 * electionTicks)
	err := c.core(1).ChangeConfig([]raft.Change{{Kind: raft.Remove, ID: 2}})
	if !errors.Is(err, raft.ErrNoQuorum) || !strings.Contains(fmt.Sprint(err), "1 of 2, with 1 3") {
		t.Errorf("got %v, want %v with the number of reachable voters", err, raft.ErrNoQuorum)
	}
	c.change(1, raft.Change{Kind: raft.Remove, ID: 3})
	c.settle()
	if s := c.core(1).Status(); s.ConfigurationIndex > s.CommitIndex || s.Configuration.String() != "1 2" {
		t.Errorf("got %q, want the unreachable server removed", s.Configuration)
	}
}

// Raft thesis §4.2.3: "servers that are not in C_new [...] will not receive heartbeats, so they will time out and start
// new elections". They must not disrupt the cluster, even without pre-vote and however high their term gets.
func TestRemovedServerCannotDisruptCluster(t *testing.T) {
	for _, noPreVote := range []bool{false, true} {
		c := newTestCluster(t, raft.Config{NoPreVote: noPreVote}, 1, 2, 3, 4)
		c.elect(1)
		c.shouldDrop = func(m raft.Message) bool { return m.To == 4 } // server 4 never learns of its removal
		c.change(1, raft.Change{Kind: raft.Remove, ID: 4})
		c.settle()
		c.heal()
		term := c.core(1).Term()
		for range 20 {
			c.tick(electionTicks / 2)
			c.propose(1, 1)
		}
		if got := c.core(4).Term(); noPreVote && got < term+5 {
			t.Errorf("the removed server is only in term %d, so it did not campaign", got)
		} else if !noPreVote && got != term {
			t.Errorf("with pre-vote, the removed server reached term %d, want %d", got, term)
		}

		for _, id := range []raft.NodeID{1, 2, 3} {
			if s := c.core(id).Status(); s.Term != term || s.Leader != 1 {
				t.Errorf("NoPreVote %v: server %d has term %d and leader %d, want term %d and leader 1", noPreVote, id, s.Term,
					s.Leader, term)
			}
		}
		if c.core(2).Status().Dropped == 0 {
			t.Error("the removed server's messages were not counted as dropped")
		}

		// The removed server's requests are rejected even without a leader, because its removal is committed.
		c.isolate(1)
		c.tick(3 * electionTicks)
		for _, id := range []raft.NodeID{2, 3} {
			err := c.core(id).Step(raft.Message{
				Kind: raft.MsgVote,
				From: 4,
				To:   id,
				Term: 99,
				Last: raft.EntryID{Term: 98, Index: 99},
			})
			if err == nil || c.core(id).Term() > 20 {
				t.Errorf("server %d accepted a RequestVote of term 99 from a removed server: %v, term %d",
					id, err, c.core(id).Term())
			}
		}
	}
}

// Messages from a removed server are accepted until the removal is committed, because the commit may need that server's
// vote.
func TestRemovedServerIsAcceptedUntilRemovalIsCommitted(t *testing.T) {
	node := newServer(t, 3, 1)
	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		Term: 1,
		Span: raft.Span{
			Prev: node.entryID(1),
			Entries: []raft.Entry{configEntry(1, raft.Configuration{
				Members: []raft.Member{{ID: 1, Voter: true}, {ID: 2, Voter: true}},
				LastID:  3,
			})},
		},
	})

	vote := raft.Message{Kind: raft.MsgVote, From: 3, To: 1, Term: 2, Last: raft.EntryID{Term: 1, Index: 2}}
	for range electionTicks {
		node.core.Tick()
	}

	node.takeSent()
	if m := requireOne(t, node.recv(t, vote), raft.MsgVoteReply); m.Reject {
		t.Error("server 3 was rejected, although its removal is not committed")
	}

	node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 3, Span: raft.Span{Prev: node.entryID(2)}, Commit: 2})
	vote.Term = 4
	if err := node.core.Step(vote); err == nil || node.core.Term() != 3 {
		t.Errorf("got %v and term %d, want an error and term 3: the removal of server 3 is committed", err, node.core.Term())
	}
}

// The current leader is an exception to Raft thesis §4.2.3. Followers still accept messages from the leader after its
// removal is committed, so that the leader can transfer leadership.
func TestRemovedLeaderIsFollowedUntilItStepsDown(t *testing.T) {
	node := newServer(t, 3, 1)
	withoutLeader := raft.Configuration{Members: []raft.Member{{ID: 1, Voter: true}, {ID: 3, Voter: true}}, LastID: 3}
	node.recv(t, raft.Message{
		Kind:   raft.MsgAppend,
		From:   2,
		Term:   1,
		Commit: 2,
		Span: raft.Span{
			Prev:    node.entryID(1),
			Entries: []raft.Entry{configEntry(1, withoutLeader)},
		},
	})
	if got := node.core.CommitIndex(); got != 2 {
		t.Fatalf("got commit index %d, want 2, the entry that removes the leader", got)
	}

	m := requireOne(t, node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1, Seq: 5}),
		raft.MsgHeartbeatReply)
	if m.Seq != 5 {
		t.Errorf("got %+v, want a reply to the outgoing leader", m)
	}
	if sent := node.recv(t, raft.Message{Kind: raft.MsgTimeoutNow, From: 2, Term: 1}); len(sent) != 1 ||
		sent[0].Kind != raft.MsgVote {
		t.Errorf("got %+v, want an immediate RequestVote to the remaining voter", sent)
	}
}

// Raft thesis §4.2.1: a new server must catch up before it becomes a voter. A learner that has never replied is not
// promoted, however short the log is.
func TestSilentLearnerIsNotPromoted(t *testing.T) {
	node := newServer(t, 3)
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: node.core.Term(), Match: node.core.LastIndex()})
	node.handleReady()
	if err := node.core.ChangeConfig([]raft.Change{{Kind: raft.AddLearner, ID: 4}}); err != nil {
		t.Fatal(err)
	}

	node.handleReady()
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: node.core.Term(), Match: node.core.LastIndex()})
	promote := []raft.Change{{Kind: raft.Promote, ID: 4}}
	if err := node.core.ChangeConfig(promote); !errors.Is(err, raft.ErrNotCaughtUp) {
		t.Errorf("learner that never replied: got %v, want ErrNotCaughtUp", err)
	}

	node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 4, Term: node.core.Term(), Seq: 1})
	if err := node.core.ChangeConfig(promote); !errors.Is(err, raft.ErrNotCaughtUp) {
		t.Errorf("learner with an unknown match index: got %v, want ErrNotCaughtUp", err)
	}

	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 4, Term: node.core.Term(), Match: node.core.LastIndex()})
	if err := node.core.ChangeConfig(promote); err != nil {
		t.Errorf("learner that has caught up: got %v", err)
	}
}
