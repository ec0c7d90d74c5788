package raft

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft/internal/quorum"
)

// becomeFollower makes this server a follower in the given term. leader may be None. The vote is kept within a term: a
// server that steps down must not vote again (§5.2).
//
// The election timer is reset only if there is a leader or this server was the leader: only hearing from the leader and
// granting a vote postpone an election (Figure 2). If a newer term or a lost election also reset the timer, a candidate
// that cannot win would delay the others, and servers that split a vote would all restart their timers at the same
// instant.
func (c *Core) becomeFollower(term Term, leader NodeID) {
	invariant.Check2(term >= c.currentTerm, "term from %d back to %d", c.currentTerm, term)
	if term > c.currentTerm {
		c.currentTerm = term
		c.votedFor = None
	}

	wasLeader := c.role == Leader
	c.enterRole(Follower, leader)
	if leader != None || wasLeader {
		c.resetElectionTimer()
	}
}

// enterRole changes the role or the leader, and aborts the operations in progress.
func (c *Core) enterRole(role Role, leader NodeID) {
	c.role = role
	c.leader = leader
	c.verified = 0
	c.lag = lag{}
	c.pause = pause{}
	c.recovery.seq = 0
	c.transfer = transfer{}
	c.order.enter(role, leader)
	c.failReads()

	if leader != None {
		c.preference.firstTerm = cmp.Or(c.preference.firstTerm, c.currentTerm)
		c.noteLeadership(leader)
	}
}

// resetElectionTimer starts a new randomized election timeout (§5.2).
func (c *Core) resetElectionTimer() {
	c.electionElapsed = 0
	spread := c.cfg.ElectionTicksMax - c.cfg.ElectionTicksMin
	c.electionTimeout = c.cfg.ElectionTicksMin + c.rng.IntN(spread+1)
}

// SetElectionTimeout replaces the random draw of the current election timeout, so that an experiment can give several
// clusters the same one. The ticks are limited to the configured range. Later timeouts are random again.
func (c *Core) SetElectionTimeout(ticks int) {
	c.electionTimeout = min(max(ticks, c.cfg.ElectionTicksMin), c.cfg.ElectionTicksMax)
}

// followLeader handles any message from the leader of the current term (§5.2): a candidate steps down, and the election
// timer is reset.
func (c *Core) followLeader(m Message) {
	invariant.Check2(c.role != Leader, "leader of term %d follows %d", c.currentTerm, m.From)
	if c.role != Follower || c.leader != m.From {
		c.becomeFollower(c.currentTerm, m.From)
		return
	}

	if c.cfg.AdaptiveTimeout {
		c.silences.add(c.electionElapsed, &c.cfg)
	}
	c.electionElapsed = 0
	c.skippedTimeouts = 0
}

// hasRecentLeader reports whether this server is the leader or has heard from one within the minimum election timeout.
// If so, the server denies votes (thesis §4.2.3). With leases, it also reports true just after startup, because the
// server may have heard from a leader before the restart (thesis §6.4.1).
func (c *Core) hasRecentLeader() bool {
	if c.ticks < c.quietUntil {
		return true
	}
	return !c.cfg.NoCheckQuorum && c.leader != None && c.electionElapsed < c.cfg.ElectionTicksMin
}

// electionTimedOut is called when the election timeout expires, and on every later tick until the timer is reset.
func (c *Core) electionTimedOut() {
	switch {
	case !c.electable():
		if c.leader != None || c.role != Follower {
			c.becomeFollower(c.currentTerm, None)
			c.resetElectionTimer()
		}
	case c.role == Candidate && !c.ownVoteDurable():
		// The vote is not durable yet, although the timeout has expired. Starting another term would not help.
	case c.skippedTimeouts < c.higherPriorities():
		c.skippedTimeouts++
		c.becomeFollower(c.currentTerm, None) // forget the leader, but do not campaign yet
		c.resetElectionTimer()
	case c.pausing(c.electionElapsed - c.electionTimeout):
		// The server that was just granted a pre-vote is about to request votes.
	default:
		c.campaign()
	}
}

// higherPriorities counts the distinct voter priorities above this server's.
func (c *Core) higherPriorities() int {
	self := c.peer(c.cfg.ID)
	if self == nil {
		return 0
	}

	ownPriority := self.Priority
	n := 0
	for i := range c.peers {
		p := &c.peers[i]

		// Count each priority only at the first voter that has it.
		first := !slices.ContainsFunc(c.peers[:i], func(o peer) bool { return o.counts() && o.Priority == p.Priority })
		if p.counts() && p.Priority > ownPriority && first {
			n++
		}
	}
	return n
}

// campaign starts an election, preceded by a pre-vote if that is enabled.
func (c *Core) campaign() {
	if c.cfg.NoPreVote {
		c.becomeCandidate(false)
	} else {
		c.becomePreCandidate()
	}
}

func (c *Core) becomePreCandidate() {
	c.resetElectionTimer()
	c.requestPreVotes()
}

// requestPreVotes sends a pre-vote request to all voters (thesis §9.6).
func (c *Core) requestPreVotes() {
	if !c.electable() {
		return
	}

	c.enterRole(PreCandidate, None)
	c.resetVotes()
	c.requestVotes(Message{Kind: MsgPreVote, Term: c.currentTerm + 1, Last: c.tail.last()}, c.send)
	c.countVote(c.cfg.ID, voteGranted) // a pre-vote is not binding, so it need not be durable
}

