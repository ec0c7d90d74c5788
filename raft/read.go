package raft

import (
	"fmt"
	"slices"
)

const (
	// roundsMax is the number of heartbeat rounds in flight at which further reads wait, and share the next round.
	roundsMax = 4
	// If a read has waited for longRoundTicks, the link is long, and the leader starts one more round per tick. A shorter
	// round completes as soon as the next tick would come. Config.ReadsMax bounds the rounds.
	longRoundTicks = 2
)

// reads tracks the linearizable reads in progress (§8, thesis §6.4). On a leader, each read waits for a heartbeat round
// that started after the read arrived. Replies from a majority prove that this server was the leader when the round
// started, so its commit index at that time is a safe read index. A round is identified by its Seq, which is unique
// within the term, so a late reply cannot confirm a later read. On a follower, each read has its own request ID and
// waits for the leader's reply.
type reads struct {
	queued    []read // waiting for a round to start, or for the term's no-op to commit
	waiting   []read // waiting for their round to complete, oldest first
	rounds    []round
	roundAt   uint64 // tick at which reads last started a round
	forwarded []read // sent to the leader, oldest first
	next      uint64 // ID of the last forwarded request
	lease     int64  // start time of the latest round that a majority acknowledged in this term
	leased    bool
	// leaseUnsafe is set if some voter has not promised to deny votes for the length of a lease; see TrustLeases.
	leaseUnsafe bool
}

// read is a local read or a follower's read.
type read struct {
	token uint64 // the caller's token, for a local read
	from  NodeID // the requesting follower, or None
	seq   uint64 // request ID, chosen by the server that forwards the read
	round uint64 // Seq of the heartbeat round that confirms the read
	index Index
	since uint64 // tick at which the read arrived
}

// round is a heartbeat round in flight.
type round struct {
	seq   uint64
	clock int64
}

func (r *reads) len() int { return len(r.queued) + len(r.waiting) + len(r.forwarded) }

// ReadIndex requests an index at which a linearizable read may be served. The caller supplies unique tokens, and each
// is answered once in [Ready.Reads]. A leader answers after a heartbeat round (thesis §6.4), or immediately under a
// lease (thesis §6.4.1). A follower asks the leader. A read fails with [ErrBusy] at Config.ReadsMax, and with
// [ErrNotLeader] if the leader is lost or does not reply within the minimum election timeout.
func (c *Core) ReadIndex(token uint64) {
	r := read{token: token, since: c.ticks}
	switch {
	case c.reads.len() >= c.cfg.ReadsMax:
		c.answerRead(r, fmt.Errorf("read: %w: the limit is %d", ErrBusy, c.cfg.ReadsMax))
	case c.role == Leader && c.holdsLease():
		r.index = c.commitIndex
		c.answerRead(r, nil)
	case c.role == Leader:
		c.reads.queued = append(c.reads.queued, r)
	case c.leader == None:
		c.answerRead(r, fmt.Errorf("read: %w, and no leader is known", ErrNotLeader))
	default:
		c.reads.next++
		r.seq = c.reads.next
		c.reads.forwarded = append(c.reads.forwarded, r)
		c.send(c.leader, Message{Kind: MsgReadIndex, Seq: r.seq})
	}
}

// holdsLease reports whether this leader has a valid lease, so that no other server can be the leader now. A lease
// starts when the leader sends a heartbeat round that a majority then acknowledges; those voters deny votes for longer
// than LeaseNanos. Sending TimeoutNow invalidates leases for the rest of the term.
func (c *Core) holdsLease() bool {
	return c.cfg.LeaseNanos > 0 && !c.reads.leaseUnsafe && c.reads.leased && c.TermCommitted() && !c.transfer.everSent &&
		c.clock-c.reads.lease < c.cfg.LeaseNanos
}

// TrustLeases tells the core whether leases are safe; initially they are assumed to be. Leases are safe if every voter
// denies votes for two ticks longer than LeaseNanos, both after hearing from a leader and after a restart. While leases
// are untrusted, reads use a heartbeat round (thesis §6.4). After TrustLeases(true), the next round starts a new lease.
func (c *Core) TrustLeases(trusted bool) {
	if rs := &c.reads; rs.leaseUnsafe == trusted {
		rs.leaseUnsafe = !trusted
		rs.leased = false
		rs.rounds = rs.rounds[:0]
	}
}

// beginReads starts a heartbeat round for the queued reads. It waits until an entry of the current term is committed,
// because until then the commit index may be lower than an earlier leader's (§8).
func (c *Core) beginReads() {
	if len(c.reads.queued) == 0 || !c.TermCommitted() || !c.mayStartRound() {
		return
	}
	c.reads.roundAt = c.ticks
	c.sendHeartbeats()
}

// mayStartRound reports whether the queued reads get their round now.
func (c *Core) mayStartRound() bool {
	rs := &c.reads
	n := 0
	last := uint64(0)
	for i := 0; i < len(rs.waiting) && n < roundsMax; i++ {
		if r := rs.waiting[i].round; r != last {
			n++
			last = r
		}
	}
	return n < roundsMax || (rs.roundAt < c.ticks && c.ticks-rs.waiting[0].since >= longRoundTicks)
}

