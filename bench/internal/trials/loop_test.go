package trials

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// healthySystem is a single-node cluster that has applied all committed entries. It records the time of each status
// request.
type healthySystem struct {
	system.System
	clock        clock.Clock
	requestTimes []time.Duration
}

func (s *healthySystem) Status(context.Context, bool) []sut.NodeStatus {
	s.requestTimes = append(s.requestTimes, s.clock.Now())
	return []sut.NodeStatus{{Node: 1, Leads: true, Commit: 1, Applied: 1}}
}

// A system has recovered once it has served clients normally for recoveredWindow after the fault was healed. The
// catch-up time is recorded earlier, as soon as all nodes have caught up.
func TestRecoveryWindowStartsAtHeal(t *testing.T) {
	s := &healthySystem{clock: clock.New()}
	singleNode := scenario.Scenario{Nodes: 1}
	singleNode.Trial.Recover = scenario.Duration(time.Minute)
	r := &trials{Run: &run.Run{
		Cluster:  sut.New(s, singleNode, s.clock),
		Clock:    s.clock,
		Progress: &experiment.Progress{},
		Recent:   &observe.Recent{},
		Baseline: steadyBaseline,
		Scenario: singleNode,
	}}

	healedAt := s.clock.Now()
	for range 1000 { // these operations complete far in the future, so they are always inside the recovery window
		r.Recent.Record(&loadgen.Op{Outcome: loadgen.OK, Intended: healedAt + time.Hour, Done: healedAt + time.Hour})
	}

	var trial trialRecord
	unmet, err := r.awaitRecovery(t.Context(), healedAt, &trial)
	caughtUpAt := trial.caughtUp
	if elapsed := s.clock.Now() - healedAt; unmet != "" || err != nil || elapsed < recoveredWindow {
		t.Errorf("got condition %q and error %v after %v, want recovery after at least %v", unmet, err, elapsed,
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
		if got := r.degradation(r.Baseline); (got == "") != c.want {
			t.Errorf("case %+v: got degradation %q, want none exactly if the case's want field is true", c, got)
		}
	}
}

func TestBaselineAllowsForAFartherLeaderAndTheLowestRate(t *testing.T) {
	s, err := scenario.Parse("f.yaml", []byte(`
regions: {near: 2, far: 1}
round_trips: {near: {far: 60ms}}
clients: near
load: {steps: "100/s:1s,900/s:1s"}`))
	if err != nil {
		t.Fatal(err)
	}

	r := &trials{Run: &run.Run{Scenario: s, Baseline: observe.Baseline{P99: 3 * ms, PerS: 500}}, steadyTrip: 2 * ms}
	for leader, want := range map[uint64]observe.Baseline{2: {P99: 3 * ms, PerS: 100}, 3: {P99: 121 * ms, PerS: 100}} {
		if got := r.baselineUnder(leader); got != want {
			t.Errorf("leader %d: got %+v, want %+v", leader, got, want)
		}
	}
}

// fixedSystem always reports the same statuses.
type fixedSystem struct {
	system.System
	statuses []sut.NodeStatus
}

func (s fixedSystem) Status(context.Context, bool) []sut.NodeStatus { return s.statuses }

func TestClusterThatDoesNotSettleIsReportedWithTheReason(t *testing.T) {
	leader := sut.NodeStatus{Node: 1, Leads: true, Commit: 5, Applied: 5}
	follower := sut.NodeStatus{Node: 2, Applied: 5}
	for _, c := range []struct {
		statuses []sut.NodeStatus
		ackCount int
		want     string
	}{
		{[]sut.NodeStatus{follower}, 400, "no node answered as the leader"},
		{[]sut.NodeStatus{leader}, 400, "only 1 of 2 nodes answered"},
		{[]sut.NodeStatus{leader, {Node: 2, Applied: 4}}, 400, "a node had not applied the committed entries"},
		{[]sut.NodeStatus{leader, follower}, 100, "it served 250 ops/s, against 1000 in the steady phase"},
		{[]sut.NodeStatus{leader, follower}, 400, "p99 was 100.0 ms, above the limit of 10.5 ms"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := scenario.Scenario{Nodes: 2, Faults: []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}}}
			s.Trial.Recover = scenario.Duration(time.Second)
			r := &trials{Run: run.New(s, 1, clock.New(), &experiment.Progress{})}
			r.Cluster = sut.New(fixedSystem{statuses: c.statuses}, s, r.Clock)
			r.Recent = &observe.Recent{}
			r.Baseline = steadyBaseline
			doneAt := r.Clock.Now() + time.Hour // always inside the recovery window
			for range c.ackCount {
				r.Recent.Record(&loadgen.Op{Outcome: loadgen.OK, Intended: doneAt - 100*ms, Done: doneAt})
			}

			err := r.runTrials(t.Context())
			if err != nil || len(r.Findings()) != 1 || r.Findings()[0].Code != finding.NotSettled ||
				r.Findings()[0].Values[finding.Detail] != c.want {
				t.Errorf("got findings %+v and error %v, want not-settled with the detail %q", r.Findings(), err, c.want)
			}
		})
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
			err := r.drain(t.Context(), c.limit, r.Baseline)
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
	recent := &observe.Recent{}
	o := scenario.LoadOptions(scenario.Default())
	o.Warmup = 0
	o.Duration = 10 * ms
	o.Workload.Preload = true
	o.Workload.Keys = 4
	g, err := loadgen.New(o, instantTarget{}, recent)
	if err == nil {
		err = g.Run(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	recent.Mark(0)
	if !recent.Drained(0, time.Hour) {
		t.Error("all operations have completed, but some count as in flight")
	}
}

// The query at the end of a trial finds no leader if the benchmark is interrupted, or if the servers answer too late.
func TestLeaderChangeCountsAsSoonAsItIsSeen(t *testing.T) {
	s := fixedSystem{statuses: []sut.NodeStatus{{Node: 3, Leads: true, Term: 2}}}
	threeNodes := scenario.Scenario{Nodes: 3}
	threeNodes.Trial.Recover = scenario.Duration(time.Minute)
	clk := clock.New()
	r := &trials{Run: &run.Run{
		Cluster:  sut.New(s, threeNodes, clk),
		Clock:    clk,
		Progress: &experiment.Progress{},
		Recent:   &observe.Recent{},
		Scenario: threeNodes,
	}}
	r.Recent.Record(&loadgen.Op{Kind: loadgen.Set, Outcome: loadgen.OK, Done: clk.Now() + time.Hour})

	trial := trialRecord{kind: faultkind.LeaderKill, node: 1, term: 1, silent: true}
	if err := r.watch(t.Context(), &trial); err != nil || trial.newLeader != 3 || trial.seen != 1 {
		t.Errorf("got leader %d, %d leader changes and error %v, want leader 3 and 1 change",
			trial.newLeader, trial.seen, err)
	}
}
