package run

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// A run is repeated only if the host disturbed the measurement, never because of the system's own behavior.
func TestOnlyDisturbedRunsAreRepeated(t *testing.T) {
	late := func(e *loadgen.Entry) {
		e.Dispatched, e.Sent, e.Done = e.Dispatched+5*ms, e.Sent+5*ms, e.Done+5*ms
	}
	slow := func(e *loadgen.Entry) { e.Done += 500 * ms }
	failed := func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 7, loadgen.Failed) }
	normal := func(*loadgen.Entry) {}
	for _, c := range []struct {
		name         string
		ops          func(*loadgen.Entry)
		findingCodes []result.FindingCode
		repeatsLeft  int
		busy         bool
		want         bool
	}{
		{name: "no disturbance", ops: normal, repeatsLeft: 1},
		{name: "the generator was late", ops: late, repeatsLeft: 1},
		{name: "other processes were busy", ops: normal, busy: true, repeatsLeft: 1, want: true},
		{name: "no repeats left", ops: late, busy: true},
		{name: "the emulated network delivered packets late", ops: normal,
			findingCodes: []result.FindingCode{finding.WireLate},
			repeatsLeft:  1, want: true},
		{name: "the system was slow", ops: slow, repeatsLeft: 1},
		{name: "overloaded system and slightly late generator",
			ops: func(e *loadgen.Entry) { late(e); e.Done += e.Intended }, repeatsLeft: 1},
		{name: "an operation failed", ops: failed, repeatsLeft: 1},
		{name: "busy host and a safety violation", ops: late, busy: true,
			findingCodes: []result.FindingCode{finding.WritesLost}, repeatsLeft: 1},
	} {
		arm := experiment.NewArm(scenario.Arm{Name: "a", Scenario: scenario.Default()})
		e := &experiment.Experiment{Arms: []*experiment.Arm{arm}, Again: c.repeatsLeft}
		e.Progress = experiment.StartProgress(nil, time.Second, 1)
		r := &Run{Number: 3, SteadyTo: 4000 * ms, Entries: benchtest.Ops(0, 4000*ms, c.ops)}
		if r.Host = new(hostwatch.Meter); c.busy {
			r.Host.Add(hostwatch.Sample{Span: hostwatch.Span{To: time.Second}, Others: 0.5})
		}
		for _, code := range c.findingCodes {
			r.Report(code, nil)
		}
		got := NewClusters(e, nil).again(arm, r, nil)
		e.Progress.Stop()
		if got != c.want || got != (e.Again < c.repeatsLeft) || got != (len(arm.Findings) == 1) {
			t.Errorf("%s: got repeat = %v, %d repeats remaining and findings %q; want repeat = %v, with one finding per repeat",
				c.name, got, e.Again, arm.Findings, c.want)
		}
	}
}
