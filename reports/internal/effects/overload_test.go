package effects_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
)

const threeStacks = "stack=tls/bbr,quic,quic/fec"

// lag makes some runs of an arm fall behind the offered rate, with a finding of the given severity.
type lag struct {
	arm      string
	severity result.Severity
	runs     []int
}

func overloadedIn(arm string, runs ...int) lag { return lag{arm, result.SeverityOverload, runs} }

func renderWithLags(t *testing.T, m reporttest.Matrix, lags ...lag) reports.Rendered {
	t.Helper()
	m.Offered = 200
	m.Amend = func(s *result.Summary) {
		for _, l := range lags {
			a := &s.Arms[slices.IndexFunc(s.Arms, func(a result.Arm) bool { return a.Name == l.arm })]
			for _, run := range l.runs {
				a.SteadyRuns[run-1].AchievedPerS *= .9
				f := result.NewFinding(finding.RateNotAchieved, run, finding.Values{
					"achieved_per_s": a.SteadyRuns[run-1].AchievedPerS,
					"offered_per_s":  a.Steady.OfferedPerS,
					"min_percent":    99,
				})
				f.Arm = l.arm
				f.Severity = l.severity
				s.Findings = append(s.Findings, f)
			}
			if l.severity.Fails() {
				s.Verdict = result.VerdictInvalid
			}
		}
	}
	return reporttest.Render(t, reporttest.Write(t, m.Write))
}

// slower doubles the latencies of some arms.
func slower(names ...string) func(*result.Arm) {
	return func(a *result.Arm) {
		for i := range a.SteadyRuns {
			if slices.Contains(names, a.Name) {
				*a.SteadyRuns[i].ResponseUs.P50 *= 2
				*a.SteadyRuns[i].ResponseUs.P99 *= 2
				*a.SteadyRuns[i].ResponseUs.Max *= 2
			}
		}
	}
}

func TestTitleLeadsWithOverloadedArms(t *testing.T) {
	stacks := reporttest.Matrix{Axes: []string{threeStacks}, Runs: 3}
	quic := overloadedIn("stack=quic", 1, 2)

	for name, c := range map[string]struct {
		matrix reporttest.Matrix
		lags   []lag
		title  []string
	}{
		"the others are equivalent": {stacks, []lag{quic}, []string{
			"With a 10 ms round trip, QUIC is overloaded at 200 ops/s in 2 of 3 runs; TLS/BBR and QUIC/FEC carry the " +
				"load, and are equivalent within 10% in p50 latency",
		}},
		"the others differ": {
			reporttest.Matrix{Axes: stacks.Axes, Runs: 3, Edit: slower("stack=tls/bbr")},
			[]lag{quic},
			[]string{"carry the load, and QUIC/FEC is ", " times as fast as TLS/BBR in p50 latency"},
		},
		"one run": {
			reporttest.Matrix{Axes: stacks.Axes, Runs: 1},
			[]lag{overloadedIn("stack=quic", 1)},
			[]string{"in its only run", "carry the load, and their difference in p50 latency is inconclusive"},
		},
		"two overloaded arms": {
			stacks,
			[]lag{quic, overloadedIn("stack=quic/fec", 3)},
			[]string{"QUIC and QUIC/FEC are overloaded at 200 ops/s in 3 of their 6 runs; TLS/BBR carries the load"},
		},
		"three others on another axis": {
			reporttest.Matrix{Axes: []string{"nodes=1,3,5,7"}, Runs: 5, Edit: slower("nodes=5")},
			[]lag{overloadedIn("nodes=7", 2)},
			[]string{"“7 nodes” is overloaded at 200 ops/s in 1 of 5 runs", "carry the load, and differ in p50 latency"},
		},
		"one of three others is the best": {
			reporttest.Matrix{Axes: []string{"nodes=1,3,5,7"}, Runs: 5, Edit: slower("nodes=3", "nodes=5")},
			[]lag{overloadedIn("nodes=7", 2)},
			[]string{"carry the load, and “1 node” is the best of them in p50 latency"},
		},
		"the others have different delays": {
			reporttest.Matrix{Axes: []string{"rtt=0,10ms,20ms"}, Runs: 3},
			[]lag{overloadedIn("rtt=20ms", 2)},
			[]string{"“rtt 20ms” is overloaded", "carry the load", "!p50"},
		},
		"a disturbed run is not counted": {
			stacks,
			[]lag{quic, {"stack=quic", result.SeverityWarning, []int{3}}},
			[]string{"in 2 of 3 runs"},
		},
		"a disturbed arm is on neither side": {
			stacks,
			[]lag{quic, {"stack=quic/fec", result.SeverityWarning, []int{1}}},
			[]string{"QUIC is overloaded", "TLS/BBR carries the load", "!FEC"},
		},
		"an invalid arm is on neither side": {
			stacks,
			[]lag{quic, {"stack=quic/fec", result.SeverityInvalid, []int{1}}},
			[]string{"QUIC is overloaded", "; TLS/BBR carries the load; QUIC/FEC is invalid"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := renderWithLags(t, c.matrix, c.lags...)

			reporttest.Contains(t, r.Document.Title, c.title...)
			for _, text := range []string{r.Compact, r.Headline, reporttest.Read(t, r.Markdown)} {
				reporttest.Contains(t, strings.Join(strings.Fields(text), " "), r.Document.Title)
			}
		})
	}
}

