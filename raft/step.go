package raft

import "fmt"

// Step processes a message from another server. It returns an error, and leaves the core unchanged, if no correct
// member of this cluster could have sent the message.
func (c *Core) Step(m Message) error {
	if err := c.validateMessage(m); err != nil {
		c.dropped++
		return err
	}

	c.clearSuspicion(m.From)

	// Accept no more work for the disk while its backlog is full.
	if c.diskIsFull() && c.needsDisk(m) {
		if m.Term > c.currentTerm && isFromLeader(m) {
			c.StepDown() // there is another leader; stepping down needs no write
		}
		return nil // drop the message; Raft tolerates message loss
	}

	// Compare the terms first, whatever the kind of message (Figure 2, rules for all servers).
	switch {
	case m.Term > c.currentTerm:
		if !c.handleNewerTerm(m) {
			c.checkInvariants()
			return nil
		}
	case m.Term < c.currentTerm:
		c.answerOlderTerm(m)
		c.checkInvariants()
		return nil
	}

	// The message now belongs to the current term, or to a pre-vote for a later one.
	c.dispatch(m)
	c.checkInvariants()
	return nil
}

// validateMessage rejects messages that are malformed or not from a member.
func (c *Core) validateMessage(m Message) error {
	switch {
	case m.To != c.cfg.ID:
		return fmt.Errorf("message for %d delivered to %d", m.To, c.cfg.ID)
	case m.Kind < MsgPreVote || m.Kind > MsgRecover:
		return fmt.Errorf("message of kind %v", m.Kind)
	case m.Term == 0 || m.Term > termMax:
		return fmt.Errorf("%v with term %d; want 1 to %d", m.Kind, m.Term, termMax)
	case m.Kind == MsgSnapshotReply && m.Chunk == nil:
		return fmt.Errorf("%v without a chunk", m.Kind)
	}

	if err := c.validateSender(m); err != nil {
		return err
	}

	switch m.Kind {
	case MsgAppend, MsgHeartbeat, MsgSnapshot, MsgTimeoutNow:
		return c.validateLeader(m)
	default:
		return nil
	}
}

// validateSender rejects messages from servers that cannot be members. It accepts requests from unknown servers,
// because this server's configuration may be out of date and the sender may need its reply (thesis §4.1). A server
// known to be removed is ignored, unless it is a leader that is replicating its own removal (thesis §4.2.3).
func (c *Core) validateSender(m Message) error {
	known := c.peer(m.From) != nil
	fromLeader := m.From == c.leader && m.Term == c.currentTerm
	switch m.Kind {
	case MsgPreVote, MsgVote, MsgAppend, MsgHeartbeat, MsgSnapshot, MsgTimeoutNow:
		known = known || fromLeader || !c.committedConfiguration().Removed(m.From)
	default: // replies and read requests
		known = known || (fromLeader && m.Kind == MsgReadIndexReply)
	}

	if !known || m.From == c.cfg.ID || m.From == None {
		return fmt.Errorf("%v from %d, which is not a peer in %v", m.Kind, m.From, c.configuration())
	}
	return nil
}

// validateLeader rejects messages from a leader that contradict this server's state.
func (c *Core) validateLeader(m Message) error {
	if m.Term == c.currentTerm && (c.role == Leader || (c.leader != None && c.leader != m.From)) {
		return fmt.Errorf("%v from %d in term %d, whose leader is %d", m.Kind, m.From, m.Term, c.leader)
	}

	switch m.Kind {
	case MsgAppend:
		return c.validateSpan(m)
	case MsgSnapshot:
		return validateChunk(m)
	default:
		return nil
	}
}

// validateChunk rejects a snapshot chunk whose metadata is missing or inconsistent.
func validateChunk(m Message) error {
	if m.Chunk == nil {
		return fmt.Errorf("%v without a chunk", m.Kind)
	}

	s := &m.Chunk.Snapshot
	switch {
	case s.Last.Index == 0 || s.Last.Index > indexMax || s.Last.Term == 0 || s.Last.Term > m.Term ||
		s.ConfigurationIndex > s.Last.Index:
		return fmt.Errorf("%v of term %d with a snapshot up to %v and its configuration from %d",
			m.Kind, m.Term, s.Last, s.ConfigurationIndex)
	case m.Chunk.Offset+uint64(len(m.Chunk.Data)) < m.Chunk.Offset:
		return fmt.Errorf("%v with %d bytes at %d overflows", m.Kind, len(m.Chunk.Data), m.Chunk.Offset)
	case s.Configuration.IsZero():
		return fmt.Errorf("%v without a configuration", m.Kind)
	}

	return s.Configuration.Validate()
}

