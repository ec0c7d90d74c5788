package replica

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/voters"
)

// Disk describes the file system that holds the log and the state machine. See [Replica.SetDisk].
type Disk struct {
	// Low means that there is too little free space to accept more data. The caller decides when to clear it.
	Low bool
	// FreeBytes is the free space, and ReserveBytes the amount that should stay free.
	FreeBytes, ReserveBytes uint64
	// LacksInodes means that Low is set because few more files can be created. The replica then does not compact its log
	// to free space or on request, because a compaction creates files.
	LacksInodes bool
}

var errNoInodes = fmt.Errorf("%w: the file system has too few free inodes (see df -i)", ErrDiskFull)

// space is the state for handling a nearly full disk or a log that exceeds its budget (Options.LogBytesMax). A server
// in either condition accepts no commands. It rejects proposals before appending them, drops the leader's entries and
// snapshots as a lossy transport would, and sets Reject in its heartbeat replies, which the core ignores. Votes,
// heartbeats and reads continue, and the log is compacted regardless of followers. A leader that is out of space
// transfers leadership if the cluster can continue without it. A leader that has space rejects proposals while too few
// followers have space to form a quorum.
type space struct {
	disk       Disk
	overBudget bool  // the log exceeded its budget and is not yet well below it
	localErr   error // why this server is out of space, or nil

	// Leader state.
	refusal error // why proposals are rejected, or nil
	term    raft.Term
	full    map[raft.NodeID]bool // whether each member is out of space, per its last reply in this term
	deletes map[raft.NodeID]bool // whether each member accepts commands that free space

	refused         raft.Term     // term of the last leader whose entries were dropped
	reserveLeft     bool          // last result of hasReserve
	spaceForDeletes bool          // last result of hasSpaceForDeletes
	grace           int           // command bytes that are still accepted; see admitsMessage
	compactAt       time.Duration // earliest retry of a compaction that freed nothing
	compactFrom     raft.Index    // the log's first index at the last compaction attempt
	transferAt      time.Duration // earliest leadership transfer for lack of space
	transferring    bool          // a transfer for lack of space is in progress
	abstainUntil    time.Duration // do not campaign before this time
}

const (
	// spaceTransferInterval is the minimum interval between leadership transfers for lack of space, so that servers with
	// full disks do not keep passing leadership around.
	spaceTransferInterval = 30 * time.Second
	// budgetTransferDelay is how long the log must exceed its budget before leadership is transferred. The delay gives
	// a compaction in progress time to shrink the log.
	budgetTransferDelay = 2 * time.Second
	// spaceCompactionInterval is the retry interval after a compaction that freed nothing.
	spaceCompactionInterval = time.Second
	// 1/gracePart of the disk reserve, or of the log budget, is set aside for commands that were in flight when space ran
	// out.
	gracePart = 8
	// spaceCompactionKeepBytes limits the entries retained for slightly lagging followers when the log is compacted to
	// free space.
	spaceCompactionKeepBytes = 16 << 20
)

// SetDisk reports the free disk space to the replica. While Low is set, the replica rejects proposals with ErrDiskFull,
// accepts no commands from a leader, and gives up leadership if the cluster can continue without it. It resumes
// automatically when Low is cleared.
func (r *Replica) SetDisk(d Disk) {
	r.inbox.post(func(w *work) { w.disk = &d })
}

// CheckSpace returns nil if this server has space for commands. Otherwise the error wraps ErrDiskFull and gives the
// cause: a full disk, an exhausted log budget, or no space for a snapshot that the server needs.
func (r *Replica) CheckSpace() error {
	if why := r.noSpace.Load(); why != nil {
		return *why
	}
	if known := r.shortage.Load(); known != nil {
		return known.err
	}
	return nil
}

// checkDiskSpace updates the space state once per loop iteration, before messages are processed.
func (l *loop) checkDiskSpace() {
	s := &l.space
	if told := l.work.disk; told != nil {
		s.disk = *told
	}

	l.logBytes.Store(int64(l.size.bytes))
	over := l.logBytesMax != LogBytesUnbounded &&
		(l.size.bytes > l.logBytesMax || (s.overBudget && l.size.bytes > l.logBytesMax/8*7))
	if l.work.disk == nil && over == s.overBudget {
		return
	}

	had := s.localErr == nil
	s.overBudget = over
	last := l.hasReserve()
	deletes := l.hasSpaceForDeletes(deletesReservePart)
	if last != s.reserveLeft || deletes != s.spaceForDeletes {
		s.reserveLeft, s.spaceForDeletes, s.refused = last, deletes, 0 // accept the leader's probes again
	}

	switch {
	case s.disk.Low && s.disk.LacksInodes:
		s.localErr = errNoInodes
	case s.disk.Low:
		s.localErr = fmt.Errorf("%w: %d bytes free, reserve %d", ErrDiskFull, s.disk.FreeBytes, s.disk.ReserveBytes)
	case over:
		s.localErr = fmt.Errorf("%w: the log has %d bytes, its budget is %d, and it has not been compacted yet",
			ErrDiskFull, l.size.bytes, l.logBytesMax)
	default:
		s.localErr = nil
	}

	if why := s.localErr; why == nil {
		l.noSpace.Store(nil)
	} else {
		l.noSpace.Store(&why)
	}
	if has := s.localErr == nil; has != had {
		l.reportDiskSpace(has)
	}
}

