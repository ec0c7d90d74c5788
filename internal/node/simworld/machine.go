package simworld

import (
	"encoding/binary"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Machine is a state machine, in memory.
type Machine interface {
	// Apply applies entries in order. It puts their replies into results, when there is room for them.
	Apply(span raft.Span, results [][]byte) error
	// State returns all that the machine holds.
	State() ([]byte, error)
	// Restore makes a state as of an index the machine's.
	Restore(index raft.Index, state []byte) error
	// Hash returns the index that the state is of, and a sum over it, equal where states are.
	Hash() (raft.Index, string, error)
}

// State is what a machine holds that applied everything up to Index. At 0 it is empty.
type State struct {
	Index raft.Index
	Bytes []byte
}

// sums is the smallest machine: a sum over all that it was given, in order, which is that of the log up to there.
type sums struct {
	applied raft.Index
	sum     uint64
}

// NewSums returns a machine that holds a sum over all that it was given, so that two that differ are told apart.
func NewSums() Machine { return &sums{} }

func (s *sums) Apply(span raft.Span, _ [][]byte) error {
	for i := range span.Entries {
		s.applied++
		s.sum = sumEntry(s.sum, &span.Entries[i])
	}
	return nil
}

func (s *sums) State() ([]byte, error) {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(s.applied)), s.sum), nil
}

func (s *sums) Restore(index raft.Index, state []byte) error {
	if len(state) != 16 || binary.BigEndian.Uint64(state) != uint64(index) {
		return fmt.Errorf("state %x is not one of %d", state, index)
	}
	s.applied, s.sum = index, binary.BigEndian.Uint64(state[8:])
	return nil
}

func (s *sums) Hash() (raft.Index, string, error) {
	state, err := s.State()
	return s.applied, string(state), err
}

// SumsAt returns the state of a machine of [NewSums] that applied what is committed up to an index.
func (k *Checker) SumsAt(index raft.Index) State {
	state, _ := (&sums{applied: index, sum: k.sumAt(index)}).State() // cannot fail
	return State{Index: index, Bytes: state}
}
