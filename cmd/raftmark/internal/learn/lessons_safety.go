package learn

import "github.com/raftmark/raftmark/raft"

func electionRestriction() scene {
	return scene{
		ID:         "election-restriction",
		Title:      "The election restriction",
		Paper:      "§5.4.1",
		Code:       []string{"election.go:handleVote", "types.go:UpToDate"},
		voters:     3,
		leader:     1,
		HeldTimers: true,
		config:     paper(),
		story: []beat{
			{do: "isolate.3 write.1", say: "Node 3 is cut off, so it misses the next write."},
			{when: committed(2), say: "Nodes 1 and 2 are a majority, so x=1 is committed."},
			{
				do: "crash.1 heal timeout.3",
				say: "The leader crashes, and node 3 campaigns first. If it won, it would " +
					"overwrite a committed entry.",
			},
			{
				when: flying(raft.MsgVoteReply, true),
				say: "RequestVote names the candidate's last entry. Node 2 has " +
					"a more up-to-date log, so it refuses. Every majority contains a node with each committed entry.",
			},
			{when: quiet, do: "timeout.2"},
			{
				when: settled,
				say: "Node 2 has won, and has copied x=1 to node 3. A new leader never needs to fetch " +
					"committed entries, because it cannot be elected without them.",
			},
		},
	}
}

// singleEntries returns a configuration that limits each message to one entry, so that an old entry can be replicated
// without the new leader's no-op.
func singleEntries() raft.Config {
	c := paper()
	c.MessageEntriesMax = 1
	return c
}

func figure8() scene {
	first := stored(1, 1, 1)
	return scene{
		ID:         "figure-8",
		Title:      "A majority is not enough (Figure 8)",
		Paper:      "§5.4.2",
		Code:       []string{"leader.go:maybeCommit"},
		voters:     5,
		HeldTimers: true,
		config:     singleEntries(),
		disks:      []disk{first, first, first, first, first},
		story: []beat{
			{do: "timeout.1", say: "Is an entry committed as soon as a majority stores it? Not always. Watch index 2."},
			{when: has(1, raft.Leader), do: "cut.1.3 cut.1.4 cut.1.5"},
			{when: durable(2, 2, 2), say: "(a) Node 1 leads term 2. Its entry at index 2 reaches only node 2."},
			{do: "crash.1 heal timeout.5"},
			{when: has(5, raft.Leader), do: "isolate.5"},
			{
				when: durable(5, 2, 3),
				say: "(b) Node 1 has crashed. Node 5 has won term 3 with the votes of nodes 3 " +
					"and 4, and stored a different entry at index 2. That entry reaches no other node.",
			},
			{do: "crash.5 heal restart.1 timeout.1"},
			{when: quiet, do: "timeout.1"},
			{
				when: has(1, raft.Leader),
				do:   "cut.1.2",
				say: "Node 5 has crashed, and node 1 is back as the leader of " +
					"term 4. It continues to replicate its old entry of term 2.",
			},
			{
				when: matched(1, 3, 2),
				do:   "isolate.1",
				say: "(c) The entry of term 2 is on four of five disks, and the " +
					"leader knows of three. Counting replicas would commit it now. The core does not: the commit index " +
					"stays at 1.",
			},
			{do: "crash.1 heal restart.5 timeout.5"},
			{when: quiet, do: "timeout.5"},
			{
				when: has(5, raft.Leader),
				say: "Node 1 has crashed, and node 5 wins term 5. The votes are legitimate: " +
					"its last entry has term 3, which is more up to date than term 2.",
			},
			{when: settled, do: "restart.1"},
			{
				when: settled,
				say: "(d) The entry that four nodes stored is gone. Had it been committed in (c), node 1 " +
					"would have applied an entry that no longer exists. A leader therefore counts replicas only for " +
					"entries of its own term.",
			},
		},
	}
}

// matched returns a condition that is true once the leader's match index for the follower reaches the given index.
func matched(leader, follower raft.NodeID, index raft.Index) condition {
	return func(s *simulation) bool {
		for _, p := range s.node(leader).Core.Status().Peers {
			if p.ID == follower {
				return p.Match >= index
			}
		}
		return false
	}
}

