package analysis

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Tabulate computes the table of a result. No other code estimates a value or a ratio that the table has.
func Tabulate(r *result.Result) *result.Table {
	t := TabulateValues(r)
	t.Ratios = ratios(r, t)

	// An earlier release did not store the outcome, and a later one can find that the result is not valid after all.
	t.Gate = r.Summary.Gate
	passed := func(c result.Check) bool { return c.Outcome == result.GatePassed }
	if t.Gate == nil || (t.Status != result.StatusOK && slices.ContainsFunc(t.Gate.Checks, passed)) {
		thresholds, _ := gate.ParseThresholds(r.Thresholds()) // the benchmark has accepted them
		t.Gate = gate.Check(t, thresholds)
	}
	return t
}

// TabulateValues returns the table without its ratios and its gate.
func TabulateValues(r *result.Result) *result.Table {
	t := &result.Table{
		Schema:     result.TableSchema,
		Status:     r.Status(),
		Unverified: r.Summary.Unverified(),
		Arms:       []result.TableArm{},
	}

	axes := sharedAxes(r)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		row := result.TableArm{Name: arm.Name, Status: r.StatusOf(arm.Name), Series: Samples(r, arm)}
		for _, s := range row.Series {
			quote(s, runCount(arm, s))
			s.Value.At = withoutAxes(Key{s.Metric, s.Point}, axes).At
			addRoundTrips(&s.Value, r, arm)
		}
		t.Arms = append(t.Arms, row)
	}

	adjustForMissedRounds(t)
	for i := range t.Arms {
		list(&t.Arms[i])
	}
	return t
}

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

// quote sets the number that represents a series: the geometric mean of its runs, or else its summary, which rests on
// the given number of runs.
func quote(s *result.Series, runs int) {
	v := result.Value{Metric: s.Metric, Point: s.Point, Unit: s.Unit, Errors: s.Errors, Entry: s.Entry, Series: s}
	if mean, whole, ok := meanOf(s); ok {
		s.Quoted = mean
		v.Runs = whole.Numbers
		v.PerRun = whole.Values
		v.Sample = whole.Group
	} else {
		s.Quoted = s.Summary
		v.Runs = firstRuns(runs)
		v.Pooled = true
	}
	if !s.Quoted.Whole.Known() {
		return
	}

	shown := s.Quoted.Whole
	v.Value = shown.Value
	switch {
	case s.Unit == metric.Fraction: // a count is exact, whatever caused it
	case s.Quoted.Disturbed && shown.Cause == result.ByClient: // the stored mark also covers a saturated load host
		v.Disturbed = true
	case shown.Bound() == result.AtLeast:
	case s.Quoted.Disturbed:
		v.Disturbed = true
		shown = s.Quoted.Undisturbed
		shown.Cause = result.ByBusyHost
	case s.Quoted.Undisturbed.Value != v.Value:
		v.Undisturbed = s.Quoted.Undisturbed.Value
	}

	v.Bound = shown.Bound()
	if v.Bound != result.Exact {
		v.Cause = shown.Cause
	}
	if v.Bound == result.AtLeast && !math.IsInf(shown.High, 1) {
		v.UpTo = shown.High
	}
	s.Value = v
}

// meanOf returns the geometric mean of a series, and the runs on which it rests. An error rate has none, and neither
// has a statistic that only a threshold can name.
func meanOf(s *result.Series) (mean result.Sample, whole result.Runs, ok bool) {
	inTable := s.Compared || s.Entry.Name != "" || s.Metric == metric.Throughput
	if !inTable || s.Unit == metric.Fraction {
		return mean, whole, false
	}

	whole = s.Whole()
	quiet := s.Undisturbed()
	if s.Point == Knee { // a search repeats its disturbed attempts, so its knee omits that time
		whole = quiet
	}

	mean = result.Sample{Whole: whole.Typical, Undisturbed: quiet.Typical, Disturbed: quiet.Disturbed}
	if quiet.Disturbed {
		mean.Undisturbed = whole.Typical.OrBetter(s.Definition(), result.ByBusyHost)
	} else if !quiet.Complete() {
		mean.Undisturbed = result.Unknown()
	}
	return mean, whole, whole.Complete()
}

// runCount returns the number of runs or trials that the summary of a series covers.
func runCount(arm *result.Arm, s *result.Series) int {
	if len(s.Samples) > 0 {
		return len(s.Samples)
	}
	key, _ := Key{At: s.Point}.CutRegion()
	for i := range arm.Faults {
		if arm.Faults[i].Kind == key.At {
			return arm.Faults[i].Trials
		}
	}
	if arm.Saturation != nil {
		return len(arm.Saturation.Runs)
	}
	return max(len(SteadyRuns(arm)), len(arm.OpenRuns))
}

func firstRuns(n int) []int {
	runs := make([]int, n)
	for i := range runs {
		runs[i] = i + 1
	}
	return runs
}

// list divides the numbers of an arm into values and details. The other statistics serve only thresholds.
func list(arm *result.TableArm) {
	arm.Values = []result.Value{}
	steady := metric.Steady.Fields()
	for _, s := range arm.Series {
		v := s.Value
		ofSteady := s.Point == "" && slices.ContainsFunc(steady, func(f metric.Field) bool { return f.Name == s.Metric })
		switch {
		case v.Metric == "":
		case s.Unit == metric.Fraction:
			arm.Details = append(arm.Details, v)
		case ofSteady || (s.Compared && !v.Pooled):
			arm.Values = append(arm.Values, v)
		case v.Value == 0 && s.Definition().Secondary: // CI actions compare values by ratio
		case s.Entry.Name != "":
			arm.Details = append(arm.Details, v)
		}
	}
}

// adjustForMissedRounds makes the values of alternatives comparable, although some of the arms left early.
func adjustForMissedRounds(t *result.Table) {
	type alternatives struct {
		Key
		conditions string
	}

	conditions := Conditions(armNames(t))
	all := map[alternatives][]*result.Series{}
	for _, arm := range t.Arms {
		for _, s := range arm.Series {
			if s.Compared && s.Value.Metric != "" && !s.Value.Pooled && arm.Status.Quotable() {
				key := alternatives{KeyOf(s.Value), conditions[arm.Name]}
				all[key] = append(all[key], s)
			}
		}
	}

	for _, series := range all {
		var groups []stats.Group
		for _, s := range series {
			groups = append(groups, s.Value.Sample)
		}
		for i, adjusted := range stats.AdjustedMeans(groups) {
			scale(series[i], adjusted/groups[i].Mean())
		}
	}
}

// scale multiplies the number that represents a series.
func scale(s *result.Series, factor float64) {
	s.Value.Value *= factor
	s.Value.Undisturbed *= factor
	s.Value.Adjusted = factor != 1
	for _, r := range []*result.Reading{&s.Quoted.Whole, &s.Quoted.Undisturbed} {
		r.Value *= factor
		r.Low *= factor
		r.High *= factor
	}
}

func armNames(t *result.Table) (names []string) {
	for _, arm := range t.Arms {
		names = append(names, arm.Name)
	}
	return names
}
