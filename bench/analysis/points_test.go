package analysis

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// effectAcrossSizes simulates a benchmark of TLS and QUIC at 20 message sizes, and returns the estimated effect of the
// transport on latency across all sizes. QUIC's latency is factor times that of TLS. Each measurement has 20% noise.
// All measurements of one run also share a random error with the standard deviation runNoise. One run per transport
// lacks the largest size.
func effectAcrossSizes(random *rand.Rand, factor, runNoise float64) (combinedEffect result.Effect) {
	r := &result.Result{}
	for i, name := range []string{"transport=tls", "transport=quic"} {
		r.Summary.Arms = append(r.Summary.Arms, result.Arm{Name: name})
		for run := range 6 {
			runFactor := math.Pow(factor, float64(i)) * math.Exp(runNoise*random.NormFloat64())
			for size := range 20 {
				if run != i || size < 19 {
					r.Exchange = append(r.Exchange, result.ExchangeRow{
						Arm:       name,
						Run:       run,
						Mode:      result.ModeEcho,
						SizeBytes: 1 << size,
						InFlight:  1,
						P50Us:     runFactor * math.Exp(float64(size)+0.2*random.NormFloat64()),
					})
				}
			}
		}
	}

	effects, _ := Effects(r)
	for _, e := range effects {
		if e.At == AllPoints {
			combinedEffect = e
		}
	}
	return combinedEffect
}

// Noise that affects all message sizes of a run equally must not be reported as an effect. That would happen if the
// sizes were treated as independent samples.
func TestEffectAcrossMessageSizesIgnoresPerRunNoise(t *testing.T) {
	const resultCount = 40
	const falsePositivesMax = 4 // a 95% interval is expected to give 2
	random := rand.New(rand.NewPCG(5, 6))
	falsePositives := 0
	detections := 0
	for range resultCount {
		if effectAcrossSizes(random, 1, 0.3).Outcome != string(stats.Inconclusive) {
			falsePositives++
		}
		if e := effectAcrossSizes(random, 1.3, 0); e.Outcome == string(stats.Worse) && math.Abs(e.Ratio-1.3) < 0.15 {
			detections++
		}
	}
	if falsePositives > falsePositivesMax || detections < resultCount-1 {
		t.Errorf("of %d results, %d report a false effect and %d detect the injected effect", resultCount, falsePositives,
			detections)
	}
}
