package analysis

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// Tabulate computes the table of a result. No other code estimates a value or a ratio that the table has.
func Tabulate(r *result.Result) *result.Table {
	t := tabulateValues(r)
	t.Ratios = ratios(r, t)
	t.Gate = r.Summary.Gate
	return t
}

// tabulateValues returns the table without its ratios.
func tabulateValues(r *result.Result) *result.Table {
	t := &result.Table{Schema: result.TableSchema, Status: r.Status(), Arms: []result.TableArm{}}
	axes := sharedAxes(r)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		row := result.TableArm{Name: arm.Name, Status: r.StatusOf(arm.Name), Values: values(r, arm)}
		track(r, arm, &row)
		for _, list := range [][]result.Value{row.Values, row.Details} {
			for j, v := range list {
				list[j].At = withoutAxes(Key{v.Metric, v.Point}, axes).At
			}
		}
		t.Arms = append(t.Arms, row)
	}

	adjustForMissedRounds(t)
	return t
}

// KeyOf returns the key of a value of the table.
func KeyOf(v result.Value) Key { return Key{v.Metric, v.At} }

// sharedAxes returns the axes of a result, or nil unless all arms have the same.
func sharedAxes(r *result.Result) (axes []string) {
	for i := range r.Summary.Arms {
		names, _ := Axes(r.Summary.Arms[i].Name)
		if i > 0 && !slices.Equal(names, axes) {
			return nil
		}
		axes = names
	}
	return axes
}

// values returns the values of an arm, without their At.
func values(r *result.Result, arm *result.Arm) []result.Value {
	quiet := arm.Undisturbed()
	undisturbed := map[Key]Metric{}
	for _, m := range slices.Concat(UndisturbedMetrics(r, arm), undisturbedPeak(r, &quiet), fixedRate(r, arm, true)) {
		undisturbed[m.Key] = m
	}

	all := []result.Value{}
	measured := map[Key]bool{}
	overloaded := r.Summary.Has(arm.Name, result.SeverityOverload)
	whole := slices.Concat(Metrics(withAllRows(r), arm), peakByRun(r, arm), fixedRate(r, arm, false), achieved(arm))
	for _, m := range whole {
		if m.Missing > 0 || len(m.Values) == 0 || measured[m.Key] {
			continue
		}
		measured[m.Key] = true

		// The commit latency too is only a lower bound under overload: it omits the writes that never committed.
		m.LowerBound = m.LowerBound || (overloaded && m.At == "" && m.Definition().Unit.IsTime())
		m.LowerBound = m.LowerBound || (m.At == "" && arm.Censored(m.Name))
		calm, ok := undisturbed[m.Key]
		calm.Disturbed = calm.Disturbed || (!ok && arm.Exchange != nil) // each of its rows was disturbed
		all = append(all, valueOf(m, calm))
	}
	return append(all, pooledValues(arm, overloaded, measured)...)
}

// undisturbedPeak returns the peak of an arm whose disturbed runs are omitted.
func undisturbedPeak(r *result.Result, arm *result.Arm) []Metric {
	peak := peakByRun(r, arm)
	for i := range peak {
		peak[i].Disturbed = slices.ContainsFunc(arm.Closed, func(p result.ClosedPoint) bool { return p.Disturbed })
	}
	return peak
}

// valueOf returns the value of a metric. undisturbed is the same metric without the time in which the host was busy.
func valueOf(m, undisturbed Metric) result.Value {
	v := result.Value{
		Metric: m.Name,
		Point:  m.At,
		Value:  mean(m.Group),
		Unit:   unitOf(m.Key),
		Runs:   m.Rounds,
		PerRun: m.Values,
		Sample: m.Group,
	}
	if v.Runs == nil {
		v.Runs = m.runs
	}
	if v.Runs == nil {
		v.Runs = firstRuns(len(m.Values))
	}

	if m.LowerBound {
		v.Bound = result.AtLeast
		if m.upTo > 0 {
			v.UpTo = max(m.upTo, slices.Max(m.Values))
		}
		return v
	}
	if m.Coarse() {
		v.Bound = result.AtMost
	}

	quiet := 0.0
	if len(undisturbed.Values) > 0 && undisturbed.Missing == 0 {
		quiet = mean(undisturbed.Group)
	}
	return withHost(v, quiet, undisturbed.Disturbed)
}

