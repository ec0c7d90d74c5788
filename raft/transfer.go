package raft

import "fmt"

// transfer is a leadership transfer in progress (thesis §3.10).
type transfer struct {
	to       NodeID // target, or None if no transfer is in progress
	ticks    int    // ticks until the transfer is aborted
	sent     bool   // TimeoutNow was sent
	returns  bool   // the transfer returns leadership to a higher priority; see preference
	everSent bool   // TimeoutNow was sent in this term, so leases are no longer safe
}

func (t *transfer) active() bool { return t.to != None }

// Transfer transfers leadership to the given voter (thesis §3.10). If the argument is None, it picks a target by
// replication progress and priority. The leader stops accepting proposals, brings the target's log up to date and sends
// it TimeoutNow. If there is no new leader after the minimum election timeout, the leader aborts the transfer.
//
// Transfer has no effect if it returns an error: [ErrNotLeader], [ErrTransferring], [ErrNotMember], [ErrNotVoter] if
// the target is a learner or the leader itself, or [ErrNoQuorum] if no target is reachable.
func (c *Core) Transfer(to NodeID) error {
	if err := c.validateTransfer(to); err != nil {
		return fmt.Errorf("transfer leadership to %d: %w", to, err)
	}
	if to == None {
		to = c.bestSuccessor()
		if to == None {
			return fmt.Errorf("transfer leadership: %w", ErrNoQuorum)
		}
	}
	c.beginTransfer(to)
	c.checkInvariants()
	return nil
}

func (c *Core) validateTransfer(to NodeID) error {
	switch p := c.peer(to); {
	case c.role != Leader:
		return ErrNotLeader
	case c.transfer.active():
		return fmt.Errorf("%w to %d", ErrTransferring, c.transfer.to)
	case to == None:
		return nil
	case p == nil:
		return fmt.Errorf("%w: the members are %v", ErrNotMember, c.configuration())
	case to == c.cfg.ID:
		return fmt.Errorf("%w: it is already the leader", ErrNotVoter)
	case !p.counts():
		return fmt.Errorf("%w: the members are %v", ErrNotVoter, c.configuration())
	case !c.isActive(p) || p.lost:
		return fmt.Errorf("%w: it is unreachable", ErrNoQuorum)
	}

	return nil
}

// bestSuccessor returns the best transfer target. It prefers voters that are nearly caught up, and among those the
// highest priority. The highest match index breaks ties.
func (c *Core) bestSuccessor() NodeID {
	var best *peer
	for i := range c.peers {
		p := &c.peers[i]
		if p.ID == c.cfg.ID || !p.counts() || !c.isActive(p) || p.lost {
			continue
		}
		if best == nil || c.isBetterSuccessor(p, best) {
			best = p
		}
	}
	if best == nil {
		return None
	}
	return best.ID
}

func (c *Core) isBetterSuccessor(p, other *peer) bool {
	near := func(p *peer) bool { return c.lastIndex()-Index(p.progress.Match) <= Index(c.cfg.PromoteLagMax) }
	switch {
	case near(p) != near(other):
		return near(p)
	case near(p) && p.Priority != other.Priority:
		return p.Priority > other.Priority
	default:
		return p.progress.Match > other.progress.Match
	}
}

func (c *Core) beginTransfer(to NodeID) {
	c.transfer.to = to
	c.transfer.ticks = c.cfg.ElectionTicksMin
	c.transfer.sent = false
	c.advanceTransfer()
}

// advanceTransfer sends TimeoutNow as soon as the target's log is up to date. In two cases the leader first commits its
// whole log, so that it can still answer its pending proposals: a removed leader receives no messages after stepping
// down, and a leader with Config.ApplyUnsynced would have to wait for its own disk as a follower.
func (c *Core) advanceTransfer() {
	t := &c.transfer
	if !t.active() || t.sent {
		return
	}

	p := c.peer(t.to)
	if p == nil || Index(p.progress.Match) < c.lastIndex() {
		return
	}
	if (c.retired() || c.cfg.ApplyUnsynced) && c.commitIndex < c.lastIndex() {
		return
	}

	t.sent = true
	t.everSent = true
	c.send(t.to, Message{Kind: MsgTimeoutNow, Transfer: t.returns})
	if c.retired() {
		c.becomeFollower(c.currentTerm, None)
	}
}

// tickTransfer aborts a transfer that has timed out.
func (c *Core) tickTransfer() {
	t := &c.transfer
	if !t.active() {
		return
	}
	t.ticks--
	if t.ticks > 0 {
		return
	}
	t.to = None
	t.returns = false
	if c.retired() {
		c.becomeFollower(c.currentTerm, None)
	} else {
		c.followChange()
	}
}

// leave transfers leadership and steps down, because the committed configuration excludes this leader (thesis §4.2.2).
func (c *Core) leave() {
	to := c.bestSuccessor()
	if to == None {
		c.becomeFollower(c.currentTerm, None)
		return
	}
	c.beginTransfer(to)
}

// handleTimeoutNow campaigns at once, without a pre-vote, because the leader requested it (thesis §3.10).
func (c *Core) handleTimeoutNow(m Message) {
	if c.role == Follower && c.leader == m.From && c.promotable() && !c.recovering() {
		c.becomeCandidate(true)
		if !m.Transfer {
			c.holdLeadership()
		}
	}
}
