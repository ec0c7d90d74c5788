package raft

import (
	"fmt"
	"math/rand/v2"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft/progress"
)

// Role is a server's current state (§5.1).
type Role uint8

// The roles. A pre-candidate checks that it could win before it increments its term (thesis §9.6).
const (
	Follower Role = iota
	PreCandidate
	Candidate
	Leader
)

// String returns the role's name.
func (r Role) String() string {
	return [...]string{"follower", "pre-candidate", "candidate", "leader"}[r]
}

// Core is the Raft consensus module of one server. It does no I/O: see the package comment. It is not safe for
// concurrent use.
type Core struct {
	cfg Config
	rng *rand.Rand

	// Persistent state (Figure 2). The log consists of the stored entries after first, followed by tail.
	currentTerm Term
	votedFor    NodeID
	tail        tail
	first       EntryID // last compacted entry (§7), or zero; the log starts after it

	// Volatile state (Figure 2). Invariant: applied <= applying <= lastApplicable() <= commitIndex <= tail.last().
	commitIndex Index
	ownCommit   Index // the last index that this server committed as leader, with Config.ApplyUnsynced
	lastApplied Index
	applying    Index // last index passed to the driver to apply
	applyBytes  int   // size of the in-memory entries in (lastApplied, applying]
	applySizes  []applySize

	role   Role
	leader NodeID

	// configurations holds the configuration as of the entry c.first, followed by those in later entries. The last element
	// is the configuration in effect (§6).
	configurations []ConfigurationAt
	peers          []peer // all members of the configuration in effect, sorted by ID

	// termStart is the index of this leader's no-op entry.
	termStart Index
	// windowBytes is the value of the last SetWindowBytes.
	windowBytes int
	// verified is the last index at which this follower's log is known to match the current leader's.
	verified Index

	ticks            uint64
	clock            int64 // nanoseconds, from the last SetClock
	electionElapsed  int
	electionTimeout  int
	heartbeatElapsed int
	skippedTimeouts  int    // election timeouts skipped in favor of higher-priority servers
	quietUntil       uint64 // votes are denied until this tick, to honor a lease from before the restart

	order      order
	disconnect disconnect
	silences   silences
	lag        lag
	pause      pause
	abstains   bool // see Abstain

	transfer   transfer
	preference preference
	reads      reads
	incoming   incoming
	storing    uint64 // chunk bytes waiting to be stored, including those of abandoned snapshots
	recovery   recovery
	attempts   uint64 // number of attempts to receive a snapshot

	uncommittedBytes int // size of the entries above commitIndex

	deep deepChecks // used with the build tag invariants

	disk    disk
	outbox  outbox
	pending pendingWork

	dropped uint64 // invalid messages dropped
	seq     uint64
}

// peer is this server's view of one member, which may be itself.
type peer struct {
	Member
	vote     vote
	progress progress.Progress
	stream   stream
	matchSeq uint64 // Seq of the last message sent before Match last increased
	// forgottenSeq is the Seq of the last message sent before the peer's MsgRecover arrived, or 0 if the peer has sent no
	// MsgRecover in this term.
	forgottenSeq uint64
	ackedSeq     uint64 // highest Seq that the peer has answered in this term
	heardAt      uint64 // tick of the last call to progress.Heard, plus 1; 0 if never
	lost         bool   // the peer lost acknowledged entries: its disk was replaced
	outstanding  peerRequests
	asking       asking
}

// peerRequests counts the outstanding fetches and chunk reads for a follower, across terms.
type peerRequests struct {
	fetches, chunks int
}

// peerRequestsMax limits each count in peerRequests. Normally at most one request is outstanding. There are more if a
// reply from the follower makes a request obsolete before it completes.
const peerRequestsMax = 4

type vote uint8

const (
	voteUnknown vote = iota
	voteGranted
	voteRejected
)

// New returns a core that starts as a follower from the state in boot.
func New(cfg Config, boot Boot) (*Core, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("configure the core: %w", err)
	}
	if err := boot.Validate(); err != nil {
		return nil, fmt.Errorf("boot the core: %w", err)
	}

	// Restore the persistent state.
	c := &Core{
		cfg:         cfg,
		rng:         rand.New(rand.NewPCG(cfg.Seed, uint64(cfg.ID)^cfg.Incarnation<<32)),
		commitIndex: boot.commit(),
		lastApplied: boot.Applied,
		applying:    boot.Applied,
		first:       boot.Log.First,
	}
	c.currentTerm, c.votedFor = boot.term()
	c.silences = newSilences(&c.cfg)
	c.recovery.lost = boot.Log.HardState.Recover
	c.tail.prev = boot.Tail.Prev
	c.tail.append(boot.Tail)
	c.uncommittedBytes = c.tail.bytes
	c.disk = newDisk(c.tail.last().Index, boot.Log.HardState)
	c.bootConfigurations(boot)
	c.reads.next = cfg.Incarnation << 32

	// A server that has seen a term may have granted a lease before the restart (thesis §6.4.1).
	if c.currentTerm > 0 {
		c.quietUntil = uint64(cfg.QuietTicks)
	}

	c.becomeFollower(c.currentTerm, None)
	c.resetElectionTimer()
	c.checkInvariants()
	return c, nil
}

