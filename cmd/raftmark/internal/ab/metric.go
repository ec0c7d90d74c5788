package ab

import (
	"math"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// gated is a metric that ab measures.
type gated struct {
	metric.Metric
	// ofTurn extracts the metric from a [Turn]. It is set only for the two metrics that are paired by [Round].
	// The other metrics are read from Totals.
	ofTurn func(Turn) float64
}

// metrics returns the metrics that ab measures, in report order.
func metrics() (all []gated) {
	ofTurn := map[string]func(Turn) float64{
		metric.Throughput: Turn.throughput,
		metric.ServiceP50: func(t Turn) float64 { return t.P50Us },
	}
	for _, m := range metric.All() {
		if m.AB != nil {
			all = append(all, gated{m, ofTurn[m.Name]})
		}
	}
	return all
}

// MetricNames returns the names of all metrics.
func MetricNames() (names []string) {
	for _, m := range metrics() {
		names = append(names, m.Name)
	}
	return names
}

// sign returns the factor, 1 or -1, that makes log(candidate/baseline) positive if the candidate build is worse.
func (m gated) sign() float64 {
	if m.HigherIsBetter {
		return -1
	}
	return 1
}

// sample holds the measurements of one metric in one [Block].
type sample struct {
	paired    stats.Block // on a log scale; positive means that the candidate build is worse
	base, new float64     // trimmed means
}

// samples extracts the metric from the blocks that have it.
func (m gated) samples(blocks []Block) (all []sample) {
	for i := range blocks {
		if s, ok := m.sample(&blocks[i]); ok {
			all = append(all, s)
		}
	}
	return all
}

// sample extracts the metric from a block. It returns false if any cluster lacks the metric.
func (m gated) sample(b *Block) (sample, bool) {
	phase := &b.Serial
	if m.AB.Concurrent {
		phase = &b.Concurrent
	} else if m.AB.Load != "" {
		phase = &b.Open
	}

	var values, logs [arms][]float64
	for arm := range arms {
		if m.ofTurn != nil {
			for _, r := range phase.Rounds {
				values[arm] = append(values[arm], m.ofTurn(r.Turns[arm]))
			}
		} else if v, ok := phase.Totals[arm].Values[m.Name]; ok {
			values[arm] = []float64{v}
		}
		if len(values[arm]) == 0 {
			return sample{}, false
		}
		for _, v := range values[arm] {
			logs[arm] = append(logs[arm], m.sign()*math.Log(max(v, m.AB.Minimum)))
		}
	}

	return sample{
		paired: stats.NewBlock(logs[Base], logs[Control], logs[New]),
		base:   (stats.TrimmedMean(values[Base]) + stats.TrimmedMean(values[Control])) / 2,
		new:    stats.TrimmedMean(values[New]),
	}, true
}
