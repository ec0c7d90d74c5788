package steady_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestReportShowsLatencyByLeader(t *testing.T) {
	m := reporttest.Matrix{
		Axes:    []string{"transport=tcp"},
		Runs:    3,
		Offered: 100,
		Edit: func(a *result.Arm) {
			a.Config["links"] = []any{map[string]any{"from": 3, "delay": "40ms"}}
			a.Leaders = []result.RunLeader{
				{Run: 1, Nodes: []uint64{1}, QuorumRTTUs: 1000}, {Run: 2, Nodes: []uint64{3}, QuorumRTTUs: 80_000},
				{Run: 3, Nodes: []uint64{1, 3}, QuorumRTTUs: 1000},
			}
			a.SteadyRuns[1].ResponseUs.P50, a.SteadyRuns[1].ResponseUs.P99 = new(81e3), new(90e3)
		},
	}
	text := reporttest.Read(t, reporttest.Render(t, reporttest.Write(t, m.Write)).Markdown)
	reporttest.Contains(t, strings.Join(strings.Fields(text), " "),
		"| node 3 | 1 | 80.0 ms | 81.0 ms | 90.0 ms |", "| node 1, then node 3 | 1 |")
}
