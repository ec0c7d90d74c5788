package raft

import "github.com/raftmark/raftmark/raft/progress"

// Status describes a core's state at one instant.
type Status struct {
	ID     NodeID
	Term   Term
	Vote   NodeID
	Role   Role
	Leader NodeID // None when unknown
	// TermCommitted is set if this server is the leader and has committed its no-op, so that it can serve clients.
	TermCommitted bool
	FirstIndex    Index // the log starts after this index
	LastIndex     Index
	DurableIndex  Index
	Recover       EntryID // see HardState.Recover
	CommitIndex   Index
	LastApplied   Index
	// LeaderCommit is the commit index that the current leader has announced to this follower. LagTicks is the time since
	// the leader announced the latest commit index that this follower has applied. It is 0 if the follower is up to date,
	// and may be [LagUnknown].
	LeaderCommit Index
	LagTicks     uint64
	TailEntries  int // entries held in memory
	TailBytes    int
	Dropped      uint64 // invalid messages dropped
	// Configuration is the configuration in effect, from the entry at ConfigurationIndex. It may be uncommitted.
	Configuration      Configuration
	ConfigurationIndex Index
	// Committed is the latest configuration that is known to be committed.
	Committed  Configuration
	TransferTo NodeID       // target of a leadership transfer
	Peers      []PeerStatus // replication progress; nil except on a leader
}

// PeerStatus is the leader's view of one server.
type PeerStatus struct {
	ID               NodeID
	State            string
	Match, Next      Index
	InflightMessages int
	InflightBytes    int
	Active           bool
	Window           int // how many messages may be in flight now
	Learner          bool
	Lost             bool   // the server lost acknowledged entries, as after a disk replacement
	SnapshotBytes    uint64 // bytes of the current snapshot that the follower has stored
}

// Streams reports whether the follower is being sent a snapshot.
func (p *PeerStatus) Streams() bool { return p.State == progress.Snapshot.String() }

// ID, Role, Leader, Term and the index accessors are cheaper than Status, for drivers that poll after every step.
func (c *Core) ID() NodeID         { return c.cfg.ID }
func (c *Core) Role() Role         { return c.role }
func (c *Core) Leader() NodeID     { return c.leader }
func (c *Core) Term() Term         { return c.currentTerm }
func (c *Core) CommitIndex() Index { return c.commitIndex }
func (c *Core) LastIndex() Index   { return c.lastIndex() }

func (c *Core) FirstIndex() Index { return c.first.Index }

// Configuration returns the configuration in effect and the index of its entry.
func (c *Core) Configuration() (Configuration, Index) {
	return c.configuration(), c.configurationAt().Index
}

// TransferTo returns the target of the leadership transfer in progress, or None.
func (c *Core) TransferTo() NodeID { return c.transfer.to }

// Returning reports whether the transfer in progress returns leadership to a higher priority.
func (c *Core) Returning() bool { return c.transfer.active() && c.transfer.returns }

// TermCommitted reports whether this server is the leader and has committed an entry of its term.
func (c *Core) TermCommitted() bool { return c.role == Leader && c.commitIndex >= c.termStart }

// ElectionTimer returns the ticks since the election timer was reset, and its randomized timeout in ticks.
func (c *Core) ElectionTimer() (elapsed, timeout int) { return c.electionElapsed, c.electionTimeout }

// Status returns the core's current state.
func (c *Core) Status() Status {
	s := Status{
		ID:                 c.cfg.ID,
		Term:               c.currentTerm,
		Vote:               c.votedFor,
		Role:               c.role,
		Leader:             c.leader,
		TermCommitted:      c.TermCommitted(),
		FirstIndex:         c.first.Index,
		LastIndex:          c.lastIndex(),
		DurableIndex:       c.disk.durable,
		CommitIndex:        c.commitIndex,
		LastApplied:        c.lastApplied,
		TailEntries:        c.tail.length,
		TailBytes:          c.tail.bytes,
		Dropped:            c.dropped,
		Configuration:      c.configuration(),
		ConfigurationIndex: c.configurationAt().Index,
		Committed:          c.committedConfiguration(),
		TransferTo:         c.transfer.to,
		Recover:            c.recovery.lost,
	}

	if c.role != Leader {
		s.LeaderCommit, s.LagTicks = c.lag.leaderCommit, c.lag.ticks(c.lastApplied, c.ticks)
		return s
	}

	for i := range c.peers {
		p := &c.peers[i]
		if p.ID == c.cfg.ID {
			continue
		}

		s.Peers = append(s.Peers, PeerStatus{
			ID:               p.ID,
			State:            p.progress.State.String(),
			Match:            Index(p.progress.Match),
			Next:             Index(p.progress.Next),
			InflightMessages: p.progress.Window.Len(),
			InflightBytes:    p.progress.Window.Bytes(),
			Window:           p.progress.Window.Capacity(),
			Active:           p.progress.RecentlyActive(),
			Learner:          !p.counts(),
			Lost:             p.lost,
			SnapshotBytes:    p.stream.stored,
		})
	}

	return s
}
