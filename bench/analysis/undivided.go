package analysis

import (
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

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
