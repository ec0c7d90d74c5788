package raft

import (
	"math"

	"github.com/raftmark/raftmark/internal/invariant"
)

// handleAppend implements the AppendEntries receiver (Figure 2, §5.3).
func (c *Core) handleAppend(m Message) {
	c.lag.announced(m.Commit)

	// Reject the message if the log has no entry that matches prev (step 2). Committed entries are in every leader's
	// log (Leader Completeness, §5.4.3), so they need no consistency check.
	prev := m.Span.Prev
	if prev.Index >= c.commitIndex && (prev.Index > c.lastIndex() || c.tail.term(prev.Index) != prev.Term) {
		c.replyAfterSync(m, Message{
			Kind:   MsgAppendReply,
			Reject: true,
			Match:  prev.Index,
			Last:   c.conflictHint(prev),
			Seq:    m.Seq,
		})
		return
	}

	// Store the entries (steps 3 and 4), and advance the commit index (step 5).
	verified := c.storeEntries(m.Span, m.Commit)
	c.verified = max(c.verified, verified)
	if commit := min(m.Commit, verified); commit > c.commitIndex {
		c.setCommit(commit)
	}

	// The reply waits for the disk, so all entries up to verified are durable when it is sent.
	c.replyAfterSync(m, Message{Kind: MsgAppendReply, Match: verified, Seq: m.Seq})
}

// storeEntries removes conflicting entries and appends the new ones: "if an existing entry conflicts with a new one
// (same index but different terms), delete the existing entry and all that follow it" (Figure 2). A log that is merely
// longer is not truncated. It returns the index up to which the log is now known to match the leader's. commit is the
// leader's commit index.
func (c *Core) storeEntries(s Span, commit Index) Index {
	// Skip the committed entries.
	if s.LastIndex() <= c.commitIndex {
		return c.commitIndex
	}
	if s.Prev.Index < c.commitIndex {
		s = s.After(c.commitIndex)
	}

	// Skip the entries that the log already has, and truncate it at the first conflict.
	known := 0
	minimum := 0
	for known < len(s.Entries) {
		index := s.Prev.Index + Index(known) + 1
		if index > c.lastIndex() {
			break
		}
		if c.tail.term(index) != s.Entries[known].Term {
			c.truncate(index - 1)
			minimum = 1 // append at least one entry, so that the truncation reaches the disk
			break
		}
		known++
	}

	// Append the rest, as far as the limits allow.
	s = c.limitSpan(s.After(s.Prev.Index+Index(known)), minimum, commit)
	if len(s.Entries) > 0 {
		c.appendToLog(s)
	}
	return s.LastIndex()
}

// limitSpan shortens a span to fit the limits on uncommitted entries. The argument minimum is the number of entries
// to keep. The leader resends the rest. The limits apply only to uncommitted commands of the current term. The other
// entries are exempt:
//
//   - A leader that inherits a full log must replicate its no-op to commit that log (§5.4.2).
//   - Entries of older terms were already limited by their own leader.
//   - Entries that the leader has committed are committed here as soon as they are stored.
//
// A much higher hard limit applies to all entries, so that a faulty leader cannot exhaust this server's memory.
func (c *Core) limitSpan(s Span, minimum int, commit Index) Span {
	// Count the uncommitted entries before the span. There are none if the leader has committed into the span.
	entries := int(s.Prev.Index - c.commitIndex)
	bytes := c.uncommittedBytes
	if commit > s.Prev.Index {
		entries = 0
		bytes = 0
	}

	// Cut the span as soon as a limit is reached.
	entriesLimit, bytesLimit := c.uncommittedLimits()
	undurable := int(s.Prev.Index - c.disk.durable)
	undurableBytes := c.disk.bytes
	for i := range s.Entries {
		e := &s.Entries[i]
		full := undurable+i >= entriesLimit || undurableBytes >= bytesLimit
		undurableBytes += e.Size()

		if s.Prev.Index+Index(i) >= commit {
			full = full || entries >= entriesLimit || bytes >= bytesLimit
			if e.Term == c.currentTerm && e.Kind != EntryNoop {
				full = full || entries >= c.cfg.UncommittedEntriesMax || bytes >= c.cfg.UncommittedBytesMax
			}
			entries++
			bytes += e.Size()
		}

		if i >= minimum && full {
			return Span{Prev: s.Prev, Entries: s.Entries[:i:i]}
		}
	}

	return s
}

// uncommittedLimits returns the hard limits on uncommitted entries, and on entries that are not yet durable. The hard
// limits are a multiple of the configured limits, because earlier leaders may have had higher ones. They also allow for
// no-ops of terms that committed nothing, and for one oversized entry. A configured limit below the default is raised
// to the default here: if followers could not store a backlog left by earlier leaders, it could never be committed.
func (c *Core) uncommittedLimits() (entries, bytes int) {
	const factor, noops = 4, 256
	limit := func(maximum, more int) int { return min(maximum, (math.MaxInt-more)/factor)*factor + more }
	return limit(max(c.cfg.UncommittedEntriesMax, uncommittedEntriesDefault), noops),
		limit(max(c.cfg.UncommittedBytesMax, uncommittedBytesDefault), EntryDataBytesMax)
}

// truncate removes the entries above index from the end of the log.
func (c *Core) truncate(index Index) {
	invariant.Check2(c.role != Leader, "leader of term %d truncates its log to %d", c.currentTerm, index)
	invariant.Check2(index >= c.commitIndex, "truncate to %d below the commit index %d", index, c.commitIndex)

	c.uncommittedBytes -= c.tail.size(index, c.lastIndex())
	c.tail.truncate(index)
	c.disk.truncated(index)
	c.truncateConfigurations(index)
}

// conflictHint returns the last local entry that may match the leader's log, after the consistency check failed at
// prev. Neither the index nor the term of the result exceeds that of prev.
func (c *Core) conflictHint(prev EntryID) EntryID {
	index := min(prev.Index, c.lastIndex())
	for index > c.commitIndex && c.tail.term(index) > prev.Term {
		index--
	}
	return c.tail.id(index)
}

// handleHeartbeat adopts the leader's commit index, which never exceeds the index that this server acknowledged. The
// reply only confirms that this server is alive and follows the leader, so it does not wait for the disk. With leases,
// the reply waits until the term is durable: after a restart, the server must know that it may have granted a lease
// (thesis §6.4.1).
func (c *Core) handleHeartbeat(m Message) {
	if commit := min(m.Commit, c.lastIndex()); commit > c.commitIndex {
		c.setCommit(commit)
	}
	c.lag.announced(max(m.Match, m.Commit))
	c.lag.sample(c.lastApplied, c.ticks)

	answer := Message{Kind: MsgHeartbeatReply, Match: c.leadershipRequest(), Seq: m.Seq}
	if c.cfg.LeaseNanos == 0 || c.disk.term == c.currentTerm {
		c.send(m.From, answer)
	} else {
		c.replyAfterSync(m, answer)
	}
}
