package storagetest

import (
	"errors"
	"strings"
	"sync"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
)

func testLoadAgain(s *subject) {
	s.loadAgain()
	s.compact(logmodel.SnapshotOf(raft.EntryID{Term: 2, Index: 7}))
	s.loadAgain()
	s.loadAgain()
	s.reopen()
	s.loadAgain()
	s.grow(2, 3, 10)
	s.reopen()
	s.compact(s.model.Snapshot(8))
	s.loadAgain()
	s.grow(3, 1, 10)
	s.reopen()
}

func testCompact(s *subject) {
	for range 5 {
		s.grow(1, 4, 10)
	}
	s.grow(2, 4, 10)

	for _, upto := range []raft.Index{2, 4, 9, 10, 22, 24} {
		s.compact(s.model.Snapshot(upto))
		s.check()
		if first := s.model.First().Index; first > 0 {
			s.wantReadError(first-1, s.model.Last().Index, raft.ErrCompacted)
			s.wantReadError(0, first, raft.ErrCompacted)
		}
		s.reopen()
	}

	s.wantReadError(24, 25, raft.ErrOutOfRange)
	s.grow(3, 3, 10)
	s.reopen()
}

// testInitialConfiguration checks that a new log stores the initial configuration only once.
func testInitialConfiguration(s *subject) {
	s.compact(logmodel.SnapshotOf(raft.EntryID{}))
	s.check()
	s.reopen()
	s.compact(raft.Snapshot{Configuration: raft.NewConfiguration(1)}) // a second initial configuration is ignored
	s.grow(1, 6, 10)
	s.compact(raft.Snapshot{Configuration: raft.NewConfiguration(1)})
	s.reopen()
	s.compact(s.model.Snapshot(4))
	s.reopen()
}

// testLateInitialConfiguration stores the initial configuration in a log that an older program wrote without one.
func testLateInitialConfiguration(s *subject) {
	s.grow(1, 6, 10)
	s.compact(logmodel.SnapshotOf(raft.EntryID{}))
	s.check()
	s.reopen()
	s.compact(s.model.Snapshot(4))
	s.reopen()
}

// testCompactNoOp compacts at and below the start of the log, with matching and conflicting terms.
func testCompactNoOp(s *subject) {
	s.grow(1, 6, 10)
	s.compact(s.model.Snapshot(4))
	for _, id := range []raft.EntryID{
		{}, {Term: 1, Index: 4}, {Term: 1, Index: 3}, {Term: 9, Index: 4}, {Term: 9, Index: 1},
	} {
		upto := logmodel.SnapshotOf(id)
		upto.Configuration = raft.NewConfiguration(1)
		if err := s.log.Compact(upto); err != nil {
			s.Errorf("Compact(%v) = %v, want nil", id, err)
		}
		s.check()
		s.reopen()
	}
}

func testCompactThenTruncate(s *subject) {
	s.grow(1, 10, 10)
	s.compact(s.model.Snapshot(4))
	s.mustAppend(nil, spanOf(s.model, 6, 2, 1, 10))
	s.check()
	s.reopen()
	s.mustAppend(nil, spanOf(s.model, 4, 3, 2, 10))
	s.check()

	below := raft.Span{Prev: raft.EntryID{Term: 1, Index: 3}, Entries: spanOf(s.model, 4, 4, 1, 10).Entries}
	if _, err := s.log.Append(nil, []raft.Span{below}); !errors.Is(err, raft.ErrCompacted) {
		s.Errorf("Append below the compacted prefix = %v, want ErrCompacted", err)
	}

	s.reopen()
	// Compact the first entries of one append, and truncate its last entries.
	s.grow(3, 12, 10)
	s.compact(s.model.Snapshot(9))
	s.mustAppend(nil, spanOf(s.model, 14, 4, 2, 10))
	s.compact(s.model.Snapshot(11))
	s.mustAppend(nil, spanOf(s.model, 12, 5, 2, 10))
	s.check()
	s.reopen()
	s.compact(s.model.Snapshot(13))
	s.mustAppend(nil, spanOf(s.model, 13, 6, 3, 10))
	s.reopen()
}

// testCompactBeyondEnd uses snapshots beyond the end of the log. Each replaces the whole log.
func testCompactBeyondEnd(s *subject) {
	s.compact(logmodel.SnapshotOf(raft.EntryID{Term: 3, Index: 10})) // the log is empty
	s.wantReadError(0, 10, raft.ErrCompacted)
	s.wantReadError(10, 11, raft.ErrOutOfRange)
	s.loadAgain()
	s.mustAppend(&raft.HardState{Term: 4, Vote: 2, Commit: 11}, spanOf(s.model, 10, 4, 5, 30))
	s.reopen()
	s.compact(logmodel.SnapshotOf(raft.EntryID{Term: 4, Index: 16})) // one entry beyond the end of the log
	s.wantReadError(15, 16, raft.ErrCompacted)
	s.reopen()
	s.grow(5, 3, 30)
	s.compact(logmodel.SnapshotOf(raft.EntryID{Term: 7, Index: 1 << 40})) // far beyond the end of the log

	wait := s.append(nil, spanOf(s.model, 1<<40, 7, 3, 30))
	s.check()
	if err := wait(); err != nil {
		s.Fatal(err)
	}

	s.reopen()
	s.compact(s.model.Snapshot(1<<40 + 2))
	s.reopen()
}

