package answer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
)

// slowed multiplies the latencies of the named arm.
func slowed(name string, factor float64) func(*result.Arm) {
	return func(a *result.Arm) {
		for _, run := range a.SteadyRuns {
			if a.Name == name {
				*run.ResponseUs.P50 *= factor
				*run.ResponseUs.P99 *= factor
				*run.ResponseUs.Max *= factor
			}
		}
	}
}

// waitedForCPU doubles the latencies of QUIC, all of which can be its wait for a CPU.
func waitedForCPU(a *result.Arm) {
	slowed("transport=quic", 2)(a)
	for i := range a.SteadyRuns {
		if run := &a.SteadyRuns[i]; a.Name == "transport=quic" {
			low := result.Quantiles{N: run.ResponseUs.N, P50: new(*run.ResponseUs.P50 / 3), P99: new(*run.ResponseUs.P99 / 3)}
			run.WithoutCPUWait = &result.RunLatencies{ResponseUs: low}
		}
	}
}

// fastButLate triples the median latency of the closed loop with the higher throughput.
func fastButLate(a *result.Arm) {
	for _, run := range a.ClosedRuns {
		if a.Name == "pipelining=on" {
			run[0].P50Us *= 3
		}
	}
}

// lossy gives an arm packet loss outside of the network lab.
func lossy(a *result.Arm) {
	a.Config["link"] = map[string]any{"loss": .01}
	a.Config["transport"] = strings.TrimPrefix(a.Name, "transport=")
}

func ofSystem(a *result.Arm) {
	a.Config["system"] = strings.TrimPrefix(a.Name, "system=")
	delete(a.Config, "link")
	slowed("system=etcd", 2)(a)
	slowed("system=floor", .5)(a)
}

func openLoop(edit func(*result.Arm), axes ...string) reporttest.Matrix {
	return reporttest.Matrix{Axes: axes, Runs: 5, Offered: 200, Edit: edit}
}

func TestTitles(t *testing.T) {
	const transports = "transport=tcp,quic"
	long := strings.Repeat("x", 100)

	for name, c := range map[string]struct {
		matrix reporttest.Matrix
		want   string
	}{
		"difference": {
			openLoop(slowed("transport=quic", 2), transports),
			"With a 10 ms round trip, TCP beats QUIC, whose p50 latency is ",
		},
		"CPU wait": {
			openLoop(waitedForCPU, transports), "not ranked by p50 latency, because waiting for the lab's CPUs can",
		},
		"equal":   {openLoop(nil, transports), "TCP and QUIC are equal within 10% in p50 latency"},
		"one run": {reporttest.Matrix{Axes: []string{transports}, Runs: 1}, "more runs are needed to compare the"},
		"throughput": {
			reporttest.Matrix{Axes: []string{"pipelining=on,off"}, Runs: 5},
			"pipelining on beats pipelining off, with 1.4",
		},
		"trade-off": {
			reporttest.Matrix{Axes: []string{"pipelining=on,off"}, Runs: 5, Edit: fastButLate},
			"times the throughput; pipelining off wins in p50 latency",
		},
		"overload": {
			openLoop(nil, "batching=on,off", "pipelining=on,off"),
			"“batching off, pipelining off” did not carry the load",
		},
		"all overloaded": {reporttest.Matrix{Axes: []string{transports}, Runs: 3, Offered: 9000}, "no setting carried"},
		"modeled loss":   {openLoop(lossy, transports), "modeled packet loss and QUIC's real loss cannot be compared"},
		"baseline":       {openLoop(ofSystem, "system=floor,raftmark,etcd"), "raftmark beats etcd, whose"},
		"system that is not beaten": {
			openLoop(ofSystem, "system=raftmark,other,etcd"),
			"; it does not beat ",
		},
		"loads": {openLoop(slowed("payload=1KiB", 2), "payload=128B,1KiB"), "does better than payload 1KiB"},
		"only the network matters": {
			reporttest.Matrix{Axes: []string{"rtt=0,10ms", transports}, Runs: 5}, "rtt 0 does better than rtt 10ms",
		},
		"no room for the factor": {
			openLoop(slowed("v=a", 2), "v=a,"+long[:80]), "x beats a in p50 latency",
		},
		"long labels": {openLoop(slowed("v=a", 2), "v=a,"+long), "2 settings compared by p50 latency"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := reporttest.Render(t, reporttest.Write(t, c.matrix.Write)).Document
			if !strings.Contains(d.Title, c.want) || !page.FitsTitle(d.Title) {
				t.Errorf("got the title %q, want two lines with %q", d.Title, c.want)
			}

			before, _, hasFactor := strings.Cut(d.Title, " times")
			factor := before[strings.LastIndex(before, " ")+1:]
			if hasFactor && !strings.Contains(d.Arms.Text(), " "+factor+" [") {
				t.Errorf("the table lacks the factor of the title %q:\n%s", d.Title, d.Arms.Text())
			}
		})
	}
}