// Tick advances the core's time by one tick.
func (c *Core) Tick() {
	c.ticks++
	c.electionElapsed++

	switch {
	case c.role == Leader:
		c.tickLeader()
	case c.electionElapsed >= c.electionTimeout:
		c.electionTimedOut()
	default:
		c.tickOrder()
		c.tickDisconnected()
		c.tickSilence()
	}

	c.expireReads()
	c.requestRecovery()
	c.checkInvariants()
}

// SetClock sets the current time of a monotonic clock, in nanoseconds from any origin. Leases use this clock, and a
// leader notices its own pauses by it. The driver must read the clock after the client requests have arrived and before
// calling ReadIndex or Propose for them.
func (c *Core) SetClock(nanos int64) {
	c.clock = max(c.clock, nanos)
	c.noticePause()
}

// tickLeader runs the leader's timers.
func (c *Core) tickLeader() {
	// Step down if no quorum was active for an election timeout (thesis §6.2).
	if c.electionElapsed >= c.cfg.ElectionTicksMin {
		c.electionElapsed = 0
		if !c.heardQuorum() && !c.cfg.NoCheckQuorum {
			c.becomeFollower(c.currentTerm, None)
			return
		}
	}

	c.tickTransfer()
	if c.role != Leader {
		return
	}

	// Pace the followers' windows, and send the heartbeats that are due.
	for i := range c.peers {
		c.peers[i].progress.Window.Tick()
	}
	c.heartbeatElapsed++
	if c.heartbeatElapsed >= c.cfg.HeartbeatTicks {
		c.heartbeatElapsed = 0
		c.sendHeartbeats()
	}
}

// StepDown makes a leader a follower in the same term, as if it had lost its quorum. Its vote is kept. A driver calls
// it when the leader cannot make progress for a reason that the core cannot see, such as a stalled disk.
func (c *Core) StepDown() {
	if c.role == Leader {
		c.becomeFollower(c.currentTerm, None)
		c.checkInvariants()
	}
}

// Abstain(true) makes this server step down and stop campaigning until Abstain(false) is called. A driver uses it when
// this server's disk may be faulty, because a sole voter would otherwise keep committing.
func (c *Core) Abstain(abstains bool) {
	c.abstains = abstains
	if abstains && c.role != Follower {
		c.becomeFollower(c.currentTerm, None)
		c.checkInvariants()
	}
}

// Propose appends commands to the leader's log (§5.3) and returns the number n that it accepted. The first n commands
// are appended in order. Propose accepts none if this server is not the leader, is transferring leadership or is
// [Core.InDoubt], and stops at the limit on uncommitted entries. It reads only the Data field, and takes ownership of
// the entries and their data.
func (c *Core) Propose(entries []Entry) (n int) {
	if c.role != Leader || c.transfer.active() || c.InDoubt() {
		return 0
	}

	// Accept entries up to the limits. An entry counts until it is both committed and durable on this server.
	capacity := c.cfg.UncommittedEntriesMax - int(c.lastIndex()-min(c.commitIndex, c.disk.durable))
	bytes := max(c.uncommittedBytes, c.disk.bytes)
	for n < len(entries) && n < capacity && bytes < c.cfg.UncommittedBytesMax {
		bytes += entries[n].Size()
		entries[n].Kind = EntryCommand
		entries[n].Term = c.currentTerm
		n++
	}

	if n > 0 {
		c.appendAsLeader(entries[:n:n])
		c.checkInvariants()
	}
	return n
}

func (c *Core) appendAsLeader(entries []Entry) {
	c.appendToLog(Span{Prev: c.tail.last(), Entries: entries})
}

// appendToLog appends a span to the log and queues it for the next write.
func (c *Core) appendToLog(s Span) {
	bytes := entriesSize(s.Entries)
	c.tail.append(s)
	c.uncommittedBytes += bytes
	c.disk.append(s, bytes)

	// A configuration takes effect when it is appended, not when it is committed (§6).
	for i := range s.Entries {
		if s.Entries[i].Kind == EntryConfig {
			c.appendConfiguration(s.Prev.Index+Index(i)+1, s.Entries[i].Data)
		}
	}
}

func (c *Core) lastIndex() Index { return c.tail.lastIndex() }

// peer returns the member with the given ID, or nil if the configuration in effect has none.
func (c *Core) peer(id NodeID) *peer {
	for i := range c.peers {
		if c.peers[i].ID == id {
			return &c.peers[i]
		}
	}
	return nil
}

// setCommit advances the commit index.
func (c *Core) setCommit(index Index) {
	invariant.Check2(index > c.commitIndex, "commit index from %d to %d", c.commitIndex, index)
	invariant.Check2(index <= c.lastIndex(), "commit index %d beyond the log's end %d", index, c.lastIndex())

	c.uncommittedBytes -= c.tail.size(c.commitIndex, index)
	c.commitIndex = index
	c.maybeRecovered()
	c.evictFromTail()
}

// TermAt returns the term of the entry at index, and whether it is in memory.
func (c *Core) TermAt(index Index) (Term, bool) {
	if !c.tail.hasTerm(index) {
		return 0, false
	}
	return c.tail.term(index), true
}

// evictFromTail evicts committed, durable entries from memory while the tail exceeds its limits.
func (c *Core) evictFromTail() {
	c.tail.forget(min(c.commitIndex, c.disk.durable), c.cfg.TailEntriesMax, c.cfg.TailBytesMax,
		int(c.lastIndex()-c.commitIndex), c.uncommittedBytes)
}
