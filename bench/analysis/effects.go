package analysis

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// Axes splits the name of an arm (a benchmark configuration), such as "transport=tcp,nodes=3", into its axes (the
// varied settings) and their values. It returns nil if the name has another form.
func Axes(arm string) (axes, values []string) {
	for part := range strings.SplitSeq(arm, ",") {
		axis, value, ok := strings.Cut(part, "=")
		if !ok || axis == "" || value == "" {
			return nil, nil
		}
		axes, values = append(axes, axis), append(values, value)
	}
	return axes, values
}

// series holds the values of one metric for each arm.
type series struct {
	Key
	arms   []string
	cells  []stats.Cell
	values []result.Value // nil for the mean over the load levels
}

// Effects returns the effect of every axis on every metric, largest first, and the best arms. Only quotable arms count,
// and only metrics that each of their runs has. An effect that compares only two arms is their ratio in the table. With
// several axes, effects are averages, and omit the overloaded arms.
func Effects(r *result.Result) ([]result.Effect, []result.Best) {
	effects, rankings := EffectsAmong(r, func(string) bool { return true })
	var best []result.Best
	for _, k := range rankings {
		if k.Affected {
			best = append(best, result.Best{
				Metric:            k.Name,
				At:                k.At,
				Arm:               k.Best,
				Indistinguishable: k.With(stats.Equivalent),
				Inconclusive:      k.With(stats.Inconclusive),
			})
		}
	}
	return effects, best
}

// Ranking orders the arms by one metric.
type Ranking struct {
	Key
	Best     string  // the arm with the best estimate
	Others   []Rival // best first
	Affected bool    // an axis has a confirmed effect on the metric, or an overloaded arm is worse
}

// Rival is an arm compared with the best arm.
type Rival struct {
	Arm string
	stats.Comparison
}

// With returns the arms whose comparison with the best arm has the given outcome.
func (k Ranking) With(outcome stats.Outcome) []string {
	arms := []string{}
	for _, other := range k.Others {
		if other.Outcome == outcome {
			arms = append(arms, other.Arm)
		}
	}
	return arms
}

// EffectsAmong is like [Effects], but includes only the arms for which keep returns true, and ranks them by every
// metric.
func EffectsAmong(r *result.Result, keep func(arm string) bool) (effects []result.Effect, rankings []Ranking) {
	t := Tabulate(r)
	axes, all := seriesOf(r, t)
	ratios := map[Key][]result.Ratio{}
	for _, ratio := range t.Ratios {
		key := Key{ratio.Metric, ratio.At}
		ratios[key] = append(ratios[key], ratio)
	}

	for _, s := range all {
		s = s.among(keep)
		averaged := s.among(func(arm string) bool { return len(axes) == 1 || t.Arm(arm).Status == result.StatusOK })
		rule := stats.Rule{HigherIsBetter: s.HigherIsBetter()}
		detected := false
		for _, e := range averaged.matrix(ratios[s.Key]).Effects(rule) {
			effect := result.Effect{
				Metric:   s.Name,
				At:       s.At,
				Axis:     axes[e.Axis],
				From:     e.From,
				To:       e.To,
				Estimate: Estimate(e.Comparison),
			}
			for _, g := range e.Given {
				effect.Given = append(effect.Given,
					result.ConditionalEffect{Axis: axes[g.Axis], Value: g.Level, Estimate: Estimate(g.Comparison)})
			}
			effects, detected = append(effects, effect), detected || e.Confirmed
		}

		if ranked := s.matrix(ratios[s.Key]).Ranking(rule); len(ranked) > 1 {
			k := Ranking{Key: s.Key, Best: s.arms[ranked[0].Cell], Affected: detected}
			for _, other := range ranked[1:] {
				k.Others = append(k.Others, Rival{s.arms[other.Cell], other.Comparison})
				k.Affected = k.Affected || (other.Differs() && !slices.Contains(averaged.arms, s.arms[other.Cell]))
			}
			rankings = append(rankings, k)
		}
	}

	slices.SortStableFunc(effects, func(a, b result.Effect) int { return cmp.Compare(b.Ratio, a.Ratio) })
	return effects, rankings
}

// matrix returns the matrix of a series, which quotes the table's ratios of its metric.
func (s *series) matrix(ratios []result.Ratio) *stats.Matrix {
	m := stats.NewMatrix(s.cells)
	for _, ratio := range ratios {
		from := slices.Index(s.arms, ratio.From)
		to := slices.Index(s.arms, ratio.To)
		if from >= 0 && to >= 0 {
			m.Know(from, to, Comparison(ratio.Estimate))
			m.Know(to, from, Comparison(ratio.Inverse().Estimate))
		}
	}
	return m
}

// sizeMax limits the number of arms and the number of axes; scenarios have the same limit on arms. The time to analyze
// a matrix is cubic in the number of axis values.
const sizeMax = 64

// seriesOf groups the values of the quotable arms by metric. It returns nothing unless all arms have the same axes.
func seriesOf(r *result.Result, t *result.Table) (axes []string, all []*series) {
	axes = comparedAxes(r)
	if axes == nil {
		return nil, nil
	}

	byKey := map[Key]*series{}
	for _, arm := range t.Arms {
		_, levels := Axes(arm.Name)
		for _, v := range comparedValues(arm) {
			if v.Series.Supplement {
				continue
			}
			s := byKey[KeyOf(v)]
			if s == nil {
				s = &series{Key: KeyOf(v)}
				byKey[s.Key] = s
				all = append(all, s)
			}
			s.arms = append(s.arms, arm.Name)
			s.values = append(s.values, v)
			s.cells = append(s.cells, stats.Cell{Levels: levels, Group: v.Sample})
		}
	}

	return axes, append(all, acrossPoints(all)...)
}

// comparedAxes returns the axes of a result whose arms can be compared, or nil.
func comparedAxes(r *result.Result) []string {
	if axes := sharedAxes(r); len(axes) <= sizeMax && len(r.Summary.Arms) <= sizeMax {
		return axes
	}
	return nil
}

// withoutAxes removes the settings that are axes from k.At. This allows arms with different payload sizes, for example,
// to be compared.
func withoutAxes(k Key, axes []string) Key {
	parts := slices.DeleteFunc(strings.Split(k.At, ","), func(part string) bool {
		name, _, _ := strings.Cut(part, "=")
		return slices.ContainsFunc(axes, func(axis string) bool { return axis[strings.LastIndex(axis, ".")+1:] == name })
	})
	k.At = strings.Join(parts, ",")
	return k
}

// Comparison is the inverse of [Estimate].
func Comparison(e result.Estimate) stats.Comparison {
	return stats.Comparison{
		Ratio:        e.Ratio,
		Low:          orZero(e.Low),
		High:         cmp.Or(orZero(e.High), math.Inf(1)),
		Outcome:      stats.Outcome(e.Outcome),
		MoreRuns:     e.MoreRuns,
		NeedsLongRun: e.NeedsLongRun,
		StallsDiffer: e.StallsDiffer,
	}
}

// Estimate converts a comparison to the form that results store. The ratio must not be NaN.
func Estimate(c stats.Comparison) result.Estimate {
	e := result.Estimate{
		Ratio:        c.Ratio,
		Outcome:      string(c.Outcome),
		MoreRuns:     c.MoreRuns,
		NeedsLongRun: c.NeedsLongRun,
		StallsDiffer: c.StallsDiffer,
	}
	if c.Low > 0 {
		e.Low = &c.Low
	}
	if !math.IsInf(c.High, 1) {
		e.High = &c.High
	}
	return e
}
