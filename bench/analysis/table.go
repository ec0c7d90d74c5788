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
	t := &result.Table{Schema: result.TableSchema, Status: r.Status(), Arms: []result.TableArm{}}
	axes := sharedAxes(r)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		t.Arms = append(t.Arms, result.TableArm{Name: arm.Name, Status: r.StatusOf(arm.Name), Values: values(r, arm, axes)})
	}

	adjustForMissedRounds(t)
	t.Ratios = ratios(r, t)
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

// values returns the values of an arm.
func values(r *result.Result, arm *result.Arm, axes []string) []result.Value {
	quiet := arm.Undisturbed()
	undisturbed := map[Key]Metric{}
	for _, m := range slices.Concat(UndisturbedMetrics(r, arm), markBounds(peakByRun(r, &quiet), &quiet)) {
		undisturbed[m.Key] = m
	}

	all := []result.Value{}
	measured := map[Key]bool{}
	for _, m := range slices.Concat(Metrics(r, arm), peakByRun(r, arm), achieved(arm)) {
		if m.Missing == 0 && len(m.Values) > 0 && !measured[m.Key] {
			measured[m.Key] = true
			all = append(all, valueOf(m, undisturbed[m.Key]))
		}
	}
	all = append(all, pooledValues(r, arm, measured)...)

	for i, v := range all {
		all[i].At = withoutAxes(KeyOf(v), axes).At
	}
	return all
}

// valueOf returns the value of a metric. undisturbed is the same metric without the time in which the host was busy.
func valueOf(m, undisturbed Metric) result.Value {
	v := result.Value{
		Metric: m.Name,
		At:     m.At,
		Value:  m.Mean(),
		Unit:   unitOf(m.Key),
		Runs:   m.Rounds,
		PerRun: m.Values,
		Sample: m.Group,
	}
	if v.Runs == nil {
		v.Runs = firstRuns(len(m.Values))
	}

	switch {
	case m.LowerBound, undisturbed.Disturbed && m.HigherIsBetter():
		v.Bound = result.AtLeast
	case m.Coarse(), undisturbed.Disturbed:
		v.Bound = result.AtMost
	case len(undisturbed.Values) > 0 && !slices.Equal(undisturbed.Values, m.Values):
		v.Undisturbed = undisturbed.Mean()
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

// pooledValues returns the latencies of a steady phase that only the operations of all runs together give.
func pooledValues(r *result.Result, arm *result.Arm, measured map[Key]bool) (pooled []result.Value) {
	if arm.Steady == nil {
		return nil
	}

	whole := arm.Whole().Steady
	overloaded := r.Summary.Has(arm.Name, result.SeverityOverload)
	for _, f := range metric.Steady.Fields() {
		value, ok := f.Value(whole)
		// Under overload, these latencies count failed operations at their timeout, which no operation may have waited.
		if !ok || value <= 0 || f.Unit != metric.Micros || overloaded || measured[Key{Name: f.Name}] {
			continue
		}

		v := result.Value{Metric: f.Name, Value: value, Unit: f.Unit, Runs: firstRuns(len(SteadyRuns(arm))), Pooled: true}
		_, statistic, _ := strings.Cut(f.Name, ".")
		if f.ScalarLatency() {
			statistic = "p99"
		}
		inflated := f.Family() != "service" && f.Family() != "commit" && finding.Inflates(whole.Inflated, statistic)
		if quiet, _ := f.Value(arm.Steady); whole.Disturbed || inflated {
			v.Bound = result.AtMost
		} else if quiet != value {
			v.Undisturbed = quiet
		}
		pooled = append(pooled, v)
	}
	return pooled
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
		for i, mean := range stats.AdjustedMeans(groups) {
			values[i].Value = mean
		}
	}
}

func armNames(t *result.Table) (names []string) {
	for _, arm := range t.Arms {
		names = append(names, arm.Name)
	}
	return names
}