// mean returns the geometric mean. Equal values give exactly that value, which may be the limit of a threshold.
func mean(g stats.Group) float64 {
	return min(max(g.Mean(), slices.Min(g.Values)), slices.Max(g.Values))
}

// withHost adds what a busy host means for a value. undisturbed is 0 if it is unknown, and disturbed is set if too
// little undisturbed time remained.
func withHost(v result.Value, undisturbed float64, disturbed bool) result.Value {
	switch m := v.Definition(); {
	case !m.Timed():
	case disturbed && m.HigherIsBetter:
		v.Disturbed = true
		v.Bound = result.AtLeast
	case disturbed:
		v.Disturbed = true
		v.Bound = result.AtMost
	case undisturbed != v.Value:
		v.Undisturbed = undisturbed
	}
	return v
}

// achieved returns the rate of a steady phase. [Metrics] omits it if it only repeats the offered rate.
func achieved(arm *result.Arm) []Metric {
	ms := metrics{byKey: map[Key]*Metric{}}
	for _, run := range SteadyRuns(arm) {
		ms.add(metric.Throughput, "", run.AchievedPerS)
	}
	if len(ms.all) == 0 {
		return nil
	}

	ms.all[0].Rounds = nil
	return []Metric{*ms.all[0]}
}

// pooledValues returns the rate and the latencies of a steady phase that only all runs together give.
func pooledValues(arm *result.Arm, overloaded bool, measured map[Key]bool) (all []result.Value) {
	if arm.Steady == nil {
		return nil
	}

	whole := arm.Whole().Steady
	quiet := arm.Undisturbed().Steady
	for _, f := range metric.Steady.Fields() {
		value, ok := f.Value(whole)
		if !ok || value <= 0 || measured[Key{Name: f.Name}] {
			continue
		}

		v := pooled(Key{Name: f.Name}, value, len(SteadyRuns(arm)))
		switch {
		case f.Name == metric.Throughput:
			all = append(all, v)
		case f.Unit == metric.Micros && !overloaded: // overload counts failed operations at their timeout
			if isInflated(f, whole) {
				v.Bound = result.AtMost
			}
			undisturbed, _ := f.Value(quiet)
			all = append(all, withHost(v, undisturbed, quiet.Disturbed))
		}
	}
	return all
}

// isInflated reports whether send lag or a limit of the load makes a latency of a steady phase an upper bound.
func isInflated(f metric.Field, s *result.Steady) bool {
	family, statistic, _ := strings.Cut(f.Name, ".")
	if f.ScalarLatency() {
		statistic = "p99"
	}
	if family == "service" { // it omits the send lag, but includes the queue of the load's link
		return s.LoadLimited
	}
	return family != "commit" && finding.Inflates(s.Inflated, statistic)
}

// pooled returns a value that does not consist of one value for each of its runs or trials.
func pooled(k Key, value float64, runs int) result.Value {
	return result.Value{Metric: k.Name, Point: k.At, Value: value, Unit: unitOf(k), Runs: firstRuns(runs), Pooled: true}
}

func unitOf(k Key) metric.Unit {
	if unit := k.Definition().Unit; !unit.IsTime() {
		return unit
	}
	return metric.Micros
}

func firstRuns(n int) []int {
	runs := make([]int, n)
	for i := range runs {
		runs[i] = i + 1
	}
	return runs
}

// adjustForMissedRounds makes the values of alternatives comparable, although some of the arms left early.
func adjustForMissedRounds(t *result.Table) {
	type series struct {
		Key
		conditions string
	}

	conditions := Conditions(armNames(t))
	all := map[series][]*result.Value{}
	for _, arm := range t.Arms {
		for i, v := range arm.Values {
			if s := (series{KeyOf(v), conditions[arm.Name]}); arm.Status.Quotable() && !v.Pooled {
				all[s] = append(all[s], &arm.Values[i])
			}
		}
	}

	for _, values := range all {
		var groups []stats.Group
		for _, v := range values {
			groups = append(groups, v.Sample)
		}
		for i, adjusted := range stats.AdjustedMeans(groups) {
			factor := adjusted / groups[i].Mean()
			values[i].Value *= factor
			values[i].Undisturbed *= factor
			values[i].Adjusted = factor != 1
		}
	}
}

func armNames(t *result.Table) (names []string) {
	for _, arm := range t.Arms {
		names = append(names, arm.Name)
	}
	return names
}
