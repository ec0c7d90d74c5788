package simworld

import (
	"encoding/binary"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Machine is an in-memory state machine.
type Machine interface {
	// Apply applies entries in order, and stores their replies in results unless that is nil.
	Apply(span raft.Span, results [][]byte) error
	// State returns the serialized state.
	State() ([]byte, error)
	// Restore replaces the current state with a serialized state as of index.
	Restore(index raft.Index, state []byte) error
	// Hash returns the applied index and a hash of the state.
	Hash() (raft.Index, string, error)
}

// State is a serialized state as of Index. It is empty if Index is 0.
type State struct {
	Index raft.Index
	Bytes []byte
}

// sums is a minimal state machine. Its state is the prefix hash of the applied log.
type sums struct {
	applied raft.Index
	sum     uint64
}

// NewSums returns a state machine that only hashes the applied entries, which is enough to detect divergence.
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

// SumsAt returns the state of a [NewSums] state machine that has applied the committed log up to index.
func (k *Checker) SumsAt(index raft.Index) State {
	state, _ := (&sums{applied: index, sum: k.sumAt(index)}).State() // cannot fail
	return State{Index: index, Bytes: state}
}
