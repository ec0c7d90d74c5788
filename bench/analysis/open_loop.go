package analysis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// FixedRate is the [Key.At] value for the first rate of an open loop that follows a closed one.
const FixedRate = "open"

// OpenRate returns the [Key.At] value for rate i of an arm's open loop.
func OpenRate(arm *result.Arm, i int) string {
	if i == 0 {
		return FixedRate
	}
	return fmt.Sprintf("%s,offered=%.0f", FixedRate, arm.Open[i].OfferedPerS)
}

// fixedRate returns the latencies at the first rate of an open loop in one process. Through the client port, the rates
// form a curve, whose points are details without ratios.
func fixedRate(r *result.Result, arm *result.Arm, undisturbed bool) (all []Metric) {
	if arm.Config["capacity"] != nil {
		return nil
	}
	for _, f := range metric.Open.Family("response") {
		m := openMetric(arm, 0, f, FixedRate, undisturbed)
		var paired bool
		m.Stopping, paired = Stopping(r, arm)
		m.Final = r.Summary.Sequential != nil && slices.Contains(r.Summary.Sequential.Final, arm.Name)
		if paired {
			m.Rounds = m.runs
		}
		all = append(all, m)
	}
	return all
}

// openMetric returns a latency at one rate of an open loop. A run in which the system fell behind makes it a lower
// bound. A run that kept up but is invalid had a late generator: it is omitted, unless most runs are.
func openMetric(arm *result.Arm, rate int, f metric.Field, at string, undisturbed bool) Metric {
	runs := arm.OpenRuns
	if len(runs) == 0 {
		runs = [][]result.OpenPoint{arm.Open}
	}

	m := Metric{Key: Key{f.Name, at}}
	usable := 0
	clientPort := arm.Config["capacity"] != nil // there, a late generator leaves a run valid
	for i, points := range runs {
		if rate >= len(points) {
			continue
		}
		p := &points[rate]
		us, _ := f.Value(p)
		behind := !p.Valid() && (clientPort || p.NotOK > 0 || p.AchievedPerS < keptUpMin*p.OfferedPerS)
		counts := !undisturbed || !p.Disturbed
		m.LowerBound = m.LowerBound || (behind && counts) // even if it was too far behind to have a latency
		if us <= 0 || (!p.Valid() && !behind) {
			continue
		}

		usable++
		if counts {
			m.Values = append(m.Values, us)
			m.runs = append(m.runs, i+1)
		}
	}

	if 2*usable <= len(runs) {
		m.Group = stats.Group{}
	}
	m.Disturbed = float64(len(m.Values)) < finding.UndisturbedMin*float64(usable)
	return m
}
