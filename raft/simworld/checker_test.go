package simworld

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// steadyCluster starts a fault-free three-node cluster and commits some entries. It returns the simulated world, the
// leader and one follower. The nodes process each Ready immediately.
func steadyCluster(t *testing.T) (w *World, leader, follower *Node) {
	t.Helper()
	var messages []raft.Message
	bootstrap := raft.NewConfiguration(1, 2, 3)
	w = New(bootstrap, NewSums, func(_ *Node, m *raft.Message) { messages = append(messages, *m) })
	for id := range raft.NodeID(3) {
		w.Add(&Node{}, bootstrap)
		if err := w.Start(w.Node(id+1), raft.Config{ID: id + 1, Bootstrap: bootstrap, ElectionTicksMin: 10}); err != nil {
			t.Fatal(err)
		}
	}

	deliverAll := func(n *Node) {
		drainReady(w, n)
		for len(messages) > 0 {
			m := messages[0]
			messages = messages[1:]
			recipient := w.Node(m.To)
			w.Receive(recipient, &m, SumMessage(&m))
			drainReady(w, recipient)
		}
	}

	leader = w.Node(1)
	for !leader.Leads() {
		leader.Core.Tick()
		deliverAll(leader)
	}

	for range 20 {
		leader.Core.Propose([]raft.Entry{{Data: []byte("x")}})
		deliverAll(leader)
	}
	if v := w.Check.Violation; v != nil || w.Check.Committed() != 21 {
		t.Fatalf("got violation %v and %d committed entries, want no violation and 21 entries", v, w.Check.Committed())
	}
	return w, leader, w.Node(2)
}

// drainReady processes the node's Ready until no work is pending.
func drainReady(w *World, n *Node) {
	for n.Core.Ready(&n.Ready) {
		w.Take(n)
		for len(n.Disk.Writes) > 0 {
			completedWrite, _ := w.Persist(n)
			n.Core.Synced(completedWrite.ID)
		}
		w.Check.Observe(n)
		for len(n.Jobs) > 0 {
			if span, allowed := w.ToApply(n, Pop(&n.Jobs).Apply); allowed && w.Apply(n, span, nil) {
				n.Core.Applied(n.Applied)
			}
		}
	}
	w.Check.Observe(n)
	w.Check.Followers(n)
	w.Check.Bounded(n)
}

// violationCase is a deliberate violation of one invariant.
type violationCase struct {
	rule    Rule
	name    string
	violate func(w *World, leader, follower *Node)
}

// nextSpan returns a span that contains only e and starts right after the last entry of the node's log.
func nextSpan(n *Node, e raft.Entry) []raft.Span {
	return []raft.Span{{Prev: n.Log.Last(), Entries: []raft.Entry{e}}}
}

// appendConfiguration reports to the checker that the node appends a configuration entry.
func appendConfiguration(w *World, n *Node, c raft.Configuration) {
	w.Check.appends(n, nextSpan(n, raft.Entry{Term: n.Core.Term(), Kind: raft.EntryConfig, Data: c.AppendTo(nil)}))
}