// joinRound assigns the queued reads to the round that starts now.
func (c *Core) joinRound(seq uint64) {
	rs := &c.reads
	if c.TermCommitted() {
		for i := range rs.queued {
			rs.queued[i].round = seq
			rs.queued[i].index = c.commitIndex
		}
		rs.waiting = append(rs.waiting, rs.queued...)
		rs.queued = emptied(rs.queued)
	}

	// Record when the round started, because a lease counts from that time. There is space for one round per tick of
	// the longest lease.
	if len(rs.rounds)-2*roundsMax == c.cfg.ElectionTicksMin { // keep the oldest rounds, which are acknowledged first
		rs.rounds = rs.rounds[:len(rs.rounds)-1]
	}
	rs.rounds = append(rs.rounds, round{seq: seq, clock: c.clock})
}

// confirmReads completes the reads whose round a majority has acknowledged.
func (c *Core) confirmReads() {
	rs := &c.reads
	if len(rs.rounds)+len(rs.waiting) == 0 {
		return
	}

	confirmed := c.quorumPosition((*Core).answeredBy)

	// Each confirmed round renews the lease.
	n := 0
	for n < len(rs.rounds) && rs.rounds[n].seq <= confirmed {
		rs.lease = rs.rounds[n].clock
		rs.leased = true
		n++
	}
	rs.rounds = slices.Delete(rs.rounds, 0, n)

	// Answer the reads that waited for those rounds.
	n = 0
	for n < len(rs.waiting) && rs.waiting[n].round <= confirmed {
		c.answerRead(rs.waiting[n], nil)
		n++
	}
	rs.waiting = slices.Delete(rs.waiting, 0, n)
}

// answeredBy returns the last round that a member acknowledged. A member whose disk was replaced does not count.
func (c *Core) answeredBy(p *peer) uint64 {
	switch {
	case p.ID == c.cfg.ID:
		return c.seq
	case p.lost:
		return 0
	default:
		return p.ackedSeq
	}
}

// answerRead completes a local read, or replies to the follower that requested it.
func (c *Core) answerRead(r read, err error) {
	if r.from == None {
		c.pending.reads = append(c.pending.reads, Read{Token: r.token, Index: r.index, Err: err})
		return
	}
	c.send(r.from, Message{Kind: MsgReadIndexReply, Commit: r.index, Seq: r.seq, Reject: err != nil})
}

// handleReadIndex handles a follower's read request.
func (c *Core) handleReadIndex(m Message) {
	r := read{from: m.From, seq: m.Seq, since: c.ticks}
	switch {
	case c.role != Leader:
		c.answerRead(r, ErrNotLeader)
	case c.reads.len() >= c.cfg.ReadsMax:
		c.answerRead(r, ErrBusy)
	case c.holdsLease():
		r.index = c.commitIndex
		c.answerRead(r, nil)
	default:
		c.reads.queued = append(c.reads.queued, r)
	}
}

// handleReadIndexReply handles the leader's reply. It also advances the commit index to the read index, as far as this
// log is known to match the leader's.
func (c *Core) handleReadIndexReply(m Message) {
	// A recovering server uses the same reply to learn how far it must catch up.
	if c.recovery.seq != 0 && m.Seq == c.recovery.seq && c.leader == m.From {
		c.recoverUpto(m)
		return
	}

	// Find the read. It may have expired or failed in the meantime.
	i := slices.IndexFunc(c.reads.forwarded, func(r read) bool { return r.seq == m.Seq })
	if i < 0 || c.leader != m.From {
		return
	}
	r := c.reads.forwarded[i]
	c.reads.forwarded = slices.Delete(c.reads.forwarded, i, i+1)

	if m.Reject {
		c.answerRead(r, fmt.Errorf("read: %w: server %d refused", ErrNotLeader, m.From))
		return
	}

	r.index = m.Commit
	c.answerRead(r, nil)
	if commit := min(m.Commit, c.verified); commit > c.commitIndex {
		c.setCommit(commit)
	}
}

// expireReads fails forwarded reads that timed out because the request or the reply was lost. A retry uses a new ID.
func (c *Core) expireReads() {
	rs := &c.reads
	n := 0
	for n < len(rs.forwarded) && c.ticks-rs.forwarded[n].since >= uint64(c.cfg.ElectionTicksMin) {
		c.answerRead(rs.forwarded[n], fmt.Errorf("read: %w: server %d does not answer", ErrNotLeader, c.leader))
		n++
	}
	rs.forwarded = slices.Delete(rs.forwarded, 0, n)
}

// failReads fails all reads after a change of role or leader.
func (c *Core) failReads() {
	rs := &c.reads
	err := fmt.Errorf("read: %w any more", ErrNotLeader)
	for _, list := range [][]read{rs.queued, rs.waiting, rs.forwarded} {
		for i := range list {
			c.answerRead(list[i], err)
		}
	}

	*rs = reads{
		queued:      emptied(rs.queued),
		waiting:     emptied(rs.waiting),
		forwarded:   emptied(rs.forwarded),
		rounds:      rs.rounds[:0],
		next:        rs.next,
		leaseUnsafe: rs.leaseUnsafe,
	}
}
