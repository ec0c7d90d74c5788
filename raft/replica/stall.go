package replica

import (
	"math"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/voters"
)

// Stalled reports whether a disk operation or Machine.Apply currently exceeds Options.DiskStallMax.
func (r *Replica) Stalled() bool { return r.stalled.Load() }

// BlockedFollowers returns the followers whose last heartbeat reply to this leader reported a slow log write or a full
// disk, or had no report.
func (r *Replica) BlockedFollowers() []raft.NodeID {
	var blocked []raft.NodeID
	err := r.command(func(l *loop) {
		if l.stall.term != l.core.Term() {
			return
		}
		for id, f := range l.stall.followers {
			if !f.reports || f.writeAt == f.heardAt || l.space.lacksSpace(id, l.stall.term) {
				blocked = append(blocked, id)
			}
		}
	})
	if err != nil {
		return nil
	}
	return blocked
}

const (
	// healthierBy is the factor by which a follower's delay must be below the leader's for the follower to count as
	// healthier. It exceeds 2 because, on equally slow disks, a queued write waits for up to two fsyncs.
	healthierBy = 3
	// A leader that was saturated shortly before a stall tolerates saturatedStallFactor times Options.DiskStallMax. The
	// load itself causes write stalls in the storage engines, and would do the same to the next leader.
	saturatedStallFactor = 4
	// slowFileMemory is the minimum time for which a server reports a slow file operation after it has completed. Slow
	// background operations rarely overlap, so leadership would otherwise circle among equally slow servers.
	slowFileMemory = 5 * time.Minute
	// slowFileTransferEvery is the minimum interval between transfers because of slow file operations. Proposals wait
	// during a transfer, even if it fails.
	slowFileTransferEvery = 10 * time.Second
)

// stall handles a stall of the server's own disk. It distinguishes two cases:
//
//   - The server is blocked: a log write or Apply exceeds Options.DiskStallMax, so proposals wait. The server does not
//     campaign. A leader transfers leadership, and steps down if the transfer fails.
//   - Only another file operation exceeds the limit, such as the deletion of a table. A leader transfers leadership,
//     but stays the leader if the transfer fails.
//
// In both cases the leader acts only if a follower is healthier and could be elected. If all disks are slow, an
// election would only add an outage. Followers report their delays in heartbeat replies.
type stall struct {
	write   time.Duration // age of the oldest log write at the last tick
	blocked time.Duration // the same, or the age of the Apply call if that is greater
	file    time.Duration // age of the oldest file operation at the last tick
	slowest recentMax     // of file, as limited by rememberFile

	// Leader state.
	term         raft.Term
	followers    map[raft.NodeID]followerDisk // reports of this term
	transferring bool                         // a transfer because of a stall was started in this term
	transferAt   time.Duration                // earliest transfer because of a slow file operation
}

// followerDisk is the leader's view of a follower's disk.
type followerDisk struct {
	heardAt   time.Duration // time of the last report
	writeAt   time.Duration // time of the last report whose stall.write was not healthier than the leader; 0 if none
	blockedAt time.Duration // the same for stall.blocked
	slowest   time.Duration // the follower's slowest current or remembered file operation
	reports   bool          // false if the follower sends empty reports
}

// recentMax is the maximum of the values of the last one to two periods of slowFileMemory.
type recentMax struct {
	current, previous time.Duration
	began             time.Duration // start of the current period
}

func (m *recentMax) add(now, value time.Duration) {
	if now-m.began >= slowFileMemory {
		*m = recentMax{previous: m.current, began: now}
	}
	m.current = max(m.current, value)
}

func (m *recentMax) get() time.Duration { return max(m.current, m.previous) }

// rememberFile records the age of the current file operation, but raises the remembered age to at most ceiling.
//
// The ceiling is Options.DiskStallMax, so that one long stall does not disqualify a server as the successor of a leader
// that hangs later. Only a transfer raises the age further, by up to healthierBy. This is an exponential backoff: among
// equally slow servers, each round of transfers needs a longer operation, until leadership stays in place.
func (s *stall) rememberFile(now, ceiling time.Duration) {
	s.slowest.add(now, min(s.file, max(ceiling, s.slowest.get())))
}

// tickStall checks for a disk stall, and reacts to it.
func (l *loop) tickStall() {
	if l.stallMax == DiskStallIgnored {
		return
	}

	s := &l.stall
	s.write = l.oldestWriteAge()
	s.blocked = max(s.write, l.applyAge())
	if l.diskAge != nil {
		s.file = l.diskAge()
		s.rememberFile(l.clock(), l.stallMax)
	}

	stalled := max(s.blocked, s.file) > l.stallMax
	if before := l.stalled.Swap(stalled); stalled && !before {
		l.meter.diskStalls.Add(1)
		l.report(Event{Kind: EventDiskStall, Term: l.core.Term()})
	}

	if l.core.TransferTo() == raft.None {
		failed := s.transferring
		s.transferring = false
		if stalled && l.core.Role() == raft.Leader && s.term == l.core.Term() && !l.loadExplainsStall() {
			l.transferForStall(failed)
		}
	}
	l.updateAbstention()
}

// loadExplainsStall reports whether this leader's stall is short enough to be an effect of overload.
func (l *loop) loadExplainsStall() bool {
	age := max(l.stall.blocked, l.stall.file)
	tolerated := saturatedStallFactor * l.stallMax
	return age <= tolerated && l.admission.saturatedSince(l.turnStart-age-tolerated)
}