// termMax is the highest term accepted. It is far above any real term, and low enough that increments cannot overflow.
const termMax Term = 1 << 62

// indexMax is the highest index accepted. Like termMax, it prevents overflow.
const indexMax Index = 1 << 62

// validateSpan checks that the terms in a span never decrease or exceed the sender's (Log Matching, §5.3). Where
// possible, it also checks that the span matches the committed entries (Leader Completeness, §5.4.3).
func (c *Core) validateSpan(m Message) error {
	if m.Span.Prev.Index > indexMax {
		return fmt.Errorf("%v after %v; want an index up to %d", m.Kind, m.Span.Prev, indexMax)
	}

	// Check each entry's term, and decode the configurations.
	term := m.Span.Prev.Term
	for i := range m.Span.Entries {
		if m.Span.Entries[i].Term < term || m.Span.Entries[i].Term == 0 {
			return fmt.Errorf("%v with term %d after term %d", m.Kind, m.Span.Entries[i].Term, term)
		}
		term = m.Span.Entries[i].Term

		if m.Span.Entries[i].Kind == EntryConfig {
			next, err := DecodeConfiguration(m.Span.Entries[i].Data)
			if err == nil && next.IsZero() {
				err = fmt.Errorf("%w: without members", ErrConfigurationEncoding)
			}
			if err != nil {
				return fmt.Errorf("%v with entry %d: %w", m.Kind, m.Span.Prev.Index+Index(i)+1, err)
			}
		}
	}
	if term > m.Term {
		return fmt.Errorf("%v of term %d with an entry of term %d", m.Kind, m.Term, term)
	}

	// If the span covers the commit index, it must have the committed entry there.
	if s := m.Span; m.Term >= c.currentTerm && s.Prev.Index < c.commitIndex && c.commitIndex <= s.LastIndex() {
		if got, want := s.After(c.commitIndex).Prev, c.tail.id(c.commitIndex); got != want {
			return fmt.Errorf("%v with %v where %v is committed", m.Kind, got, want)
		}
	}

	return nil
}

// handleNewerTerm applies "if RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
// follower" (Figure 2), with exceptions for pre-vote and leader stickiness. It reports whether to process m further.
//
// A server with a live leader ignores newer terms from unknown servers, which could disrupt the cluster (thesis
// §4.2.3). If the sender is a newly added member, this server will soon either receive the new configuration or time
// out on its leader.
func (c *Core) handleNewerTerm(m Message) bool {
	if m.Kind != MsgPreVote && c.hasRecentLeader() && c.peer(m.From) == nil {
		return false
	}

	switch m.Kind {
	case MsgPreVote:
		return true // a pre-vote changes no term
	case MsgPreVoteReply:
		if m.Reject {
			c.adoptTerm(m.Term)
			return false
		}
		return true // granted: the reply carries the requested term
	case MsgVote:
		if c.hasRecentLeader() && !m.Transfer {
			// Leader stickiness (thesis §4.2.3): a server with a live leader neither votes nor adopts the new term.
			return false
		}
		c.becomeFollower(m.Term, None)
	case MsgAppend, MsgHeartbeat, MsgSnapshot:
		c.becomeFollower(m.Term, m.From)
	default:
		c.adoptTerm(m.Term)
		return false // an unsolicited reply, or a request that this server cannot serve
	}

	return true
}

// adoptTerm moves to a newer term seen in a message from a non-leader. A follower with a live leader keeps its term, as
// leader stickiness requires (thesis §4.2.3). That is harmless: a follower expects no reply, and a leader of the newer
// term will contact it.
func (c *Core) adoptTerm(term Term) {
	if c.role == Follower && c.hasRecentLeader() {
		return
	}

	deposed := c.role == Leader && !c.transfer.active()
	c.becomeFollower(term, None)
	if deposed && c.cfg.DisconnectHints {
		c.deposed()
	}
}