// becomeCandidate starts an election: increment the term, vote for self, reset the timer, and send RequestVote to all
// other servers (Figure 2).
//
// Unlike in §5.2, the candidate waits until its term, vote and log are durable before it sends the requests and counts
// its own vote. Otherwise it could crash, restart with a shorter log, and count votes that were granted for the longer
// one.
//
// If transfer is set, the leader requested the election (thesis §3.10).
func (c *Core) becomeCandidate(transfer bool) {
	c.currentTerm++
	c.votedFor = c.cfg.ID
	c.enterRole(Candidate, None)
	c.resetElectionTimer()
	c.resetVotes()

	c.requestVotes(Message{Kind: MsgVote, Last: c.tail.last(), Transfer: transfer}, func(to NodeID, m Message) {
		c.replyAfterSync(Message{From: to}, m)
	})
}

// requestVotes passes the request m to send, once for each other voter.
func (c *Core) requestVotes(m Message, send func(NodeID, Message)) {
	for i := range c.peers {
		if p := &c.peers[i]; p.ID != c.cfg.ID && p.counts() {
			send(p.ID, m)
		}
	}
}

// ownVoteDurable reports whether this candidate's term, vote and log are durable.
func (c *Core) ownVoteDurable() bool {
	return c.disk.idle() && !c.disk.hasUnwritten(c.hardState())
}

// handlePreVote replies whether this server would vote for the sender (thesis §9.6). It changes neither the term nor
// the vote.
func (c *Core) handlePreVote(m Message) {
	if c.showsDeposedLeader(m) {
		c.enterRole(Follower, None)
	}
	if c.recovering() || c.hasRecentLeader() || m.Term <= c.currentTerm {
		c.replyAfterSync(m, Message{Kind: MsgPreVoteReply, Reject: true})
		return
	}
	if !m.Last.UpToDate(c.tail.last()) {
		c.takeOverFromRival()
		c.replyAfterSync(m, Message{Kind: MsgPreVoteReply, Reject: true})
		return
	}
	if c.preVoteRace(m) {
		c.replyAfterSync(m, Message{Kind: MsgPreVoteReply, Reject: true})
		return
	}

	c.noteRival(m)
	c.replyAfterSync(m, Message{Kind: MsgPreVoteReply, Term: m.Term})
}

// handleVote implements the RequestVote receiver (Figure 2): one vote per term, first come first served, and only for a
// log that is at least as up-to-date as this one (§5.4.1). A recovering server does not vote.
func (c *Core) handleVote(m Message) {
	if m.Transfer && c.leader == None {
		c.noteLeadership(m.From) // a return counts even if its election fails
	}

	canVote := !c.recovering() && (c.votedFor == m.From || (c.votedFor == None && c.leader == None))
	if !canVote || !m.Last.UpToDate(c.tail.last()) {
		c.replyAfterSync(m, Message{Kind: MsgVoteReply, Reject: true})
		return
	}

	c.votedFor = m.From
	c.resetElectionTimer()
	c.replyAfterSync(m, Message{Kind: MsgVoteReply})
}

func (c *Core) handlePreVoteReply(m Message) {
	if c.role != PreCandidate || (!m.Reject && m.Term != c.currentTerm+1) {
		return
	}
	c.countVote(m.From, voteOf(m))
}

func (c *Core) handleVoteReply(m Message) {
	if c.role != Candidate {
		return
	}
	c.countVote(m.From, voteOf(m))
}

func voteOf(m Message) vote {
	if m.Reject {
		return voteRejected
	}
	return voteGranted
}

func (c *Core) resetVotes() {
	for i := range c.peers {
		c.peers[i].vote = voteUnknown
	}
}

// countVote records a voter's first answer and acts on the result.
func (c *Core) countVote(from NodeID, v vote) {
	p := c.peer(from)
	if p == nil || p.vote != voteUnknown {
		return
	}
	p.vote = v

	granted := func(p *peer) bool { return p.vote == voteGranted }
	rejected := func(p *peer) bool { return p.vote == voteRejected }
	switch c.tally(granted, rejected) {
	case quorum.Won:
		if c.role == PreCandidate {
			c.wonPreVote()
		} else {
			c.becomeLeader()
		}
	case quorum.Lost:
		c.becomeFollower(c.currentTerm, None)
	case quorum.Pending:
	}
}

// becomeLeader sets each nextIndex to just after the log and each matchIndex to zero (Figure 2). It appends a no-op,
// because entries of older terms can be committed only together with an entry of the current term (§5.4.2, §8).
func (c *Core) becomeLeader() {
	invariant.Check2(c.role == Candidate && c.votedFor == c.cfg.ID, "%v with vote %d won", c.role, c.votedFor)
	c.enterRole(Leader, c.cfg.ID)
	c.electionElapsed = 0
	c.heartbeatElapsed = 0
	c.skippedTimeouts = 0

	// Forget the followers' progress in earlier terms. A server that granted its vote counts as active.
	for i := range c.peers {
		old := &c.peers[i]
		c.peers[i] = peer{Member: old.Member, progress: c.newProgress(), outstanding: old.outstanding}
		c.peers[i].progress.Active = old.vote == voteGranted
	}

	// Start the term with a no-op, and announce the leadership.
	c.termStart = c.lastIndex() + 1
	c.appendAsLeader([]Entry{{Term: c.currentTerm, Kind: EntryNoop}})
	c.sendHeartbeats()
}

// heardQuorum reports whether a quorum, including this leader, was active since the last call (thesis §6.2). It aborts
// snapshot transfers to inactive servers.
func (c *Core) heardQuorum() bool {
	for i := range c.peers {
		p := &c.peers[i]
		if !p.progress.CheckActive() && p.streams() {
			p.progress.FallBack()
			p.progress.Probing = true
		}
	}

	heard := func(p *peer) bool { return p.ID == c.cfg.ID || p.progress.WasActive }
	return c.tally(heard, func(*peer) bool { return false }) == quorum.Won
}
