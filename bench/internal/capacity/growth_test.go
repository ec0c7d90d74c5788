package capacity

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestClientsGrowUntilTheThroughputLevelsOff(t *testing.T) {
	const capacity = 60_000
	for latency, want := range map[float64]int{0.001: 1024, 0.01: 4096, 0.06: 16384} {
		var g growth
		last := 0
		for level, clients := 0, 256; level == 0 || g.includes(level); level, clients = level+1, 4*clients {
			g.observe(level, throughput{clients, float64(clients) / (latency + float64(clients)/capacity)})
			last = clients
		}
		if last != want {
			t.Errorf("latency %g s: stopped at %d clients, want %d", latency, last, want)
		}
	}
}

func TestLaterRunsKeepTheLevelsOfTheFirst(t *testing.T) {
	var g growth
	g.observe(0, throughput{256, 50_000})
	g.observe(1, throughput{1024, 55_000})
	first := g.includes(2)
	g.observe(1, throughput{1024, 200_000})
	if first || g.includes(2) {
		t.Error("got a third level, want none")
	}
}

func TestConcurrencyLimit(t *testing.T) {
	level := func(clients int, perS float64) result.ClosedPoint {
		return result.ClosedPoint{Proposers: clients, PerS: perS, N: 1000, P50Us: 1e6 * float64(clients) / perS}
	}
	for name, c := range map[string]struct {
		points []result.ClosedPoint
		want   int
	}{
		"waits for the disk": {[]result.ClosedPoint{level(256, 12_000)}, 1},
		"queues":             {[]result.ClosedPoint{level(4096, 57_000)}, 0},
		"still rises":        {[]result.ClosedPoint{level(1024, 30_000), level(256, 12_000)}, 1},
		"levels off":         {[]result.ClosedPoint{level(1024, 50_000), level(4096, 57_000)}, 0},
		"stalled":            {[]result.ClosedPoint{{Proposers: 8}}, 0},
	} {
		if got := concurrencyLimit(c.points, 10_000); len(got) != c.want {
			t.Errorf("%s: got %v, want %d warnings", name, got, c.want)
		}
	}
}
