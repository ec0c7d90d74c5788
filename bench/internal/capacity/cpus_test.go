package capacity

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestIdleCPUsDoNotHideABusyGenerator(t *testing.T) {
	for cpus, limit := range map[int]float64{1: 0.33, 2: 0.67, 8: 2.7, 64: 5.3} {
		for factor, want := range map[float64]int{0.9: 0, 1.1: 1} {
			point := result.ClosedPoint{PerS: 1e6, GeneratorCPUUsPerOp: factor * limit}
			if got := generatorLimits([]result.ClosedPoint{point}, cpus); len(got) != want {
				t.Errorf("%.2f of %d CPUs: got %v, want %d warnings", factor*limit, cpus, got, want)
			}
		}
	}
}
