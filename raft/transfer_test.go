package raft_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules in §3.10 of the Raft thesis (leadership transfer), and election priorities.

// countByKind counts the messages by kind.
func countByKind(sent []raft.Message) map[raft.MessageKind]int {
	n := map[raft.MessageKind]int{}
	for _, m := range sent {
		n[m.Kind]++
	}
	return n
}

// "1. The prior leader stops accepting new client requests. 2. The prior leader fully updates the target
// server's log to match its own [...] 3. The prior leader sends a TimeoutNow request to the target server."
func TestTransferCatchesUpTargetFirst(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	node.core.Propose(commands(2, 1))
	if err := node.core.Transfer(2); err != nil {
		t.Fatal(err)
	}
	if n := node.core.Propose(commands(1, 1)); n != 0 || node.core.TransferTo() != 2 {
		t.Errorf("accepted %d commands with transfer target %d, want 0 commands and target 2", n, node.core.TransferTo())
	}

	node.handleReady()
	if got := countByKind(node.takeSent()); got[raft.MsgTimeoutNow] > 0 || got[raft.MsgAppend] != 2 {
		t.Errorf("sent %v, want the entries and no TimeoutNow", got)
	}

	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 1, Match: 3})
	if got := countByKind(node.recv(t, raft.Message{
		Kind:  raft.MsgAppendReply,
		From:  2,
		Term:  1,
		Match: 2,
	})); got[raft.MsgTimeoutNow] > 0 {
		t.Error("sent TimeoutNow to a server that lacks an entry")
	}

	sent := node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 3})
	if m := requireOne(t, sent, raft.MsgTimeoutNow); m.To != 2 || m.Term != 1 {
		t.Errorf("got %+v, want TimeoutNow to server 2 in term 1", m)
	}
	if got := countByKind(node.recv(t, raft.Message{
		Kind:  raft.MsgAppendReply,
		From:  2,
		Term:  1,
		Match: 3,
	})); got[raft.MsgTimeoutNow] > 0 {
		t.Error("sent TimeoutNow twice")
	}

	node.recv(t, raft.Message{Kind: raft.MsgVote, From: 2, Term: 2, Last: raft.EntryID{Term: 1, Index: 3}, Transfer: true})
	if s := node.core.Status(); s.Role != raft.Follower || s.TransferTo != raft.None || s.Vote != 2 {
		t.Errorf("got %+v, want a follower that votes for its successor", s)
	}
}

// "This request has the same effect as the target server's election timer firing: the target server starts a new
// election (incrementing its term and becoming a candidate)." It skips the pre-vote (§9.6), and does not wait.
func TestTimeoutNowStartsElection(t *testing.T) {
	node := newServer(t, 3, 1)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	sent := node.recv(t, raft.Message{Kind: raft.MsgTimeoutNow, From: 2, Term: 1})
	if s := node.core.Status(); s.Role != raft.Candidate || s.Term != 2 || s.Vote != 1 {
		t.Errorf("got %+v, want a candidate in term 2", s)
	}
	if got := countByKind(sent); got[raft.MsgVote] != 2 || len(got) != 1 {
		t.Fatalf("sent %v, want RequestVote to both peers", got)
	}

	for _, m := range sent {
		if !m.Transfer {
			t.Errorf("%+v lacks the Transfer flag, so servers that hear from the leader would ignore it", m)
		}
	}

	// If that election fails, the next one is a regular election.
	for range 6 * electionTicks {
		node.core.Tick()
		node.handleReady()
	}

	for _, m := range node.takeSent() {
		if m.Transfer || m.Kind == raft.MsgVote {
			t.Errorf("next election: got %+v, want pre-votes", m)
		}
	}
}

