package learn

import "github.com/raftmark/raftmark/raft"

func lessons() []lesson {
	return []lesson{
		{"State machine", []scene{stateMachine()}},
		{"Elections", []scene{election(), splitVote(), withoutPreVote(), withPreVote()}},
		{"Replication", []scene{replication(), stopAndWait(), batching(), pipelining()}},
		{"Failures", []scene{slowFollower(), crashedFollower(), crashedLeader(), figure7()}},
		{"Safety", []scene{electionRestriction(), figure8(), figure8Committed()}},
		{"Membership", []scene{directSwitch(), jointConsensus()}},
	}
}

// paper returns a configuration that matches the Raft paper: the dissertation's pre-vote and check-quorum are disabled.
func paper() raft.Config { return raft.Config{NoPreVote: true, NoCheckQuorum: true} }

func stateMachine() scene {
	return scene{
		ID:     "state-machine",
		Title:  "The replicated state machine",
		Paper:  "§2",
		Code:   []string{"core.go:Propose", "ready.go:appendApplyRanges"},
		voters: 3,
		leader: 1,
		story: []beat{
			{say: "Three nodes must behave like one reliable machine. Each has a log of commands and a few variables. " +
				"If all nodes apply the same commands in the same order, their variables are the same."},
			{say: "Node 1 leads term 1. A term is a numbered period with at most one leader. Each leader begins its " +
				"term with a no-op, a log entry without a command."},
			{
				do: "write.1",
				say: "A client sends x=1 to the leader, node 1. The leader appends the command to its log " +
					"and sends it to the followers. No variable has changed yet.",
			},
			{
				when: committed(2),
				say: "A majority has stored the entry, so it is committed. The leader applies it, " +
					"and can now reply to the client. It counts by each follower's match index: the last entry that is " +
					"known to be on that follower's disk.",
			},
			{
				when: settled,
				say: "The followers learn of the commit from the leader's next message, and apply the " +
					"entry too. All three have x=1.",
			},
			{
				do: "crash.3 write.1 write.1",
				say: "Node 3 crashes and loses its variables, but its log is on disk. " +
					"Two more commands arrive.",
			},
			{when: committed(4), say: "Two of three nodes are still a majority, so the service continues."},
			{when: settled, do: "restart.3"},
			{
				when: settled,
				say: "Node 3 has restarted, received the missing entries and replayed its log. It has " +
					"the same state as the others. The rest of Raft exists to keep these logs identical.",
			},
		},
	}
}

func election() scene {
	return scene{
		ID:     "election",
		Title:  "Electing a leader",
		Paper:  "§5.2",
		Code:   []string{"election.go:becomeCandidate", "election.go:handleVote", "election.go:becomeLeader"},
		voters: 5,
		config: raft.Config{NoPreVote: true, NoCheckQuorum: true, Seed: 1},
		story: []beat{
			{say: "All nodes start as followers. The ring around each node is its election timer, which runs for a " +
				"random time."},
			{
				when: anyHas(raft.Candidate),
				say: "The first timer has expired. That node becomes a candidate: it " +
					"starts term 1, a numbered period with at most one leader, and votes for itself. It stores both on " +
					"disk before it asks for votes.",
			},
			{
				when: flying(raft.MsgVoteReply, false),
				say: "Each node has one vote per term, and gives it to the first " +
					"suitable candidate. It stores the vote before it replies, so a crash cannot make it vote twice.",
			},
			{
				when: anyHas(raft.Leader),
				say: "Node {leader} has a majority and leads term {term}. Any two " +
					"majorities share a node, so no other candidate can win this term. The leader is now probing: it " +
					"sends one message at a time until it knows where each follower's log matches its own.",
			},
			{
				when: settled,
				say: "The leader has committed a no-op, an entry without a command, to start its " +
					"term. Its heartbeats, the small dots, reset the followers' timers. Crash the leader to see the next " +
					"election.",
			},
		},
	}
}

func splitVote() scene {
	return scene{
		ID:     "split-vote",
		Title:  "A split vote",
		Paper:  "§5.2",
		Code:   []string{"election.go:countVote", "election.go:resetElectionTimer"},
		voters: 5,
		config: raft.Config{NoPreVote: true, NoCheckQuorum: true, Seed: 1},
		delays: map[link]int{between(1, 3): 2, between(2, 4): 2},
		story: []beat{
			{
				do: "crash.5 timeout.1 timeout.4",
				say: "Node 5 is down, and the timers of nodes 1 and 4 expire at the " +
					"same moment. Both campaign in term 1. A winner needs three votes.",
			},
			{
				when: flying(raft.MsgVoteReply, false),
				say: "Node 2 heard from node 1 first, and node 3 heard from " +
					"node 4 first. Each rejects the second request.",
			},
			{
				when: quiet,
				say: "The vote is split two to two, and term 1 will never have a leader. Each candidate " +
					"has drawn a new random timeout, so another tie is unlikely.",
			},
			{
				when: anyHas(raft.Leader),
				say: "Node {leader} timed out ahead of the others and won term {term}. The " +
					"split vote cost time, but it was never unsafe.",
			},
		},
	}
}

