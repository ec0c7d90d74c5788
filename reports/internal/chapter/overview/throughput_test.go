package overview_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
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

func TestHeadlineIsTheClosedLoopAndTheCurveMarksWhatWasNotCarried(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Sustained: true, Peak: .8})
	line := r.Document.First[1].(page.Numbers)[0]
	reporttest.Contains(t, line.Name+" "+line.Value, "over 30 s *90,000/s* TCP · its p99 service time *30.0 ms*")
	reporttest.Contains(t, compactOf(r), "90,000/s", "throughput over 2 s", "CPU time per operation", "!not measured",
		"!p99 ≤", "!earlier release")
	reporttest.Contains(t, unwrapped(r), "TLS beats QUIC, whose throughput is 0.", "!with 1.2",
		"!More runs are needed to compare the throughput")

	data := reporttest.Read(t, filepath.Dir(r.Page), "figures", "load-curve.csv")
	reporttest.Contains(t, data, "tls,10000,true,2000,10000", "tls,90000,true", "quic,90000,false,,")
	reporttest.Contains(t, reporttest.Read(t, r.Page), "QUIC did not carry 90,000/s", "0 of 2 runs", `"fig-kill-latency"`)
}

func TestOverviewWithASearchSaysThatItsMethodIsAnEarlierOne(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{})
	reporttest.Contains(t, unwrapped(r), "the method of an earlier release", "throughput, p99 ≤")
}

func TestPeakIsTheBestLevelOfEachArm(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		Compared: true,
		Capacity: levels([3]float64{1000, 4000, 500}, [3]float64{3000, 2000, 1500}),
	})
	reporttest.Contains(t, compactOf(r), "peak throughput 4,000/s 4,000/s 3,000/s", "0.75 [",
		"Throughput with 8 to 64 clients")
}

// disturbPeak halves the throughput of some runs, and marks them as disturbed.
func disturbPeak(runs ...int) func(*result.Arm) {
	return func(a *result.Arm) {
		levels([3]float64{1000, 4000, 500}, [3]float64{1000, 4000, 500})(a)
		for _, run := range runs {
			for i := range a.ClosedRuns[run-1] {
				a.ClosedRuns[run-1][i].PerS /= 2
				a.ClosedRuns[run-1][i].Disturbed = true
			}
		}
		a.Closed = result.ClosedMedians(a.ClosedRuns)
	}
}

func TestPeakHasAllRunsAndOneRowForTheUndisturbed(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Compared: true, Capacity: disturbPeak(1, 3)})
	reporttest.Contains(t, cell(t, r, "peak throughput", "TCP"), "3,03")
	reporttest.Contains(t, cell(t, r, "peak throughput, undisturbed", "TCP"), "4,00")

	data := reporttest.Read(t, filepath.Dir(r.Page), "figures", "peak.csv")
	reporttest.Contains(t, data, "transport=tcp,1,1999", "transport=tcp,2,3999", "transport=tcp,3,2000",
		"transport=tcp,5,4002")
	if n := strings.Count(data, "transport=tcp,"); n != 6 {
		t.Errorf("got %d rows for TCP, want its value and five runs:\n%s", n, data)
	}
}

func TestPeakIsABoundIfMostRunsWereDisturbed(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Compared: true, Capacity: disturbPeak(1, 2, 3, 4)})
	reporttest.Contains(t, cell(t, r, "peak throughput", "TCP"), "≥ ")
}

func TestMemoryRanksOnlyIfTheLoadFillsTheCaches(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	unranked := []string{"to fill the caches: initial memory per node", "!peak memory"}

	for _, c := range []struct {
		payload, keyDist string
		want             []string
	}{
		{"128B", "sequential", unranked},
		{"4KiB", "uniform", unranked},
		{"4KiB", "sequential", []string{"whose peak memory per node is 3.0", "!not ranked"}},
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