// Only the leader that a server follows can tell it to campaign.
func TestTimeoutNowFromNonLeaderIsIgnored(t *testing.T) {
	for name, m := range map[string]raft.Message{
		"older term": {Kind: raft.MsgTimeoutNow, From: 2, Term: 1},
		"newer term": {Kind: raft.MsgTimeoutNow, From: 3, Term: 3},
	} {
		node := newServer(t, 3, 1, 2)
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 2})
		node.recv(t, m)
		if s := node.core.Status(); s.Role != raft.Follower || s.Vote != raft.None {
			t.Errorf("%s: got %+v, want a follower", name, s)
		}
	}

	node := newServer(t, 3, 1, 2)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 2})
	if err := node.core.Step(raft.Message{Kind: raft.MsgTimeoutNow, From: 3, To: 1, Term: 2}); err == nil ||
		node.core.Role() != raft.Follower {
		t.Errorf("TimeoutNow from a non-leader: got error %v and role %v, want an error and role follower", err,
			node.core.Role())
	}

	leaderless := newServer(t, 3, 1)
	leaderless.recv(t, raft.Message{Kind: raft.MsgTimeoutNow, From: 2, Term: 1})
	if got := leaderless.core.Role(); got != raft.Follower {
		t.Errorf("server without a leader: got %v, want a follower", got)
	}
}

// Raft thesis §4.2.3: "the leadership transfer mechanism [...] In this case, a server should process the
// RequestVote request even when it believes a current cluster leader exists. Those RequestVote requests can
// include a special flag."
func TestTransferFlagOverridesActiveLeader(t *testing.T) {
	for _, transfer := range []bool{false, true} {
		node := newServer(t, 3, 1)
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		sent := node.recv(t, raft.Message{Kind: raft.MsgVote, From: 3, Term: 2, Last: node.entryID(1), Transfer: transfer})
		if voted := len(sent) == 1 && !sent[0].Reject; voted != transfer {
			t.Errorf("Transfer = %v: got %+v, want a vote only if the flag is set", transfer, sent)
		}
	}

	// The flag does not bypass the election restriction.
	node := newServer(t, 3, 1, 1)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	if m := requireOne(t, node.recv(t, raft.Message{
		Kind:     raft.MsgVote,
		From:     3,
		Term:     2,
		Last:     node.entryID(1),
		Transfer: true,
	}),
		raft.MsgVoteReply); !m.Reject {
		t.Error("granted a vote to a candidate with a shorter log")
	}
}

// "If leadership transfer does not complete after about an election timeout, the prior leader aborts the transfer and
// resumes accepting client requests". Here, either the target cannot catch up, or TimeoutNow is lost.
func TestTransferAbortsAfterElectionTimeout(t *testing.T) {
	for _, lostKind := range []raft.MessageKind{raft.MsgAppend, raft.MsgTimeoutNow} {
		c := newTestCluster(t, raft.Config{}, 1, 2, 3)
		c.elect(1)
		c.shouldDrop = func(m raft.Message) bool { return m.Kind == lostKind && (m.To == 2 || m.From == 2) }
		c.propose(1, 1)
		if err := c.core(1).Transfer(2); err != nil {
			t.Fatal(err)
		}

		c.settle()
		ticks := 0
		for c.core(1).Propose(commands(1, 1)) == 0 && ticks < 10*electionTicks {
			if c.core(1).Role() != raft.Leader {
				break
			}
			c.tick(1, 1, 3)
			ticks++
		}

		if ticks != electionTicks || c.core(1).Role() != raft.Leader {
			t.Errorf("%v lost: got role %v after commands were rejected for %d ticks, want role leader after %d ticks", lostKind,
				c.core(1).Role(), ticks, electionTicks)
		}

		c.heal()
		if err := c.core(1).Transfer(3); err != nil {
			t.Errorf("%v lost, second transfer: %v", lostKind, err)
		}

		c.settle()
		if c.core(3).Role() != raft.Leader {
			t.Errorf("%v lost, second transfer: server 3 is %v, want leader", lostKind, c.core(3).Role())
		}
	}
}

