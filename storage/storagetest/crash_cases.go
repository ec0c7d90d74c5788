package storagetest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
)

// Percentages of unsynced data that a crash keeps.
var keptPercents = [...]int{0, 10, 50, 100}

func (s *subject) needsCrash() {
	if s.disk.Crash == nil {
		s.Skip("this disk cannot crash")
	}
}

// testCrashKeepsAcknowledged crashes after each acknowledged append.
func testCrashKeepsAcknowledged(s *subject) {
	s.needsCrash()
	for i := range 12 {
		term := raft.Term(1 + i)
		after := s.model.Last().Index
		if i%3 == 2 {
			after -= 2
		}
		s.mustAppend(&raft.HardState{Term: term, Vote: raft.NodeID(i), Commit: after}, spanOf(s.model, after, term, 4, 100))
		s.crash(keptPercents[i%len(keptPercents)], uint64(i))
		s.open()
	}
}

// testCrashKeepsPrefix crashes with appends in flight. The surviving appends must form a prefix that includes all
// acknowledged ones.
func testCrashKeepsPrefix(s *subject) {
	s.needsCrash()
	rng := rand.New(rand.NewPCG(3, 4))
	for round := range 16 {
		snapshots := []logmodel.State{s.model}
		acknowledged := 0
		for i := range 6 {
			term := raft.Term(1 + round*10 + i)
			after := s.model.Last().Index - raft.Index(rng.IntN(1+min(3, len(s.model.Entries))))
			wait := s.append(&raft.HardState{Term: term, Commit: after}, spanOf(s.model, after, term, 1+rng.IntN(4), 300))
			snapshots = append(snapshots, s.model)
			if i < 3 {
				if err := wait(); err != nil {
					s.Fatal(err)
				}
				acknowledged = i + 1
			}
		}

		s.crash(keptPercents[round%len(keptPercents)], uint64(round))
		found, err := s.recover(snapshots)
		if err != nil {
			s.Fatal(err)
		}
		if found < acknowledged {
			s.Fatalf("round %d: %d appends survived, %d were acknowledged", round, found, acknowledged)
		}
	}
}

// recover opens the log, and returns the index of the model state in snapshots that the log matches.
func (s *subject) recover(snapshots []logmodel.State) (int, error) {
	log, err := s.disk.Open()
	if err != nil {
		return 0, fmt.Errorf("open after a crash: %w", err)
	}
	s.log = log

	state, err := log.Load()
	if err != nil {
		return 0, fmt.Errorf("load after a crash: %w", err)
	}

	// Search backward, because a step without effect has the same state as its predecessor.
	for i, m := range slices.Backward(snapshots) {
		if m.Is(state) {
			s.model = m
			return i, m.Holds(log, readBytesMax)
		}
	}
	return 0, fmt.Errorf("state %+v after a crash matches no prefix of the appends", state)
}

// testCrashAgain crashes a second time, during recovery.
func testCrashAgain(s *subject) {
	s.needsCrash()
	s.mustAppend(&raft.HardState{Term: 1, Commit: 3}, spanOf(s.model, 0, 1, 5, 100))
	for i := range 8 {
		s.crash(keptPercents[i%len(keptPercents)], uint64(i))
		log, err := s.disk.Open()
		if err != nil {
			s.Fatal(err)
		}
		s.log = log
		s.crash(keptPercents[(i+1)%len(keptPercents)], uint64(100+i))
		s.open()
		s.mustAppend(nil, spanOf(s.model, 5, raft.Term(2+i), 2, 100))
	}
}

func testFailureIsSticky(s *subject) {
	if s.disk.Fail == nil {
		s.Skip("this disk cannot fail")
	}

	s.grow(1, 3, 10)
	cause := errors.New("input/output error")
	s.disk.Fail(cause)
	wait, err := s.log.Append(nil, []raft.Span{spanOf(s.model, 3, 1, 1, 10)})
	if err == nil {
		err = wait()
	}
	if !errors.Is(err, cause) {
		s.Fatalf("write on a failed disk = %v, want %v", err, cause)
	}

	for range 3 {
		wait, err := s.log.Append(&raft.HardState{Term: 9}, nil)
		if err == nil {
			err = wait()
		}
		if !errors.Is(err, cause) {
			s.Errorf("write after a failure = %v, want %v", err, cause)
		}
	}

	// Close may or may not report the failure again, but it must return.
	_ = s.log.Close()
	s.log = nil
}
