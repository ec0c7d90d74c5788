package storagetest

import (
	"math/rand/v2"
	"runtime"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
)

// testCrashKeepsCompaction crashes after each kind of compaction. The compaction and all earlier appends must survive.
func testCrashKeepsCompaction(s *subject) {
	s.needsCrash()
	for i := range 16 {
		term := raft.Term(1 + i)
		first := s.model.First().Index
		// Do not wait for the append, because a compaction makes earlier appends durable.
		s.append(&raft.HardState{Term: term, Commit: first}, spanOf(s.model, first, term, 6, 100))
		upto := s.model.Snapshot(first + 1 + raft.Index(i%6))
		switch i % 4 {
		case 2:
			upto = logmodel.SnapshotOf(raft.EntryID{Term: term + 1, Index: first + 9})
		case 3:
			upto = logmodel.SnapshotOf(raft.EntryID{Term: term + 1, Index: first + 3})
		}
		s.compact(upto)
		s.crash(keptPercents[i/4%len(keptPercents)], uint64(i))
		s.open()
	}
}

// step is one operation that changes the log's state.
type step func(s *subject, term raft.Term) (wait func() error)

// testCrashAroundCompaction crashes before and after compactions with appends in flight. The surviving steps must form
// a prefix that includes all acknowledged ones.
func testCrashAroundCompaction(s *subject) {
	s.needsCrash()
	grow := func(s *subject, term raft.Term) func() error {
		last := s.model.Last().Index
		return s.append(&raft.HardState{Term: term, Commit: s.model.HardState.Commit}, spanOf(s.model, last, term, 3, 300))
	}
	cut := func(s *subject, term raft.Term) func() error {
		after := max(s.model.First().Index, s.model.Last().Index-1)
		return s.append(nil, spanOf(s.model, after, term, 2, 300))
	}
	compacted := func(upto func(m logmodel.State, term raft.Term) raft.Snapshot) step {
		return func(s *subject, term raft.Term) func() error { s.compact(upto(s.model, term)); return nil }
	}
	matching := compacted(func(m logmodel.State, _ raft.Term) raft.Snapshot {
		return m.Snapshot(m.First().Index + raft.Index(len(m.Entries)+1)/2)
	})
	beyond := compacted(func(m logmodel.State, term raft.Term) raft.Snapshot {
		return logmodel.SnapshotOf(raft.EntryID{Term: term, Index: m.Last().Index + 4})
	})
	conflicting := compacted(func(m logmodel.State, term raft.Term) raft.Snapshot {
		return logmodel.SnapshotOf(raft.EntryID{Term: term, Index: m.Last().Index})
	})
	for i, steps := range [][]step{
		{grow, matching, grow},
		{grow, beyond, grow, grow},
		{grow, grow, conflicting, grow},
		{beyond, grow, cut, matching, grow},
		{grow, matching, cut, grow, beyond},
		{conflicting, matching, beyond, grow, cut},
		{grow, cut, matching, matching, cut},
	} {
		for stop := 1; stop <= len(steps); stop++ {
			s.crashAfter(steps[:stop], raft.Term(100*(i+1)), uint64(i*10+stop))
		}
	}
}

// crashAfter runs the steps, crashes, and checks the recovered state.
func (s *subject) crashAfter(steps []step, term raft.Term, seed uint64) {
	s.Helper()
	states := []logmodel.State{s.model}
	acknowledged := 0
	for i, take := range steps {
		wait := take(s, max(term, s.model.Last().Term)+raft.Term(i)+1)
		states = append(states, s.model)
		if wait == nil {
			acknowledged = i + 1
		}
	}

	s.crash(keptPercents[seed%uint64(len(keptPercents))], seed)
	found, err := s.recover(states)
	if err != nil {
		s.Fatal(err)
	}
	if found < acknowledged {
		s.Fatalf("%d of %d steps survived, %d were acknowledged", found, len(steps), acknowledged)
	}
}

// testCrashDuringCompaction crashes at a random point in a compaction, which must be atomic.
func testCrashDuringCompaction(s *subject) {
	s.needsCrash()
	rng := rand.New(rand.NewPCG(5, 6))
	for i := range 24 {
		term, first := s.model.Last().Term+1, s.model.First().Index
		s.mustAppend(&raft.HardState{Term: term, Commit: first}, spanOf(s.model, first, term, 8, 200))
		upto := s.model.Snapshot(first + 5)
		if i%2 == 1 {
			upto = logmodel.SnapshotOf(raft.EntryID{Term: term + 1, Index: first + 6})
		}

		states := []logmodel.State{s.model, s.model.Compact(upto)}
		log := s.log
		began := make(chan struct{})
		ended := make(chan error, 1)
		go func() {
			close(began)
			ended <- log.Compact(upto)
		}()
		<-began
		for range rng.IntN(300) {
			runtime.Gosched()
		}

		after := s.disk.Crash(keptPercents[i%len(keptPercents)], uint64(i))
		if err := <-ended; err != nil {
			s.Fatal(err)
		}

		_ = log.Close()
		s.log = nil
		s.disk = after
		if _, err := s.recover(states); err != nil {
			s.Fatal(err)
		}
	}
}