func TestTransferCompletesWithoutElectionTimeout(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.propose(1, 5)
	if err := c.core(1).Transfer(3); err != nil {
		t.Fatal(err)
	}
	c.settle() // no tick
	if s := c.core(3).Status(); s.Role != raft.Leader || s.Term != 2 || !s.TermCommitted {
		t.Errorf("got %+v, want server 3 to lead term 2", s)
	}
	if c.core(1).Leader() != 3 || c.core(2).Leader() != 3 {
		t.Errorf("servers 1 and 2 follow servers %d and %d, want both to follow server 3", c.core(1).Leader(),
			c.core(2).Leader())
	}
	c.tick(electionTicks)
	c.requireSameLogs(3, 1, 2)
}

// A transfer without a target (raft.None) picks the voter with the highest priority. The longest log breaks ties.
func TestTransferWithoutTargetPicksBestVoter(t *testing.T) {
	for _, c := range []struct {
		name       string
		priorities map[raft.NodeID]uint8
		match      map[raft.NodeID]raft.Index
		want       raft.NodeID
	}{
		{"longest log wins", nil, map[raft.NodeID]raft.Index{2: 2, 3: 3, 4: 1}, 3},
		{"highest priority wins", map[raft.NodeID]uint8{4: 9}, map[raft.NodeID]raft.Index{2: 2, 3: 3, 4: 1}, 4},
		{"longest log breaks a priority tie", map[raft.NodeID]uint8{4: 9, 2: 9},
			map[raft.NodeID]raft.Index{2: 2, 3: 3, 4: 1}, 2},
		{"learner is never picked", map[raft.NodeID]uint8{5: 9}, map[raft.NodeID]raft.Index{2: 1, 3: 1, 4: 2, 5: 3}, 4},
	} {
		configuration := mustApplyChanges(t, raft.NewConfiguration(1, 2, 3, 4), raft.Change{Kind: raft.AddLearner, ID: 5})
		for i := range configuration.Members {
			configuration.Members[i].Priority = c.priorities[configuration.Members[i].ID]
		}

		node := newServerWithConfiguration(t, configuration)
		for node.core.Role() == raft.Follower {
			node.core.Tick()
		}

		node.handleReady()
		node.becomeLeader(t, 4)
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 5, Term: 1, Seq: 1})
		node.core.Propose(commands(3, 1))
		node.handleReady()
		for id, match := range c.match {
			node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: id, Term: 1, Match: match})
		}
		if err := node.core.Transfer(raft.None); err != nil || node.core.TransferTo() != c.want {
			t.Errorf("%s: got error %v and transfer target %d, want target %d", c.name, err, node.core.TransferTo(), c.want)
		}
	}
}

func TestTransferErrors(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3, 4)
	c.elect(1)
	c.join(1, 5)
	c.isolate(4)
	c.tick(3 * electionTicks)
	last := c.core(1).LastIndex()
	checkTransferError := func(name string, server, target raft.NodeID, wantErr error, wantText string) {
		t.Helper()
		err := c.core(server).Transfer(target)
		if !errors.Is(err, wantErr) || !strings.Contains(fmt.Sprint(err), wantText) ||
			!strings.Contains(fmt.Sprint(err), fmt.Sprint(target)) {
			t.Errorf("%s: got error %v, want %v containing %q", name, err, wantErr, wantText)
		}
	}

	checkTransferError("requested on a follower", 2, 3, raft.ErrNotLeader, "transfer leadership to 3")
	checkTransferError("to a non-member", 1, 9, raft.ErrNotMember, "the members are 1 2 3 4 +5")
	checkTransferError("to itself", 1, 1, raft.ErrNotVoter, "it is already the leader")
	checkTransferError("to a learner", 1, 5, raft.ErrNotVoter, "the members are 1 2 3 4 +5")
	checkTransferError("to an unreachable server", 1, 4, raft.ErrNoQuorum, "is unreachable")
	if got := c.core(1); got.TransferTo() != raft.None || got.LastIndex() != last || got.Role() != raft.Leader {
		t.Errorf("rejected transfers changed the leader to %+v", got.Status())
	}

	c.shouldDrop = func(raft.Message) bool { return true }
	c.propose(1, 1)
	if err := c.core(1).Transfer(2); err != nil {
		t.Fatal(err)
	}

	checkTransferError("during another transfer", 1, 3, raft.ErrTransferring, "to 2")
	if err := c.core(1).ChangeConfig([]raft.Change{{Kind: raft.AddLearner, ID: 6}}); !errors.Is(err,
		raft.ErrTransferring) {
		t.Errorf("ChangeConfig during a transfer: got %v, want %v", err, raft.ErrTransferring)
	}

	singleServer := newTestCluster(t, raft.Config{}, 1)
	singleServer.elect(1)
	if err := singleServer.core(1).Transfer(raft.None); !errors.Is(err, raft.ErrNoQuorum) {
		t.Errorf("transfer to None in a one-server cluster: got %v, want %v", err, raft.ErrNoQuorum)
	}
	if err := c.core(2).ChangeConfig(nil); !errors.Is(err, raft.ErrNotLeader) {
		t.Errorf("ChangeConfig on a follower: got %v, want %v", err, raft.ErrNotLeader)
	}
}

