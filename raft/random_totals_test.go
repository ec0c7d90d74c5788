package raft_test

import "testing"

// eventCounts counts the events in TestRandomSchedules, to verify that the test exercises every kind of fault.
type eventCounts struct {
	Leaders, Committed, Crashes, Restarts, Fetches, Truncations, Duplicates, Drops int
	Changes, Joint, Compactions, Chunks, Installs, Transfers, Reads                int
}

func (s *eventCounts) add(o eventCounts) {
	s.Leaders += o.Leaders
	s.Committed += o.Committed
	s.Crashes += o.Crashes
	s.Restarts += o.Restarts
	s.Fetches += o.Fetches
	s.Truncations += o.Truncations
	s.Duplicates += o.Duplicates
	s.Drops += o.Drops
	s.Changes += o.Changes
	s.Joint += o.Joint
	s.Compactions += o.Compactions
	s.Chunks += o.Chunks
	s.Installs += o.Installs
	s.Transfers += o.Transfers
	s.Reads += o.Reads
}

func (s *eventCounts) checkCoverage(t *testing.T, seeds int) {
	t.Helper()
	if testing.Short() {
		return
	}
	for _, c := range []struct {
		name  string
		count int
	}{
		{"leaders", s.Leaders}, {"committed entries", s.Committed}, {"crashes", s.Crashes}, {"restarts", s.Restarts},
		{"fetches", s.Fetches}, {"truncations", s.Truncations}, {"duplicates", s.Duplicates}, {"drops", s.Drops},
		{"membership changes", s.Changes}, {"joint configurations", s.Joint}, {"compactions", s.Compactions},
		{"chunks stored", s.Chunks}, {"snapshot installations", s.Installs}, {"leadership transfers", s.Transfers},
		{"confirmed reads", s.Reads},
	} {
		if c.count < max(1, seeds/30) {
			t.Errorf("too little coverage: only %d %s in all schedules", c.count, c.name)
		}
	}
}
