package stats

import (
	"cmp"
	"math"
	"slices"
	"strconv"
)

// Cell is one configuration of a matrix.
type Cell struct {
	Levels []string // the cell's level on each axis
	Group
}

// Matrix is a factorial experiment for one metric. Cells may be missing. Two levels of an axis are compared only
// between cells that agree on all other axes, so a missing cell cannot be mistaken for an effect.
type Matrix struct {
	cells     []Cell
	summaries []summary
	levels    [][]string // by axis, in order of appearance
	known     map[pair]Comparison
}

// NewMatrix returns the matrix of the cells, which must have the same number of axes.
func NewMatrix(cells []Cell) *Matrix {
	m := &Matrix{cells: cells}
	for _, c := range cells {
		m.summaries = append(m.summaries, summarize(c.Group))
		if m.levels == nil {
			m.levels = make([][]string, len(c.Levels))
		}
		for axis, level := range c.Levels {
			if !slices.Contains(m.levels[axis], level) {
				m.levels[axis] = append(m.levels[axis], level)
			}
		}
	}
	return m
}

// Know sets the comparison of cell to with cell from. [Matrix.Effects] and [Matrix.Ranking] use it wherever they
// compare only these two cells, in this direction.
func (m *Matrix) Know(from, to int, c Comparison) {
	if m.known == nil {
		m.known = map[pair]Comparison{}
	}
	m.known[pair{from, to}] = c
}

// compare returns the mean change over the pairs.
func (m *Matrix) compare(r Rule, matched ...pair) Comparison {
	if c, ok := m.knownOf(matched); ok {
		return c
	}
	return r.contrast(m.terms(matched, 1))
}

// change returns the logarithm of the ratio that compare would return.
func (m *Matrix) change(matched ...pair) float64 {
	if c, ok := m.knownOf(matched); ok {
		return math.Log(c.Ratio)
	}
	return estimate(m.terms(matched, 1))
}

func (m *Matrix) knownOf(matched []pair) (c Comparison, ok bool) {
	if len(matched) == 1 {
		c, ok = m.known[matched[0]]
	}
	return c, ok
}

// comparisons returns the number of comparisons that [Matrix.Effects] considers: every pair of levels on every axis,
// and every interaction of two such pairs.
func (m *Matrix) comparisons() (n int) {
	before := 0
	for _, levels := range m.levels {
		n += pairs(len(levels)) * (1 + before)
		before += pairs(len(levels))
	}
	return n
}

func pairs(n int) int { return n * (n - 1) / 2 }

// Effect is the change of a metric between the two levels of an axis that differ most, averaged over the other axes.
// From is the level with the lower values, so the ratio is at least 1.
type Effect struct {
	Axis     int
	From, To string
	Comparison
	// Given holds the effect at each level of every axis that interacts with this axis. It is empty if no interaction was
	// detected.
	Given []ConditionalEffect
	// Confirmed is set if the axis has an effect or an interaction, after a correction for all those of the matrix.
	Confirmed bool
}

// ConditionalEffect is an effect at one level of another axis.
type ConditionalEffect struct {
	Axis  int
	Level string
	Comparison
}

// Effects returns the effect of each axis that has comparable cells, largest first.
func (m *Matrix) Effects(r Rule) []Effect {
	corrected := r
	corrected.Comparisons = m.comparisons()

	var effects []Effect
	for axis := range m.levels {
		e, matched := m.largestChange(axis)
		if len(matched) == 0 {
			continue
		}
		e.Comparison = m.compare(r, matched...)

		// Report equivalence only if all pairs of levels are equivalent. Intermediate levels may be noisier than the
		// extremes.
		for i, from := range m.levels[axis] {
			for _, to := range m.levels[axis][:i] {
				if e.Outcome != Equivalent {
					break
				}
				if c := m.compare(r, m.match(axis, from, to)...); c.Outcome != Equivalent {
					e.Outcome = Inconclusive
					e.MoreRuns = c.MoreRuns
					e.NeedsLongRun = c.NeedsLongRun
				}
			}
		}

		for other := range m.levels {
			if other != axis {
				e.Given = append(e.Given, m.interaction(r, corrected, matched, other)...)
			}
		}

		// Opposite effects at the levels of another axis can cancel in the average.
		if e.Outcome == Equivalent && slices.ContainsFunc(e.Given, ConditionalEffect.Differs) {
			e.Outcome = Inconclusive
		}
		e.Confirmed = len(e.Given) > 0 || (e.Differs() && corrected.contrast(m.terms(matched, 1)).Differs())
		effects = append(effects, e)
	}

	slices.SortStableFunc(effects, func(a, b Effect) int { return cmp.Compare(b.Ratio, a.Ratio) })
	return effects
}

