package analysis

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

func TestTrialsWithTheSameNumberFormAPair(t *testing.T) {
	r := resultOf()
	for name, factor := range map[string]float64{"a": 1, "b": 1.02} {
		r.Summary.Arms = append(r.Summary.Arms, result.Arm{
			Name:   name,
			Config: map[string]any{"interleave": "slices"},
			Faults: []result.FaultSummary{{Kind: faultkind.LeaderPause}},
		})
		for i, ms := range []float64{150, 290, 170, 240, 200, 180} {
			if name == "a" || i != 2 { // b has skipped a trial
				trial := result.Trial{Arm: name, Kind: faultkind.LeaderPause, Trial: i + 1, OutageMs: factor * ms}
				r.Trials = append(r.Trials, trial)
			}
		}
	}

	table := Tabulate(r)
	a, _ := table.Arm("a").Value(metric.Outage, faultkind.LeaderPause)
	b, _ := table.Arm("b").Value(metric.Outage, faultkind.LeaderPause)
	if got := (stats.Rule{}).Compare(a.Sample, b.Sample); !near(got.Low, 1.02) || !near(got.High, 1.02) {
		t.Errorf("got %+v, want the ratio of every pair, 1.02", got)
	}
}
