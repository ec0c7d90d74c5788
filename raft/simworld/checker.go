package simworld

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Rule names an invariant: its number in docs/contributing/testing.md and its name, which is taken from Figure 3 of the
// Raft paper if the invariant appears there.
type Rule string

// The invariants. Each is checked only at events that can violate it, so the cost of checking an event is proportional
// to the state that the event changes.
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
	RulePause              Rule = "I23 a leader that was replaced during a pause accepts no command"
)

// Other reasons for a run to fail.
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

// Checker checks the invariants across all servers. Its state survives their crashes.
type Checker struct {
	// Violation is the first violation, or nil.
	Violation *Violation
	// Off disables the checker, to show that another check detects a bug.
	Off bool
	// EarlyVotes disables RulePromises, for experiments that deliberately send vote requests before the candidate's own
	// vote is durable.
	EarlyVotes bool
	// Checked counts the checks performed.
	Checked uint64
	// Configured, if not nil, is called with each newly committed configuration and its predecessor.
	Configured func(before, now raft.ConfigurationAt)

	w         *World
	leaders   map[raft.Term]raft.NodeID
	sums      map[raft.EntryID]uint64 // log prefix hash at each known entry
	committed []commitment
	votes     map[ballot]raft.NodeID
	states    map[raft.Index]string // state machine hash at each compared index
	// configurations holds the committed configurations in order, starting with the initial one.
	configurations []raft.ConfigurationAt
}

// Observed is the part of a core's state that the checker tracks.
type Observed struct {
	Role   raft.Role
	Term   raft.Term
	Commit raft.Index
	Last   raft.Index
}

func newChecker(w *World, bootstrap raft.Configuration) Checker {
	return Checker{
		w:              w,
		leaders:        map[raft.Term]raft.NodeID{},
		sums:           map[raft.EntryID]uint64{},
		votes:          map[ballot]raft.NodeID{},
		states:         map[raft.Index]string{},
		configurations: []raft.ConfigurationAt{{Configuration: bootstrap}},
	}
}

// Breach records a violation. Only the first violation is kept.
func (k *Checker) Breach(r Rule, format string, args ...any) {
	if k.Violation == nil {
		k.Violation = &Violation{Rule: string(r), What: fmt.Sprintf(format, args...)}
		k.w.Tracef("VIOLATION %v", k.Violation)
	}
}

// breach is like Breach, but does nothing if the checker is off.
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

// Observed returns the current state of a running core.
func (n *Node) Observed() Observed {
	return Observed{Role: n.Core.Role(), Term: n.Core.Term(), Commit: n.Core.CommitIndex(), Last: n.Core.LastIndex()}
}

// Observe checks a server's Raft core after all its pending raft.Ready work was processed.
func (k *Checker) Observe(n *Node) {
	k.looks()
	now := n.Observed()
	seen := &n.Seen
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
