package stats

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// blockNoise describes the noise of a simulated A/B experiment, on a logarithmic scale. The experiment runs in blocks
// of 12 rounds. Each round measures three clusters: two run the baseline build (the second is a control), and one runs
// the candidate build.
type blockNoise struct {
	name             string
	measurementSigma float64 // standard deviation of one measurement
	clusterSigma     float64 // standard deviation of an offset that is constant for one cluster within a block
	stallProbability float64 // probability that a measurement has a large, one-sided error
	noisyNeighbor    bool    // a noisy neighbor triples the noise in half of the blocks
	candidateSigma   float64 // standard deviation of an additional per-block offset of the candidate build
}

func noiseModels() []blockNoise {
	return []blockNoise{
		{name: "normal", measurementSigma: 0.1},
		{name: "constant offset per cluster", measurementSigma: 0.02, clusterSigma: 0.05},
		{
			name:             "stalls and a noisy neighbor",
			measurementSigma: 0.05,
			clusterSigma:     0.01,
			stallProbability: 0.1,
			noisyNeighbor:    true,
		},
		{name: "noisy candidate", measurementSigma: 0.03, candidateSigma: 0.05},
	}
}

// block simulates one block in which the candidate differs from the baseline by effect.
func (n blockNoise) block(r *rand.Rand, effect float64) Block {
	scale := 1.0
	if n.noisyNeighbor && r.IntN(2) == 0 {
		scale = 3
	}
	var clusterValues [3][12]float64
	for a := range clusterValues {
		offset := n.clusterSigma * r.NormFloat64()
		if a == 2 {
			offset += effect + n.candidateSigma*r.NormFloat64()
		}
		for i := range clusterValues[a] {
			clusterValues[a][i] = offset + scale*n.measurementSigma*r.NormFloat64()
			if r.Float64() < n.stallProbability {
				clusterValues[a][i] += r.ExpFloat64()
			}
		}
	}
	return NewBlock(clusterValues[0][:], clusterValues[1][:], clusterValues[2][:])
}

// analysesMax is the maximum number of interim analyses in a simulated experiment. An analysis follows each block.
const analysesMax = 30

// outcomeRate returns the fraction of simulated experiments in which any interim analysis has the outcome want.
func (n blockNoise) outcomeRate(want GateOutcome, effect, limit float64, experiments int) float64 {
	r := rand.New(rand.NewPCG(1, 2))
	count := 0
	for range experiments {
		var blocks []Block
		for range analysesMax {
			blocks = append(blocks, n.block(r, effect))
			s := NewSequence(blocks)
			if len(blocks) == analysesMax {
				s = s.LastLook()
			}
			if got, _ := s.Gate(limit, 1); got == want {
				count++
				break
			}
		}
	}
	return float64(count) / float64(experiments)
}

func TestSequenceErrorRatesWithInterimAnalyses(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	limit := math.Log(1.1)
	for _, n := range noiseModels() {
		falseAlarms := n.outcomeRate(GateRegression, 0, 0, 400)
		passes := n.outcomeRate(GatePass, limit, limit, 400)
		t.Logf("%s: false alarm rate with a limit of 0: %.1f%%; false pass rate with an effect at the limit: %.1f%%", n.name,
			100*falseAlarms, 100*passes)
		// If nearly all noise comes from the candidate build, the control measurements overstate the degrees of freedom, so
		// allow higher error rates.
		tolerance := 1.0
		if n.candidateSigma > 0 {
			tolerance = 3
		}
		if falseAlarms > tolerance*FalseAlarmRate || passes > tolerance*sequenceAlpha/2 {
			t.Errorf("%s: the false alarm rate or the false pass rate exceeds %v times its nominal value", n.name, tolerance)
		}
	}
}

