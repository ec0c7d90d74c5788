package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// OtherLatenciesMax is the number of metrics of the part latency, besides the commit p50, for which the other family
// allows. The overview's page shows no more.
const OtherLatenciesMax = 4

// Families chooses the families of an overview's ratios from the names of the arms of each part, and returns each
// part's share. The headline family has the commit p50 and the peak of each transport, divided by those of the
// transport before it. The other family has the page's further latencies, and the outages. Families returns nil if no
// part compares transports.
func Families(arms map[string][]string) map[string]*result.Families {
	latency := chain(arms[Latency], analysis.Key{Name: metric.CommitP50})
	peak := chain(arms[Capacity], analysis.Key{Name: metric.Throughput, At: analysis.BestLevel})
	if len(latency)+len(peak) == 0 {
		return nil
	}

	var killed []string
	for _, arm := range arms[Standard] {
		axes, values := analysis.Axes(arm)
		if i := slices.Index(axes, "transport"); i >= 0 && !slices.Contains(killed, values[i]) {
			killed = append(killed, values[i])
		}
	}

	share := func(pairs []result.HeadlinePair) *result.Families {
		return &result.Families{
			Headline: len(latency) + len(peak),
			Other:    OtherLatenciesMax*len(latency) + max(0, len(killed)-1),
			Pairs:    pairs,
		}
	}
	return map[string]*result.Families{Latency: share(latency), Capacity: share(peak), Standard: share(nil)}
}

// chain pairs each arm with the one before it. It returns nil unless the arms differ only in their transport.
func chain(arms []string, k analysis.Key) (pairs []result.HeadlinePair) {
	for i := 1; i < len(Transports(arms)); i++ {
		pairs = append(pairs, result.HeadlinePair{Metric: k.Name, At: k.At, From: arms[i-1], To: arms[i]})
	}
	return pairs
}

// Transports returns the transport of each arm, or nil unless that is the only axis in which the arms differ.
func Transports(arms []string) (transports []string) {
	var shared []string
	for n, arm := range arms {
		axes, values := analysis.Axes(arm)
		i := slices.Index(axes, "transport")
		if i < 0 {
			return nil
		}

		transports = append(transports, values[i])
		others := slices.Delete(values, i, i+1)
		if n > 0 && !slices.Equal(others, shared) {
			return nil
		}
		shared = others
	}
	return transports
}