func (l *loop) reportDiskSpace(has bool) {
	s := &l.space
	s.refusal = s.localErr
	s.refused = 0
	if has {
		l.report(Event{Kind: EventDiskSpace, Term: l.core.Term()})
		return
	}

	s.grace = int(min(s.disk.ReserveBytes, 1<<40)) / gracePart
	if !s.disk.Low {
		s.grace = l.logBytesMax / gracePart
	}

	clear(s.full) // followers may share this disk, so wait for fresh replies
	if !s.disk.Low {
		s.transferAt = max(s.transferAt, l.clock()+budgetTransferDelay)
	}

	l.logger.Warn("out of disk space or log budget; refusing commands", "err", s.localErr)
	l.report(Event{Kind: EventDiskFull, Term: l.core.Term()})
}

// admitsMessage reports whether m may be passed to the core. A server that is out of space drops entries, with three
// exceptions. The last two apply only while hasReserve is true:
//
//   - Non-command entries (no-ops and membership changes), which are small and may block the cluster.
//   - Commands of older terms, which precede a new leader's no-op (§5.4.2) and were limited by their own leader.
//   - Up to space.grace bytes of commands already in flight, so that their callers learn the outcome.
//
// After dropping entries, the server also drops the leader's probes, because a reply would make the leader resend the
// entries.
func (l *loop) admitsMessage(m *raft.Message) bool {
	s := &l.space
	if s.localErr == nil || m.Term < l.core.Term() {
		return true
	}

	takes := true
	switch m.Kind {
	case raft.MsgSnapshot:
		takes = false
	case raft.MsgAppend:
		takes = s.refused != m.Term || len(m.Span.Entries) > 0
		if bytes, some := l.commandBytes(m); some {
			takes = s.reserveLeft && bytes <= s.grace
			s.grace -= bytes
			if !takes {
				s.refused = m.Term
			}
		}
	default:
	}

	if !takes {
		l.meter.messagesNoSpace.Add(1)
	}
	return takes
}

// commandBytes returns the size of the commands in m that count against space.grace, and whether there are any.
// Commands that free space are exempt, and so are commands of older terms while space.reserveLeft is true.
func (l *loop) commandBytes(m *raft.Message) (bytes int, some bool) {
	for i := range m.Span.Entries {
		e := &m.Span.Entries[i]
		if e.Kind == raft.EntryCommand && (e.Term == m.Term || !l.space.reserveLeft) && !l.admitsOnFullDisk(e.Data) {
			bytes += e.Size()
			some = true
		}
	}
	return bytes, some
}

// hasReserve reports whether at least half of the disk reserve is free and the log exceeds its budget by less than
// 25%.
func (l *loop) hasReserve() bool {
	d := &l.space.disk
	return (!d.Low || d.FreeBytes >= d.ReserveBytes/2) && !l.farOverBudget()
}

// farOverBudget reports whether the log exceeds its budget by at least 25%.
func (l *loop) farOverBudget() bool {
	return l.logBytesMax != LogBytesUnbounded && l.size.bytes >= l.logBytesMax/4*5
}

// recordPeerSpace records the space status in a follower's heartbeat reply.
func (l *loop) recordPeerSpace(m *raft.Message) {
	s := &l.space
	if m.Kind != raft.MsgHeartbeatReply || l.core.Role() != raft.Leader || m.Term != l.core.Term() {
		return
	}
	if s.term != m.Term {
		s.term = m.Term
		s.full = map[raft.NodeID]bool{}
		s.deletes = map[raft.NodeID]bool{}
	}
	configuration, _ := l.core.Configuration()
	if _, member := configuration.Member(m.From); member {
		s.full[m.From], s.deletes[m.From] = m.Reject, !m.Reject || m.Transfer
	}
}

// lacksSpace reports whether a follower reported being out of space in its last heartbeat reply of the given term.
func (s *space) lacksSpace(follower raft.NodeID, term raft.Term) bool {
	return s.term == term && s.full[follower]
}

// attachDiskSpace adds this server's space status to a heartbeat reply. Reject means that the server is out of space.
// Transfer means that it still accepts commands that free space.
func (l *loop) attachDiskSpace(m *raft.Message) {
	if m.Kind == raft.MsgHeartbeatReply {
		m.Reject = l.space.localErr != nil || l.refusesSnapshots()
		m.Transfer = m.Reject && l.offersDeletes()
	}
}

// tickDiskSpace compacts the log, transfers leadership or rejects proposals if space is low.
func (l *loop) tickDiskSpace() {
	s := &l.space
	if (s.localErr != nil || l.nearBudget()) && !s.disk.LacksInodes {
		l.compactForSpace()
	}
	if l.core.Role() != raft.Leader {
		s.refusal = s.localErr
		s.transferring = false
		return
	}

	s.refusal = s.localErr
	if s.localErr != nil {
		l.transferForSpace()
		return
	}

	s.transferring = false
	s.refusal = l.checkQuorumSpace()
}