func TestTitleNeedsAnOverloadedArmAndOneThatCarriesTheSameLoad(t *testing.T) {
	pair := reporttest.Matrix{Axes: []string{"stack=tls/bbr,quic"}, Runs: 3}
	rates := reporttest.Matrix{Axes: []string{"rate=100/s,200/s"}, Runs: 3}
	rates.Edit = func(a *result.Arm) {
		if a.Name == "rate=100/s" {
			a.Steady.OfferedPerS = 100
			a.Steady.AchievedPerS = 100
		}
	}

	for name, c := range map[string]struct {
		matrix reporttest.Matrix
		lags   []lag
	}{
		"disturbed":       {pair, []lag{{"stack=quic", result.SeverityWarning, []int{1, 2, 3}}}},
		"invalid":         {pair, []lag{{"stack=quic", result.SeverityInvalid, []int{1, 2, 3}}}},
		"all overloaded":  {pair, []lag{overloadedIn("stack=quic", 1), overloadedIn("stack=tls/bbr", 1)}},
		"different rates": {rates, []lag{overloadedIn("rate=200/s", 1, 2, 3)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := renderWithLags(t, c.matrix, c.lags...)
			reporttest.Contains(t, r.Document.Title+r.Answer, "!overloaded", "!the load")
		})
	}
}

func TestRatiosCompareTheArmsThatCarryTheLoad(t *testing.T) {
	t.Parallel()
	r := renderWithLags(t, reporttest.Matrix{Axes: []string{threeStacks}, Runs: 3}, overloadedIn("stack=quic", 1))

	for _, text := range []string{r.Compact, r.Answer} {
		reporttest.Contains(t, text, "QUIC/FEC ÷ TLS/BBR", "Omitted as overloaded: QUIC.", "!QUIC ÷")
	}
	reporttest.Contains(t, r.Answer, "!throughput")
	if r.Stamp != page.StampOverloaded {
		t.Errorf("got the stamp %q, want OVERLOADED", r.Stamp)
	}
}

func TestInconclusivePairNamesTheOverloadedArm(t *testing.T) {
	t.Parallel()
	m := reporttest.Matrix{Axes: []string{"stack=tls/bbr,quic"}, Runs: 3}
	r := renderWithLags(t, m, overloadedIn("stack=quic", 1))

	reporttest.Contains(t, r.Answer, "QUIC is overloaded in 1 of 3 runs, and TLS/BBR carries the load.", "!does not rank")
}

func TestStacksHaveOneStyle(t *testing.T) {
	t.Parallel()
	m := reporttest.Matrix{Axes: []string{"stack=tls/vegas,quic,quic/fec"}, Runs: 3, Edit: slower("stack=tls/vegas")}
	r := renderWithLags(t, m)

	for _, text := range []string{r.Compact, r.Headline} {
		reporttest.Contains(t, text, "TLS/vegas", "QUIC/FEC", "!tls/", "!quic")
	}
}
