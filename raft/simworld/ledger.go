package simworld

import "slices"

import "github.com/raftmark/raftmark/raft"

// This file holds the checker's global view of all logs: the entry at each position, and the committed prefix.

// commitment is a committed entry and the prefix hash of the log up to it.
type commitment struct {
	sum   uint64
	term  raft.Term // term in which the entry was first committed
	entry raft.Term // the entry's own term
}

// Given adds a server's initial disk contents (its vote, entries and commit index) to the checker's history.
func (k *Checker) Given(n *Node) {
	hard := &n.Disk.Hard
	log := &n.Disk.Log
	if hard.Vote != raft.None {
		k.votes[ballot{n.ID, hard.Term}] = hard.Vote
	}
	for i := range log.Entries {
		k.holds(n, log, raft.Index(i)+1)
	}
	k.commit(log, hard.Commit, hard.Term)
}

// Committed returns the highest commit index that any server has reached.
func (k *Checker) Committed() raft.Index { return raft.Index(len(k.committed)) }

// sumAt returns the prefix hash of the committed log up to index, or 0 if index is not committed.
func (k *Checker) sumAt(index raft.Index) uint64 {
	if index == 0 || index > k.Committed() {
		return 0
	}
	return k.committed[index-1].sum
}

// appends checks and records the entries that a core appends.
func (k *Checker) appends(n *Node, spans []raft.Span) {
	for _, s := range spans {
		if n.Leads() && s.Prev.Index != n.Log.LastIndex() {
			k.breach(RuleAppendOnly, "leader %d of term %d writes after %v, its log ends at %v",
				n.ID, n.Core.Term(), s.Prev, n.Log.Last())
		}
		if s.Prev.Index < n.Seen.Commit && s.Prev.Index < n.Log.LastIndex() {
			k.breach(RuleStateMachineSafety, "server %d removes entries after %v, committed are %d", n.ID, s.Prev, n.Seen.Commit)
		}
		if err := n.Log.Store(s); err != nil {
			k.breach(RuleLogMatching, "server %d: %v", n.ID, err)
			return
		}

		for i := range s.Entries {
			index := s.Prev.Index + raft.Index(i) + 1
			k.holds(n, &n.Log, index)
			if s.Entries[i].Kind == raft.EntryConfig {
				k.configures(n, index)
			}
		}
	}
}

// holds checks Log Matching for one entry: logs that contain the same EntryID are identical up to it.
func (k *Checker) holds(n *Node, log *Log, index raft.Index) {
	id := log.ID(index)
	sum, _ := log.sum(index)
	if known, was := k.sums[id]; !was {
		k.sums[id] = sum
	} else if known != sum {
		k.breach(RuleLogMatching, "server %d and another both hold %v, with different logs before or at it", n.ID, id)
	}
}

// elected checks Election Safety and Leader Completeness for a new leader.
func (k *Checker) elected(n *Node, term raft.Term) {
	if other, was := k.leaders[term]; was && other != n.ID {
		k.breach(RuleElectionSafety, "term %d has the leaders %d and %d", term, other, n.ID)
	}

	k.leaders[term] = n.ID
	configuration := n.Log.Configuration().Configuration
	if !k.mayLead(n) || !HasQuorum(configuration, func(id raft.NodeID) bool { return k.voted(id, term) == n.ID }) {
		k.breach(RuleElectionSafety, "server %d leads term %d without the votes of a quorum of %v", n.ID, term, configuration)
	}

	index := k.Committed()
	for index > 0 && k.committed[index-1].term >= term {
		index--
	}

	if index > 0 && !n.Log.has(index, k.sumAt(index)) {
		k.breach(RuleLeaderCompleteness, "leader %d of term %d lacks entries up to %d, which were committed in term %d",
			n.ID, term, index, k.committed[index-1].term)
	}
}

// mayLead reports whether a server is a voter in its latest configuration, or in an earlier one whose successor is not
// committed (thesis §4.2.2).
func (k *Checker) mayLead(n *Node) bool {
	list := n.Log.Configurations
	for _, l := range slices.Backward(list) {
		if l.Configuration.IsVoter(n.ID) {
			return true
		}
		if l.Index <= n.Core.CommitIndex() {
			return false
		}
	}
	return false
}

// commits checks a server's new commit index. Committed entries must never change, and must be durable on a quorum when
// the first server commits them.
func (k *Checker) commits(n *Node, now Observed) {
	sum, reaches := n.Log.sum(now.Commit)
	if !reaches {
		k.breach(RuleOrder, "server %d commits %d, its log is (%v, %v]", n.ID, now.Commit, n.Log.First, n.Log.Last())
		return
	}

	id := n.Log.ID(now.Commit)
	old := k.Committed()
	if now.Commit <= old {
		if sum != k.sumAt(now.Commit) {
			k.breach(RuleStateMachineSafety, "server %d commits %v, which differs from what was committed before", n.ID, id)
		}
		return
	}
	if now.Role == raft.Leader && id.Term != now.Term {
		k.breach(RuleOwnTerm, "leader %d of term %d commits %v", n.ID, now.Term, id)
	}
	if !n.Log.has(old, k.sumAt(old)) {
		k.breach(RuleStateMachineSafety, "server %d commits %v over other committed entries", n.ID, id)
	}

	k.quorumHolds(n, id, sum)
	k.laterLeadersHold(id, sum, now.Term)
	k.commit(&n.Log, now.Commit, now.Term)
}

