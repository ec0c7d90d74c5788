package analysis

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Quoted returns the one number that represents a metric of the arm. For a steady phase, that is the number of the
// summary, which thresholds and exports use too. Otherwise, and for a lower bound, it is the median of the values.
func (m Metric) Quoted(arm *result.Arm) float64 {
	if m.At == "" && arm.Steady != nil && !m.LowerBound && m.Name != metric.Throughput {
		for _, f := range metric.Steady.Fields() {
			if v, ok := f.Value(arm.Steady); ok && f.Name == m.Name {
				return v
			}
		}
	}
	return stats.Median(slices.Sorted(slices.Values(m.Values)))
}

// Undivided returns the name under which an arm stores a metric or a family of metrics. If the load has only writes,
// write_response is stored as response, and likewise for reads.
func Undivided(arm *result.Arm, name string) string {
	load, _ := arm.Config["load"].(map[string]any)
	switch {
	case metric.Named(name).PartOf == "", arm.Steady == nil, arm.Steady.ReadResponseUs.N > 0:
	case OnlyWrites(arm):
		return strings.TrimPrefix(name, "write_")
	case load["read_share"] == 1.0:
		return strings.TrimPrefix(name, "read_")
	}
	return name
}
