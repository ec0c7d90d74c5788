package raft

// preference returns leadership to a voter with a higher priority ([Config.ReturnTicks]).
//
// A follower that has a higher priority than its leader, and has caught up, asks for leadership in each heartbeat
// reply. The leader transfers leadership once the follower has asked without interruption for the return delay. A
// server that does not know this rule neither asks nor reacts.
//
// A flapping server costs an outage for each return. Every server therefore doubles its delay whenever leadership
// moves, or tries to move, to a higher priority. The next leader has then seen the earlier returns, whichever it is.
//
// Any other transfer is deliberate, so its target holds leadership for the maximum delay. The hold does not apply to a
// follower that has restarted since, and a change of priorities ends it.
type preference struct {
	firstTerm Term   // term of the first leader that this server has known since it started
	leader    NodeID // the latest leader, or target of a transfer
	delay     uint64 // in ticks; 0 stands for Config.ReturnTicks
	doubledAt uint64 // tick at which delay was last doubled
	holdTerm  Term   // term in which this server holds leadership
	holdUntil uint64 // tick at which the hold ends
}

// asking is the period in which a follower has asked for leadership without interruption, in the leader's ticks.
type asking struct {
	asks         bool
	since, until uint64
}

// The maximum return delay, and the time without a return after which the delay is reset, as multiples of
// Config.ReturnTicks: 10 minutes and one hour for 3 s.
const returnDelayMaxFactor, returnResetFactor = 200, 1200

// returnDelay returns how many ticks a follower must ask for leadership.
func (c *Core) returnDelay() uint64 {
	base := uint64(c.cfg.ReturnTicks)
	if c.ticks-c.preference.doubledAt >= returnResetFactor*base {
		return base
	}
	return max(base, c.preference.delay)
}

// hasHigherPriority reports whether a and b are members, and a has the higher priority.
func (c *Core) hasHigherPriority(a, b NodeID) bool {
	p, q := c.peer(a), c.peer(b)
	return p != nil && q != nil && p.Priority > q.Priority
}

// noteLeadership records that a server leads or is about to. It doubles the return delay if that is a return.
func (c *Core) noteLeadership(id NodeID) {
	pref := &c.preference
	if c.hasHigherPriority(id, pref.leader) {
		pref.delay = min(2*c.returnDelay(), returnDelayMaxFactor*uint64(c.cfg.ReturnTicks))
		pref.doubledAt = c.ticks
	}
	pref.leader = id
}

// holdLeadership keeps this candidate from returning leadership, if it wins.
func (c *Core) holdLeadership() {
	c.preference.holdTerm = c.currentTerm
	c.preference.holdUntil = c.ticks + returnDelayMaxFactor*uint64(c.cfg.ReturnTicks)
}

// leadershipRequest returns the Match of a heartbeat reply: preference.firstTerm to ask for leadership, or else 0.
func (c *Core) leadershipRequest() Index {
	if c.cfg.ReturnTicks == 0 || !c.hasHigherPriority(c.cfg.ID, c.leader) {
		return 0
	}
	if !c.electable() || c.lag.ticks(c.lastApplied, c.ticks) > uint64(c.cfg.ElectionTicksMin) {
		return 0
	}
	return Index(c.preference.firstTerm)
}

// considerReturn records whether a heartbeat reply asks for leadership, and starts the transfer if that is due.
func (c *Core) considerReturn(p *peer, m Message) {
	pref := &c.preference
	restarted := Term(m.Match) == c.currentTerm
	held := pref.holdTerm == c.currentTerm && c.ticks < pref.holdUntil && !restarted
	fit := m.Match != 0 && !m.Reject && p.Voter && !p.lost
	if c.cfg.ReturnTicks == 0 || !fit || held || !c.hasHigherPriority(p.ID, c.cfg.ID) {
		p.asking = asking{}
		return
	}

	if !c.isAsking(p) {
		p.asking = asking{asks: true, since: c.ticks}
	}
	p.asking.until = c.ticks
	if c.ticks-p.asking.since < c.returnDelay() || !c.mayReturnTo(p) {
		return
	}

	p.asking = asking{}
	pref.leader = c.cfg.ID // an earlier attempt may have failed
	c.noteLeadership(p.ID)
	c.transfer.returns = true
	c.beginTransfer(p.ID)
}

// isAsking reports whether a follower has asked for leadership within the minimum election timeout.
func (c *Core) isAsking(p *peer) bool {
	return p.asking.asks && c.ticks-p.asking.until <= uint64(c.cfg.ElectionTicksMin)
}

// mayReturnTo reports whether nothing else is in progress, and no follower with an even higher priority asks.
func (c *Core) mayReturnTo(p *peer) bool {
	for i := range c.peers {
		if other := &c.peers[i]; other.Priority > p.Priority && c.isAsking(other) {
			return false
		}
	}
	changing := c.configurationAt().Index > c.commitIndex || c.configuration().Joint()
	return c.TermCommitted() && !changing && !c.transfer.active() && !c.InDoubt()
}