func TestEffectIsStatedForNamedSettings(t *testing.T) {
	m := reporttest.Matrix{Axes: []string{"rtt=0,10ms", "batching=on,off"}, Runs: 5}
	d := reporttest.Render(t, reporttest.Write(t, m.Write)).Document
	reporttest.Contains(t, d.Title, "With rtt 0, batching on beats batching off")
	reporttest.Contains(t, d.Lead, "With rtt 10ms, batching on and batching off are equal")
}

// The nearest worse arm differs from the best one in both axes.
func TestTitleStatesTheEffectOfOneAxis(t *testing.T) {
	m := openLoop(func(a *result.Arm) {
		slowed("v=a,w=y", 3)(a)
		slowed("v=b,w=x", 4)(a)
		slowed("v=b,w=y", 2)(a)
	}, "v=a,b", "w=x,y")

	d := reporttest.Render(t, reporttest.Write(t, m.Write)).Document
	reporttest.Contains(t, d.Title, "With a, x beats y")
}

func TestAnotherSystemCompetesWithItsBestArm(t *testing.T) {
	m := openLoop(func(a *result.Arm) {
		a.Config["system"], _, _ = strings.Cut(strings.TrimPrefix(a.Name, "system="), ",")
		slowed("system=etcd,w=y", 2)(a)
		slowed("system=etcd,w=x", 4)(a)
		slowed("system=raftmark,w=y", 3)(a)
	}, "system=raftmark,etcd", "w=x,y")

	d := reporttest.Render(t, reporttest.Write(t, m.Write)).Document
	reporttest.Contains(t, d.Title, "beats “etcd, y”")
}

func TestRatioToOneOverloadedRunIsMarkedAsBound(t *testing.T) {
	m := reporttest.Matrix{Axes: []string{"pipelining=on,off", "transport=tcp,quic"}, Runs: 1, Offered: 2000}
	r := reporttest.Render(t, reporttest.Write(t, m.Write))
	reporttest.Contains(t, r.Compact, "≥ 5.00 s", "≥ 39")
}

func TestOverloadedComparisonFitsOneScreen(t *testing.T) {
	const linesMax, columnsMax = 23, 80 // the command adds the verdict and the report's path

	m := openLoop(nil, "batching=on,off", "pipelining=on,off")
	m.Without = "batching=on,pipelining=on"
	r := reporttest.Render(t, reporttest.Write(t, m.Write))

	lines := strings.Split(strings.TrimSuffix(r.Compact, "\n"), "\n")
	if len(lines) > linesMax || slices.ContainsFunc(lines, func(l string) bool { return len([]rune(l)) > columnsMax }) {
		t.Errorf("the summary exceeds %d lines of %d columns:\n%s", linesMax, columnsMax, r.Compact)
	}
	if r.Results.Status != result.StatusOverloaded || r.Stamp != page.StampOverloaded {
		t.Errorf("got the status %q and the stamp %q, want overloaded", r.Results.Status, r.Stamp)
	}
	reporttest.Contains(t, reporttest.Read(t, r.Page), ">"+r.Stamp+"</b>", "! valid", "!>Valid<")
}

func TestTitleKeepsTheMarkOfAnUpperBound(t *testing.T) {
	o := reporttest.Small()
	o.Trials = 6
	o.Amend = func(_ *result.Summary, trials *[]result.Trial) {
		for i := range *trials {
			if trial := &(*trials)[i]; trial.Arm == "transport=quic" {
				trial.OutageMs *= 20
				trial.OutageIdleMs = trial.OutageMs / 2
			}
		}
	}

	d := reporttest.Render(t, reporttest.WriteTrials(t, o)).Document
	reporttest.Contains(t, d.Title, "outage is at most ")
}

func TestCaptionNamesTheSettingsThatAllArmsShare(t *testing.T) {
	m := reporttest.Matrix{Axes: []string{"batching=off", "transport=tcp,quic"}, Runs: 5}
	d := reporttest.Render(t, reporttest.Write(t, m.Write)).Document
	reporttest.Contains(t, d.Arms.Caption, "with batching off")
}

func TestLeadDoesNotRepeatAShortenedTitle(t *testing.T) {
	m := openLoop(slowed("v=a", 2), "v=a,"+strings.Repeat("x", 80))
	d := reporttest.Render(t, reporttest.Write(t, m.Write)).Document
	reporttest.Contains(t, d.Lead, "!beats")
}
