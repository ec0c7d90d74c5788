package steady

import (
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// usageTable returns the memory and disk use of each node, as maxima over the runs.
func usageTable(s *model.Study) *table.Table {
	t := s.Table("Resources at the end of the steady phase, as maxima over the runs. Memory is the peak resident set "+
		"size.", 0, "node", "peak memory", "disk use")
	size := func(bytes float64) table.Cell {
		if bytes == 0 {
			return format.Missing()
		}
		return format.Exact(bytes, "B", format.Bytes)
	}

	for _, a := range s.Arms {
		byNode := map[int64]result.NodeUsage{}
		for _, u := range a.Usage {
			before := byNode[int64(u.Node)]
			u.PeakMemoryBytes = max(u.PeakMemoryBytes, before.PeakMemoryBytes)
			u.DiskBytes = max(u.DiskBytes, before.DiskBytes)
			byNode[int64(u.Node)] = u
		}

		for _, node := range slices.Sorted(maps.Keys(byNode)) {
			a.Row(t, format.Count(node), size(byNode[node].PeakMemoryBytes), size(byNode[node].DiskBytes))
		}
	}
	return t
}
