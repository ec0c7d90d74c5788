package effects

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Effects holds the effects of a result's axes, the settings that the experiment varies.
type Effects struct {
	s       *model.Study
	arms    []*model.Arm
	result  *result.Result // a copy of the result that contains only the arms above
	metrics []analysis.Key // the report's main metrics, most important first
	changes []change       // sorted by effect size, descending
	ranks   []analysis.Ranking
	pairs   map[[3]string][]change        // caches the results of Effects.between
	subsets map[string][]analysis.Ranking // caches the results of Effects.ranking
	single  []analysis.Key                // metrics for which some arm has only one observation

	lowerBounds map[string][]analysis.Key // by arm: the metrics that are only lower bounds
}

// change is an effect oriented for presentation: from off to on, from the smaller to the larger value, or from the
// earlier to the later arm. Its ratio may be below 1.
type change struct {
	result.Effect
	key    analysis.Key
	levels int
	single bool // some arm has only one run or trial
	bound  bool // the metric of some compared arm is only a lower bound
	hinted bool // compares raftmark with disconnect hints against another system
}

// Of computes the effects in a result. metrics lists the report's main metrics, most important first. The baseline (the
// log without Raft) is excluded, because it is a reference and not a configuration.
func Of(s *model.Study, metrics []analysis.Key) *Effects {
	return of(s, slices.DeleteFunc(slices.Clone(s.Arms), (*model.Arm).Baseline), metrics)
}

func of(s *model.Study, arms []*model.Arm, metrics []analysis.Key) *Effects {
	subset := *s.Result
	e := &Effects{s: s, arms: arms, result: &subset, pairs: map[[3]string][]change{}}
	e.subsets = map[string][]analysis.Ranking{}
	e.lowerBounds = map[string][]analysis.Key{}
	subset.Summary.Arms = nil
	for _, a := range arms {
		subset.Summary.Arms = append(subset.Summary.Arms, a.Arm)
		for _, m := range analysis.Metrics(s.Result, &a.Arm) {
			if m.LowerBound {
				e.lowerBounds[a.Name] = append(e.lowerBounds[a.Name], m.Key)
			}
			if len(m.Values) == 1 {
				e.single = append(e.single, m.Key, analysis.Key{Name: m.Name, At: analysis.AllPoints})
			}
		}
	}

	var all []result.Effect
	all, e.ranks = analysis.EffectsAmong(&subset, func(string) bool { return true })
	for _, effect := range all {
		e.changes = append(e.changes, e.change(effect))
	}

	for _, key := range metrics {
		i := slices.IndexFunc(e.changes, func(c change) bool { return includes(key, c.key) })
		if i >= 0 && !slices.Contains(e.metrics, e.changes[i].key) {
			e.metrics = append(e.metrics, e.changes[i].key)
		}
	}
	return e
}

// includes reports whether an arm's metric belongs to a series. The names must be equal, and the load parameters of the
// series must be a subset of the metric's, because a series omits the parameters that are axes.
func includes(metric, series analysis.Key) bool {
	parts := strings.Split(metric.At, ",")
	foreign := func(part string) bool { return part != "" && !slices.Contains(parts, part) }
	return metric.Name == series.Name && !slices.ContainsFunc(strings.Split(series.At, ","), foreign)
}

// level returns an arm's value on an axis.
func level(arm, axis string) string {
	axes, values := analysis.Axes(arm)
	if i := slices.Index(axes, axis); i >= 0 {
		return values[i]
	}
	return ""
}

// levels returns the values of an axis: numbers in ascending order, names in the order of the arms.
func (e *Effects) levels(axis string) []string {
	var values []string
	for _, a := range e.arms {
		values = append(values, level(a.Name, axis))
	}
	values = format.Distinct(values...)
	if numeric(values...) {
		slices.SortStableFunc(values, func(a, b string) int { return cmp.Compare(magnitude(a), magnitude(b)) })
	}
	return values
}

// magnitude parses a value such as "64", "10ms", "1KiB" or "500/s". It returns NaN if the value is not numeric.
func magnitude(value string) float64 {
	if d, err := time.ParseDuration(value); err == nil {
		return d.Seconds()
	}
	digits := strings.TrimRight(value, "kKMGiB/s%")
	x, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return math.NaN()
	}
	if unit := strings.ToUpper(value[len(digits):]); unit != "" {
		x *= math.Pow(1000, float64(strings.IndexByte("KMG", unit[0])+1))
	}
	return x
}

