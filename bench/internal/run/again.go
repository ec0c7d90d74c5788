package run

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// again reports whether a run must be repeated because of host interference. A run with a safety violation is never
// repeated, and neither is one that failed with err. A long run is kept too, because a repeat would also be disturbed.
func (c *Clusters) again(arm *experiment.Arm, m *Measurement, err error) bool {
	end := cmp.Or(m.Closed.To, m.To) // the open rates after a closed loop extend m.To only with all_ops
	long := arm.Participant == nil && len(m.abandoned) == 0 && end-m.From >= series.LongRun
	if err != nil || long || slices.ContainsFunc(m.findings, experiment.Unsafe) {
		arm.Participant.Keep(err != nil)
		return false
	}

	why := m.abandoned
	if len(why) == 0 {
		why = m.reasonsToRepeat()
	}

	s := m.steady
	values := finding.Values{"achieved_per_s": s.AchievedPerS, "not_ok": s.NotOK()}
	for name, us := range map[string]*float64{"p50_us": s.ResponseUs.P50, "p99_us": s.ResponseUs.P99} {
		if us != nil {
			values[name] = *us
		}
	}
	return c.Replace(arm, m.Number, why, experiment.Summary(s), values)
}

// reasonsToRepeat returns the findings by which interference broke the run. If the run is not paired, and too little
// undisturbed time remains, they include the evidence about the host. A high latency is never a reason, because
// selecting runs by it would bias the result in the system's favor.
func (m *Measurement) reasonsToRepeat() []result.Finding {
	found := slices.Clone(m.findings)
	steady := m.steadyPhase()
	if m.paired && m.Ops != nil && m.hasSteady() { // one late run among hundreds must not invalidate the arm
		found = append(found, steady.Check(m.Host, m.steady)...)
	} else {
		found = append(found, slices.DeleteFunc(m.Host.Check(loadgen.Stats{Self: m.self}), func(f result.Finding) bool {
			return f.Code != finding.ClockStep
		})...)
	}
	why := observe.In(0, nil, validity.Broken(found, m.Scenario)...)
	if !m.paired && steady.Disturbed() {
		why = append(why, m.hostUntil(m.SteadyTo).Foreign()...)
	}
	return why
}