// nearBudget reports whether the log exceeds three quarters of its budget. Compactions then ignore followers.
func (l *loop) nearBudget() bool {
	return l.logBytesMax != LogBytesUnbounded && l.size.bytes > l.logBytesMax/4*3
}

// compactForSpace compacts the log regardless of followers, unless a compaction is in progress or would free nothing.
func (l *loop) compactForSpace() {
	s := &l.space
	keep := l.keptForSpace()
	first := l.core.FirstIndex()
	if (first == s.compactFrom && l.clock() < s.compactAt) || l.appliedIndex <= first+keep {
		return
	}

	select {
	case l.compacting <- struct{}{}:
	default:
		return
	}

	s.compactFrom, s.compactAt = first, l.clock()+spaceCompactionInterval
	c := &compaction{keep: keep, force: true}
	l.enqueueApply(applyTask{view: func(view raft.View, last raft.EntryID, err error) {
		l.beginCompaction(c, view, last, err)
	}})
}

// keptForSpace returns how many entries compactForSpace retains. While the server has space, they may take up to half
// of the log budget, so that slightly lagging followers need no snapshot. Otherwise they take at most
// spaceCompactionKeepBytes.
func (l *loop) keptForSpace() raft.Index {
	bytes := spaceCompactionKeepBytes
	switch {
	case l.space.localErr == nil:
		bytes = l.logBytesMax / 2
	case l.logBytesMax != LogBytesUnbounded:
		bytes = min(bytes, l.logBytesMax/4)
	}
	entries := max(1, int(l.core.LastIndex()-l.core.FirstIndex()))
	return raft.Index(min(l.trigger.keep, bytes/max(1, l.size.bytes/entries)))
}

// transferForSpace transfers leadership to a server with space, if a majority has space. If the transfer fails, this
// server steps down so that another can win an election.
func (l *loop) transferForSpace() {
	s := &l.space
	if s.transferring {
		if l.core.TransferTo() == raft.None {
			s.transferring = false
			s.abstainUntil = l.clock() + l.abstainFor
			l.core.StepDown()
		}
		return
	}

	if l.core.TransferTo() != raft.None || l.clock() < s.transferAt {
		return
	}

	to := l.successorWithSpace()
	if to == raft.None {
		return
	}

	s.transferAt = l.clock() + spaceTransferInterval
	if err := l.transfer(to); err != nil {
		l.logger.Debug("out of disk space or log budget, and leadership transfer failed", "peer", to, "err", err)
		return
	}
	s.transferring = true
}

// abstainsForSpace reports whether this server refrains from campaigning because it gave up leadership for lack of
// space.
func (l *loop) abstainsForSpace() bool {
	return l.space.localErr != nil && l.core.Leader() == raft.None && l.clock() < l.space.abstainUntil
}

// successorWithSpace returns the voter with space that has the highest match index, or None if no majority has space.
func (l *loop) successorWithSpace() raft.NodeID {
	status := l.core.Status()
	known := l.serversWithSpace(&status)
	if !voters.Majority(status.Configuration, func(id raft.NodeID) bool { return id != l.id && known[id] }) {
		return raft.None
	}
	return bestVoter(&status, known)
}

// bestVoter returns the eligible voter with the highest match index, or None. The priority breaks ties.
func bestVoter(status *raft.Status, eligible map[raft.NodeID]bool) raft.NodeID {
	var best raft.PeerStatus
	var priority uint8
	for _, p := range status.Peers {
		m, _ := status.Configuration.Member(p.ID)
		if !eligible[p.ID] || !m.Voter {
			continue
		}
		if best.ID == raft.None || p.Match > best.Match || (p.Match == best.Match && m.Priority > priority) {
			best = p
			priority = m.Priority
		}
	}
	return best.ID
}

// serversWithSpace returns the recently active servers that reported having space.
func (l *loop) serversWithSpace(status *raft.Status) map[raft.NodeID]bool {
	known := map[raft.NodeID]bool{}
	if l.space.term != status.Term {
		return known
	}
	for _, p := range status.Peers {
		full, told := l.space.full[p.ID]
		known[p.ID] = told && !full && p.Active && !p.Lost
	}
	return known
}

// checkQuorumSpace returns an error if so many followers are out of space that new entries could not be committed.
func (l *loop) checkQuorumSpace() error {
	s := &l.space
	if s.term != l.core.Term() {
		return nil
	}

	var full []raft.NodeID
	configuration, _ := l.core.Configuration()
	for id, is := range s.full {
		if is && configuration.IsVoter(id) {
			full = append(full, id)
		}
	}

	if len(full) == 0 {
		return nil
	}

	status := l.core.Status()
	known := l.serversWithSpace(&status)
	if voters.Majority(status.Configuration, func(id raft.NodeID) bool { return id == l.id || known[id] }) {
		return nil
	}

	slices.Sort(full)
	return fmt.Errorf("%w: nodes %v are out of space, and there is no quorum without them", ErrDiskFull, full)
}