func numeric(values ...string) bool {
	return !slices.ContainsFunc(values, func(v string) bool { return math.IsNaN(magnitude(v)) })
}

func isOff(value string) bool { return value == "off" || value == "false" }

func (e *Effects) change(effect result.Effect) change {
	levels := e.levels(effect.Axis)
	c := change{Effect: effect, key: analysis.Key{Name: effect.Metric, At: effect.At}, levels: len(levels)}
	c.single = slices.ContainsFunc(e.single, func(key analysis.Key) bool { return includes(key, c.key) })
	c.bound = e.hasLowerBound(c.key, func(arm string) bool {
		return level(arm, c.Axis) == c.From || level(arm, c.Axis) == c.To
	})
	c.hinted = c.Axis == "system" && c.key.OfFault() && slices.ContainsFunc(e.arms, func(a *model.Arm) bool {
		return model.Hints(a) && (a.System() == c.From || a.System() == c.To)
	})
	return e.qualify(c.orient(levels))
}

func (c change) orient(levels []string) change {
	if isOff(c.From) || (!isOff(c.To) && slices.Index(levels, c.From) < slices.Index(levels, c.To)) {
		return c
	}
	c.From, c.To, c.Estimate, c.Given = c.To, c.From, invert(c.Estimate), slices.Clone(c.Given)
	for i := range c.Given {
		c.Given[i].Estimate = invert(c.Given[i].Estimate)
	}
	return c
}

// qualify marks a change as conditional if it was measured at only one value of another axis. That happens if arms are
// missing. It also happens if a bound on open-loop throughput comes from a single overloaded arm, because the
// throughput of the other arms merely equals the offered rate.
func (e *Effects) qualify(c change) change {
	if len(c.Given) > 0 {
		return c
	}

	bound := c.key == analysis.Key{Name: metric.Throughput} && (c.Low == nil) != (c.High == nil)
	axes, _ := analysis.Axes(e.arms[0].Name)
	for _, axis := range axes {
		all := e.levels(axis)
		values := slices.DeleteFunc(slices.Clone(all), func(value string) bool {
			from := false
			to := false
			overloaded := false
			for _, a := range e.arms {
				if own := level(a.Name, c.Axis); level(a.Name, axis) == value {
					from = from || own == c.From
					to = to || own == c.To
					overloaded = overloaded || a.Overloaded
				}
			}
			return !from || !to || (bound && !overloaded)
		})
		if axis != c.Axis && len(values) == 1 && len(all) > 1 {
			c.Given = append(c.Given, result.ConditionalEffect{Axis: axis, Value: values[0], Estimate: c.Estimate})
		}
	}

	return c
}

func invert(e result.Estimate) result.Estimate {
	reciprocal := func(x *float64) *float64 {
		if x == nil {
			return nil
		}
		return new(1 / *x)
	}
	e.Ratio, e.Low, e.High = 1/e.Ratio, reciprocal(e.High), reciprocal(e.Low)
	if stats.Outcome(e.Outcome) == stats.Better {
		e.Outcome = string(stats.Worse)
	} else if differs(e) {
		e.Outcome = string(stats.Better)
	}
	return e
}

func differs(e result.Estimate) bool {
	return stats.Comparison{Outcome: stats.Outcome(e.Outcome)}.Differs()
}

// size returns the magnitude of an effect: its ratio or the reciprocal, whichever is larger.
func size(e result.Estimate) float64 { return max(e.Ratio, 1/e.Ratio) }

// strongest returns the largest significant conditional effect. If there is none, it returns the main effect with an
// empty Axis.
func (c change) strongest() result.ConditionalEffect {
	top := result.ConditionalEffect{Estimate: c.Estimate}
	for _, g := range c.Given {
		if differs(g.Estimate) && (!differs(top.Estimate) || size(g.Estimate) >= size(top.Estimate)) {
			top = g
		}
	}
	return top
}

func (c change) detected() bool { return differs(c.strongest().Estimate) }

// on returns the effects on one metric. Significant effects come first, and each group is sorted by descending size.
func (e *Effects) on(key analysis.Key) []change {
	var detected, others []change
	for _, c := range e.changes {
		if c.key == key && c.detected() {
			detected = append(detected, c)
		} else if c.key == key {
			others = append(others, c)
		}
	}
	return append(detected, others...)
}
