package stats

import (
	"flag"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

var attempts = flag.Int("attempts", 400, "simulated experiments per case of the tests of the stopping rule")

// A roundNoise returns one arm's error in one round. Its mean is 0, and its usual size 1.
type roundNoise func(random *rand.Rand, arm int) float64

func normalNoise(r *rand.Rand, _ int) float64 { return r.NormFloat64() }

var roundNoises = []struct {
	name string
	draw roundNoise
}{
	{"normal", normalNoise},
	{"t3", func(r *rand.Rand, _ int) float64 {
		return r.NormFloat64() / math.Hypot(r.NormFloat64(), math.Hypot(r.NormFloat64(), r.NormFloat64()))
	}},
	{"contaminated", func(r *rand.Rand, _ int) float64 {
		if r.IntN(20) == 0 {
			return r.NormFloat64() + 7.6
		}
		return r.NormFloat64() - 0.4
	}},
	{"skewed", func(r *rand.Rand, _ int) float64 { return r.ExpFloat64() - 1 }},
	{"unequal", func(r *rand.Rand, arm int) float64 { return r.NormFloat64() * []float64{0.4, 0.8, 1.6}[arm] }},
}

// experiment simulates rounds as package experiment runs them: an arm stays while it has an open pair with another
// running arm. Metric 0 is a median, and the optional metric 1 a tail, with a third of its weight.
type experiment struct {
	ratios     []float64 // the true value of each arm
	deviations []float64 // the standard deviation of a round's log ratio, for each metric
	draw       roundNoise
	rounds     int  // in one budget
	extensions int  // how often the user adds a budget, unless some pair excludes its true ratio
	impatient  bool // the user interrupts as soon as some pair excludes its true ratio
}

// judged is the comparison of one metric of two arms.
type judged struct {
	Comparison
	metric, from, to int
	printed          Comparison // without the correction
}

func (e experiment) missed(j judged) bool {
	truth := e.ratios[j.to] / e.ratios[j.from]
	return j.Low > truth || j.High < truth
}

func (e experiment) rule(metric int) Rule {
	rule := Rule{Comparisons: len(e.deviations) * pairs(len(e.ratios))}
	if len(e.deviations) == 2 {
		rule.Weight = []float64{1.5, 0.5}[metric]
	}
	return rule
}

func (e experiment) eachPair(visit func(metric, from, to int)) {
	for metric := range e.deviations {
		for to := range e.ratios {
			for from := range to {
				visit(metric, from, to)
			}
		}
	}
}

func (e experiment) run(random *rand.Rand) (all []judged, rounds int) {
	var groups [3][2]Group // by arm and metric
	compare := func() (all []judged) {
		e.eachPair(func(m, from, to int) {
			a, b := groups[from][m], groups[to][m]
			all = append(all, judged{e.rule(m).Compare(a, b), m, from, to, Rule{}.Compare(a, b)})
		})
		return all
	}

	running := [3]bool{true, true, true}
	for extension := 0; ; extension++ {
		for left := e.rounds; left > 0 && running != [3]bool{}; left-- {
			rounds++
			for arm, ratio := range e.ratios {
				for m, deviation := range e.deviations {
					g := &groups[arm][m]
					g.Stopping = (Stopping{Precision: DefaultPrecision, Extensions: extension})
					if running[arm] {
						g.Values = append(g.Values, ratio*math.Exp(deviation/math.Sqrt2*e.draw(random, arm)))
						g.Rounds = append(g.Rounds, rounds)
						g.Final = left == 1
					}
				}
			}

			if e.impatient && slices.ContainsFunc(compare(), e.missed) {
				return compare(), rounds
			}
			var next [3]bool
			e.eachPair(func(m, from, to int) { // faster than Compare, and the same because a narrow interval is decided
				p, _ := paired([]term{{summarize(groups[from][m]), -1}, {summarize(groups[to][m]), 1}})
				if running[from] && running[to] && !p.narrow(alpha/e.rule(m).correction()) {
					next[from], next[to] = true, true
				}
			})
			running = next
		}

		all = compare()
		if extension == e.extensions || slices.ContainsFunc(all, e.missed) {
			return all, rounds
		}
	}
}

// rate returns the fraction of simulated experiments for which event is true.
func (e experiment) rate(t *testing.T, name string, event func([]judged) bool) float64 {
	random := rand.New(rand.NewPCG(1, 2))
	n := 0.0
	rounds := 0
	for range *attempts {
		all, used := e.run(random)
		rounds += used
		if event(all) {
			n++
		}
	}
	n /= float64(*attempts)
	t.Logf("%s, ratios %v, deviations %v: %.1f%% after %.1f of %d rounds", name, e.ratios, e.deviations, 100*n,
		float64(rounds)/float64(*attempts), e.rounds)
	return n
}

// checkErrors fails if any corrected interval, or a single printed one, misses its true ratio more often than limit,
// beyond the error of the simulation. The corrected intervals end the rounds.
func (e experiment) checkErrors(t *testing.T, name string, limit float64) {
	var printed float64
	got := e.rate(t, name, func(all []judged) bool {
		for _, j := range all {
			if j.Comparison = j.printed; e.missed(j) {
				printed += 1 / float64(len(all)**attempts)
			}
		}
		return slices.ContainsFunc(all, e.missed)
	})

	t.Logf("%.1f%% of the printed intervals missed", 100*printed)
	if max(got, printed) > limit+2*math.Sqrt(limit/float64(*attempts)) {
		t.Errorf("%s, %+v: got misses in %.1f%% of the attempts and %.1f%% of the printed intervals, want at most %g%%",
			name, e, 100*got, 100*printed, 100*limit)
	}
}

func TestStoppingByWidthKeepsCoverage(t *testing.T) {
	need.FullSuite(t)
	for _, n := range roundNoises {
		for _, e := range []experiment{
			{ratios: []float64{1, 1, 1}, deviations: []float64{0.045, 0.12}, rounds: 12}, // the tail uses the budget
			{ratios: []float64{1, 1.07, 1.25}, deviations: []float64{0.04}, rounds: 20},  // arms leave one by one
			{ratios: []float64{1, 1}, deviations: []float64{0.04}, rounds: 20},
			{ratios: []float64{1, 1.07}, deviations: []float64{0.05}, rounds: 20}, // the estimate affects the stop
		} {
			e.draw = n.draw
			e.checkErrors(t, n.name, alpha)
		}
	}
}

func TestErrorRateStaysBoundedIfUserWaitsForDifference(t *testing.T) {
	e := experiment{ratios: []float64{1, 1}, deviations: []float64{0.2}, draw: normalNoise, rounds: 6, extensions: 8}
	e.checkErrors(t, "extended", 1.5*alpha)
	e.rounds = 20
	e.extensions = 0
	e.impatient = true
	e.checkErrors(t, "interrupted", 1.5*alpha)
}

func TestStoppingByWidthResolvesFivePercent(t *testing.T) {
	need.FullSuite(t)
	sized := func(all []judged) bool {
		return !slices.ContainsFunc(all, func(j judged) bool {
			return j.metric == 0 && (j.Outcome == Inconclusive || j.High/j.Ratio > 1.06)
		})
	}

	found := func(all []judged) bool { // the last arm is slower than some other
		last := all[len(all)-1].to
		return slices.ContainsFunc(all, func(j judged) bool { return j.metric == 0 && j.to == last && j.Low > 1 })
	}

	for _, c := range []struct {
		name               string
		event              func([]judged) bool
		ratios, deviations []float64
		rounds             int
		want               float64
	}{
		{"decided within 6%", sized, []float64{1, 1.04, 1.25}, []float64{0.045, 0.12}, 12, 0.9},
		{"found", found, []float64{1, 1.05}, []float64{0.045, 0.12}, 12, 0.85},
		{"found", found, []float64{1, 1, 1.05}, []float64{0.045, 0.12}, 12, 0.85},
		{"found", found, []float64{1, 1.05}, []float64{0.025}, 40, 0.88}, // an early stop must not cost the power
		{"found", found, []float64{1, 1.05}, []float64{0.05}, 40, 0.88},
	} {
		e := experiment{ratios: c.ratios, deviations: c.deviations, draw: normalNoise, rounds: c.rounds}
		if got := e.rate(t, c.name, c.event); got < c.want {
			t.Errorf("%s in %.1f%% of the experiments %+v, want at least %g%%", c.name, 100*got, e, 100*c.want)
		}
	}
}

// alternating returns two groups whose ratio is factor times exp(±deviation).
func alternating(rounds int, factor, deviation float64, stopping Stopping) (a, b Group) {
	a.Stopping, b.Stopping = stopping, stopping
	for round := 1; round <= rounds; round++ {
		a.Values, a.Rounds = append(a.Values, float64(round)), append(a.Rounds, round)
		b.Values = append(b.Values, float64(round)*factor*math.Exp(deviation*float64(round%2*2-1)))
	}
	b.Rounds = a.Rounds
	return a, b
}

func TestIntervalDependsOnStopping(t *testing.T) {
	for _, c := range []struct {
		name      string
		stopping  Stopping
		final     bool
		deviation float64
		quantile  float64 // of Student's t with 9 degrees of freedom; 0 for the confidence sequence
		imprecise bool
	}{
		{"fixed", Stopping{Fixed: true}, false, 0.1, 0.975, false},
		{"no precision", Stopping{}, false, 0.1, 0, false},
		{"no precision, budget spent", Stopping{}, true, 0.1, 0.9875, false},
		{"wide", Stopping{Precision: 0.05}, false, 0.1, 0, true},
		{"wide, budget spent", Stopping{Precision: 0.05}, true, 0.1, 0.975, true},
		{"wide, extended", Stopping{Precision: 0.05, Extensions: 1}, true, 0.1, 1 - 0.025/4, true},
		{"narrow", Stopping{Precision: 0.05}, false, 0.04, 1 - 0.025*narrowShare, false},
		{"loose precision", Stopping{Precision: 0.2}, false, 0.1, 0, false},
		{"loose precision, budget spent", Stopping{Precision: 0.2}, true, 0.1, 0.9875, false},
	} {
		a, b := alternating(10, 1.5, c.deviation, c.stopping)
		a.Final, b.Final = c.final, c.final
		want := anytimeQuantile(10, 9, alpha/2)
		if c.quantile > 0 {
			want = tQuantile(c.quantile, 9)
		}
		got := Rule{}.Compare(a, b)
		if errors := math.Log(got.High/got.Ratio) / (c.deviation / 3); math.Abs(errors-want) > 1e-6 ||
			got.Imprecise != c.imprecise || got.Outcome != Worse {
			t.Errorf("%s: got %+v, ±%.3f standard errors, want ±%.3f and Imprecise = %t",
				c.name, got, errors, want, c.imprecise)
		}
	}

	if c := (Rule{}).Compare(alternating(2, 1.5, 0.1, Stopping{Fixed: true})); c.MoreRuns != 1 || c.Low == 0 {
		t.Errorf("two fixed rounds: got %+v, want an interval, and one more run needed", c)
	}
}
