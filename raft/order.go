package raft

// order keeps servers whose election timeouts expire at about the same time from splitting the vote.
//
// A pre-vote alone does not prevent that: two pre-candidates grant each other's requests, and both campaign. A server
// therefore gives way to a rival whose pre-vote it has granted:
//
//   - If its own pre-vote is due just afterwards, it delays that by at most one pause.
//   - If it is a pre-candidate and the rival ranks higher (see outranks), it does not campaign when it wins its
//     pre-vote. It repeats the pre-vote after one pause.
//
// The rival's RequestVote normally ends the wait. The repeated pre-vote takes as long as the rival's did, so the pause
// only has to cover the rival's fsync, whatever the round-trip time. The pre-candidate waits for the result of its
// first pre-vote, because replies do not identify their round: late grants would win the second round too early.
//
// The order changes no reply, and both delays are bounded. A rival that fails or cannot win thus blocks no election,
// and servers that do not follow the order can be part of the cluster.
type order struct {
	pauseUntil uint64 // tick at which the pause after the last granted pre-vote ends
	outranked  bool   // a higher-ranked rival was granted a pre-vote during this server's current pre-vote
	repeatAt   uint64 // tick at which to repeat the pre-vote, or 0
	repeats    int    // pre-votes given up since this server last campaigned or had a leader
}

// pausesPerTimeout sets the pause as a fraction of the minimum election timeout: 10 ms of 150 ms.
const pausesPerTimeout = 15

// pauseTicks returns how long this server gives way to a rival.
func (c *Core) pauseTicks() int {
	return max(preVoteDelayTicks, c.cfg.ElectionTicksMin/pausesPerTimeout)
}

// noteRival records that this server grants the pre-vote m.
func (c *Core) noteRival(m Message) {
	c.order.pauseUntil = c.ticks + uint64(c.pauseTicks())
	if c.role == PreCandidate && !c.outranks(m) {
		c.order.outranked = true
	}
}

// takeOverFromRival records that this server refuses a pre-vote because of the rival's shorter log. If it has missed
// the leader for the minimum timeout too, its own timeout ends at the next tick, because nothing else would end the
// outage. That timeout forgets the leader, so a rival hastens at most one.
func (c *Core) takeOverFromRival() {
	if c.role == Follower && c.leader != None && c.electionElapsed >= c.cfg.ElectionTicksMin {
		c.electionTimeout = min(c.electionTimeout, c.electionElapsed+1)
	}
}

// pausing reports whether this server delays a pre-vote that was due the given number of ticks ago. Further requests
// cannot extend the delay beyond one pause.
func (c *Core) pausing(overdue int) bool {
	return c.ticks < c.order.pauseUntil && overdue < c.pauseTicks()
}

// wonPreVote campaigns, unless this server gives way to a higher-ranked rival. It gives way at most as often as there
// are other members, because a rival that cannot win may never stop asking.
func (c *Core) wonPreVote() {
	if !c.order.outranked || c.order.repeats >= len(c.peers)-1 {
		c.becomeCandidate(false)
		return
	}
	c.enterRole(Follower, None)
	c.resetElectionTimer() // as a candidate would, so that no timeout interrupts the repeated pre-vote
	c.order.repeats++
	c.order.repeatAt = c.ticks + uint64(c.pauseTicks())
}

// tickOrder repeats the pre-vote if the rival has not campaigned during the pause.
func (c *Core) tickOrder() {
	if at := c.order.repeatAt; at != 0 && c.ticks >= at && !c.pausing(int(c.ticks-at)) {
		c.requestPreVotes()
	}
}

// enter cancels the wait for a rival, because the server's role, term or leader changes.
func (o *order) enter(role Role, leader NodeID) {
	o.outranked = false
	o.repeatAt = 0
	if role == Candidate || leader != None {
		o.repeats = 0
	}
}

// outranks reports whether this server ranks above the sender of m: by log, then priority, then ID. The sender's log
// must be at least as up-to-date as this server's.
func (c *Core) outranks(m Message) bool {
	own := c.peer(c.cfg.ID)
	other := c.peer(m.From)
	switch {
	case c.tail.last() != m.Last || own == nil || other == nil:
		return false
	case own.Priority != other.Priority:
		return own.Priority > other.Priority
	default:
		return own.ID > other.ID
	}
}
