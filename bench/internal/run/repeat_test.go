package run

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// A run is repeated only if the host disturbed the measurement, never because of the behavior of the system under test.
func TestOnlyDisturbedRunsAreRepeated(t *testing.T) {
	delaySend := func(e *loadgen.Entry) {
		e.Dispatched = e.Dispatched + 5*ms
		e.Sent = e.Sent + 5*ms
		e.Done = e.Done + 5*ms
	}

	delayReply := func(e *loadgen.Entry) { e.Done += 500 * ms }
	failOneOp := func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 7, loadgen.Failed) }
	leaveUnchanged := func(*loadgen.Entry) {}
	for _, c := range []struct {
		name             string
		modifyOp         func(*loadgen.Entry)
		findingCodes     []result.FindingCode
		repeatsLeft      int
		hostBusy, paired bool
		length           time.Duration
		wantRepeat       bool
	}{
		{name: "no disturbance", modifyOp: leaveUnchanged, repeatsLeft: 1},
		{name: "the generator was late", modifyOp: delaySend, repeatsLeft: 1},
		{name: "other processes were busy", modifyOp: leaveUnchanged, hostBusy: true, repeatsLeft: 1, wantRepeat: true},
		{name: "a paired round was disturbed", modifyOp: delaySend, hostBusy: true, paired: true, repeatsLeft: 1},
		{name: "a late generator broke a paired round", modifyOp: delaySend, paired: true, repeatsLeft: 1, wantRepeat: true},
		{name: "a long run was disturbed", modifyOp: leaveUnchanged, hostBusy: true, length: time.Hour, repeatsLeft: 1},
		{name: "no repeats left", modifyOp: delaySend, hostBusy: true},
		{
			name:         "the emulated network delivered packets late",
			modifyOp:     leaveUnchanged,
			findingCodes: []result.FindingCode{finding.WireLate},
			repeatsLeft:  1,
			wantRepeat:   true,
		},
		{name: "the system was slow", modifyOp: delayReply, repeatsLeft: 1},
		{
			name:        "overloaded system and slightly late generator",
			modifyOp:    func(e *loadgen.Entry) { delaySend(e); e.Done += e.Intended },
			repeatsLeft: 1,
		},
		{name: "an operation failed", modifyOp: failOneOp, repeatsLeft: 1},
		{
			name:         "busy host and a safety violation",
			modifyOp:     delaySend,
			hostBusy:     true,
			findingCodes: []result.FindingCode{finding.WritesLost},
			repeatsLeft:  1,
		},
	} {
		arm := experiment.NewArm(scenario.Arm{Name: "a", Scenario: scenario.Default()})
		e := &experiment.Experiment{Arms: []*experiment.Arm{arm}, RepeatsLeft: c.repeatsLeft}
		e.Progress = experiment.StartProgress(nil, time.Second, 1)
		r := New(scenario.Scenario{}, 3, clock.New(), e.Progress)
		r.observed = Measurement{To: c.length, SteadyTo: 4000 * ms, Ops: observe.OpsOf(benchtest.Ops(0, 4000*ms, c.modifyOp))}
		r.Paired = c.paired
		r.Host = new(hostwatch.Meter)
		if c.hostBusy {
			r.Host.Add(hostwatch.Sample{To: 4 * time.Second, Others: 0.5})
		}

		for _, code := range c.findingCodes {
			r.Report(code, nil)
		}
		got := NewClusters(e, nil).again(arm, r.finish(), nil)
		e.Progress.Stop()
		if got != c.wantRepeat || got != (e.RepeatsLeft < c.repeatsLeft) || got != (len(arm.Findings) == 1) {
			t.Errorf("%s: got repeat = %v, %d repeats remaining and findings %q; want repeat = %v, with one finding per repeat",
				c.name, got, e.RepeatsLeft, arm.Findings, c.wantRepeat)
		}
	}
}