// pair holds the indexes of two cells that differ on one axis.
type pair struct{ from, to int }

func (m *Matrix) largestChange(axis int) (e Effect, matched []pair) {
	largest := -1.0
	for i, b := range m.levels[axis] {
		for _, a := range m.levels[axis][:i] {
			found := m.match(axis, a, b)
			change := m.change(found...)
			if len(found) == 0 || math.Abs(change) <= largest {
				continue
			}
			largest = math.Abs(change)
			e = Effect{Axis: axis, From: a, To: b}
			matched = found
			if change < 0 {
				e.From, e.To, matched = b, a, m.match(axis, b, a)
			}
		}
	}

	return e, matched
}

// match pairs the cells at two levels of an axis. It omits a pair if both cells are lower bounds, because their ratio
// is unknown.
func (m *Matrix) match(axis int, from, to string) (matched []pair) {
	context := func(c Cell) string {
		var key []byte
		for i, level := range c.Levels {
			if i != axis {
				key = strconv.AppendQuote(key, level)
			}
		}
		return string(key)
	}

	targets := map[string]int{}
	for i, c := range m.cells {
		if c.Levels[axis] == to && m.summaries[i].n > 0 {
			targets[context(c)] = i
		}
	}

	for i, c := range m.cells {
		if c.Levels[axis] != from || m.summaries[i].n == 0 {
			continue
		}
		if j, ok := targets[context(c)]; ok && (!c.LowerBound || !m.cells[j].LowerBound) {
			matched = append(matched, pair{i, j})
		}
	}
	return matched
}

// terms returns the contrast terms for the mean change over the pairs, multiplied by sign.
func (m *Matrix) terms(matched []pair, sign float64) []term {
	terms := make([]term, 0, 2*len(matched))
	for _, p := range matched {
		weight := sign / float64(len(matched))
		terms = append(terms, term{m.summaries[p.from], -weight}, term{m.summaries[p.to], weight})
	}
	return terms
}

// interaction returns the effect at each level of another axis. It returns nil unless the largest and the smallest of
// these effects differ by the corrected rule.
func (m *Matrix) interaction(r, corrected Rule, matched []pair, axis int) []ConditionalEffect {
	var byLevel [][]pair
	for _, level := range m.levels[axis] {
		at := slices.DeleteFunc(slices.Clone(matched), func(p pair) bool { return m.cells[p.from].Levels[axis] != level })
		if len(at) > 0 {
			byLevel = append(byLevel, at)
		}
	}

	order := func(a, b []pair) int { return cmp.Compare(estimate(m.terms(a, 1)), estimate(m.terms(b, 1))) }
	smallest := slices.MinFunc(byLevel, order)
	largest := slices.MaxFunc(byLevel, order)
	if len(byLevel) < 2 || !corrected.contrast(append(m.terms(smallest, -1), m.terms(largest, 1)...)).Differs() {
		return nil
	}

	given := make([]ConditionalEffect, len(byLevel))
	for i, at := range byLevel {
		given[i] = ConditionalEffect{axis, m.cells[at[0].from].Levels[axis], m.compare(r, at...)}
	}
	return given
}

// Ranked is a cell of a matrix, compared with the best cell.
type Ranked struct {
	Cell int
	Comparison
}

// Ranking returns the cells ordered by their geometric means, best first. If lower is better, cells that are only lower
// bounds rank last.
func (m *Matrix) Ranking(r Rule) (ranking []Ranked) {
	var usable []int
	for i, s := range m.summaries {
		if s.n > 0 {
			usable = append(usable, i)
		}
	}

	slices.SortStableFunc(usable, func(a, b int) int {
		if r.HigherIsBetter {
			a, b = b, a
		} else if bound := m.summaries[a].lowerBound; bound != m.summaries[b].lowerBound {
			if bound {
				return 1
			}
			return -1
		}
		return cmp.Compare(m.change(pair{b, a}), 0)
	})

	for place, i := range usable {
		c := Comparison{Ratio: 1, Low: 1, High: 1, Outcome: Equivalent}
		if place > 0 {
			c = m.compare(r, pair{usable[0], i})
		}
		ranking = append(ranking, Ranked{i, c})
	}
	return ranking
}