func figure8Committed() scene {
	return scene{
		ID:         "figure-8e",
		Title:      "Committing an old entry",
		Paper:      "§5.4.2",
		Code:       []string{"election.go:becomeLeader", "leader.go:maybeCommit"},
		voters:     5,
		HeldTimers: true,
		config:     singleEntries(),
		disks:      []disk{stored(3, 1, 1, 2), stored(3, 1, 1, 2), stored(3, 1, 1), stored(3, 1, 1), stored(3, 1, 1, 3)},
		story: []beat{
			{do: "crash.5 cut.1.4 timeout.1", say: "Back to the moment before (c). This time, node 1 stays up longer."},
			{
				when: committed(3),
				say: "(e) The leader's no-op of term 4 has reached a majority. That commits it, and " +
					"all entries before it. This is why a new leader appends a no-op.",
			},
			{do: "crash.1 heal restart.5 timeout.5"},
			{when: quiet, do: "timeout.5"},
			{
				when: quiet,
				say: "Node 1 has crashed, and node 5 has campaigned as before. Nodes 2 and 3 refuse, " +
					"because their logs end in term 4. Node 5 cannot reach a majority.",
			},
			{do: "timeout.2"},
			{
				when: settled,
				say: "Only a node with the committed entries can win. The entry of term 2 survives, and " +
					"the entry of term 3 is overwritten.",
			},
		},
	}
}

// partition separates nodes 1 and 2 from nodes 3, 4 and 5.
const partition = "cut.1.3 cut.1.4 cut.1.5 cut.2.3 cut.2.4 cut.2.5"

func directSwitch() scene {
	old := stored(1, 1, 1)
	switched := stored(1, 1, 1)
	switched.entries = append(switched.entries,
		raft.Entry{Term: 1, Kind: raft.EntryConfig, Data: votersUpto(5).AppendTo(nil)})
	return scene{
		ID:         "direct-switch",
		Title:      "A direct switch (Figure 10)",
		Paper:      "§6",
		Code:       []string{"membership.go:ChangeConfig", "membership.go:tally"},
		voters:     3,
		joining:    2,
		HeldTimers: true,
		config:     paper(),
		disks:      []disk{old, old, switched, switched, switched},
		story: []beat{
			{
				do: partition,
				say: "Suppose that a leader switched from three voters to five in one entry, which " +
					"reached only nodes 3, 4 and 5. The core never writes such an entry, so this scene starts from " +
					"prepared disks.",
			},
			{
				do: "timeout.1 timeout.5",
				say: "Nodes 1 and 5 campaign in term 2. Each follows the rules, with the " +
					"configuration in its own log: node 1 needs two of three votes, and node 5 needs three of five.",
			},
			{
				when: (*simulation).stopped,
				say: "Term 2 has two leaders, and the checker reports it. The old and the " +
					"new majority have no node in common, so both leaders could commit different entries.",
			},
		},
	}
}

func jointConsensus() scene {
	promote := func(s *simulation) { s.reconfigure(raft.Promote, 4, 5) }
	return scene{
		ID:         "joint-consensus",
		Title:      "Joint consensus",
		Paper:      "§6",
		Code:       []string{"configuration_change.go:With", "membership.go:tally", "membership.go:followChange"},
		voters:     3,
		joining:    2,
		leader:     3,
		HeldTimers: true,
		config:     paper(),
		story: []beat{
			{
				call: func(s *simulation) { s.reconfigure(raft.AddLearner, 4, 5) },
				say: "The same change, as the core " +
					"makes it. Nodes 4 and 5 first join as learners (+4 +5), which receive the log but do not vote.",
			},
			{
				when: settled,
				do:   partition,
				call: promote,
				say: "The leader appends a joint configuration: every " +
					"decision now needs a majority of the old voters and of the new voters. The same partition occurs.",
			},
			{when: durable(5, 3, 1)},
			{
				when: quiet,
				do:   "timeout.1 timeout.5",
				say: "Three of five nodes have the entry, but only one of the " +
					"old three, so it is not committed. Nodes 1 and 5 campaign, as before.",
			},
			{
				when: has(1, raft.Leader),
				say: "Only node 1 wins. It lacks the joint entry, so two of the old three " +
					"are enough for it. Node 5 has three of the five new votes, but it also needs two of the old three.",
			},
			{when: committed(3), do: "heal"},
			{
				when: settled,
				call: promote,
				say: "The partition has healed, and the uncommitted joint entry was " +
					"overwritten. The new leader tries the change again.",
			},
			{
				when: committed(4),
				say: "Both majorities have the joint entry, so two of the old three can no longer " +
					"decide alone. The leader appends the final configuration.",
			},
			{when: settled, say: "The cluster has five voters. At no time could two separate groups both decide."},
		},
	}
}
