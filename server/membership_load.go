package server

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
)

// loadMembership determines the membership: from the data directory if possible, otherwise from the settings. It writes
// nothing to disk. docs/reference/startup.md lists all cases.
func (p *parts) loadMembership(c *Config) error {
	state, err := p.log.Load()
	if err != nil {
		return fmt.Errorf("load the log: %w", err)
	}

	begun := state.HardState.Term != 0 || state.Last.Index != 0
	var of storage.Cluster
	forgetful := false
	if p.dirLock != nil {
		of = p.dirLock.Cluster()
		switch {
		case !state.Configuration.IsZero():
		case !begun: // the log is new, or an earlier start failed before using it
			of.Joined = of.Joined || c.Join
			of.Founders = 0
		case !of.Joined && (c.Join || len(c.Peers) == 1):
			if forgetful, err = p.checkMissingConfiguration(c, state); err != nil {
				return err
			}
		}
	}

	if of.Joined || forgetful || !state.Configuration.IsZero() {
		c.known = &state.Configuration
	}

	p.known = c.known
	if !begun && !c.initialMembers().IsZero() { // this node bootstraps the cluster
		of.Founders = votersDigest(c.initialMembers())
	}

	p.bootstrappedAlone = of.Founders == votersDigest(raft.NewConfiguration(c.Node))
	of.Quiet = max(of.Quiet, c.quiet()) // must be durable before the node honors a lease
	p.cluster, p.settingsCheck, p.claims = of, newSettingsCheck(*c, of), newClaims()
	return nil
}

// checkMissingConfiguration handles a log that does not begin with a configuration. It reports whether the node has
// ever connected to other members, in which case it is not a single-node cluster. If so, and the log contains no
// configuration entry at all, checkMissingConfiguration returns an error, because only Config.Peers can supply the
// members.
func (p *parts) checkMissingConfiguration(c *Config, state raft.LogState) (bool, error) {
	met, err := storage.HasMetPeers(c.DataDir)
	if err != nil || !met {
		return false, err
	}

	for at := state.First.Index; at < state.Last.Index; {
		span, err := p.log.Read(at, state.Last.Index, 1<<20)
		if err != nil {
			return false, fmt.Errorf("read the log: %w", err)
		}
		if slices.ContainsFunc(span.Entries, func(e raft.Entry) bool { return e.Kind == raft.EntryConfig }) {
			return true, nil
		}
		at = span.LastIndex()
	}

	return false, fmt.Errorf("%w: %s was written by an earlier version, and its log does not name the members: "+
		"start it once without join, with the peers that its cluster began with", replica.ErrNoMembers, c.DataDir)
}
