package raft

// recovery is the state of a server that lost the end of its log ([HardState.Recover]). The server may have
// acknowledged entries that it no longer has, so it neither votes nor campaigns, but otherwise operates normally. It
// sends MsgRecover to the leader, which discards this server's acknowledgements and then replies with a read index
// (thesis §6.4). Every entry committed with the help of a discarded acknowledgement is at or below that index, and
// later entries need a new acknowledgement. Recovery is complete once the log is durable up to that index.
//
// The paper treats such a server as permanently failed. This protocol follows the recovery of Viewstamped Replication
// (Liskov and Cowling, "Viewstamped Replication Revisited", §4.3), but keeps the surviving part of the log. The
// leader's heartbeat round replaces the quorum of replies, and the request ID replaces the nonce.
type recovery struct {
	lost  EntryID // last entry before the loss; zero if not recovering
	upto  Index   // index that the log must reach; 0 until a leader has replied
	seq   uint64  // ID of the request in flight, or 0
	since uint64  // tick at which the request was sent
}

// recovering reports whether this server's log may lack acknowledged entries.
func (c *Core) recovering() bool { return c.recovery.lost != EntryID{} }

// requestRecovery asks the leader which index the log must reach, and retries after a timeout.
func (c *Core) requestRecovery() {
	r := &c.recovery
	if !c.recovering() || r.upto != 0 || c.leader == None {
		return
	}
	if r.seq != 0 && c.ticks-r.since < uint64(c.cfg.ElectionTicksMin) {
		return
	}
	c.reads.next++
	r.seq = c.reads.next
	r.since = c.ticks
	c.send(c.leader, Message{Kind: MsgRecover, Seq: r.seq})
}

// handleRecover handles MsgRecover on the leader. It resets the sender's progress, ignores its replies to earlier
// messages, and treats the request as a read.
func (c *Core) handleRecover(m Message) {
	if c.role == Leader {
		p := c.peer(m.From)
		p.progress = c.newProgress()
		p.progress.Active = true
		p.forgottenSeq = c.seq
		p.lost = false
	}
	c.handleReadIndex(m)
}

// forgotten reports whether m replies to a message sent before the follower's MsgRecover. The follower may have lost
// the entries that such a reply acknowledges.
func (p *peer) forgotten(m Message) bool { return p.forgottenSeq != 0 && m.Seq <= p.forgottenSeq }

// recoverUpto handles the leader's reply to MsgRecover.
func (c *Core) recoverUpto(m Message) {
	if !m.Reject { // a rejected request is retried after a timeout
		c.recovery.upto = m.Commit
		c.maybeRecovered()
	}
}

// maybeRecovered ends the recovery once all entries that were committed when the leader replied are durable locally.
func (c *Core) maybeRecovered() {
	r := &c.recovery
	if r.upto != 0 && min(c.commitIndex, c.disk.durable) >= r.upto {
		*r = recovery{}
	}
}
