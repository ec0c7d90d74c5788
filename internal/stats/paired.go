package stats

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"
)

// pairing holds the statistics of a contrast whose groups were measured in the same rounds.
type pairing struct {
	Sequence
	Stopping
}

// paired returns the statistics of a contrast, with one block for each round that all of its groups share. ok is false
// unless all groups have rounds.
func paired(terms []term) (p pairing, ok bool) {
	if len(terms) == 0 || slices.ContainsFunc(terms, func(t term) bool { return t.byRound == nil }) {
		return pairing{}, false
	}

	blocks := blocksOf(terms, func(int) bool { return true })
	p.Blocks = len(blocks)
	p.Stopping = terms[0].stopping
	p.last = !slices.ContainsFunc(terms, func(t term) bool { return !t.final })
	if n := float64(len(blocks)); n > 0 {
		p.Mean = stat.Mean(blocks, nil)
		p.freedom = n - 1
	}
	if n := float64(len(blocks)); n > 1 {
		p.standardError = math.Sqrt(max(0, stat.Variance(blocks, nil)) / n)
	}

	return p, true
}

// blocksOf returns the value of a contrast in each round that all of its groups share and that keep accepts.
func blocksOf(terms []term, keep func(round int) bool) (blocks []float64) {
	for round := range terms[0].byRound {
		sum := 0.0
		for _, t := range terms {
			if round >= len(t.byRound) {
				sum = math.NaN()
				break
			}
			sum += t.weight * t.byRound[round]
		}
		if !math.IsNaN(sum) && keep(round) {
			blocks = append(blocks, sum)
		}
	}
	return blocks
}

// byRound returns a slice that is indexed by round, with NaN for the rounds without a value. It returns nil if rounds
// is empty.
func byRound(rounds []int, values []float64) []float64 {
	if len(rounds) == 0 {
		return nil
	}
	all := slices.Repeat([]float64{math.NaN()}, slices.Max(rounds)+1)
	for i, round := range rounds {
		all[round] = values[i]
	}
	return all
}

// Shared returns a and b with only the values from which [Rule.Compare] computes their ratio, so that the ratio of
// their means is that ratio. It omits the rounds that only one of them has, unless they share none.
func Shared(a, b Group) (Group, Group) {
	within := func(g, other Group) Group {
		values := g.Values
		rounds := g.Rounds
		g.Values = nil
		g.Rounds = nil
		for i, round := range rounds {
			if slices.Contains(other.Rounds, round) {
				g.Values, g.Rounds = append(g.Values, values[i]), append(g.Rounds, round)
			}
		}
		return g
	}

	if shared := within(a, b); len(shared.Values) > 0 {
		return shared, within(b, a)
	}
	return a, b
}

// longRunsAgree reports whether the long runs allow a contrast to be equivalent. Each group that needs a long run must
// have one, and the estimate from the long rounds alone must be within the margin. Otherwise many short rounds could
// outweigh a stall that only a long one can show.
func longRunsAgree(terms []term, margin float64) bool {
	var long []int
	for _, t := range terms {
		if t.needsLong && len(t.long) == 0 {
			return false
		}
		long = append(long, t.long...)
	}
	if _, ok := paired(terms); !ok || len(long) == 0 {
		return true
	}
	blocks := blocksOf(terms, func(round int) bool { return slices.Contains(long, round) })
	return len(blocks) > 0 && math.Abs(stat.Mean(blocks, nil)) <= margin
}

// bounded reports whether there are enough rounds for an interval, with the given number of extra rounds.
func (p pairing) bounded(more int) bool {
	return p.Blocks >= BlocksMin || (p.Fixed && p.Blocks+more >= 2 && p.Blocks > 0)
}

// halfWidth returns the half-width of the interval with the error rate alpha. more is a number of extra rounds, and
// must be 0 unless the number of rounds is fixed.
func (p pairing) halfWidth(alpha float64, more int) float64 {
	if !p.bounded(more) {
		return math.Inf(1)
	}
	t := anytimeQuantile(p.Blocks, p.freedom, (1-lastLookShare)*alpha)
	n := float64(p.Blocks + more)
	if share := p.share(); share > 0 {
		t = min(t, tQuantile(1-share*alpha/2, n-1))
	}
	if math.IsInf(t, 1) {
		return t
	}
	return t * p.standardError * math.Sqrt(float64(p.Blocks)/n)
}