// answerOlderTerm rejects a request from an older term. The reply carries the current term, so that the sender steps
// down (Figure 2). This also lets a server whose term is ahead of the leader's rejoin the cluster, by forcing an
// election.
func (c *Core) answerOlderTerm(m Message) {
	switch m.Kind {
	case MsgPreVote:
		c.replyAfterSync(m, Message{Kind: MsgPreVoteReply, Reject: true})
	case MsgVote:
		c.replyAfterSync(m, Message{Kind: MsgVoteReply, Reject: true})
	case MsgAppend, MsgHeartbeat, MsgSnapshot:
		// Omit Seq: it belongs to another term, and this term's leader has its own sequence.
		c.replyAfterSync(m, Message{Kind: MsgAppendReply, Reject: true})
	default: // needs no reply
	}
}

// diskIsFull reports whether the backlog of writes, or of messages waiting for them, has reached its limit. Without
// this limit, the backlog would grow for as long as a disk stall lasts.
func (c *Core) diskIsFull() bool {
	maximum := max(c.cfg.UncommittedEntriesMax, diskWaitingMin)
	return len(c.disk.pending) >= maximum || c.disk.sends >= maximum
}

// isFromLeader reports whether m comes from a leader or from the target of a leadership transfer.
func isFromLeader(m Message) bool {
	switch m.Kind {
	case MsgAppend, MsgHeartbeat, MsgSnapshot:
		return true
	case MsgVote:
		return m.Transfer
	default:
		return false
	}
}

// diskWaitingMin is the minimum backlog limit in diskIsFull.
const diskWaitingMin = 256

// needsDisk reports whether a message may lead to a write, or to a message that waits for one.
func (c *Core) needsDisk(m Message) bool {
	switch m.Kind {
	case MsgPreVoteReply, MsgVoteReply, MsgAppendReply, MsgHeartbeatReply, MsgSnapshotReply, MsgReadIndex,
		MsgReadIndexReply, MsgRecover:
		return m.Term > c.currentTerm
	case MsgHeartbeat:
		return m.Term != c.currentTerm || (c.cfg.LeaseNanos > 0 && c.disk.term != c.currentTerm)
	default:
		return true
	}
}

// dispatch passes a message to the handler of its kind.
func (c *Core) dispatch(m Message) {
	switch m.Kind {
	case MsgPreVote:
		c.handlePreVote(m)
	case MsgPreVoteReply:
		c.handlePreVoteReply(m)
	case MsgVote:
		c.handleVote(m)
	case MsgVoteReply:
		c.handleVoteReply(m)
	case MsgAppend:
		c.followLeader(m)
		c.handleAppend(m)
	case MsgHeartbeat:
		c.followLeader(m)
		c.handleHeartbeat(m)
	case MsgAppendReply:
		c.handleAppendReply(m)
	case MsgHeartbeatReply:
		c.handleHeartbeatReply(m)
	case MsgSnapshot:
		c.followLeader(m)
		c.lag.announced(m.Chunk.Snapshot.Last.Index)
		c.handleSnapshot(m)
	case MsgSnapshotReply:
		c.handleSnapshotReply(m)
	case MsgTimeoutNow:
		c.handleTimeoutNow(m)
	case MsgReadIndex:
		c.handleReadIndex(m)
	case MsgReadIndexReply:
		c.handleReadIndexReply(m)
	case MsgRecover:
		c.handleRecover(m)
	default: // validateMessage has rejected unknown kinds
	}
}

// replyAfterSync queues a reply to m, to be sent once all state changes so far are durable.
func (c *Core) replyAfterSync(m, answer Message) {
	answer.From = c.cfg.ID
	answer.To = m.From
	if answer.Term == 0 {
		answer.Term = c.currentTerm
	}
	c.outbox.afterSync = append(c.outbox.afterSync, answer)
}

// send queues a message that does not wait for the disk.
func (c *Core) send(to NodeID, m Message) {
	m.From = c.cfg.ID
	m.To = to
	if m.Term == 0 {
		m.Term = c.currentTerm
	}
	c.outbox.now = append(c.outbox.now, m)
}
