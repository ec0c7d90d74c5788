package raft_test

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/rafttest"
)

// This file contains the actions of TestRandomSchedules for membership changes, snapshots, reads and transfers.

// requestTarget picks the node that receives a request, which is usually the leader.
func (s *schedule) requestTarget() *rafttest.Node {
	if l := s.c.Leader(); l != nil && s.rng.IntN(4) > 0 {
		return l
	}
	return s.randomNode()
}

// changeMembership requests one to three membership changes, which may be invalid.
func (s *schedule) changeMembership() {
	n := s.requestTarget()
	if !n.Up() {
		return
	}
	current, _ := n.Core().Configuration()
	var changes []raft.Change
	for range 1 + s.rng.IntN(3) {
		changes = append(changes, s.randomChange(current))
	}
	if s.c.Change(n.ID(), changes...) != nil {
		return
	}
	s.counts.Changes++
	if next, _ := n.Core().Configuration(); next.Joint() {
		s.counts.Joint++
	}
}

func (s *schedule) randomChange(current raft.Configuration) raft.Change {
	change := raft.Change{ID: s.randomNode().ID(), Priority: uint8(s.rng.IntN(3))}
	switch m, ok := current.Member(change.ID); {
	case !ok:
		change.Kind = raft.AddLearner
	case m.Learner:
		change.Kind = []raft.ChangeKind{raft.Promote, raft.Promote, raft.Promote, raft.Remove}[s.rng.IntN(4)]
	default:
		// A removed ID cannot be reused, so prefer demotion, which can be repeated indefinitely.
		change.Kind = []raft.ChangeKind{raft.Demote, raft.Demote, raft.Reprioritize, raft.Remove}[s.rng.IntN(4)]
		if change.Kind == raft.Remove && s.rng.IntN(3) > 0 {
			change.Kind = raft.Demote
		}
	}
	return change
}

func (s *schedule) transfer() {
	target := raft.None
	if s.rng.IntN(3) > 0 {
		target = s.randomNode().ID()
	}
	if s.c.Transfer(s.requestTarget().ID(), target) == nil {
		s.counts.Transfers++
	}
}

func (s *schedule) read() {
	if s.rng.IntN(2) == 0 {
		s.c.Read(s.randomNode().ID())
		return
	}
	s.c.Read(s.requestTarget().ID())
}

func (s *schedule) compact() {
	n := s.randomNode()
	upto := n.Applied()
	if s.rng.IntN(2) == 0 && upto > 0 {
		upto -= raft.Index(s.rng.Uint64N(uint64(upto)))
	}
	if s.c.Compact(n.ID(), upto) {
		s.counts.Compactions++
	}
}

// completeChunkIO completes a pending write or read of a snapshot chunk, occasionally with an error.
func (s *schedule) completeChunkIO() {
	var err error
	if s.rng.IntN(20) == 0 {
		err = errInjected
	}
	n := s.randomNode()
	if n.ChunksToStore() > 0 {
		s.counts.Chunks++
		s.c.StoreChunk(n.ID(), err)
	} else {
		s.c.ReadChunk(n.ID(), err)
	}
}

func (s *schedule) installSnapshot() {
	if n := s.randomNode(); n.Installs() {
		s.counts.Installs++
		s.c.Install(n.ID())
	}
}