// commit records that a log is committed up to upto.
func (k *Checker) commit(log *Log, upto raft.Index, term raft.Term) {
	for index := k.Committed() + 1; index <= upto; index++ {
		sum, _ := log.sum(index)
		k.committed = append(k.committed, commitment{sum: sum, term: term, entry: log.ID(index).Term})
		if log.entry(index).Kind == raft.EntryConfig {
			k.configured(log.ConfigurationAt(index))
		}
	}
}

// quorumHolds checks that a newly committed entry is durable on a quorum of the configuration that was in effect before
// the commit. If one raft.Ready covers several calls to the core (Node.Merged), a later configuration is also accepted.
func (k *Checker) quorumHolds(n *Node, id raft.EntryID, sum uint64) {
	holds := func(member raft.NodeID) bool {
		other := k.w.Node(member)
		return other != nil && other.Disk.hasOrHad(id.Index, sum)
	}
	before := n.Log.ConfigurationAt(n.Seen.Last)
	for _, at := range n.Log.Configurations {
		if (at.Index == before.Index || (n.Merged && at.Index > before.Index)) && HasQuorum(at.Configuration, holds) {
			return
		}
	}
	k.breach(RuleDurableQuorum, "server %d commits %v, which is not durable on a quorum of %v",
		n.ID, id, before.Configuration)
}

// laterLeadersHold checks that a newly committed entry is in the log of every leader of a later term.
func (k *Checker) laterLeadersHold(id raft.EntryID, sum uint64, term raft.Term) {
	for _, other := range k.w.Nodes {
		if other.Leads() && other.Seen.Role == raft.Leader && other.Core.Term() > term && !other.Log.has(id.Index, sum) {
			k.breach(RuleLeaderCompleteness, "leader %d of term %d lacks %v, committed in term %d",
				other.ID, other.Core.Term(), id, term)
		}
	}
}

// HasQuorum reports whether the given predicate is true for a majority of the voters and, if c is joint, for a majority
// of the outgoing voters (§6). It does not use package quorum, so that it can detect bugs there.
func HasQuorum(c raft.Configuration, has func(raft.NodeID) bool) bool {
	var voters, yes, outgoing, old int
	for i := range c.Members {
		m := &c.Members[i]
		if m.Voter {
			voters++
			if has(m.ID) {
				yes++
			}
		}
		if m.Outgoing {
			outgoing++
			if has(m.ID) {
				old++
			}
		}
	}

	return 2*yes > voters && (outgoing == 0 || 2*old > outgoing)
}

// persisted checks a disk after a write became durable.
func (k *Checker) persisted(n *Node) {
	k.looks()
	if n.Disk.Hard.Commit > n.Disk.Log.LastIndex() {
		k.breach(RuleOrder, "server %d has commit index %d on its disk, the log ends at %v",
			n.ID, n.Disk.Hard.Commit, n.Disk.Log.Last())
	}
}

// applies checks the entries passed to a state machine, and reports whether they may be applied.
func (k *Checker) applies(n *Node, span raft.Span, upto raft.Index) bool {
	if span.Prev.Index != n.Applied || span.LastIndex() != upto {
		k.breach(RuleSameState, "server %d applied up to %d and is given (%d, %d] up to %d",
			n.ID, n.Applied, span.Prev.Index, span.LastIndex(), upto)
		return false
	}

	// The log on disk may lag behind the applied entries, but must not conflict with them: the driver compares only
	// indexes before it makes the state durable.
	durable := min(upto, n.Disk.Log.LastIndex())
	if upto > n.Core.CommitIndex() || (durable < upto && !n.Config.ApplyUnsynced) {
		k.breach(RuleOrder, "server %d applies up to %d, committed is %d, durable is %d",
			n.ID, upto, n.Core.CommitIndex(), n.Disk.Log.LastIndex())
		return false
	}

	for i := range span.Entries {
		index := span.Prev.Index + raft.Index(i) + 1
		if index > k.Committed() || sumEntry(k.sumAt(index-1), &span.Entries[i]) != k.sumAt(index) {
			k.breach(RuleStateMachineSafety, "server %d applies another entry at %d than was committed there", n.ID, index)
			return false
		}
	}

	if !n.Disk.Log.has(durable, k.sumAt(durable)) {
		k.breach(RuleOrder, "server %d applies up to %d, but its disk has other entries up to %d", n.ID, upto, durable)
		return false
	}
	return true
}

// SameState compares a server's state with that of other servers at the same applied index.
func (k *Checker) SameState(n *Node) {
	index, state, err := n.Machine.Hash()
	if err != nil || index != n.Applied {
		k.Breach(RuleMachine, "server %d applied up to %d, its machine is at %d: %v", n.ID, n.Applied, index, err)
		return
	}
	if other, was := k.states[n.Applied]; was && other != state {
		k.breach(RuleSameState, "server %d has another state at %d than another server", n.ID, n.Applied)
	}
	k.states[n.Applied] = state
}

// Acknowledges checks that an entry acknowledged to a client is committed.
func (k *Checker) Acknowledges(n *Node, index raft.Index) {
	if index > k.Committed() || !n.Log.has(index, k.sumAt(index)) {
		k.breach(RuleAcknowledged, "server %d acknowledges %d, which is not committed", n.ID, index)
	}
}
