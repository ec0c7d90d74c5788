package elections

import (
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// find returns the arm in a group that has the given election timeout range, or nil.
func (e *simulated) find(group string, low, high float64) *result.ElectionArm {
	for _, a := range e.group(group) {
		if a.MinMs == low && a.MaxMs == high {
			return a
		}
	}
	return nil
}

// paperTable compares the simulation with the numbers in the Raft paper.
func (e *simulated) paperTable() *table.Table {
	t := format.Table(
		"Time without a leader, compared with the numbers in §9.3 of the Raft paper.",
		2, "election timeout", "statistic", "paper", "simulated", "ratio",
		"with pre-vote and check-quorum")
	for _, p := range e.settings.Points {
		a := e.find(p.Group, p.MinMs, p.MaxMs)
		product := result.ElectionProductRandomness
		if p.Group == result.ElectionScale {
			product = result.ElectionProductScale
		}

		paper := format.Ms(p.ValueMs)
		if p.AtLeast {
			paper = table.Of("> " + format.Milliseconds(p.ValueMs))
		}

		ratio := format.Missing()
		if v, ok := e.value(a, p.What); ok && !p.AtLeast {
			ratio = table.Ofn("%.2f", v/p.ValueMs)
		}

		t.Add(table.Ofn("%g–%g ms", p.MinMs, p.MaxMs), table.Of(p.What), paper, e.valueCell(a, p.What), ratio,
			e.valueCell(e.find(product, p.MinMs, p.MaxMs), p.What))
	}

	return t
}

// value returns a statistic of an arm, if the sample is large enough and the value is finite.
func (e *simulated) value(a *result.ElectionArm, what string) (float64, bool) {
	if a == nil {
		return 0, false
	}

	times := e.times[a.Name]
	v := 0.0
	ok := false
	switch what {
	case "p50":
		v, ok = times.Quantile(.5)
	case "max":
		v, ok = times.Max()
	case "min":
		v, ok = times.Min()
	case "mean":
		for _, x := range times {
			v += x / float64(len(times))
		}
		ok = len(times) > 0
	}

	return v, ok && !math.IsInf(v, 0)
}

func (e *simulated) valueCell(a *result.ElectionArm, what string) table.Cell {
	v, ok := e.value(a, what)
	switch {
	case ok:
		return format.Ms(v)
	case a == nil || (what == "p50" && len(e.times[a.Name]) < stats.MinSample(.5)):
		return format.Missing()
	default:
		return e.beyond()
	}
}

// beyond returns the cell for a duration that exceeds the time limit of a trial.
func (e *simulated) beyond() table.Cell {
	return table.Of("> " + format.Milliseconds(e.settings.TrialMaxMs))
}

// quantileCell returns the cell for a quantile, as a lower bound if it exceeds the time limit of a trial.
func (e *simulated) quantileCell(times stat.Sample, q float64) table.Cell {
	v, ok := times.Quantile(q)
	switch {
	case !ok:
		return format.TooFew(len(times), q)
	case math.IsInf(v, 0):
		return e.beyond()
	default:
		return format.Ms(v)
	}
}

// linesTable shows the election time distribution of each arm in the given groups.
func (e *simulated) linesTable(groups ...string) *table.Table {
	t := format.Table(
		"Time from the crash to the next leader ("+strings.Join(groups, ", ")+"). Terms is the mean number "+
			"of terms per election; commit is that of the new leader's no-op.",
		3, "election timeout", "rules", "situation", "trials", "min", "p50 [95% CI]", "p95",
		"p99", "max", "mean", "terms", "commit p50")

	seen := map[string]bool{}
	for _, g := range groups {
		for _, a := range e.group(g) {
			if seen[a.Name] {
				continue
			}
			seen[a.Name] = true
			times := e.times[a.Name]
			where := situation(a)
			if a.Load {
				where += ", under load"
			}
			t.Add(table.Of(timeouts(a)), table.Of(protocolName(a)), table.Of(where), format.Count(len(times)),
				e.valueCell(a, "min"), e.medianCell(times), e.quantileCell(times, .95),
				e.quantileCell(times, .99), e.valueCell(a, "max"), e.valueCell(a, "mean"), e.terms(a), e.commits(a))
		}
	}

	return t
}

// terms returns the mean number of terms per election, over the trials that elected a leader.
func (e *simulated) terms(a *result.ElectionArm) table.Cell {
	sum := 0
	n := 0
	for _, t := range e.trials[a.Name] {
		if t.ElectUs >= 0 {
			sum += t.Terms
			n++
		}
	}
	if n == 0 {
		return format.Missing()
	}
	return table.Of(format.Significant(float64(sum) / float64(n)))
}

// commits returns the median time until the new leader commits its no-op entry.
func (e *simulated) commits(a *result.ElectionArm) table.Cell {
	var values []float64
	for _, t := range e.trials[a.Name] {
		if t.CommitUs < 0 {
			values = append(values, math.Inf(1))
		} else {
			values = append(values, float64(t.CommitUs)/1e3)
		}
	}
	return e.quantileCell(stat.Sorted(values), .5)
}

// steadySums holds an arm's totals over all simulated fault-free hours.
type steadySums struct {
	elections, spurious, campaigns, preVotes int
	hours                                    float64
	without                                  float64 // seconds without a leader
}

func (e *simulated) sums(arm string) steadySums {
	var s steadySums
	for _, h := range e.hours[arm] {
		s.hours += h.LengthS / 3600
		s.elections += h.Elections
		s.spurious += h.Needless
		s.campaigns += h.Stands
		s.preVotes += h.PreVotes
		s.without += float64(h.WithoutUs) / 1e6
	}
	return s
}

// steadyTable shows the election rates during fault-free operation.
func (e *simulated) steadyTable() *table.Table {
	t := format.Table(
		"Elections per hour without a fault. An election is spurious if it started while the leader was running.",
		2, "election timeout", "rules", "outage p50", "hours", "elections", "95% CI", "spurious",
		"95% CI", "candidacies", "pre-vote rounds", "without a leader")
	for i := range e.settings.Steady {
		a := &e.settings.Steady[i]
		s := e.sums(a.Name)
		if s.hours == 0 {
			continue
		}
		per := func(n int) table.Cell { return table.Of(format.Significant(float64(n) / s.hours)) }
		t.Add(table.Of(timeouts(a)), table.Of(protocolName(a)), e.valueCell(e.crashOf(a), "p50"),
			table.Of(format.Significant(s.hours)), per(s.elections), poissonCell(s.elections, s.hours), per(s.spurious),
			poissonCell(s.spurious, s.hours), per(s.campaigns), per(s.preVotes),
			table.Ofn("%s s/h", format.Significant(s.without/s.hours)))
	}

	return t
}

// poissonCell returns the 95% confidence interval of a rate per hour.
func poissonCell(n int, hours float64) table.Cell {
	low, high := stats.Poisson(n)
	return table.Ofn("[%s, %s]", format.Significant(low/hours), format.Significant(high/hours))
}

// sensitivityTable shows how election times depend on the simulated network and disk delays.
func (e *simulated) sensitivityTable() *table.Table {
	t := format.Table(
		"Time without a leader, rules as in the paper, by delay model.",
		4, "model", "one way", "sync", "election timeout", "n", "p50", "mean", "max", "terms")
	for _, a := range e.group(result.ElectionSensitivity) {
		times := e.times[a.Name]
		t.Add(table.Of(a.Model), table.Of(spanMs(a.OneWayMinMs, a.OneWayMaxMs)), table.Of(spanMs(a.SyncMinMs, a.SyncMaxMs)),
			table.Of(timeouts(a)), format.Count(len(times)), e.quantileCell(times, .5), e.valueCell(a, "mean"),
			e.valueCell(a, "max"), e.terms(a))
	}
	return t
}

func spanMs(low, high float64) string {
	if high < .01 {
		return "none"
	}
	return format.Over([]float64{low, high}, format.Milliseconds).Text
}

// crashOf returns the leader-crash arm that has the same settings as the given fault-free arm, or nil.
func (e *simulated) crashOf(arm *result.ElectionArm) *result.ElectionArm {
	if i := slices.IndexFunc(e.settings.Arms, func(a result.ElectionArm) bool { return a.Name == arm.Name }); i >= 0 {
		return &e.settings.Arms[i]
	}
	return nil
}

// medianCell returns the cell for the median. It includes the confidence interval if the interval is finite.
func (e *simulated) medianCell(times stat.Sample) table.Cell {
	if _, high, ok := times.Interval(.5); ok && !math.IsInf(high, 1) {
		return format.Observed(times)
	}
	return e.quantileCell(times, .5)
}
