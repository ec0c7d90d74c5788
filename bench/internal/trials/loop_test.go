package trials

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// healthySystem is a single-node cluster that has applied all committed entries. It records the time of each status
// request.
type healthySystem struct {
	run.System
	clock        clock.Clock
	requestTimes []time.Duration
}

func (s *healthySystem) Status(context.Context, bool) []run.NodeStatus {
	s.requestTimes = append(s.requestTimes, s.clock.Now())
	return []run.NodeStatus{{Node: 1, Leads: true, Commit: 1, Applied: 1}}
}

// A system has recovered once it has served clients normally for recoveredWindow after the fault was healed. The
// catch-up time is recorded earlier, as soon as all nodes have caught up.
func TestRecoveryWindowStartsAtHeal(t *testing.T) {
	s := &healthySystem{clock: clock.New()}
	singleNode := scenario.Scenario{Nodes: 1}
	singleNode.Trial.Recover = scenario.Duration(time.Minute)
	r := &trials{Run: &run.Run{
		Sys: s, Clock: s.clock, Progress: &experiment.Progress{}, Recent: &observe.Recent{}, Baseline: steadyBaseline,
		Scenario: singleNode,
	}}
	healedAt := s.clock.Now()
	for range 1000 { // these operations complete far in the future, so they are always inside the recovery window
		r.Recent.Record(&loadgen.Op{Outcome: loadgen.OK, Intended: healedAt + time.Hour, Done: healedAt + time.Hour})
	}
	var caughtUpAt time.Duration
	ok, err := r.recovered(t.Context(), healedAt, &caughtUpAt)
	if elapsed := s.clock.Now() - healedAt; !ok || err != nil || elapsed < recoveredWindow {
		t.Errorf("got recovered = %t and error %v after %v, want recovery after at least %v", ok, err, elapsed,
			recoveredWindow)
	}
	if len(s.requestTimes) < 2 || caughtUpAt > s.requestTimes[1] {
		t.Errorf("got catch-up at %v with status requests at %v, want the time of the first status reply", caughtUpAt,
			s.requestTimes)
	}
}

func TestLatencyWithinAcceptedLimitCountsAsRecovered(t *testing.T) {
	for _, c := range []struct {
		acceptedP99, responseTime time.Duration
		ackCount                  int
		want                      bool
	}{
		{0, steadyBaseline.P99, 1000, true}, {0, 100 * ms, 1000, false}, {100 * ms, 100 * ms, 1000, true},
		{99 * ms, 100 * ms, 1000, false}, {1, steadyBaseline.P99, 1000, true}, {100 * ms, steadyBaseline.P99, 1, false},
	} {
		r := &trials{Run: &run.Run{Clock: clock.New(), Recent: &observe.Recent{}, Baseline: steadyBaseline}}
		r.Baseline.Accepted = c.acceptedP99
		doneAt := r.Clock.Now() + time.Hour // always inside the recovery window
		for range c.ackCount {
			r.Recent.Record(&loadgen.Op{Outcome: loadgen.OK, Intended: doneAt - c.responseTime, Done: doneAt})
		}
		if got := r.servedAsBefore(); got != c.want {
			t.Errorf("case %+v: got servedAsBefore() = %t, want the value of the case's want field", c, got)
		}
	}
}

func TestTrialWaitsForOperationsThatTheClientHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &trials{Run: &run.Run{Clock: clock.New(), Recent: &observe.Recent{}, Baseline: steadyBaseline}}
		start := r.Clock.Now()
		complete := func(seq uint64) {
			r.Recent.Record(&loadgen.Op{Seq: seq, Outcome: loadgen.OK, Intended: start, Done: r.Clock.Now()})
		}
		complete(1)
		time.AfterFunc(5*time.Second, func() { complete(0) })
		for _, c := range []struct{ limit, want time.Duration }{
			{time.Second, time.Second}, {time.Minute, 5*time.Second + recoveredWindow},
		} {
			err := r.drain(t.Context(), c.limit)
			if got := r.Clock.Now() - start; err != nil || got < c.want || got > c.want+100*ms {
				t.Errorf("limit %v: the wait ended at %v with error %v, want %v", c.limit, got, err, c.want)
			}
		}
	})
}

// instantTarget acknowledges every operation at once.
type instantTarget struct{}

func (instantTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Outcome = loadgen.OK
	done(op)
}

func (instantTarget) Close() error { return nil }

func TestTrialDoesNotWaitAfterAPreload(t *testing.T) {
	recent, o := &observe.Recent{}, scenario.LoadOptions(scenario.Default())
	o.Warmup, o.Duration, o.Workload.Preload, o.Workload.Keys = 0, 10*ms, true, 4
	g, err := loadgen.New(o, instantTarget{}, recent)
	if err == nil {
		err = g.Run(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	if recent.Mark(0); !recent.Drained(0, time.Hour) {
		t.Error("all operations have completed, but some count as in flight")
	}
}
