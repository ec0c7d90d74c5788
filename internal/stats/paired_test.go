package stats

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// runUntilConclusive simulates an experiment that measures a and b once per round, compares them after every round, and
// stops at the first conclusive outcome. The true value of b is factor times that of a. The host's speed varies by 50%
// between rounds, and each measurement has 10% independent noise.
func runUntilConclusive(random *rand.Rand, rule Rule, factor float64, rounds int) (c Comparison) {
	var a, b Group
	for round := 1; round <= rounds && (round == 1 || c.Outcome == Inconclusive); round++ {
		hostOffset := 0.5 * random.NormFloat64()
		a.Values = append(a.Values, math.Exp(hostOffset+0.1*random.NormFloat64()))
		b.Values = append(b.Values, factor*math.Exp(hostOffset+0.1*random.NormFloat64()))
		a.Rounds = append(a.Rounds, round)
		a.Final = round == rounds
		b.Rounds = a.Rounds
		b.Final = a.Final
		c = rule.Compare(a, b)
	}
	return c
}

func TestPairedComparisonKeepsErrorRatesWithEarlyStopping(t *testing.T) {
	need.FullSuite(t)
	const experiments = 200
	random := rand.New(rand.NewPCG(1, 2))
	for _, c := range []struct {
		name             string
		factor, margin   float64
		outcome          Outcome
		wantMin, wantMax int
	}{
		{"identical configurations are reported as different", 1, 1e-9, Worse, 0, experiments / 40},
		{"identical configurations are reported as equivalent", 1, 0, Equivalent, experiments * 9 / 10, experiments},
		{"a change just above the margin is reported as equivalent", 1.101, 0, Equivalent, 0, experiments / 40},
		{"a change of 15% is detected", 1.15, 0, Worse, experiments * 95 / 100, experiments},
	} {
		n := 0
		for range experiments {
			rule := Rule{Margin: c.margin}
			got := runUntilConclusive(random, rule, c.factor, 40)
			if got.Outcome == c.outcome {
				n++
			}
		}
		if n < c.wantMin || n > c.wantMax {
			t.Errorf("%s in %d of %d experiments, want %d to %d", c.name, n, experiments, c.wantMin, c.wantMax)
		}
	}
}

func TestPairedComparisonUsesOnlySharedRounds(t *testing.T) {
	a := Group{Values: []float64{1, 10, 100, 1000}, Rounds: []int{1, 2, 3, 4}}
	b := Group{Values: []float64{2, 200}, Rounds: []int{1, 3}}
	if c := (Rule{}).Compare(a, b); math.Abs(c.Ratio-2) > 1e-9 || c.Outcome != Inconclusive || c.MoreRuns != 0 {
		t.Errorf("got comparison %+v, want a ratio of 2 and an inconclusive outcome", c)
	}
	if best := NewMatrix([]Cell{{[]string{"b"}, b}, {[]string{"a"}, a}}).Ranking(Rule{})[0].Cell; best != 1 {
		t.Error("b ranks first, although it is slower in every round that it shares with a")
	}
}
