package overview_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/versus"
)

// levels returns an edit that gives QUIC and the other arms the given throughputs with 8, 64 and 512 clients.
func levels(others, quic [3]float64) func(*result.Arm) {
	return func(a *result.Arm) {
		rates := others
		if a.Name == "transport=quic" {
			rates = quic
		}

		for run := range a.ClosedRuns {
			point := a.ClosedRuns[run][0]
			a.ClosedRuns[run] = nil
			for i, clients := range []int{8, 64, 512} {
				point.Proposers = clients
				point.PerS = rates[i] + float64(run-2)
				a.ClosedRuns[run] = append(a.ClosedRuns[run], point)
			}
		}
		a.Closed = result.ClosedMedians(a.ClosedRuns)
	}
}

func TestPeakIsTheBestLevelOfEachArm(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	early := [3]float64{3000, 2000, 1500}
	late := [3]float64{1000, 4000, 500}

	dir := reporttest.Write(t, reporttest.Overview{Compared: true, Capacity: levels(late, early)}.Write)
	reporttest.Contains(t, unwrapped(reporttest.Render(t, dir)), "25% lower peak throughput", "QUIC ÷ TLS is 0.75",
		"4,000 ops/s (64 clients) over TCP", "3,000 ops/s (8 clients) over QUIC")

	swapped := reporttest.Write(t, reporttest.Overview{Compared: true, Capacity: levels(early, late)}.Write)
	c, err := versus.CompareOverviews(dir, swapped, "", versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	reporttest.Contains(t, strings.Join(strings.Fields(c.Text()), " "),
		"TCP, peak 4,000/s 3,000/s", "TCP, 512 clients 500/s", "!peak 500/s")
}

func TestMemoryRanksOnlyIfTheLoadFillsTheCaches(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	unranked := []string{"The initial memory is not ranked", "!memory use"}

	for _, c := range []struct {
		payload, keyDist string
		want             []string
	}{
		{"128B", "sequential", unranked},
		{"4KiB", "uniform", unranked},
		{"4KiB", "sequential", []string{"3.0 times the memory use", "!not ranked"}},
	} {
		setMemory := func(a *result.Arm) {
			a.Config["load"] = map[string]any{"payload": c.payload, "key_dist": c.keyDist, "keys": 1000}
			a.Safety.Acked = 100_000 * int64(len(a.SteadyRuns))
			a.Steady.PeakMemoryBytes = 100e6
			if a.Name == "transport=quic" {
				a.Steady.PeakMemoryBytes = 300e6
			}
			for i := range a.SteadyRuns {
				a.SteadyRuns[i].PeakMemoryBytes = a.Steady.PeakMemoryBytes - 1e5*float64(i)
			}
		}

		dir := reporttest.Write(t, reporttest.Overview{Compared: true, QUIC: 1, Latency: setMemory}.Write)
		reporttest.Contains(t, unwrapped(reporttest.Render(t, dir)), c.want...)
	}
}
