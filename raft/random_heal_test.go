package raft_test

import (
	"fmt"
)

// heal stops all faults and requires progress within a bounded number of ticks: a leader commits in its term, a new
// proposal is committed and applied everywhere, and the logs converge.
func (s *schedule) heal() error {
	s.c.HealAll()
	for _, id := range s.ids {
		s.c.Restart(id)
	}
	if err := s.await("a leader to commit an entry in its term", func() bool {
		l := s.c.Leader()
		return l != nil && l.Core().TermCommitted()
	}); err != nil {
		return err
	}
	if err := s.await("the leader to accept a proposal", func() bool {
		l := s.c.Leader()
		return l != nil && s.c.Propose(l.ID(), "final entry") == 1
	}); err != nil {
		return err
	}
	return s.await("the logs and state machines to converge", s.converged)
}

func (s *schedule) converged() bool {
	l := s.c.Leader()
	if l == nil {
		return false
	}
	last := l.Core().LastIndex()
	configuration, configurationIndex := l.Core().Configuration()
	if configuration.Joint() || configurationIndex > l.Core().CommitIndex() || !configuration.IsVoter(l.ID()) {
		return false
	}
	for _, m := range configuration.Members {
		n := s.c.Node(m.ID)
		if n.Durable() != l.Durable() || n.Durable().Index != last || n.Core().CommitIndex() != last || n.Applied() != last {
			return false
		}
	}
	return true
}

// await runs the cluster until done returns true. Each round processes all pending work and then ticks every node.
func (s *schedule) await(description string, done func() bool) error {
	// Allow 20 times the maximum election timeout, plus time for a node with an empty log to catch up one entry at a time.
	ticksMax := 600 + 4*int(s.c.Committed())
	for range ticksMax {
		s.c.Settle()
		if err := s.c.Err(); err != nil {
			return err
		}
		if done() {
			return nil
		}
		s.clock += tickNanos
		for _, id := range s.ids {
			s.c.SetClock(id, s.clock)
			s.c.Tick(id)
		}
	}
	return fmt.Errorf("timed out waiting for %s after %d ticks", description, ticksMax)
}
