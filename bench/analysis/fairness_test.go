package analysis

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// twoSystems returns a result in which the second system has twice the throughput and half the outage of the first.
func twoSystems() *result.Result {
	r := resultOf()
	for i, name := range []string{"slow", "fast"} {
		arm := result.Arm{
			Name:   "system=" + name,
			Config: map[string]any{"load": map[string]any{"payload": "1KiB", "key_dist": "hashed"}},
			Faults: []result.FaultSummary{{Kind: faultkind.LeaderKill}},
			Safety: result.Safety{Acked: 5000},
		}
		for run := range 5 {
			speed := float64((i + 1) * (100 + run))
			arm.ClosedRuns = append(arm.ClosedRuns, []result.ClosedPoint{{Proposers: 8, PerS: speed}})
			r.Trials = append(r.Trials, result.Trial{Arm: arm.Name, Kind: faultkind.LeaderKill, OutageMs: 1e5 / speed})
		}

		arm.Closed = arm.ClosedRuns[0]
		r.Summary.Arms = append(r.Summary.Arms, arm)
		r.Manifest.Systems = append(r.Manifest.Systems,
			result.System{Arm: arm.Name, Name: name, Vars: map[string]string{"election_timeout": "1000"}})
	}
	return r
}

func limitGenerator(clients float64) func(*result.Result) {
	return func(r *result.Result) {
		r.Summary.Findings = []result.Finding{
			{Arm: "system=slow", Code: finding.GeneratorLimit, Values: finding.Values{"clients": clients}},
		}
	}
}

func TestUnequalConditionsRankNoSystem(t *testing.T) {
	for name, c := range map[string]struct {
		edit     func(*result.Result)
		unranked string
	}{
		"equal conditions": {func(*result.Result) {}, ""},
		"another timeout": {func(r *result.Result) { r.Manifest.Systems[1].Vars["election_timeout"] = "150" },
			metric.Outage},
		"unknown timeout":  {func(r *result.Result) { r.Manifest.Systems[1].Vars = nil }, metric.Outage},
		"winner unflushed": {func(r *result.Result) { r.Manifest.Systems[1].FlushBytes = 1 << 30 }, metric.Throughput},
		"loser unflushed":  {func(r *result.Result) { r.Manifest.Systems[0].FlushBytes = 1 << 30 }, ""},
		"loser's client is the limit": {func(r *result.Result) {
			r.Summary.Findings = []result.Finding{{Arm: "system=slow", Code: finding.DriverLimit}}
		}, metric.Throughput},
		"winner was still working": {func(r *result.Result) {
			r.Summary.Findings = []result.Finding{{Arm: "system=fast", Code: finding.WorkUnfinished}}
		}, metric.Throughput},
		"winner was still working at another level": {func(r *result.Result) {
			r.Summary.Findings = []result.Finding{
				{Arm: "system=fast", Code: finding.WorkUnfinished, Values: finding.Values{"clients": 80.0}},
			}
		}, ""},
		"generator limits this level":    {limitGenerator(8), metric.Throughput},
		"generator limits another level": {limitGenerator(80), ""},
		"winner is a library with disconnect hints": {func(r *result.Result) {
			r.Manifest.Systems = nil
			r.Summary.Arms[1].Config["system"] = "raftmark"
			r.Summary.Arms[1].Config["raft"] = map[string]any{"disconnect_hints": true}
		}, metric.Outage},
		"winner has disconnect hints": {func(r *result.Result) {
			r.Summary.Arms[1].Config["system"] = "raftmark"
			r.Summary.Arms[1].Config["raft"] = map[string]any{"disconnect_hints": true}
		}, metric.Outage},
	} {
		r := twoSystems()
		c.edit(r)

		ratios := Tabulate(r).Ratios
		if len(ratios) != 2 {
			t.Fatalf("%s: got the ratios %+v, want those of the throughput and the outage", name, ratios)
		}
		for _, ratio := range ratios {
			want := "better"
			if ratio.Metric == c.unranked {
				want = result.NotRanked
			}
			if ratio.Outcome != want || (ratio.Unranked != "") != (want == result.NotRanked) {
				t.Errorf("%s: got %+v, want the outcome %q", name, ratio, want)
			}
		}
	}
}

func TestSilentFailureRanksSystemsDespiteHints(t *testing.T) {
	r := twoSystems()
	r.Summary.Arms[1].Config["system"] = "raftmark"
	r.Summary.Arms[1].Config["raft"] = map[string]any{"disconnect_hints": true}
	for i := range r.Summary.Arms {
		r.Summary.Arms[i].Faults[0].Kind = faultkind.LeaderPause
	}
	for i := range r.Trials {
		r.Trials[i].Kind = faultkind.LeaderPause
	}

	got, _ := Tabulate(r).Ratio(metric.Outage, faultkind.LeaderPause, "system=slow", "system=fast")
	if got.Outcome != "better" {
		t.Errorf("got %+v, want the outcome better", got)
	}
}

func TestErrorsRankNoSystem(t *testing.T) {
	r := twoSystems()
	for i := range r.Trials {
		r.Trials[i].OK = 1000
		r.Trials[i].Failed = int64(200 - 199*(i/5))
	}

	got, _ := Tabulate(r).Ratio(metric.Errors, faultkind.LeaderKill, "system=slow", "system=fast")
	if got.Outcome != result.NotRanked || got.Ratio > 0.01 {
		t.Errorf("got %+v, want a ratio that ranks neither system", got)
	}
}
