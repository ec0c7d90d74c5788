package raft

import (
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft/progress"
)

// replicate queues as many messages for each follower as its window allows (§5.3).
func (c *Core) replicate() {
	for i := range c.peers {
		p := &c.peers[i]
		if p.ID == c.cfg.ID || p.lost {
			continue
		}

		if p.progress.Ask {
			c.sendEmptyAppend(p)
		}
		for c.wantsEntries(&p.progress) && c.sendEntries(p) {
		}
		if p.streams() {
			c.sendSnapshot(p)
		}
	}
}

// wantsEntries reports whether an AppendEntries should be sent to a follower. A probe is sent even without entries, to
// find out whether the logs match.
func (c *Core) wantsEntries(p *progress.Progress) bool {
	return p.CanSend() && (Index(p.Next) <= c.lastIndex() || p.State == progress.Probe)
}

// sendEntries sends the next entries to a follower, or requests them from storage. It reports whether more may be sent.
func (c *Core) sendEntries(p *peer) bool {
	after := Index(p.progress.Next) - 1

	// If the entries were compacted, the follower needs a snapshot (§7). An inactive follower must reply first.
	if !c.tail.hasTerm(after) && after < c.first.Index {
		if c.isActive(p) {
			c.beginSnapshot(p)
		} else {
			p.progress.Probing = true
		}
		return false
	}

	// If the entries are only in storage, the driver must fetch them.
	if !c.tail.hasTerm(after) {
		if p.outstanding.fetches >= peerRequestsMax {
			return false // retried after a fetch completes and the follower replies
		}
		p.outstanding.fetches++
		p.progress.Fetching = true
		c.pending.fetch = append(c.pending.fetch, Fetch{
			To:       p.ID,
			Term:     c.currentTerm,
			After:    after,
			Upto:     min(c.tail.prev.Index, after+Index(c.cfg.MessageEntriesMax)),
			BytesMax: c.messageBytesMax(p),
		})
		return false
	}

	// The entries are in memory.
	if p.progress.Window.Paced() && !c.fillsMessage(p, after) {
		return false // later entries can join this message, whereas a full one gains nothing by waiting
	}
	span, bytes := c.tail.message(after, c.lastIndex(), c.cfg.MessageEntriesMax, c.messageBytesMax(p))
	c.sendAppend(p, span, bytes)
	return p.progress.State == progress.Replicate
}

// fillsMessage reports whether the entries after an index in the tail reach a limit of one message.
func (c *Core) fillsMessage(p *peer, after Index) bool {
	last := c.lastIndex()
	return last-after >= Index(c.cfg.MessageEntriesMax) || c.tail.size(after, last) >= c.messageBytesMax(p)
}

// SetWindowBytes tells a leader how many bytes of new entries the driver keeps in flight, or 0 if that is unknown. The
// leader splits them into several messages. On a narrow link, a single message could take longer than an election
// timeout, and heartbeats may queue behind it.
func (c *Core) SetWindowBytes(bytes int) { c.windowBytes = bytes }

// messageBytesMax returns the size limit of a message with entries for a follower. The parts of the driver's window
// take at most half of the messages that may be in flight, so that splitting does not limit the throughput.
func (c *Core) messageBytesMax(p *peer) int {
	const partsMax, partBytesMin = 8, 128 << 10

	parts := min(partsMax, p.progress.Window.Limit()/2)
	if c.windowBytes == 0 || parts < 2 {
		return c.cfg.MessageBytesMax
	}
	return min(c.cfg.MessageBytesMax, max(partBytesMin, c.windowBytes/parts))
}

// sendEmptyAppend sends an empty AppendEntries behind the messages in flight. A rejection shows that those messages
// were lost.
func (c *Core) sendEmptyAppend(p *peer) {
	if prev := Index(p.progress.Next) - 1; c.tail.hasTerm(prev) {
		c.sendAppend(p, Span{Prev: c.tail.id(prev)}, 0)
	} else {
		p.progress.FallBack() // the entries must be fetched first
	}
}

// sendAppend sends one AppendEntries, and records it in the follower's progress.
func (c *Core) sendAppend(p *peer, span Span, bytes int) {
	c.seq++
	c.pause.sentAt = c.clock
	c.send(p.ID, Message{Kind: MsgAppend, Span: span, Commit: c.commitIndex, Seq: c.seq})
	p.progress.Sent(uint64(span.LastIndex()), bytes)
}

// Fetched completes a Fetch with the entries after f.After, or with the error that prevented reading them. The core
// sends the entries if the follower still needs them. Otherwise, and after an error, it retries at the next heartbeat.
func (c *Core) Fetched(f Fetch, span Span, err error) {
	p := c.peer(f.To)
	if p != nil {
		p.outstanding.fetches = max(0, p.outstanding.fetches-1)
	}

	// Ignore a fetch that became obsolete while it ran.
	if c.role != Leader || f.Term != c.currentTerm || p == nil ||
		!p.progress.Fetching || Index(p.progress.Next)-1 != f.After {
		return
	}

	p.progress.Fetching = false
	if err != nil || len(span.Entries) == 0 || span.Prev.Index != f.After {
		p.progress.FallBack()
		p.progress.Probing = true
		return
	}
	if p.progress.Window.Full() {
		return // a shorter round trip has shrunk the window; an acknowledgement starts a new fetch
	}

	c.sendAppend(p, span, entriesSize(span.Entries))
	c.checkInvariants()
}

