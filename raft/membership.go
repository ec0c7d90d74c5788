package raft

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft/internal/quorum"
	"github.com/raftmark/raftmark/raft/progress"
)

// ChangeConfig applies changes to the current configuration and appends the result to the log (§6, thesis §4). Each
// server uses a configuration as soon as the entry is in its log, and reverts if the entry is truncated. A change of
// several voters produces a joint configuration. Once that is committed, the leader or its successor appends C_new.
//
// ChangeConfig has no effect if it returns an error: [ErrNotLeader], [ErrTransferring], [ErrChangePending],
// [ErrNotCaughtUp], [ErrNoQuorum], an error of [Configuration.With], or [ErrTermNotCommitted]. Requiring a committed
// entry of the current term prevents two leaders from committing changes with disjoint quorums.
func (c *Core) ChangeConfig(changes []Change) error {
	switch now := c.configurationAt(); {
	case c.role != Leader:
		return fmt.Errorf("change the configuration: %w", ErrNotLeader)
	case c.transfer.active():
		return fmt.Errorf("change the configuration: %w", ErrTransferring)
	case !c.TermCommitted():
		return fmt.Errorf("change the configuration: %w", ErrTermNotCommitted)
	case c.InDoubt():
		return fmt.Errorf("change the configuration after a pause: %w", ErrTermNotCommitted)
	case now.Index > c.commitIndex || now.Configuration.Joint():
		return fmt.Errorf("change the configuration: %w: %v", ErrChangePending, now.Configuration)
	}

	next, err := c.configuration().With(changes)
	if err == nil {
		err = c.validateChange(changes, next)
	}
	if err != nil {
		return fmt.Errorf("change the configuration: %w", err)
	}

	c.appendAsLeader([]Entry{{Term: c.currentTerm, Kind: EntryConfig, Data: next.AppendTo(nil)}})
	c.checkInvariants()
	return nil
}

// validateChange rejects a change that would stop the cluster from committing.
func (c *Core) validateChange(changes []Change, next Configuration) error {
	for _, change := range changes {
		if change.Kind != Promote {
			continue
		}
		p := c.peer(change.ID)
		if !c.isActive(p) {
			return fmt.Errorf("%w: server %d is unreachable", ErrNotCaughtUp, change.ID)
		}
		if p.progress.State != progress.Replicate {
			return fmt.Errorf("%w: the match index of server %d is not known yet", ErrNotCaughtUp, change.ID)
		}
		if lag := c.lastIndex() - Index(p.progress.Match); lag > Index(c.cfg.PromoteLagMax) {
			return fmt.Errorf("%w: server %d matches up to %d of %d; want at most %d behind",
				ErrNotCaughtUp, change.ID, p.progress.Match, c.lastIndex(), c.cfg.PromoteLagMax)
		}
	}

	heard := 0
	voters := 0
	for i := range next.Members {
		if !next.Members[i].Voter {
			continue
		}
		voters++
		if p := c.peer(next.Members[i].ID); p != nil && c.isActive(p) {
			heard++
		}
	}

	if quorum.Tally(heard, 0, voters) != quorum.Won {
		return fmt.Errorf("%w: %d of %d, with %v", ErrNoQuorum, heard, voters, next.Left())
	}
	return nil
}

// isActive reports whether a member is this leader or was recently active.
func (c *Core) isActive(p *peer) bool { return p.ID == c.cfg.ID || p.progress.RecentlyActive() }

// bootConfigurations loads the configurations from the stored log.
func (c *Core) bootConfigurations(boot Boot) {
	base := ConfigurationAt{Index: boot.Log.ConfigurationIndex, Configuration: boot.Log.Configuration}
	if base.Configuration.IsZero() {
		base = ConfigurationAt{Configuration: c.cfg.Bootstrap}
	}
	c.configurations = append([]ConfigurationAt{base}, boot.Configurations...)
	c.adoptConfiguration()
}

func (c *Core) configurationAt() *ConfigurationAt { return &c.configurations[len(c.configurations)-1] }

// configuration returns the configuration in effect: the latest in the log, committed or not (§6).
func (c *Core) configuration() Configuration { return c.configurationAt().Configuration }

// committedConfiguration returns the latest configuration that is known to be committed.
func (c *Core) committedConfiguration() Configuration {
	return c.configurations[c.configurationUpto(c.commitIndex)].Configuration
}

// configurationUpto returns the position in c.configurations of the latest configuration at or before index.
func (c *Core) configurationUpto(index Index) int {
	i := len(c.configurations) - 1
	for i > 0 && c.configurations[i].Index > index {
		i--
	}
	return i
}

