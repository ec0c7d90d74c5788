package simworld

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Rule names an invariant: its number and, where the paper has one, its name (Figure 3).
type Rule string

// The invariants. Each is checked where it can be broken, so that an event costs no more than what it changes.
const (
	RuleElectionSafety     Rule = "I1 Election Safety"
	RuleAppendOnly         Rule = "I2 Leader Append-Only"
	RuleLogMatching        Rule = "I3 Log Matching"
	RuleLeaderCompleteness Rule = "I4 Leader Completeness"
	RuleStateMachineSafety Rule = "I5 State Machine Safety"
	RuleOwnTerm            Rule = "I6 only current-term entries commit by counting (§5.4.2)"
	RuleDurableQuorum      Rule = "I7 commits are durable on a quorum"
	RuleAcknowledged       Rule = "I8 acknowledged writes survive"
	RuleVotes              Rule = "I9 terms never decrease, one vote per term"
	RulePromises           Rule = "I10 votes and acknowledgements are durable first"
	RuleOrder              Rule = "I11 first <= applied <= commit <= last"
	RuleSameState          Rule = "I12 entries apply once, in order, identically everywhere"
	RuleMatch              Rule = "I13 matchIndex is durable"
	RuleConfigurations     Rule = "I14 quorums of adjacent configurations intersect"
	RuleLinearizable       Rule = "I15 operations are linearizable"
	RuleOnce               Rule = "I16 exactly once"
	RuleReadIndex          Rule = "I17 reads see all earlier commits"
	RuleTerms              Rule = "I18 no new term without a pre-vote quorum"
	RuleLiveness           Rule = "I19 progress after all faults end"
	RuleBounded            Rule = "I20 bounded memory"
	RuleMembership         Rule = "I21 the stored configuration defines the voters"
	RuleClusterID          Rule = "I22 a cluster keeps its id"
)

// What a run ends with beside the invariants.
const (
	RuleCore       Rule = "the core's contract"
	RuleDriver     Rule = "the driver's contract"
	RuleMachine    Rule = "the state machine works"
	RuleWellFormed Rule = "messages are well-formed"
	RuleUnchanged  Rule = "messages never change"
)

// Violation is a broken invariant.
type Violation struct {
	Rule string
	What string
}

// Error implements error.
func (v *Violation) Error() string { return v.Rule + ": " + v.What }

// Checker watches all servers. Its memory outlives them.
type Checker struct {
	// Violation is the first one; nil: none.
	Violation *Violation
	// Off lets the checker say nothing, to show that something else notices.
	Off bool
	// EarlyVotes says that requests for votes leave before the candidate's own vote is durable, on purpose: promises are
	// not looked at.
	EarlyVotes bool
	// Checked is how often anything was looked at.
	Checked uint64
	// Configured, when not nil, takes each configuration that is committed, and the one before.
	Configured func(before, now raft.ConfigurationAt)

	w         *World
	leaders   map[raft.Term]raft.NodeID
	sums      map[raft.EntryID]uint64 // of every log that holds the entry
	committed []commitment
	votes     map[ballot]raft.NodeID
	states    map[raft.Index]string // hashes of the state machine
	// configurations are the committed ones, in order; the first is the one that the cluster began with.
	configurations []raft.ConfigurationAt
}

// Observed is what the checker last saw of a core.
type Observed struct {
	Role   raft.Role
	Term   raft.Term
	Commit raft.Index
	Last   raft.Index
}

func newChecker(w *World, bootstrap raft.Configuration) Checker {
	return Checker{
		w: w, leaders: map[raft.Term]raft.NodeID{}, sums: map[raft.EntryID]uint64{}, votes: map[ballot]raft.NodeID{},
		states: map[raft.Index]string{}, configurations: []raft.ConfigurationAt{{Configuration: bootstrap}},
	}
}

// Breach keeps the first broken invariant.
func (k *Checker) Breach(r Rule, format string, args ...any) {
	if k.Violation == nil {
		k.Violation = &Violation{Rule: string(r), What: fmt.Sprintf(format, args...)}
		k.w.Tracef("VIOLATION %v", k.Violation)
	}
}

// breach is Breach of what the checker itself looks at.
func (k *Checker) breach(r Rule, format string, args ...any) {
	if !k.Off {
		k.Breach(r, format, args...)
	}
}

func (k *Checker) looks() {
	if !k.Off {
		k.Checked++
	}
}

// Observed returns what is to be seen of a core that is up.
func (n *Node) Observed() Observed {
	return Observed{Role: n.Core.Role(), Term: n.Core.Term(), Commit: n.Core.CommitIndex(), Last: n.Core.LastIndex()}
}

// Observe looks at a core whose debts were taken.
func (k *Checker) Observe(n *Node) {
	k.looks()
	now, seen := n.Observed(), &n.Seen
	if now.Term < seen.Term {
		k.breach(RuleVotes, "server %d from term %d back to %d", n.ID, seen.Term, now.Term)
	}
	if now.Commit < seen.Commit || now.Commit > now.Last {
		k.breach(RuleOrder, "server %d: commit index from %d to %d, last %d", n.ID, seen.Commit, now.Commit, now.Last)
	}
	if now.Last != n.Log.LastIndex() || n.Core.FirstIndex() != n.Log.First.Index {
		k.breach(RuleOrder, "server %d says that its log is (%d, %d], it handed over (%v, %v]",
			n.ID, n.Core.FirstIndex(), now.Last, n.Log.First, n.Log.Last())
		return
	}
	k.uses(n)
	led := now.Role == raft.Leader && seen.Role == raft.Leader && seen.Term == now.Term
	if led && now.Last < seen.Last {
		k.breach(RuleAppendOnly, "leader %d of term %d shortens its log from %d to %d", n.ID, now.Term, seen.Last, now.Last)
	}
	if now.Role == raft.Leader && !led {
		k.elected(n, now.Term)
	}
	if now.Commit > seen.Commit {
		k.commits(n, now)
	}
	n.Seen = now
}