// sendHeartbeats starts a heartbeat round (§5.2), which reads may wait for. The commit index sent never exceeds the
// follower's match index, because the follower could otherwise commit entries that differ from the leader's.
func (c *Core) sendHeartbeats() {
	c.seq++
	c.pause.sentAt = c.clock
	c.joinRound(c.seq)
	for i := range c.peers {
		p := &c.peers[i]
		if p.ID == c.cfg.ID {
			continue
		}

		commit := min(c.commitIndex, Index(p.progress.Match))
		c.send(p.ID, Message{Kind: MsgHeartbeat, Commit: commit, Match: max(c.commitIndex, c.termStart), Seq: c.seq})
	}

	// A sole voter is its own majority, and gets no replies.
	c.endDoubt()
	c.confirmReads()
}

// recordReply records any reply from a follower in this term. The reply proves that the follower still recognized this
// leader when it received the request.
func (c *Core) recordReply(p *peer, m Message) {
	p.progress.Active = true
	if m.Seq > p.ackedSeq && m.Seq <= c.seq {
		p.ackedSeq = m.Seq
		c.endDoubt()
		c.confirmReads()
	}
}

// handleAppendReply handles a follower's acknowledgement or rejection (§5.3).
func (c *Core) handleAppendReply(m Message) {
	if c.role != Leader {
		return
	}

	p := c.peer(m.From)
	c.recordReply(p, m)

	switch {
	case p.forgotten(m): // the follower may have lost the entries that this reply acknowledges
	case !m.Reject:
		c.recordMatch(p, m.Match)
	case m.Seq == 0: // the reply only reports the follower's term
	case m.Seq > p.matchSeq && uint64(m.Last.Index) < p.progress.Match:
		// The follower's log ends below an index that it had already acknowledged, so the follower has lost data.
		p.lost = true
		p.progress.FallBack()
	default:
		p.progress.Rejected(uint64(m.Match), uint64(c.agreementHint(m.Last)))
	}
}

// recordMatch records that a follower's durable log matches the leader's up to match.
func (c *Core) recordMatch(p *peer, match Index) {
	if match > c.lastIndex() {
		c.dropped++ // a follower cannot have stored entries that were never sent
		return
	}

	advanced := p.progress.Accepted(uint64(match))
	if p.streams() && Index(p.progress.Match) >= c.first.Index {
		p.progress.FallBack() // the follower can catch up from the log again
	}
	if !advanced {
		return
	}

	p.matchSeq = c.seq
	if c.cfg.AdaptiveWindow {
		p.progress.Adapt(c.highestMatch())
	}

	c.maybeCommit()
	c.advanceTransfer()
}

// highestMatch returns the highest match index among the followers.
func (c *Core) highestMatch() uint64 {
	highest := uint64(0)
	for i := range c.peers {
		highest = max(highest, c.peers[i].progress.Match)
	}
	return highest
}

// agreementHint returns the highest index at which the logs may still match: the leader's last entry whose index and
// term do not exceed those of the follower's hint. It skips whole terms at a time (end of §5.3).
func (c *Core) agreementHint(hint EntryID) Index {
	index := min(hint.Index, c.lastIndex())
	for index > c.tail.prev.Index && c.tail.term(index) > hint.Term {
		index--
	}
	return index
}

// handleHeartbeatReply records that a follower is alive, and resumes replication to it if messages were lost.
func (c *Core) handleHeartbeatReply(m Message) {
	if c.role != Leader {
		return
	}
	p := c.peer(m.From)
	c.recordReply(p, m)
	c.considerReturn(p, m)

	if p.heardAt != 0 && c.ticks+1-p.heardAt < uint64(c.cfg.HeartbeatTicks) {
		return // reads cause extra heartbeats; probe for lost messages only once per heartbeat interval
	}
	p.heardAt = c.ticks + 1
	p.progress.Heard()
	if p.streams() {
		c.probeSnapshot(p)
	}
}

// maybeCommit advances the commit index to the highest entry of the current term that is durable on a quorum. Entries
// of older terms are committed indirectly, never by counting replicas (§5.4.2, Figure 8). The leader counts toward the
// quorum only for entries on its own disk, and a quorum of followers is enough (thesis §10.2.1).
func (c *Core) maybeCommit() {
	index := Index(c.quorumPosition((*Core).durableAt))
	if index <= c.commitIndex || index < c.termStart {
		return
	}
	invariant.Check2(c.tail.term(index) == c.currentTerm, "commit %v in term %d", c.tail.id(index), c.currentTerm)

	oldCommit := c.commitIndex
	c.setCommit(index)
	if c.cfg.ApplyUnsynced {
		c.ownCommit = index
	}

	// A configuration change or a leadership transfer may have been waiting for this commit.
	if oldCommit < max(c.configurationAt().Index, c.termStart) {
		c.followChange()
	}
	c.advanceTransfer()
}

// durableAt returns the last index of this leader's log that is durable on a member.
func (c *Core) durableAt(p *peer) uint64 {
	switch {
	case p.ID == c.cfg.ID:
		return uint64(c.disk.durable)
	case p.lost:
		return 0
	default:
		return p.progress.Match
	}
}
