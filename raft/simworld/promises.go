package simworld

import (
	"maps"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// preVotes holds the pre-votes granted to a server in its current attempt (thesis §9.6).
type preVotes struct {
	term raft.Term
	from []raft.NodeID
	won  map[raft.Term]bool // terms with a pre-vote quorum; never iterated, for determinism
	told raft.Term          // last term in which the server received TimeoutNow (thesis §3.10)
}

type ballot struct {
	voter raft.NodeID
	term  raft.Term
}

// Sends checks that the term, vote or entries that an outgoing message reports are already durable (Figure 2: "Updated
// on stable storage before responding to RPCs").
func (k *Checker) Sends(n *Node, m *raft.Message) {
	k.looks()
	hard := &n.Disk.Hard
	switch m.Kind {
	case raft.MsgVote:
		k.votesFor(n, m.Term, n.ID)
		k.campaigns(n, m)
		// The durable log may be ahead of m.Last, if the candidate received entries from the term's leader before its own
		// write completed.
		if hard.Term == m.Term && !n.Disk.Log.Last().UpToDate(m.Last) {
			k.promises("candidate %d campaigns with a log up to %v, but only %v is durable", n.ID, m.Last, n.Disk.Log.Last())
		}
	case raft.MsgVoteReply:
		if !m.Reject {
			k.votesFor(n, m.Term, m.To)
		}
	case raft.MsgAppendReply:
		// In a newer term, the follower may since have truncated these entries.
		if !m.Reject && (hard.Term < m.Term || (hard.Term == m.Term && n.Disk.Log.LastIndex() < m.Match)) {
			k.promises("server %d acknowledges up to %d in term %d; durable are %v and term %d",
				n.ID, m.Match, m.Term, n.Disk.Log.Last(), hard.Term)
		}
	case raft.MsgSnapshotReply:
		if m.Chunk.Done && hard.Term == m.Term && n.Disk.Log.LastIndex() < m.Match {
			k.promises("server %d has a snapshot up to %d; durable is %v", n.ID, m.Match, n.Disk.Log.Last())
		}
	case raft.MsgAppend:
		k.appendSent(n, m)
	default: // other messages do not depend on durable state
	}

	if (m.Kind == raft.MsgAppend || m.Kind == raft.MsgHeartbeat || m.Kind == raft.MsgSnapshot) && hard.Term < m.Term {
		k.promises("server %d leads term %d; durable is term %d", n.ID, m.Term, hard.Term)
	}
}

// promises reports a violation of RulePromises, unless EarlyVotes is set.
func (k *Checker) promises(format string, args ...any) {
	if !k.EarlyVotes {
		k.breach(RulePromises, format, args...)
	}
}

// votesFor checks that an outgoing vote is durable, and is the server's only vote in that term.
func (k *Checker) votesFor(n *Node, term raft.Term, candidate raft.NodeID) {
	key := ballot{n.ID, term}
	if other, was := k.votes[key]; was && other != candidate {
		k.breach(RuleVotes, "server %d votes for %d and for %d in term %d", n.ID, other, candidate, term)
	}
	k.votes[key] = candidate
	hard := &n.Disk.Hard
	if hard.Term < term || (hard.Term == term && hard.Vote != candidate) {
		k.promises("server %d votes for %d in term %d; durable are term %d and vote %d",
			n.ID, candidate, term, hard.Term, hard.Vote)
	}
}

// voted returns a server's vote in a term, if it was sent or is on its disk.
func (k *Checker) voted(id raft.NodeID, term raft.Term) raft.NodeID {
	if n := k.w.Node(id); n != nil && n.Disk.Hard.Term == term && n.Disk.Hard.Vote != raft.None {
		return n.Disk.Hard.Vote
	}
	return k.votes[ballot{id, term}]
}

// Forget discards the votes of a wiped server, so that a test can restart it with its old ID, which Raft forbids.
func (k *Checker) Forget(n *Node) {
	maps.DeleteFunc(k.votes, func(b ballot, _ raft.NodeID) bool { return b.voter == n.ID })
}

// receives records the pre-vote grants and TimeoutNow messages that a core receives.
func (k *Checker) receives(n *Node, m *raft.Message) {
	v := &n.preVotes
	switch m.Kind {
	case raft.MsgTimeoutNow:
		v.told = max(v.told, m.Term)

	case raft.MsgPreVoteReply:
		if m.Reject || m.Term < v.term {
			return
		}
		if m.Term > v.term {
			v.term = m.Term
			v.from = v.from[:0]
		}
		if !slices.Contains(v.from, m.From) {
			v.from = append(v.from, m.From)
		}
		wanted := func(id raft.NodeID) bool { return id == n.ID || slices.Contains(v.from, id) }
		if HasQuorum(n.Log.Configuration().Configuration, wanted) {
			v.won[m.Term] = true
		}

	default:
		return
	}
}

// WantedByLeader reports whether the server's current term was started by a leadership transfer to it.
func (n *Node) WantedByLeader() bool {
	return n.preVotes.told != 0 && n.preVotes.told+1 == n.Core.Term()
}

// campaigns checks that a candidate won a pre-vote for the new term, or was told to campaign by the leader.
func (k *Checker) campaigns(n *Node, m *raft.Message) {
	if n.Config.NoPreVote || m.Transfer {
		return
	}
	v := &n.preVotes
	configuration := n.Log.Configuration().Configuration
	alone := HasQuorum(configuration, func(id raft.NodeID) bool { return id == n.ID })
	if !v.won[m.Term] && v.told+1 != m.Term && !alone {
		k.breach(RuleTerms, "server %d campaigns for term %d, which of %v only %v wanted (for term %d)",
			n.ID, m.Term, configuration, v.from, v.term)
	}
}

// appendSent checks that an AppendEntries matches the sender's log and respects the size limits.
func (k *Checker) appendSent(n *Node, m *raft.Message) {
	size := 0
	cfg := &n.Config
	for i := range m.Span.Entries {
		size += m.Span.Entries[i].Size()
	}

	if count := len(m.Span.Entries); count > 1 && (count > cfg.MessageEntriesMax || size > cfg.MessageBytesMax) {
		k.breach(RuleBounded, "leader %d sends %d entries of %d bytes, at most %d and %d",
			n.ID, count, size, cfg.MessageEntriesMax, cfg.MessageBytesMax)
	}
	if !n.Leads() || n.Core.Term() != m.Term {
		return // the sender lost leadership after creating the message
	}
	if m.Span.Prev.Index >= n.Log.First.Index && (!n.Log.holds(m.Span.Prev) || !n.Log.holds(m.Span.Last())) {
		k.breach(RuleLogMatching, "leader %d sends %s, its log is (%v, %v]", n.ID, Describe(m), n.Log.First, n.Log.Last())
	}
}

// Followers checks a leader's replication progress against its followers' disks. It skips followers that have stored a
// newer term, because they may have truncated acknowledged entries.
func (k *Checker) Followers(n *Node) {
	if n.Seen.Role != raft.Leader || n.Seen.Term != n.Core.Term() {
		return
	}

	cfg := &n.Config
	for _, p := range n.Core.Status().Peers {
		if p.InflightMessages-cfg.InflightMessagesExtra > cfg.InflightMessagesMax {
			k.breach(RuleBounded, "leader %d has %d messages in flight to %d, at most %d",
				n.ID, p.InflightMessages, p.ID, cfg.InflightMessagesMax+cfg.InflightMessagesExtra)
		}
		if p.InflightMessages > 1 && p.InflightBytes > cfg.InflightBytesMax+max(cfg.MessageBytesMax, 1000) {
			k.breach(RuleBounded, "leader %d has %d bytes in flight to %d, at most %d and a message",
				n.ID, p.InflightBytes, p.ID, cfg.InflightBytesMax)
		}

		follower := k.w.Node(p.ID)
		if follower == nil || follower.Disk.Lost || follower.Disk.Recovering() {
			continue
		}

		d := &follower.Disk
		if p.Lost {
			k.breach(RuleMatch, "leader %d of term %d believes that %d lost what it had", n.ID, n.Core.Term(), p.ID)
		}
		if d.Hard.Term > n.Core.Term() || p.Match == 0 {
			continue
		}

		sum, reaches := n.Log.sum(p.Match)
		if p.Match < n.Log.First.Index {
			sum = k.sumAt(p.Match)
			reaches = true
		}
		if !reaches || !d.Log.has(p.Match, sum) {
			k.breach(RuleMatch, "leader %d of term %d believes that %d matches up to %d; durable there is %v",
				n.ID, n.Core.Term(), p.ID, p.Match, d.Log.Last())
		}
	}
}

// Bounded checks the limits on a core's memory.
func (k *Checker) Bounded(n *Node) {
	most := n.Config.TailEntriesMax + n.Config.UncommittedEntriesMax
	// Committed entries stay in memory until they are durable locally, and a new leader's no-op always fits. A snapshot
	// that the core has just restored is already durable in the store.
	durable := max(n.Disk.Log.LastIndex(), n.Core.FirstIndex())
	if held := int(n.Core.LastIndex()) - int(min(n.Core.CommitIndex(), durable)); held > most+slackEntries {
		k.breach(RuleBounded, "server %d has %d entries above %d, at most %d", n.ID, held, n.Core.CommitIndex(), most)
	}
}

// slackEntries is the allowance above the limits for no-ops and for entries of older terms, which their own leaders
// limited.
const slackEntries = 1 << 12

// Asked records a read request, before it is passed to the core.
func (k *Checker) Asked(n *Node, token uint64) { n.reads[token] = k.Committed() }

// Answered checks that a read is answered only once, with an index that covers all commits before the request (§8).
func (k *Checker) Answered(n *Node, r *raft.Read) {
	floor, asked := n.reads[r.Token]
	delete(n.reads, r.Token)
	if !asked {
		k.breach(RuleReadIndex, "server %d answers the read %#x, which is not pending", n.ID, r.Token)
	} else if r.Err == nil && r.Index < floor {
		k.breach(RuleReadIndex, "server %d reads at %d for the read %#x, when it was asked for %d was committed",
			n.ID, r.Index, r.Token, floor)
	}
}