// logViolations returns the cases that violate election and log invariants. In every case in this file, the parameter l
// is the leader and f is a follower.
func logViolations() []violationCase {
	return []violationCase{
		{RuleElectionSafety, "two leaders in one term", func(w *World, l, f *Node) { w.Check.elected(f, l.Core.Term()) }},
		{RuleElectionSafety, "leader is not a voter", func(w *World, l, _ *Node) {
			l.Log.Configurations[0].Configuration = raft.NewConfiguration(2, 3)
			w.Check.elected(l, l.Core.Term())
		}},
		{RuleElectionSafety, "leader elected by a minority", func(w *World, _, f *Node) { w.Check.elected(f, 7) }},
		{RuleAppendOnly, "leader overwrites its log", func(w *World, l, _ *Node) {
			w.Check.appends(l, []raft.Span{{Prev: l.Log.ID(5), Entries: []raft.Entry{{Term: 9, Kind: raft.EntryNoop}}}})
		}},
		{RuleAppendOnly, "leader's log shrinks", func(w *World, l, _ *Node) {
			l.Seen.Last = l.Core.LastIndex() + 5
			w.Check.Observe(l)
		}},
		{RuleLogMatching, "two different entries with the same term and index", func(w *World, l, f *Node) {
			w.Check.appends(l, nextSpan(l, raft.Entry{Term: 1, Data: []byte("a")}))
			w.Check.appends(f, nextSpan(f, raft.Entry{Term: 1, Data: []byte("b")}))
		}},
		{RuleLogMatching, "gap in the log", func(w *World, _, f *Node) {
			prev := raft.EntryID{Term: 1, Index: f.Log.LastIndex() + 7}
			w.Check.appends(f, []raft.Span{{Prev: prev, Entries: []raft.Entry{{Term: 9}}}})
		}},
		{RuleLeaderCompleteness, "leader lacks a committed entry", func(w *World, l, f *Node) {
			f.Log.Truncate(w.Check.Committed() - 1)
			for _, n := range w.Nodes {
				w.Check.votes[ballot{n.ID, 9}] = f.ID
			}
			w.Check.elected(f, 9)
		}},
		{RuleStateMachineSafety, "different entry committed", func(w *World, l, _ *Node) {
			w.Check.committed[l.Core.CommitIndex()-1].sum++
			l.Seen.Commit--
			w.Check.Observe(l)
		}},
		{RuleStateMachineSafety, "follower overwrites a committed entry", func(w *World, _, f *Node) {
			w.Check.appends(f, []raft.Span{{Prev: f.Log.ID(5), Entries: []raft.Entry{{Term: 9}}}})
		}},
		{RuleStateMachineSafety, "different entry applied", func(w *World, l, f *Node) {
			span := f.Log.Span(f.Applied-1, f.Applied)
			span.Entries[0].Data = []byte("y")
			f.Applied--
			w.Check.applies(f, span, f.Applied+1)
		}},
		{RuleOwnTerm, "entry of an older term committed by counting replicas", func(w *World, l, _ *Node) {
			w.Check.committed = w.Check.committed[:10]
			w.Check.commits(l, Observed{Role: raft.Leader, Term: l.Core.Term() + 1, Commit: l.Core.CommitIndex()})
		}},
		{RuleDurableQuorum, "committed entry durable on only one of three nodes", func(w *World, l, _ *Node) {
			w.Check.committed = w.Check.committed[:10]
			for _, n := range w.Nodes {
				if n != l {
					n.Disk.Log.Truncate(9)
				}
			}
			w.Check.commits(l, l.Observed())
		}},
		{RuleAcknowledged, "client is acknowledged before the commit", func(w *World, l, _ *Node) {
			w.Check.Acknowledges(l, w.Check.Committed()+1)
		}},
	}
}

func protocolViolations() []violationCase {
	return []violationCase{
		{RuleVotes, "two votes in a term", func(w *World, _, f *Node) {
			f.Disk.Hard.Term = 5
			w.Check.Sends(f, &raft.Message{Kind: raft.MsgVoteReply, From: f.ID, To: 1, Term: 4})
			w.Check.Sends(f, &raft.Message{Kind: raft.MsgVoteReply, From: f.ID, To: 3, Term: 4})
		}},
		{RuleVotes, "term decreases", func(w *World, l, _ *Node) {
			l.Seen.Term = l.Core.Term() + 1
			w.Check.Observe(l)
		}},
		{RulePromises, "vote is sent before it is durable", func(w *World, _, f *Node) {
			w.Check.Sends(f, &raft.Message{Kind: raft.MsgVoteReply, From: f.ID, To: 1, Term: 9})
		}},
		{RulePromises, "entry is acknowledged before it is durable", func(w *World, l, f *Node) {
			w.Check.Sends(f, &raft.Message{
				Kind:  raft.MsgAppendReply,
				From:  f.ID,
				To:    l.ID,
				Term:  l.Core.Term(),
				Match: f.Disk.Log.LastIndex() + 1,
			})
		}},
		{RulePromises, "heartbeat is sent before its term is durable", func(w *World, l, f *Node) {
			w.Check.Sends(l, &raft.Message{Kind: raft.MsgHeartbeat, From: l.ID, To: f.ID, Term: 9})
		}},
		{RuleOrder, "commit index decreases", func(w *World, l, _ *Node) {
			l.Seen.Commit = l.Core.CommitIndex() + 1
			w.Check.Observe(l)
		}},
		{RuleSameState, "different state at the same index", func(w *World, l, _ *Node) {
			w.Check.states[l.Applied] = "another"
			w.Check.SameState(l)
		}},
		{RuleSameState, "an entry is applied again", func(w *World, _, f *Node) {
			w.Check.applies(f, f.Log.Span(f.Applied-1, f.Applied), f.Applied)
		}},
		{RuleMatch, "follower lost acknowledged entries", func(w *World, l, f *Node) {
			f.Disk.Log.Truncate(1)
			w.Check.Followers(l)
		}},
		{RuleTerms, "campaign without a pre-vote quorum", func(w *World, _, f *Node) {
			f.Disk.Hard.Term = 9
			f.Disk.Hard.Vote = f.ID
			w.Check.Sends(f, &raft.Message{Kind: raft.MsgVote, From: f.ID, To: 1, Term: 9})
		}},
		{RuleBounded, "message has too many entries", func(w *World, l, f *Node) {
			l.Config.MessageEntriesMax = 1
			w.Check.Sends(l, &raft.Message{
				Kind: raft.MsgAppend,
				From: l.ID,
				To:   f.ID,
				Term: l.Core.Term(),
				Span: l.Log.Span(0, 2),
			})
		}},
		{RuleBounded, "in-memory log exceeds its limits", func(w *World, l, _ *Node) {
			l.Config.TailEntriesMax = -slackEntries
			l.Config.UncommittedEntriesMax = -1
			w.Check.Bounded(l)
		}},
		{RuleReadIndex, "read index below the commit index", func(w *World, l, _ *Node) {
			w.Check.Asked(l, 1)
			w.Check.Answered(l, &raft.Read{Token: 1, Index: 1})
		}},
		{RuleReadIndex, "two replies to one read", func(w *World, l, _ *Node) {
			w.Check.Asked(l, 1)
			w.Check.Answered(l, &raft.Read{Token: 1, Index: l.Core.CommitIndex()})
			w.Check.Answered(l, &raft.Read{Token: 1, Index: l.Core.CommitIndex()})
		}},
	}
}