// testCompactWithConflict uses snapshots whose last entry has a different term in the log.
func testCompactWithConflict(s *subject) {
	for i, at := range []raft.Index{1, 5, 6, 9, 10} {
		first := s.model.First().Index
		s.grow(s.model.Last().Term, 5, 30)
		s.grow(s.model.Last().Term, 5, 30)
		term := raft.Term(2 + i)
		s.mustAppend(&raft.HardState{Term: term, Vote: 3, Commit: first + at - 1})
		s.compact(logmodel.SnapshotOf(raft.EntryID{Term: term, Index: first + at}))
		s.check()
		s.wantReadError(first+at-1, first+at, raft.ErrCompacted)
		s.wantReadError(first+at, first+at+1, raft.ErrOutOfRange)

		if i%2 == 0 {
			s.reopen()
		}

		s.mustAppend(&raft.HardState{Term: term, Commit: first + at}, spanOf(s.model, first+at, term, 2, 30))
		s.check()
		s.reopen()
	}
}

// testCompactAfterTruncate compacts a truncated log at each position, without reopening it first.
func testCompactAfterTruncate(s *subject) {
	for i := range 8 {
		first := s.model.First().Index
		s.grow(raft.Term(1+2*i), 6, 30)
		s.append(nil, spanOf(s.model, first+3, raft.Term(2+2*i), 6, 30))
		s.compact(s.model.Snapshot(first + 1 + raft.Index(i)))
		s.check()
		s.loadAgain()
		s.reopen()
	}
}

func testInvalidCompact(s *subject) {
	s.mustAppend(&raft.HardState{Term: 2, Commit: 3}, spanOf(s.model, 0, 1, 5, 10))
	unsorted := s.model.Snapshot(4)
	unsorted.Configuration = raft.Configuration{Members: []raft.Member{{ID: 2, Voter: true}, {ID: 1, Voter: true}}}
	later := s.model.Snapshot(4)
	later.ConfigurationIndex = 5

	for name, upto := range map[string]raft.Snapshot{
		"with a bad configuration":     unsorted,
		"with a later configuration":   later,
		"that conflicts with a commit": logmodel.SnapshotOf(raft.EntryID{Term: 2, Index: 3}),
	} {
		if err := s.log.Compact(upto); err == nil {
			s.Errorf("Compact %s was accepted", name)
		}
		s.check()
	}

	// A rejected call is not a sticky error.
	s.grow(2, 1, 10)
	s.reopen()
}

// testReadWhileCompacting reads during compactions. Each read must return the correct entries or ErrCompacted.
func testReadWhileCompacting(s *subject) {
	s.grow(1, 40, 100)
	all := s.model
	var readers sync.WaitGroup
	stop := make(chan struct{})
	for i := range 2 {
		readers.Go(func() {
			for after := raft.Index(i); ; after = (after + 7) % 40 {
				select {
				case <-stop:
					return
				default:
				}

				got, err := s.log.Read(after, 40, 1<<20)
				if err == nil {
					err = logmodel.SameEntries(got.Entries, all.Entries[after:])
				} else if errors.Is(err, raft.ErrCompacted) {
					err = nil
				}
				if err != nil {
					s.Errorf("read after %d during compactions: %v", after, err)
					return
				}
			}
		})
	}

	for upto := raft.Index(1); upto <= 39; upto += 2 {
		s.compact(s.model.Snapshot(upto))
	}
	s.compact(logmodel.SnapshotOf(raft.EntryID{Term: 2, Index: 60}))
	close(stop)
	readers.Wait()
	s.reopen()
}

func testLargeConfiguration(s *subject) {
	var members []raft.Member
	for i := range raft.MembersMax {
		members = append(members, raft.Member{
			ID:       raft.NodeID(i + 1),
			Voter:    true,
			Outgoing: i%2 == 0,
			Priority: 255,
			Address:  strings.Repeat("a", raft.AddressBytesMax),
		})
	}

	s.grow(1, 5, 10)
	upto := s.model.Snapshot(3)
	upto.Configuration = raft.Configuration{Members: members, LastID: 1 << 60}
	s.compact(upto)
	s.reopen()

	// Also test an empty configuration, as on a server that has not received one.
	upto = s.model.Snapshot(4)
	upto.Configuration = raft.Configuration{}
	upto.ConfigurationIndex = 0
	s.compact(upto)
	s.reopen()
}

func testCompactFails(s *subject) {
	if s.disk.Fail == nil {
		s.Skip("this disk cannot fail")
	}

	s.grow(1, 5, 10)
	cause := errors.New("input/output error")
	s.disk.Fail(cause)
	for _, upto := range []raft.Snapshot{s.model.Snapshot(3), logmodel.SnapshotOf(raft.EntryID{Term: 9, Index: 100})} {
		if err := s.log.Compact(upto); !errors.Is(err, cause) {
			s.Errorf("Compact on a failed disk = %v, want %v", err, cause)
		}
	}

	if _, err := s.log.Append(&raft.HardState{Term: 9}, nil); !errors.Is(err, cause) {
		s.Errorf("Append after a failed Compact = %v, want %v", err, cause)
	}

	_ = s.log.Close()
	s.log = nil
}
