package run

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/fakeroot"
	"github.com/raftmark/raftmark/loadgen"
)

const ms = time.Millisecond

// validityCondition describes one validity condition of a steady phase, and a way to violate it. The name and violation
// fields must match the table in bench/testdata/gates.txt.
type validityCondition struct {
	name, violation string
	modifyOp        func(e *loadgen.Entry)
	processHealth   loadgen.Self
	modifyRun       func(r *Run)
}

func validityConditions(t *testing.T) []validityCondition {
	delaySends := func(delay time.Duration, everyNth uint64) func(e *loadgen.Entry) {
		return func(e *loadgen.Entry) {
			if e.Seq%everyNth == 0 {
				e.Dispatched = e.Dispatched + delay
				e.Sent = e.Sent + delay
				e.Done = e.Done + delay
			}
		}
	}

	setOutcome := func(seq uint64, outcome loadgen.Outcome) func(e *loadgen.Entry) {
		return func(e *loadgen.Entry) { benchtest.End(e, e.Seq == seq, outcome) }
	}
	return []validityCondition{
		{name: "send lag", violation: "one send in 80 is 5 ms late", modifyOp: delaySends(5*ms, 80)},
		{name: "late sends", violation: "every send is 2 ms late", modifyOp: delaySends(2*ms, 1)},
		{
			name:      "achieved rate",
			violation: "a server 100 ms away completes 984 of 1000 ops/s",
			modifyOp:  func(e *loadgen.Entry) { e.Done += 100*ms + e.Intended/60 },
		},
		{name: "failed", violation: "one operation of 4000 is refused", modifyOp: setOutcome(7, loadgen.Failed)},
		{name: "unknown", violation: "one operation gets no reply", modifyOp: setOutcome(7, loadgen.Unknown)},
		{name: "shed", violation: "one operation exceeds the in-flight limit", modifyOp: setOutcome(7, loadgen.Shed)},
		{
			name:      "steady",
			violation: "latency rises by 4 ms in the second half",
			modifyOp:  func(e *loadgen.Entry) { e.Done += 4 * ms * (e.Intended / (2000 * ms)) },
		},
		{name: "clock step", violation: "the clock is set back by 20 ms", processHealth: loadgen.Self{ClockStepUs: -20_000}},
		{
			name:      "telemetry",
			violation: "a node reports 3 dropped events",
			modifyRun: func(r *Run) { r.noteDropped([]sut.NodeStatus{{Node: 2, DroppedEvents: 3}}) },
		},
		{
			name:      "CPU quota",
			violation: "a quota of 1.5 CPUs is exhausted in 3 of 40 periods",
			modifyRun: func(r *Run) {
				throttledCgroupFiles := fakeroot.Files{
					"proc/self/mountinfo":    "30 23 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n",
					"proc/self/cgroup":       "0::/\n",
					"sys/fs/cgroup/cpu.max":  "150000 100000\n",
					"sys/fs/cgroup/cpu.stat": "nr_periods 40\nnr_throttled 3\n",
				}
				r.judgeLimits(hostinfo.Limits{}, hostinfo.ReadLimits(throttledCgroupFiles.Root(t)))
			},
		},
	}
}

// findings simulates a steady phase of 4 s at 1000/s that violates the condition, and returns the resulting findings.
func (condition validityCondition) findings() []result.Finding {
	arm := experiment.NewArm(scenario.Arm{Name: "transport=tcp", Scenario: scenario.Default()})
	c := NewClusters(&experiment.Experiment{Arms: []*experiment.Arm{arm}}, nil)
	if condition.modifyOp == nil {
		condition.modifyOp = func(*loadgen.Entry) {}
	}
	r := &Run{Number: 1, dropped: map[uint64]uint64{}}
	if condition.modifyRun != nil {
		condition.modifyRun(r)
	}
	r.judgeEvents()
	c.records[arm].Runs, arm.Findings = 1, r.Findings()
	ops := observe.OpsOf(benchtest.Ops(0, 4000*ms, condition.modifyOp))
	phase := observe.SteadyPhase{Ops: ops, To: 4000 * ms, Self: &condition.processHealth}
	c.records[arm].Steady = []observe.Period{phase.Record(1, nil)}
	return validity.Judge(c.Summarise(arm, &result.Arm{}), validity.Conditions{Scenario: arm.Scenario})
}