func membershipViolations() []violationCase {
	return []violationCase{
		{RuleConfigurations, "two voters added at once", func(w *World, l, _ *Node) {
			appendConfiguration(w, l, raft.NewConfiguration(1, 2, 3, 4, 5))
		}},
		{RuleConfigurations, "membership change before a commit in the current term", func(w *World, l, _ *Node) {
			l.Log.Entries[l.Core.CommitIndex()-1].Term--
			appendConfiguration(w, l, raft.NewConfiguration(1, 2, 3, 4))
		}},
		{RuleConfigurations, "second membership change before the first is committed", func(w *World, l, _ *Node) {
			w.Check.Off = true
			appendConfiguration(w, l, raft.NewConfiguration(1, 2, 3, 4))
			w.Check.Off = false
			appendConfiguration(w, l, raft.NewConfiguration(1, 2, 3, 4, 5))
		}},
		{RuleConfigurations, "node ID reused", func(w *World, l, _ *Node) {
			l.Log.Configurations[0].Configuration.LastID = 4
			appendConfiguration(w, l, raft.NewConfiguration(1, 2, 3, 4))
		}},
		{RuleMembership, "Raft core's membership differs from the membership in its log", func(w *World, _, f *Node) {
			f.Log.Configurations[0].Configuration = raft.NewConfiguration(1, 2)
			w.Check.Observe(f)
		}},
		{RuleMembership, "restart uses the bootstrap membership instead of the membership in the log",
			func(w *World, _, f *Node) {
				w.Crash(f, 0)
				f.Disk.Log.Configurations[0].Configuration = raft.NewConfiguration(f.ID)
				_ = w.Start(f, f.Config) // the checker records the violation
			}},
		{RuleClusterID, "cluster ID changes", func(w *World, l, _ *Node) {
			withClusterID := raft.ConfigurationAt{Index: 1, Configuration: raft.NewConfiguration(1, 2, 3)}
			withClusterID.Configuration.ClusterID = 7
			w.Check.configured(withClusterID)
			w.Check.configured(raft.ConfigurationAt{Index: 2, Configuration: raft.NewConfiguration(1, 2, 3)})
		}},
		{RuleStateMachineSafety, "snapshot of uncommitted entries", func(w *World, l, _ *Node) {
			w.Check.checkSnapshot(l, raft.Snapshot{Last: raft.EntryID{Term: 1, Index: 99}})
		}},
		{RuleConfigurations, "snapshot with the wrong configuration", func(w *World, l, _ *Node) {
			w.Check.checkSnapshot(l, raft.Snapshot{Last: l.Log.ID(l.Applied), Configuration: raft.NewConfiguration(1)})
		}},
		{RuleMatch, "snapshot install discards a matching log", func(w *World, l, f *Node) {
			f.Seen.Commit = 4
			w.Check.installs(f, raft.Snapshot{Last: f.Log.ID(5), Configuration: raft.NewConfiguration(1, 2, 3)})
		}},
		{RuleOrder, "log compacted before the state is durable", func(w *World, l, f *Node) {
			w.Check.compacts(f, raft.Snapshot{Last: f.Log.ID(5), Configuration: raft.NewConfiguration(1, 2, 3)})
		}},
	}
}

// Each case violates one invariant directly, bypassing the Raft implementation. The first violation that the checker
// reports must be for that invariant. Without this test, a checker that detects nothing would let every simulation
// pass.
func TestCheckerDetectsViolations(t *testing.T) {
	for _, c := range append(append(logViolations(), protocolViolations()...), membershipViolations()...) {
		t.Run(string(c.rule)+" "+c.name, func(t *testing.T) {
			w, leader, follower := steadyCluster(t)
			c.violate(w, leader, follower)
			if v := w.Check.Violation; v == nil || v.Rule != string(c.rule) {
				t.Errorf("got %v, want a violation of %q", v, c.rule)
			}
		})
	}
}
