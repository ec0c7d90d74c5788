package simworld

import (
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// Configuration returns the latest configuration that any server has committed.
func (k *Checker) Configuration() raft.ConfigurationAt {
	return k.configurations[len(k.configurations)-1]
}

// configures checks a newly appended configuration. A leader may append a configuration only after it has committed
// both an entry of its term and the previous configuration. The quorums of the two configurations must intersect (§6,
// thesis §4.1).
func (k *Checker) configures(n *Node, index raft.Index) {
	term := n.Core.Term()
	commit := n.Core.CommitIndex()
	if !n.Leads() || n.Log.ID(index).Term != term {
		return
	}

	now, before := n.Log.ConfigurationAt(index).Configuration, n.Log.ConfigurationAt(index-1)
	if before.Index > commit {
		k.breach(RuleConfigurations, "leader %d puts %v at %d while %v at %d is not committed",
			n.ID, now, index, before.Configuration, before.Index)
	}
	if !n.Log.Reaches(commit) || n.Log.ID(commit).Term != term {
		k.breach(RuleConfigurations, "leader %d puts %v at %d before an entry of its term %d is committed",
			n.ID, now, index, term)
	}
	if !adjacent(before.Configuration, now) {
		k.breach(RuleConfigurations, "leader %d puts %v at %d after %v: their quorums need not intersect",
			n.ID, now, index, before.Configuration)
	}

	for _, m := range now.Members {
		if _, was := before.Configuration.Member(m.ID); !was && m.ID <= before.Configuration.LastID {
			k.breach(RuleConfigurations, "leader %d gives the name %d a second time: %v after %v",
				n.ID, m.ID, now, before.Configuration)
		}
	}
}

// adjacent reports whether all quorums of a and b intersect, judging by their structure. Two simple configurations may
// differ in one voter. One half of a joint configuration must equal the voters of the adjacent simple one.
func adjacent(a, b raft.Configuration) bool {
	outgoing := func(m *raft.Member) bool { return m.Outgoing }
	voter := func(m *raft.Member) bool { return m.Voter }
	switch {
	case a.Joint() && b.Joint():
		return false
	case b.Joint():
		return difference(IDs(a, voter), IDs(b, outgoing)) == 0
	case a.Joint():
		return difference(IDs(a, voter), IDs(b, voter)) == 0
	default:
		return difference(IDs(a, voter), IDs(b, voter)) <= 1
	}
}

// IDs returns the IDs of the members that match the predicate, in order.
func IDs(c raft.Configuration, is func(*raft.Member) bool) []raft.NodeID {
	var ids []raft.NodeID
	for i := range c.Members {
		if is(&c.Members[i]) {
			ids = append(ids, c.Members[i].ID)
		}
	}
	return ids
}

// difference returns the size of the symmetric difference of a and b.
func difference(a, b []raft.NodeID) int {
	both := 0
	for _, id := range a {
		if slices.Contains(b, id) {
			both++
		}
	}
	return len(a) + len(b) - 2*both
}

// starts checks that a newly started server takes its voters from its log, regardless of its settings.
func (k *Checker) starts(n *Node) {
	k.looks()
	first := n.Log.Configurations[0]
	began := k.configurations[0].Configuration
	if _, is := began.Member(n.ID); is && !n.Disk.Lost && first.Index == 0 && !first.Configuration.Equal(began) {
		k.breach(RuleMembership, "server %d remembers that the cluster began with %v, it did with %v",
			n.ID, first.Configuration, began)
	}
	k.uses(n)
}

// uses checks that a server uses the latest configuration in its log (§6).
func (k *Checker) uses(n *Node) {
	want := n.Log.Configuration()
	if got, index := n.Core.Configuration(); index != want.Index || !got.Equal(want.Configuration) {
		k.breach(RuleMembership, "server %d uses %v of %d; its log says %v of %d",
			n.ID, got, index, want.Configuration, want.Index)
	}
}

// configured records a newly committed configuration, and checks that the cluster ID never changes once set.
func (k *Checker) configured(at raft.ConfigurationAt) {
	before := k.Configuration()
	if old := before.Configuration.ClusterID; old != 0 && at.Configuration.ClusterID != old {
		k.breach(RuleClusterID, "cluster %016x is %016x from %d on", old, at.Configuration.ClusterID, at.Index)
	}
	k.configurations = append(k.configurations, at)
	if k.Configured != nil {
		k.Configured(before, at)
	}
}

// committedSum checks that a snapshot's last entry is committed, and returns the log's prefix hash up to it.
func (k *Checker) committedSum(n *Node, last raft.EntryID) (uint64, bool) {
	if last.Index == 0 || last.Index > k.Committed() || k.committed[last.Index-1].entry != last.Term {
		k.breach(RuleStateMachineSafety, "server %d has a snapshot of %v, which is not committed", n.ID, last)
		return 0, false
	}
	return k.sumAt(last.Index), true
}

// checkSnapshot checks a snapshot's metadata: its last entry must be committed, and its configuration must be the one
// in effect at that entry. It returns the prefix hash of the log that the snapshot covers.
func (k *Checker) checkSnapshot(n *Node, s raft.Snapshot) uint64 {
	sum, known := k.committedSum(n, s.Last)
	want := asOf(k.configurations, s.Last.Index)
	if known && (s.ConfigurationIndex != want.Index || !s.Configuration.Equal(want.Configuration)) {
		k.breach(RuleConfigurations, "server %d has a snapshot of %v with configuration %v of %d, want %v of %d",
			n.ID, s.Last, s.Configuration, s.ConfigurationIndex, want.Configuration, want.Index)
	}
	return sum
}

// installs checks a snapshot that is about to replace a server's log, and returns its prefix hash. The snapshot must
// contain entries that the server lacks, and must not replace a log that matches it (Figure 13).
func (k *Checker) installs(n *Node, s raft.Snapshot) uint64 {
	sum := k.checkSnapshot(n, s)
	if s.Last.Index <= n.Seen.Commit {
		k.breach(RuleOrder, "server %d installs a snapshot of %v, committed are %d", n.ID, s.Last, n.Seen.Commit)
	}
	if own, reaches := n.Log.sum(s.Last.Index); reaches && own == sum {
		k.breach(RuleMatch, "server %d installs a snapshot of %v, which its log has", n.ID, s.Last)
	}
	if got := n.Store.Received; got == nil || got.Name.Last != s.Last || !got.Name.Configuration.Equal(s.Configuration) {
		k.breach(RuleCore, "server %d installs a snapshot of %v, which was not received", n.ID, s.Last)
	}
	return sum
}

// compacts checks that a server compacts only entries that its state machine holds durably.
func (k *Checker) compacts(n *Node, s raft.Snapshot) {
	k.checkSnapshot(n, s)
	if s.Last.Index > n.Durable.Index || !n.Log.holds(s.Last) {
		k.breach(RuleOrder, "server %d compacts up to %v, durable in the machine is %d", n.ID, s.Last, n.Durable.Index)
	}
}