// newPrioritizedServer returns the given server of a three-server cluster. Server 3 has the highest priority, and
// server 1 the lowest.
func newPrioritizedServer(t *testing.T, id raft.NodeID) *testNode {
	t.Helper()
	c := raft.NewConfiguration(1, 2, 3)
	c.Members[1].Priority, c.Members[2].Priority = 5, 200
	return newTestNode(t, raft.Config{
		ID:               id,
		ElectionTicksMin: electionTicks,
		ElectionTicksMax: electionTicks,
		Bootstrap:        c,
	}, raft.Boot{})
}

// Before its first campaign, a server waits one extra election timeout for each priority level above its own. After
// that, it campaigns like any other server, because the servers with a higher priority may be down.
func TestLowPriorityDelaysOnlyFirstCampaign(t *testing.T) {
	for id, want := range map[raft.NodeID]int{3: 1, 2: 2, 1: 3} {
		node := newPrioritizedServer(t, id)
		timeoutsUntilCampaign := func() int {
			ticks := 0
			for node.handleReady(); len(node.takeSent()) == 0; node.handleReady() {
				node.core.Tick()
				ticks++
				if ticks > 10*electionTicks {
					t.Fatalf("server %d never campaigns", id)
				}
			}
			return ticks / electionTicks
		}
		if got := timeoutsUntilCampaign(); got != want {
			t.Errorf("server %d campaigns after %d election timeouts, want %d", id, got, want)
		}
		if got := timeoutsUntilCampaign(); got != 1 {
			t.Errorf("server %d campaigns again after %d election timeouts, want 1", id, got)
		}

		// Hearing from a leader restores the extra wait.
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: id%3 + 1, Term: 1})
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: id%3 + 1, Term: 1})
		node.takeSent()
		if got := timeoutsUntilCampaign(); got != want {
			t.Errorf("after a heartbeat, server %d campaigns after %d election timeouts, want %d", id, got, want)
		}
	}
}

// Priority only delays campaigning. It never blocks a vote or a leadership transfer.
func TestPriorityDoesNotRestrictVotes(t *testing.T) {
	node := newPrioritizedServer(t, 3)
	if m := requireOne(t, node.recv(t, raft.Message{Kind: raft.MsgVote, From: 1, Term: 1}), raft.MsgVoteReply); m.Reject {
		t.Error("a high-priority server rejected a low-priority candidate")
	}
	lowPriorityServer := newPrioritizedServer(t, 1)
	lowPriorityServer.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 3, Term: 1})
	sent := lowPriorityServer.recv(t, raft.Message{Kind: raft.MsgTimeoutNow, From: 3, Term: 1})
	if !slices.ContainsFunc(sent, func(m raft.Message) bool { return m.Kind == raft.MsgVote }) {
		t.Errorf("got %+v, want a low-priority server to campaign immediately after TimeoutNow", sent)
	}
}