// Sequence.gross is a shortcut that reports a regression early if every block shows a very large slowdown.
func TestLargeRegressionShortcutStaysWithinFalseAlarmBudget(t *testing.T) {
	race.SkipSequential(t)
	const experiments, metrics = 200_000, 13
	r := rand.New(rand.NewPCG(3, 4))
	falseAlarms := 0
	for range experiments {
		var blocks []Block
		for len(blocks) == 0 || blocks[len(blocks)-1].Effect > 0 { // a negative effect in any block rules out the shortcut
			// The noise is so large that the shortcut's minimum slowdown (grossRatioMin) never applies.
			a := 100 * r.NormFloat64()
			b := 100 * r.NormFloat64()
			c := 100 * r.NormFloat64()
			blocks = append(blocks, Block{c - (a+b)/2, a - b})
			if NewSequence(blocks).gross(0, metrics) {
				falseAlarms++
				break
			}
		}
	}

	if got, bound := metrics*float64(falseAlarms)/experiments, (1-intervalShare)*FalseAlarmRate; got > bound ||
		falseAlarms == 0 {
		t.Errorf("got a false alarm rate of %.4f, want above 0 and at most %.4f", got, bound)
	}
}

func TestSequencePassesIdenticalBuildsAndDetectsSlowdown(t *testing.T) {
	limit := math.Log(1.1)
	for _, n := range noiseModels() {
		if got := n.outcomeRate(GatePass, 0, limit, 100); got < 0.95 {
			t.Errorf("%s: identical builds pass in %.0f%% of the experiments, want at least 95%%", n.name, 100*got)
		}
		if got := n.outcomeRate(GateRegression, math.Log(1.2), limit, 100); got < 0.95 {
			t.Errorf("%s: a slowdown of 20%% is detected in %.0f%% of the experiments, want at least 95%%", n.name, 100*got)
		}
	}
}

// Sequence.LastLook marks the final analysis, which may use narrower confidence intervals. With the wider intervals of
// the interim analyses, the noise in this test would leave more than 10% of the experiments inconclusive.
func TestFinalAnalysisIsConclusiveOnNoisyHost(t *testing.T) {
	race.SkipSequential(t)
	n := blockNoise{clusterSigma: 0.09}
	limit := math.Log(1.1)
	passes := n.outcomeRate(GatePass, 0, limit, 400)
	detections := n.outcomeRate(GateRegression, math.Log(1.2), limit, 400)
	t.Logf("pass rate of identical builds: %.1f%%; detection rate of a 20%% slowdown: %.1f%%", 100*passes, 100*detections)
	if passes < 0.95 || detections < 0.93 {
		t.Error("want a pass rate of at least 0.95 and a detection rate of at least 0.93")
	}
}

func TestSequenceGate(t *testing.T) {
	// blocksAround returns n blocks whose effects vary by ±spread around effect.
	blocksAround := func(effect, spread float64, n int) (blocks []Block) {
		for i := range n {
			blocks = append(blocks, Block{Effect: effect + spread*float64(i%3-1), Control: spread})
		}
		return blocks
	}

	for _, c := range []struct {
		name        string
		blocks      []Block
		comparisons int
		want        GateOutcome
	}{
		{"no blocks", nil, 1, GateInconclusive},
		{"too few blocks", blocksAround(5, 0, 2), 1, GateInconclusive},
		{"noise-free metric without a change", blocksAround(0, 0, 3), 1, GatePass},
		{"noise-free metric with a regression", blocksAround(0.7, 0, 3), 15, GateRegression},
		{"improvement", blocksAround(-1, 0.1, 3), 1, GatePass},
		{"effect within the noise", blocksAround(0.15, 0.3, 3), 1, GateInconclusive},
		{"effect just above the limit", blocksAround(0.11, 0.01, 3), 1, GateSuspected},
		{"regression of the only metric", blocksAround(0.55, 0.1, 3), 1, GateRegression},
		{"same regression in one of 15 metrics", blocksAround(0.55, 0.1, 3), 15, GateSuspected},
		{"very large but variable regression", []Block{{2.3, 0.1}, {1, -0.1}, {0.9, 0.1}}, 15, GateRegression},
		{"variable effect whose minimum is just above the limit", []Block{{0.12, 0.001}, {0.3, -0.001}, {0.2, 0.001}}, 15,
			GateSuspected},
		{"very large regression in only two of three blocks", []Block{{2.3, 0.1}, {1, -0.1}, {0.1, 0.1}}, 15,
			GateInconclusive},
	} {
		if got, _ := NewSequence(c.blocks).Gate(0.1, c.comparisons); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestNewBlockIgnoresDriftAndAStall(t *testing.T) {
	base := []float64{1, 2, 3, 4, 5}
	candidate := []float64{1.5, 2.5, 90, 4.5, 5.5}
	if got, want := NewBlock(base, base, candidate), (Block{Effect: 0.5}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