// Each validity condition is violated in isolation and must be reported with the message that bench/testdata/gates.txt
// lists. See rule R16 in docs/contributing/rules.md.
func TestEveryViolatedValidityConditionIsReported(t *testing.T) {
	if findings := (validityCondition{}).findings(); len(findings) > 0 {
		t.Fatalf("no condition violated: got findings %q, want none", findings)
	}
	for _, condition := range validityConditions(t) {
		findings := condition.findings()
		if len(findings) == 0 {
			t.Fatalf("%s: got no finding, want at least one", condition.name)
		}
		benchtest.Documented(t, "../../testdata/gates.txt", condition.name, condition.violation, findings[0].Severity,
			benchtest.Lines(findings))
	}
}

// A throughput shortfall is classified as an overload if the system under test causes it. Otherwise it is classified as
// an invalid measurement.
func TestOverloadIsDistinguishedFromFailedMeasurement(t *testing.T) {
	addSendLag := func(e *loadgen.Entry, delay time.Duration) {
		e.Dispatched = e.Dispatched + delay
		e.Sent = e.Sent + delay
		e.Done = e.Done + delay
	}

	failOp := func(e *loadgen.Entry, outcome loadgen.Outcome, latency time.Duration) {
		e.Outcome = outcome
		e.Done = e.Intended + latency
		e.Deadline = e.Intended + 5000*ms
	}

	for _, c := range []struct {
		name     string
		modifyOp func(*loadgen.Entry)
		want     string
	}{
		{"a queue grows in the system", func(e *loadgen.Entry) { e.Done += e.Intended },
			"rate-not-achieved/overload latency-drift/overload"},
		{"a queue grows in the generator", func(e *loadgen.Entry) { addSendLag(e, e.Intended) },
			"rate-not-achieved/invalid generator-late/invalid latency-drift/invalid"},
		{"a busy system delays the generator slightly", func(e *loadgen.Entry) { addSendLag(e, 2*ms); e.Done += e.Intended },
			"rate-not-achieved/overload latency-drift/overload"},
		{"all operations time out", func(e *loadgen.Entry) { failOp(e, loadgen.Unknown, 5000*ms) },
			"none-acknowledged/overload"},
		{"all operations are refused", func(e *loadgen.Entry) { failOp(e, loadgen.Failed, ms) }, "none-acknowledged/invalid"},
		{"a tenth of the operations are refused", func(e *loadgen.Entry) {
			if e.Seq%10 == 0 {
				failOp(e, loadgen.Failed, ms)
			}
		}, "not-acknowledged/invalid rate-not-achieved/invalid"},
		{"the generator stalls and sheds overdue operations", func(e *loadgen.Entry) {
			if e.Intended < 100*ms {
				addSendLag(e, 100*ms-e.Intended)
				benchtest.End(e, e.Seq%50 == 0, loadgen.Shed)
			}
		}, "not-acknowledged/invalid generator-late/invalid"},
	} {
		var got []string
		for _, f := range (validityCondition{modifyOp: c.modifyOp}).findings() {
			got = append(got, fmt.Sprintf("%s/%s", f.Code, f.Severity))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// Failover phases are derived from node events. If a node dropped events, the phases may be wrong.
func TestDroppedNodeEventsInvalidateRun(t *testing.T) {
	r := New(scenario.Scenario{}, 3, clock.New(), nil)
	r.noteDropped([]sut.NodeStatus{{Node: 1}, {Node: 2, DroppedEvents: 4}})
	r.noteDropped([]sut.NodeStatus{{Node: 1}, {Node: 2, DroppedEvents: 1}}) // the node restarted
	r.judgeEvents()
	if want := "run 3: node 2 dropped 4 of its events"; len(r.Findings()) != 1 ||
		!strings.HasPrefix(r.Findings()[0].Line(), want) {
		t.Errorf("got %q, want only %q", r.Findings(), want)
	}
}