// isBlocked reports whether a log write or Apply exceeded the limit at the last tick.
func (l *loop) isBlocked() bool {
	return l.stallMax != DiskStallIgnored && l.stall.blocked > l.stallMax
}

// updateAbstention keeps a blocked server from starting an election. Its timers keep running, so that it still votes
// if the leader fails. A candidate continues, because its own vote may be the slow write.
func (l *loop) updateAbstention() {
	role := l.core.Role()
	blocked := l.isBlocked() && role != raft.Leader && role != raft.Candidate
	l.core.Abstain(l.abstains || blocked || l.resignedUntil != 0)
}

// transferForStall moves leadership to a healthier follower, if there is one. failed means that a transfer has just
// failed.
func (l *loop) transferForStall(failed bool) {
	s, blocked := &l.stall, l.isBlocked()
	if !blocked && l.clock() < s.transferAt {
		return
	}

	to, exists := l.healthierSuccessor(blocked)
	if !exists {
		return
	}

	if !failed || !blocked {
		s.transferAt = l.clock() + slowFileTransferEvery
		err := l.transfer(to)
		s.transferring = err == nil
		if s.transferring {
			s.rememberFile(l.clock(), healthierBy*s.slowest.get())
			return
		}
		l.logger.Debug("disk stalled, and leadership transfer failed", "err", err)
	}

	if blocked {
		l.core.StepDown()
	}
}

// healthierSuccessor returns the target of a transfer, and whether there is one. The target is None if all voters
// qualify, so that the core picks one.
func (l *loop) healthierSuccessor(blocked bool) (to raft.NodeID, exists bool) {
	s, status := &l.stall, l.core.Status()
	// A report counts only if it is younger than half of the stall, because the follower may have stalled too.
	since := l.clock() - max(s.blocked, s.file)/2
	if blocked {
		since = l.clock() - s.blocked/2
	}

	votes := map[raft.NodeID]bool{l.id: s.write <= l.stallMax}
	healthier := map[raft.NodeID]bool{}
	withSpace := map[raft.NodeID]bool{}
	all := true
	for _, p := range status.Peers {
		f := s.followers[p.ID]
		// A follower that reports nothing may be stalled too. Only a blocked leader takes that risk.
		known := p.Active && !p.Lost && f.heardAt > since && (f.reports || blocked)
		votes[p.ID] = known && f.writeAt <= since // a vote needs a log write, but no Apply
		healthier[p.ID] = known && f.blockedAt <= since && (blocked || (f.slowest < s.file/healthierBy && !p.Streams()))
		withSpace[p.ID] = healthier[p.ID] && !l.space.lacksSpace(p.ID, status.Term)
		all = all && (p.Learner || withSpace[p.ID])
	}

	if !voters.Majority(status.Configuration, func(id raft.NodeID) bool { return votes[id] }) {
		return raft.None, false
	}

	to = bestVoter(&status, withSpace)
	if to == raft.None && blocked {
		to = bestVoter(&status, healthier) // it can at least serve reads
	}
	if all {
		return raft.None, to != raft.None
	}
	return to, to != raft.None
}

// attachStall adds this server's delays to a heartbeat reply, in milliseconds. Last.Index holds stall.write in its
// upper 32 bits and stall.blocked in its lower 32 bits. Last.Term is 1 plus the slowest current or remembered file
// operation. Older versions and servers that ignore stalls send an empty report: Last is zero.
func (l *loop) attachStall(m *raft.Message) {
	if m.Kind != raft.MsgHeartbeatReply || l.stallMax == DiskStallIgnored {
		return
	}
	if l.stalled.Load() {
		m.Match = 0 // a stalled server does not ask for leadership
	}

	s := &l.stall
	ms := func(d time.Duration) uint64 { return uint64(min(max(d.Milliseconds(), 0), math.MaxUint32-1)) }
	m.Last.Index = raft.Index(ms(s.write)<<32 | ms(s.blocked))
	m.Last.Term = raft.Term(1 + ms(max(s.file, s.slowest.get())))
}

// recordPeerStall records the delays in a follower's heartbeat reply.
func (l *loop) recordPeerStall(m *raft.Message) {
	s := &l.stall
	if m.Kind != raft.MsgHeartbeatReply || l.core.Role() != raft.Leader || m.Term != l.core.Term() {
		return
	}
	if s.term != m.Term {
		s.term = m.Term
		s.followers = map[raft.NodeID]followerDisk{}
		s.transferring = false
	}

	configuration, _ := l.core.Configuration()
	if _, member := configuration.Member(m.From); !member {
		return
	}

	duration := func(ms uint64) time.Duration { return time.Duration(ms&math.MaxUint32) * time.Millisecond }
	f := s.followers[m.From]
	f.heardAt, f.reports, f.slowest = l.turnStart, m.Last.Term != 0, duration(uint64(max(m.Last.Term, 1)-1))
	healthy := max(s.blocked, l.stallMax) / healthierBy
	if duration(uint64(m.Last.Index)>>32) > healthy {
		f.writeAt = l.turnStart
	}
	if duration(uint64(m.Last.Index)) > healthy {
		f.blockedAt = l.turnStart
	}

	s.followers[m.From] = f
}