func withoutPreVote() scene {
	return scene{
		ID:     "no-pre-vote",
		Title:  "Without pre-vote",
		Paper:  "§9.6",
		Thesis: true,
		Code:   []string{"step.go:answerOlderTerm", "step.go:handleNewerTerm"},
		voters: 3,
		leader: 1,
		config: paper(),
		story: []beat{
			{do: "isolate.3", say: "Pre-vote is off. Node 3 loses its network, while nodes 1 and 2 continue normally."},
			{when: reached(3, 3), say: "Node 3 cannot win, but it increments its term at each timeout."},
			{when: quiet, do: "heal", say: "The network recovers. Node 3 is in term 3, and the leader is in term 1."},
			{
				when: has(1, raft.Follower),
				say: "A node that sees a higher term must step down. The healthy leader is " +
					"deposed, and the cluster cannot accept writes.",
			},
			{
				when: anyHas(raft.Leader),
				say: "Node {leader} wins term {term}. The return of a single node caused an " +
					"outage. The next scene prevents that.",
			},
		},
	}
}

func withPreVote() scene {
	return scene{
		ID:     "pre-vote",
		Title:  "With pre-vote",
		Paper:  "§9.6",
		Thesis: true,
		Code:   []string{"election.go:requestPreVotes", "election.go:handlePreVote"},
		voters: 3,
		leader: 1,
		story: []beat{
			{
				do: "isolate.3",
				say: "The same fault, with pre-vote: a node first asks whether it could win, and " +
					"increments its term only if a majority agrees.",
			},
			{when: has(3, raft.PreCandidate), say: "Node 3 times out and asks. No reply arrives, so it stays in term 1."},
			{when: quiet, do: "heal timeout.3"},
			{
				when: flying(raft.MsgPreVoteReply, true),
				say: "The network has recovered, and node 3 has asked again. " +
					"The others refuse, because they have a working leader.",
			},
			{
				when: has(3, raft.Follower),
				say: "Node 3 is a follower again. Node 1 has led term 1 throughout, and " +
					"clients noticed nothing.",
			},
		},
	}
}

func replication() scene {
	return scene{
		ID:     "replication",
		Title:  "Replicating an entry",
		Paper:  "§5.3",
		Code:   []string{"leader.go:sendEntries", "follower.go:handleAppend", "leader.go:maybeCommit"},
		voters: 5,
		leader: 1,
		config: raft.Config{ElectionTicksMin: 24, HeartbeatTicks: 10},
		delays: map[link]int{between(1, 4): 3, between(1, 5): 4},
		story: []beat{
			{
				do: "write.1",
				say: "The leader sends a new entry while it writes the entry to its own disk. " +
					"AppendEntries also names the index and term of the preceding entry. Nodes 4 and 5 are far away.",
			},
			{
				when: flying(raft.MsgAppendReply, false),
				say: "A follower accepts the entry only if it has that " +
					"preceding entry. It acknowledges after its fsync, never before.",
			},
			{
				when: committed(2),
				say: "With nodes 2 and 3, the entry is durable on three of five nodes, so it is " +
					"committed. The latency is that of the fastest majority, not of the slowest node.",
			},
			{
				when: settled,
				say: "The distant nodes have caught up, and a heartbeat has delivered the commit index. " +
					"For each follower, the leader tracks what it has (match) and what to send (next).",
			},
		},
	}
}

// burst returns a scene in which six writes arrive in consecutive steps on a slow network.
func burst(id, title string, entriesPerMessage, window int, introduction, conclusion string) scene {
	story := []beat{{do: "write.1", say: introduction}}
	for range 5 {
		story = append(story, beat{do: "write.1"})
	}

	return scene{
		ID:     id,
		Title:  title,
		Paper:  "§10.2.2",
		Thesis: true,
		Code:   []string{"leader.go:replicate", "leader.go:sendEntries"},
		voters: 3,
		leader: 1,
		delay:  3,
		config: raft.Config{
			ElectionTicksMin:    40,
			HeartbeatTicks:      18,
			MessageEntriesMax:   entriesPerMessage,
			InflightMessagesMax: window,
		},
		story: append(story, beat{
			when: committed(7),
			say:  "Six writes took {step} steps and {messages} messages with entries. " + conclusion,
		}),
	}
}

func stopAndWait() scene {
	return burst("stop-and-wait", "One at a time", 1, 1,
		"Six writes arrive, one per step. A round trip with its fsync takes seven steps. The leader sends one entry, "+
			"and waits for the acknowledgement before it sends the next.",
		"Each entry needed its own round trip, so the writes queued up at the leader.")
}

func batching() scene {
	return burst("batching", "Batching", 64, 1,
		"The same six writes. The leader still waits for each acknowledgement, but then sends all waiting entries in "+
			"one message.",
		"Batching needs fewer messages and fsyncs, but a write can wait a whole round trip before it is sent.")
}

func pipelining() scene {
	return burst("pipelining", "Pipelining", 64, 8,
		"The same six writes. Now the leader sends each entry at once, with up to eight messages in flight per follower.",
		"With pipelining, each write took one round trip. If the window fills up, entries wait and form batches again.")
}

