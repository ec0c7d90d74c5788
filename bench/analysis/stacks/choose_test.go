package stacks

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/stats"
)

const overloaded, invalid = -1, 0

// candidates returns six rounds of each stack, with the given true p99 and log-normal noise.
func candidates(random *rand.Rand, noise float64, p99s ...float64) (all []Candidate) {
	for i, p99 := range p99s {
		c := Candidate{Stack: All()[i], Overloaded: p99 == overloaded}
		c.P99.Stopping = stats.Stopping{Fixed: true}
		for round := 1; round <= 6 && p99 > 0; round++ {
			c.P99.Values = append(c.P99.Values, p99*math.Exp(noise*random.NormFloat64()))
			c.P99.Rounds = append(c.P99.Rounds, round)
		}
		all = append(all, c)
	}
	return all
}

func TestChoose(t *testing.T) {
	for name, c := range map[string]struct {
		p99s     []float64
		noise    float64
		stack    string
		decided  bool
		ruledOut []string
	}{
		"all alike":                {[]float64{50, 50, 50, 50}, .02, Cubic, true, nil},
		"slower within the margin": {[]float64{65, 50, 50, 50}, .02, Cubic, true, nil},
		"retransmissions":          {[]float64{100, 90, 90, 50}, .02, FEC, true, []string{Cubic, BBR, QUIC}},
		"window too small":         {[]float64{overloaded, 55, overloaded, 50}, .02, BBR, true, []string{Cubic}},
		"one carries the load":     {[]float64{overloaded, 500, overloaded, overloaded}, 1, BBR, true, []string{Cubic}},
		"none carries the load":    {[]float64{overloaded, overloaded, overloaded, overloaded}, 0, "", false, All()},
		"an invalid stack":         {[]float64{50, 50, 50, invalid}, .02, Cubic, false, nil},
		"all invalid":              {[]float64{invalid, invalid, invalid, invalid}, 0, "", false, nil},
	} {
		got := Choose(candidates(rand.New(rand.NewPCG(1, 2)), c.noise, c.p99s...))
		if got.Stack != c.stack || got.Decided != c.decided || !slices.Equal(got.RuledOut, c.ruledOut) {
			t.Errorf("%s: got %+v, want stack %q, decided %v and ruled out %v", name, got, c.stack, c.decided, c.ruledOut)
		}
	}
}

// A decided choice rarely names a stack beyond the margin, or passes over a simpler stack that is as fast as any.
func TestDecidedChoiceIsRarelyWrong(t *testing.T) {
	need.FullSuite(t)
	const attempts = 200
	random := rand.New(rand.NewPCG(3, 4))
	for _, c := range []struct {
		p99s  []float64
		right string
	}{
		{[]float64{76, 76, 76, 50}, FEC},
		{[]float64{50, 50, 50, 50}, Cubic},
	} {
		for _, noise := range []float64{.05, .2} {
			wrong := 0
			for range attempts {
				if got := Choose(candidates(random, noise, c.p99s...)); got.Decided && got.Stack != c.right {
					wrong++
				}
			}
			if wrong > attempts/10 {
				t.Errorf("p99 %v, noise %v: %d of %d choices are decided and wrong", c.p99s, noise, wrong, attempts)
			}
		}
	}
}

func TestUpperBoundIsNotAMeasurement(t *testing.T) {
	for name, c := range map[string]struct {
		p99s     []float64 // of CUBIC and BBR
		bounded  int
		minimum  float64
		decided  bool
		adequate []string
	}{
		"a high bound does not rule a stack out":     {[]float64{200, 50}, 0, 45, false, []string{BBR}},
		"the bound of a rival shows no adequacy":     {[]float64{50, 50}, 1, 10, false, []string{BBR}},
		"a low bound beats a measurement":            {[]float64{200, 50}, 1, 10, true, []string{BBR}},
		"narrow bounds are enough within the margin": {[]float64{50, 50}, 1, 45, true, []string{Cubic, BBR}},
	} {
		all := candidates(rand.New(rand.NewPCG(1, 2)), .02, c.p99s...)
		all[c.bounded].P99Min = slices.Repeat([]float64{c.minimum}, 6)
		if got := Choose(all); got.Decided != c.decided || !slices.Equal(got.Adequate, c.adequate) {
			t.Errorf("%s: got %+v, want decided %v and adequate %v", name, got, c.decided, c.adequate)
		}
	}
}
