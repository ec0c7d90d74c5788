package bench

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
)

// The "cliff" scenario looks for tail latency spikes caused by background work, such as compactions. The result must
// count only the background work within the measured interval.
func TestCliffScenarioCountsBackgroundWork(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	s, err := LoadScenario("cliff")
	if err != nil {
		t.Fatal(err)
	}
	if s.Open.TailMax != 3 || s.Open.Rates[0] != 20_000 || time.Duration(s.Open.Duration) != 10*time.Minute {
		t.Errorf("got open-loop settings %+v, want ten minutes at 20000/s with a p99.9 limit of 3 times the p99", s.Open)
	}

	s.Log = inprocLog()
	s.Election = slowElection
	s.Closed.Warmup, s.Closed.Duration = 0, scenario.Duration(300*ms)
	s.Open.Rates, s.Open.Warmup, s.Open.Duration = []scenario.Rate{200}, 0, scenario.Duration(5*time.Second)
	s.Raft.SnapshotLogEntries = 100
	s.Raft.SnapshotKeepEntries = 10
	r, _ := runInprocScenario(t, s)
	arm := r.Summary.Arms[0]
	if len(arm.Open) != 1 || arm.Open[0].Work == nil || arm.Open[0].TailMax != 3 {
		t.Fatalf("got open-loop results %+v, want one result with background work counters", arm.Open)
	}

	// Each of the 3 nodes receives 1000 entries. After every 100 entries, it flushes its state machine and compacts its
	// log.
	w := *arm.Open[0].Work
	if w.LogCompactions < 3 || w.LogCompactions > 40 || w.StateFlushes < 3 || w.StateFlushes > 80 || w.SnapshotsSent != 0 {
		t.Errorf("got background work %+v, want about 30 log compactions and state machine flushes, and no snapshot sent", w)
	}
}

// A p99.9 latency above tail_max times the p99 is called a cliff. It causes a warning, but does not invalidate the
// result. A tail_max of 0 disables the check.
func TestTailLatencyLimit(t *testing.T) {
	p999Us := 3001.0
	for _, c := range []struct {
		tailMax   float64
		p999      *float64
		wantCliff bool
	}{{0, &p999Us, false}, {3, &p999Us, true}, {3.01, &p999Us, false}, {3, nil, false}} {
		p := result.OpenPoint{P99Us: 1000, P999Us: c.p999, TailMax: c.tailMax}
		if p.Cliff() != c.wantCliff || (p.Tail() == nil) != (c.p999 == nil) {
			t.Errorf("case %+v: got Cliff() = %v and Tail() = %v", c, p.Cliff(), p.Tail())
		}
	}

	if (result.OpenPoint{P999Us: &p999Us, TailMax: 3}).Tail() != nil {
		t.Error("got a tail ratio for a p99 of 0, want nil")
	}
	for _, invalidTailMax := range []float64{-1, 0.5, 1001} {
		s := inprocScenario(scenario.SystemRaftmark, 100)
		s.Open.TailMax = invalidTailMax
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "open.tail_max") {
			t.Errorf("tail_max %v: got %v, want a validation error that names open.tail_max", invalidTailMax, err)
		}
	}
}
