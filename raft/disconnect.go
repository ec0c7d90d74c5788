package raft

// disconnect tracks a broken connection to the leader, which this server treats as a hint that the leader has failed
// ([Config.DisconnectHints]).
//
// The connections of a crashed process close immediately, a full election timeout before the followers would notice the
// missing heartbeats. But connections also break for other reasons, so the hint only triggers a pre-vote (thesis §9.6).
// Other servers grant the pre-vote only if they have lost the leader too, through their own hint or timeout. The term
// therefore changes only if a majority has lost the leader.
//
// Followers get the hint at almost the same time and would split the vote. A follower with a hint therefore grants a
// pre-vote to any server that ranks higher (see outranks), and rejects lower-ranked servers. If such
// a server rejected this follower earlier, the follower retries its own pre-vote, because the request shows that the
// sender has now lost the leader too. Rejecting is harmless here, unlike in order.go, because the hint expires soon.
//
// If a proxy has reset the connections of a live leader, the leader may reconnect during that election. The followers
// that hear from it again then ignore the candidate, whose term still deposes the leader. The cluster would lack a
// leader for an election timeout, so the deposed leader campaigns itself; see deposed.
type disconnect struct {
	ticks int  // ticks until the hint expires; other servers may get theirs slightly later
	wait  int  // ticks until the next pre-vote
	term  Term // term in which the hint is valid
}

const (
	// disconnectHeartbeats is how long a hint is valid, in heartbeat intervals. A live leader sends a heartbeat within
	// that time. If the leader was already silent for that long, the hint is ignored and the normal election timeout
	// applies.
	disconnectHeartbeats = 2
	// preVoteDelayTicks is how long a server delays its own pre-vote after granting one to a higher-ranked server.
	preVoteDelayTicks = 2
	// probesPerHeartbeat is how often a follower probes a silent leader per heartbeat interval.
	probesPerHeartbeat = 5
	// probeTicksMin is the minimum silence before a probe. A single tick may directly follow a message.
	probeTicksMin = 2
)

// Disconnected tells a follower that its connections to the server id broke or that the server's port is closed, as
// happens when a process exits. It has no effect unless [Config.DisconnectHints] is set and id is the leader.
func (c *Core) Disconnected(id NodeID) {
	if id != c.leader || !c.acceptsHint() {
		return
	}
	c.loseLeader(c.hintTicks())
	c.checkInvariants()
}

// ProbeDue reports whether the driver should now check that the leader's process still runs, and call
// [Core.Disconnected] if it does not. A driver whose connections do not break when a process exits calls it after each
// Tick. It is true at regular intervals while the leader is silent and a hint would have an effect.
func (c *Core) ProbeDue() bool {
	every := max(probeTicksMin, c.cfg.HeartbeatTicks/probesPerHeartbeat)
	return c.acceptsHint() && c.electionElapsed > 0 && c.electionElapsed%every == 0
}

// hintTicks returns how long a hint is valid.
func (c *Core) hintTicks() int {
	return min(disconnectHeartbeats*c.cfg.HeartbeatTicks, c.cfg.ElectionTicksMin)
}

// acceptsHint reports whether a hint about the leader would have an effect.
func (c *Core) acceptsHint() bool {
	return c.cfg.DisconnectHints && c.role == Follower && c.leader != None && c.electionElapsed < c.hintTicks()
}

// loseLeader treats the leader as failed, and requests pre-votes for the given number of ticks.
func (c *Core) loseLeader(lasts int) {
	c.enterRole(Follower, None) // the election timer keeps running
	c.disconnect = disconnect{ticks: lasts, wait: c.higherPriorities(), term: c.currentTerm}
	if c.disconnect.wait == 0 {
		c.requestPreVotes()
	}
}

// deposed makes a leader that has stepped down for a newer term request pre-votes, unless it hears from a successor
// within a heartbeat interval. The delay only has to cover the fsync of a vote, whatever the round-trip time: the
// candidate's requests left no later than the message that carried its term.
func (c *Core) deposed() {
	wait := max(c.cfg.HeartbeatTicks, c.pauseTicks())
	c.disconnect = disconnect{ticks: wait + c.hintTicks(), wait: wait, term: c.currentTerm}
}

// showsDeposedLeader reports whether the pre-vote m comes from this server's leader, and shows that it has moved to a
// newer term.
func (c *Core) showsDeposedLeader(m Message) bool {
	return m.From == c.leader && m.Term > c.currentTerm+1 && c.cfg.DisconnectHints
}

// disconnected reports whether this server has no leader because of a hint that is still valid.
func (c *Core) disconnected() bool {
	return c.disconnect.ticks > 0 && c.disconnect.term == c.currentTerm && c.leader == None &&
		(c.role == Follower || c.role == PreCandidate)
}

// tickDisconnected retries the pre-vote while the hint is valid.
func (c *Core) tickDisconnected() {
	if !c.disconnected() {
		return
	}
	c.disconnect.ticks--
	if c.disconnect.wait > 0 {
		c.disconnect.wait--
	}
	if c.disconnect.wait == 0 {
		c.requestPreVotes()
	}
}

// preVoteRace breaks the tie if this server and the sender of a pre-vote have both lost the leader. It reports whether
// to reject the pre-vote.
func (c *Core) preVoteRace(m Message) bool {
	if !c.disconnected() || !c.electable() {
		return false
	}
	if !c.outranks(m) {
		c.disconnect.wait = preVoteDelayTicks
		if c.role == PreCandidate {
			c.enterRole(Follower, None)
		}
		return false
	}

	if c.role == Follower || c.peer(m.From).vote == voteRejected {
		c.disconnect.wait = 0
		c.requestPreVotes()
	}
	return true
}
