package run

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/series"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// again reports whether a run must be repeated because of host interference. A run with a safety violation is never
// repeated, and neither is one that failed with err. A long run is kept too, because a repeat would also be disturbed.
func (c *Clusters) again(arm *experiment.Arm, r *Run, err error) bool {
	long := r.seat == nil && len(r.abandoned) == 0 && r.To-r.from >= series.LongRun
	if err != nil || long || slices.ContainsFunc(r.Findings, experiment.Unsafe) {
		arm.Seat.Keep(err != nil)
		return false
	}
	why := r.abandoned
	if len(why) == 0 {
		why = r.disturbances()
	}
	s := r.steady()
	values := finding.Values{"achieved_per_s": s.AchievedPerS, "not_ok": s.NotOK()}
	for name, us := range map[string]*float64{"p50_us": s.ResponseUs.P50, "p99_us": s.ResponseUs.P99} {
		if us != nil {
			values[name] = *us
		}
	}
	return c.Replace(arm, r.Number, why, experiment.Summary(s), values)
}

// disturbances returns the evidence of host interference with the steady phase or the network emulator. A high
// latency is never evidence, because selecting runs by it would bias the result in the system's favor. Latencies only
// decide whether the emulator's measured lateness can have changed the median (see judgeLateness). With a
// budget, it includes a send lag that is material for the median of a run that is otherwise valid.
func (r *Run) disturbances() []result.Finding {
	why := slices.DeleteFunc(slices.Clone(r.Findings), func(f result.Finding) bool { return !f.Noise() })
	for _, f := range r.Host.Check(loadgen.Stats{Self: r.self()}) {
		if f.Code == finding.ClockStep {
			why = append(why, f)
		}
	}
	if r.Scenario.Budget > 0 && r.SteadyTo > r.SteadyFrom { // one late run among hundreds must not invalidate the arm
		if late := r.Host.Check(r.steady()); len(late) == 1 {
			why = append(why, validity.Broken(late, r.Scenario)...)
		}
	}
	for i := range why {
		why[i].Run = 0
	}
	return append(why, r.hostUntil(r.SteadyTo).Disturbances()...)
}

// hostUntil returns the host's samples from the start of the steady phase to the given time. For a run in slices, they
// cover the turns of all arms.
func (r *Run) hostUntil(to time.Duration) hostwatch.Window {
	if r.sliced != nil {
		return r.sliced.host
	}
	return r.Host.Between(r.SteadyFrom, to)
}