// appendConfiguration adopts a configuration that was appended to the log.
func (c *Core) appendConfiguration(index Index, data []byte) {
	configuration, err := DecodeConfiguration(data)
	invariant.Check2(err == nil, "entry %d: %v", index, err) // validateSpan has validated it
	c.configurations = append(c.configurations, ConfigurationAt{Index: index, Configuration: configuration})
	c.adoptConfiguration()
}

// truncateConfigurations reverts to the latest configuration at or before index.
func (c *Core) truncateConfigurations(index Index) {
	if n := c.configurationUpto(index) + 1; n < len(c.configurations) {
		c.configurations = slices.Delete(c.configurations, n, len(c.configurations))
		c.adoptConfiguration()
	}
}

// adoptConfiguration rebuilds the peers from the members, and keeps the state of existing peers.
func (c *Core) adoptConfiguration() {
	members := c.configuration().Members
	peers := make([]peer, 0, len(members))
	for _, m := range members {
		if old := c.peer(m.ID); old != nil {
			if old.Priority != m.Priority {
				c.preference.holdUntil = 0
			}
			old.Member = m
			peers = append(peers, *old)
			continue
		}
		p := peer{Member: m, progress: c.newProgress()}
		p.progress.Active = c.role == Leader && m.counts() // assumed active until the next quorum check
		peers = append(peers, p)
	}
	c.peers = peers
}

// newProgress returns a follower's initial progress, for a new term or a new member.
func (c *Core) newProgress() progress.Progress {
	p := progress.New(uint64(c.lastIndex()), c.cfg.InflightMessagesMax, c.cfg.InflightBytesMax)
	p.Window.StretchBy(c.cfg.InflightMessagesExtra)
	if c.cfg.AdaptiveWindow {
		p.Window.MakeAdaptive()
	}
	return p
}

// promotable reports whether this server is a voter, and may therefore receive or keep leadership.
func (c *Core) promotable() bool { return c.configuration().IsVoter(c.cfg.ID) }

// electable reports whether this server may campaign. The server must be a voter, or have lost that role in a change
// that is still uncommitted: it may be the only server that can commit the change (thesis §4.2.2), although its own
// vote does not count. A server may not campaign while it abstains, recovers its log, or denies votes after startup.
func (c *Core) electable() bool {
	return !c.abstains && !c.recovering() && c.ticks >= c.quietUntil && (c.promotable() ||
		(c.configurationAt().Index > c.commitIndex && c.committedConfiguration().IsVoter(c.cfg.ID)))
}

// tally counts votes. Winning takes a majority, or both majorities of a joint configuration (§6).
func (c *Core) tally(granted, rejected func(*peer) bool) quorum.Result {
	count := func(counts func(*peer) bool) quorum.Result {
		yes := 0
		no := 0
		voters := 0
		for i := range c.peers {
			p := &c.peers[i]
			if !counts(p) {
				continue
			}
			voters++
			switch {
			case granted(p):
				yes++
			case rejected(p):
				no++
			}
		}

		return quorum.Tally(yes, no, voters)
	}

	return quorum.Joint(count(func(p *peer) bool { return p.Outgoing }), count(func(p *peer) bool { return p.Voter }))
}

// quorumPosition returns the highest position, as reported by the given function, that a quorum has reached. A joint
// configuration needs both quorums.
func (c *Core) quorumPosition(position func(*Core, *peer) uint64) uint64 {
	var newBuf, oldBuf [16]uint64
	next := newBuf[:0]
	old := oldBuf[:0]
	for i := range c.peers {
		p := &c.peers[i]
		if p.Voter {
			next = append(next, position(c, p))
		}
		if p.Outgoing {
			old = append(old, position(c, p))
		}
	}
	return quorum.JointCommitted(quorum.Committed(old), quorum.Committed(next))
}

// followChange acts on a committed configuration. The leader moves from a joint configuration to C_new (§6), and steps
// down if it is not a voter in C_new (thesis §4.2.2).
func (c *Core) followChange() {
	now := c.configurationAt()
	if now.Index > c.commitIndex || !c.TermCommitted() {
		return
	}
	switch {
	case now.Configuration.Joint():
		if !c.transfer.active() {
			next := now.Configuration.Left()
			c.appendAsLeader([]Entry{{Term: c.currentTerm, Kind: EntryConfig, Data: next.AppendTo(nil)}})
		}
	case !c.promotable() && !c.transfer.active():
		c.leave()
	}
}

// retired reports whether this server is no longer a voter in the committed, final configuration.
func (c *Core) retired() bool {
	return c.configurationAt().Index <= c.commitIndex && !c.configuration().Joint() && !c.promotable()
}
