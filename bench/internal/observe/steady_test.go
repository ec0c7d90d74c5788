package observe

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// The health of the load generator's process is checked for each run, and a finding names the affected run. See rule
// R16 in docs/contributing/rules.md.
func TestGeneratorHealthIsCheckedPerRun(t *testing.T) {
	for name, c := range map[string]struct {
		processHealth loadgen.Self
		want          string
	}{
		"healthy":    {loadgen.Self{GCPauses: 200, GCPauseP99Us: 300, GCPauseMaxUs: 900, ClockStepUs: 40}, ""},
		"clock step": {loadgen.Self{ClockStepUs: -3e6}, "run 2: the wall clock moved by -3000 ms"},
	} {
		entries := benchtest.Ops(0, 4000*ms, func(*loadgen.Entry) {})
		s := Pool(
			SteadyPhase{Ops: OpsOf(entries), To: 4000 * ms, Self: &loadgen.Self{}}.Record(1, nil),
			SteadyPhase{Ops: OpsOf(entries), To: 4000 * ms, Self: &c.processHealth}.Record(2, nil),
		)
		_, findings := s.Summary()
		text := benchtest.Text(findings)
		if (c.want == "" && text != "") || !strings.Contains(text, c.want) || strings.Contains(text, "run 1:") {
			t.Errorf("%s: got findings %q, want %q for run 2 only", name, text, c.want)
		}
	}
}

func TestSummaryKeepsTheLatencyOfAllOfTheTime(t *testing.T) {
	const undisturbed = 11 * time.Second
	for length, onlyBounds := range map[time.Duration]bool{2 * undisturbed: false, 5 * undisturbed: true} {
		p := SteadyPhase{
			To:      length,
			Foreign: hostwatch.Spans{{From: undisturbed, To: length}},
			Ops: OpsOf(benchtest.Ops(0, length, func(e *loadgen.Entry) {
				if e.Intended >= undisturbed {
					e.Done += 100 * ms
				}
			})),
		}
		s := Pool(p.Record(1, nil))

		sum, _ := s.Summary()
		whole := (&result.Arm{Steady: sum}).Whole().Steady
		if sum.Disturbed != onlyBounds || (*sum.ResponseUs.P99 > 1e5) != onlyBounds {
			t.Errorf("%v: got a p99 of %v µs, bound %t, want bound %t", length, *sum.ResponseUs.P99, sum.Disturbed, onlyBounds)
		}
		if us := min(*whole.ResponseUs.P99, *whole.ServiceUs.P99, whole.TailMeanUs); us < 1e5 {
			t.Errorf("%v: got a tail of %v µs over all of the time, want 100 ms", length, us)
		}
	}
}

func TestDriftOfAShortPhaseIsTestedOnlyInRounds(t *testing.T) {
	for name, c := range map[string]struct {
		growth      time.Duration // of the latency, per second
		oneOfRounds bool
		want        bool
	}{
		"growing queue": {growth: 30 * ms, oneOfRounds: true, want: true},
		"constant":      {oneOfRounds: true},
		"a single run":  {growth: 30 * ms},
	} {
		entries := benchtest.Ops(0, time.Second, func(e *loadgen.Entry) {
			e.Done = e.Intended + 2*ms + time.Duration(e.Intended.Seconds()*float64(c.growth))
		})

		phase := SteadyPhase{Ops: OpsOf(entries), To: time.Second, OneOfRounds: c.oneOfRounds}
		if got := phase.drift(); (len(got) > 0) != c.want {
			t.Errorf("%s: got %v, want drift: %t", name, got, c.want)
		}
	}
}

func TestFinalBurstIsNoOverloadIfEarlierOnesDrained(t *testing.T) {
	const length = 8 * time.Second
	for _, c := range []struct {
		name    string
		backlog func(due time.Duration) time.Duration
		want    bool
	}{
		{"in each fourth second", func(due time.Duration) time.Duration { return max(0, due%(4000*ms)-3000*ms) }, false},
		{"throughout", func(due time.Duration) time.Duration { return due / 4 }, true},
	} {
		ops := OpsOf(benchtest.Ops(0, length, func(e *loadgen.Entry) { e.Done += c.backlog(e.Intended) }))
		s := Pool(SteadyPhase{Ops: ops, To: length, Drained: 7 * time.Second, Moves: true}.Record(1, nil))

		_, findings := s.Summary()
		missed := slices.ContainsFunc(findings, func(f result.Finding) bool { return f.Code == finding.RateNotAchieved })
		if missed != c.want {
			t.Errorf("a backlog that grows %s: got the findings %q", c.name, benchtest.Text(findings))
		}
	}
}