func slowFollower() scene {
	return scene{
		ID:     "slow-follower",
		Title:  "A slow follower",
		Paper:  "§5.3",
		Code:   []string{"leader.go:maybeCommit", "leader.go:wantsEntries"},
		voters: 3,
		leader: 1,
		config: raft.Config{InflightMessagesMax: 2},
		story: []beat{
			{
				do: "slow.3 write.1",
				say: "The disk of node 3 becomes eight times slower, and five writes arrive. The " +
					"leader allows two unacknowledged messages per follower.",
			},
			{do: "write.1"}, {do: "write.1"}, {do: "write.1"}, {do: "write.1"},
			{
				when: committed(6),
				say: "The leader has committed all five with node 2. The window of node 3 is full, " +
					"so the leader holds further entries back instead of flooding it.",
			},
			{
				when: settled,
				say: "Node 3 has caught up in a batch. Clients never waited for it, but they would if " +
					"node 2 failed.",
			},
		},
	}
}

func crashedFollower() scene {
	return scene{
		ID:     "crashed-follower",
		Title:  "A crashed follower",
		Paper:  "§5.5",
		Code:   []string{"leader.go:handleAppendReply", "leader.go:sendEmptyAppend"},
		voters: 3,
		leader: 1,
		story: []beat{
			{
				do: "crash.3 write.1 write.1 write.1",
				say: "Node 3 crashes, and three writes arrive. The messages to " +
					"node 3 are lost.",
			},
			{
				when: settled,
				do:   "restart.3",
				say: "The other two have committed the writes. Node 3 restarts with the " +
					"term, vote and log from its disk.",
			},
			{
				when: flying(raft.MsgAppendReply, true),
				say: "Node 3 answered a heartbeat, so the leader asked whether " +
					"it has entry 4. It does not, and the rejection says where its log ends.",
			},
			{
				when: settled,
				say: "The leader has sent the missing entries again. Retrying is always safe, because " +
					"AppendEntries is idempotent.",
			},
		},
	}
}

func crashedLeader() scene {
	return scene{
		ID:     "crashed-leader",
		Title:  "A crashed leader",
		Paper:  "§5.3",
		Code:   []string{"election.go:electionTimedOut", "follower.go:storeEntries"},
		voters: 3,
		leader: 1,
		config: raft.Config{Seed: 1},
		story: []beat{
			{do: "write.1", say: "The leader replicates x=1 as usual."},
			{when: settled, do: "isolate.1 write.1 write.1", say: "It accepts two more writes, but its messages are lost."},
			{
				when: durable(1, 4, 1),
				do:   "crash.1 heal",
				say: "The leader crashes. Entries 3 and 4 are only on its " +
					"disk. Clients now see an outage, most of which is the wait for an election timer.",
			},
			{
				when: anyHas(raft.Leader),
				say: "Node {leader} wins term {term}. It has every committed entry, and puts " +
					"its no-op at index 3.",
			},
			{
				when: settled,
				do:   "restart.1",
				say: "Node 1 restarts. Its entry 3 has term 1, which conflicts with the " +
					"new leader's.",
			},
			{
				when: settled,
				say: "Node 1 has replaced its entries 3 and 4. They were never committed, so no client " +
					"was told that they succeeded. The committed x=1 survived.",
			},
		},
	}
}

func figure7() scene {
	return scene{
		ID:         "figure-7",
		Title:      "Log repair (Figure 7)",
		Paper:      "§5.3",
		Code:       []string{"follower.go:conflictHint", "leader.go:agreementHint", "follower.go:storeEntries"},
		voters:     7,
		HeldTimers: true,
		config:     paper(),
		disks: []disk{
			stored(7, 3, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6),
			stored(7, 3, 1, 1, 1, 4, 4, 5, 5, 6, 6),
			stored(7, 3, 1, 1, 1, 4),
			stored(7, 3, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6),
			stored(7, 3, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7),
			stored(7, 3, 1, 1, 1, 4, 4, 4, 4),
			stored(7, 3, 1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3),
		},
		story: []beat{
			{say: "These are the logs of Figure 7, after a series of crashes. Compared with node 1, nodes 2 and 3 " +
				"lack entries, nodes 4 and 5 have extra entries, and nodes 6 and 7 have both problems."},
			{do: "timeout.1"},
			{
				when: has(1, raft.Leader),
				say: "Node 1 wins term 8 without the votes of nodes 4 and 5. It assumes that " +
					"all logs match its own, and sends its no-op to follow entry 10 of term 6.",
			},
			{
				when: flying(raft.MsgAppendReply, true),
				say: "Nodes 4 and 5 have that entry, and replace what follows " +
					"it. The other four reject the message, with a hint of where the logs may agree.",
			},
			{
				when: durable(7, 11, 8),
				say: "The leader moved back to the last matching entry of each follower, " +
					"skipping whole terms, and sent everything after it.",
			},
			{
				when: settled,
				say: "All logs are identical. The leader never changed its own entries: a log is " +
					"repaired by the same consistency check that every AppendEntries makes.",
			},
		},
	}
}
