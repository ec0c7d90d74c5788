package effects_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// setRunP99s sets the p99 of each run of an arm, in milliseconds, and sets p50 to about 1 ms.
func setRunP99s(a *result.Arm, ms ...float64) {
	for i := range a.SteadyRuns {
		q := &a.SteadyRuns[i].ResponseUs
		q.P50 = new(1000 + float64(i))
		q.P99 = new(1000 * ms[i])
	}
}

func TestOnlyProvenEquivalenceIsClaimed(t *testing.T) {
	t.Parallel()
	p99MsByArm := map[string][]float64{
		"log=best":  {1.19, 1.2, 1.21},
		"log=same":  {1.2, 1.21, 1.22},
		"log=noisy": {2.3, 30.1, 2.8},
		"log=far":   {3, 11.8, 46.4},
		"log=worse": {50, 51, 52},
	}

	m := reporttest.Matrix{
		Axes:    []string{"log=best,same,noisy,far,worse"},
		Runs:    3,
		Offered: 1000,
		Edit:    func(a *result.Arm) { setRunP99s(a, p99MsByArm[a.Name]...) },
	}

	dir := reporttest.Write(t, m.Write)
	stored, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, best := analysis.Effects(stored); len(best) != 1 || best[0].Arm != "log=best" ||
		!slices.Equal(best[0].Indistinguishable, []string{"log=same"}) ||
		!slices.Equal(best[0].Inconclusive, []string{"log=noisy", "log=far"}) {
		t.Errorf("got %+v, want best arm log=best, equivalent arm log=same, and inconclusive arms log=noisy and log=far",
			best)
	}

	r := reporttest.Render(t, dir)
	reporttest.Contains(t, r.Headline, "same ÷ best", "1.01 [", "best and same are equivalent", "4.82 [very wide]?",
		"The report has 1 more arm.", "“far” varies widely")
	for _, text := range []string{r.Headline, reporttest.Read(t, r.Markdown)} {
		reporttest.Contains(t, text, "(runs: 2.3 to 30", "!(runs: 50", "!ndistinguishable")
	}
}

func TestSummaryComparesTransportsPerLossRate(t *testing.T) {
	const heading = " (ratios with 95% CI; = within 10%): TLS ÷ TCP QUIC ÷ TCP QUIC ÷ TLS p50 latency 1.00= 1.00= 1.00= "
	const equivalent = " are equivalent within 10% in p50 latency."
	const lossless = "Summary with no added loss" + heading + "p99 latency 1.00= 1.00= 1.00= TCP and TLS" + equivalent +
		" TCP and QUIC" + equivalent + " TLS and QUIC" + equivalent + " Summary with loss 1%"

	for placement, want := range map[string]string{
		"netns": lossless + heading + "p99 latency 1.00= 0.50 0.50 TCP and TLS" + equivalent +
			" QUIC is 2.00 times as fast as TCP in p99 latency. QUIC is 2.00 times as fast as TLS in p99 latency.",
		"process": lossless + ": not comparable, because TCP's loss is modeled.",
	} {
		t.Run(placement, func(t *testing.T) {
			t.Parallel()
			m := reporttest.Matrix{Axes: []string{"loss=0,1%", "transport=tcp,tls,quic"}, Runs: 3, Offered: 1000}
			m.Edit = func(a *result.Arm) {
				_, values := analysis.Axes(a.Name)
				a.Config["placement"], a.Config["transport"] = placement, values[1]
				setRunP99s(a, 20, 20.1, 20.2)
				if values[0] == "1%" {
					a.Config["link"] = map[string]any{"delay": "5ms", "loss": .01}
					if values[1] != "quic" {
						setRunP99s(a, 40, 40.2, 40.4)
					}
				}
			}

			r := reporttest.Render(t, reporttest.Write(t, m.Write))
			intervals := regexp.MustCompile(` \[\d\.\d\d, \d\.\d\d]|--+`)
			got := strings.Join(strings.Fields(intervals.ReplaceAllString(r.Answer, "")), " ")
			if got != want || !strings.Contains(r.Answer, "1.00 [") || !strings.HasSuffix(r.Headline, r.Answer) {
				t.Errorf("got\n%swant these words at the end, with a confidence interval after each ratio:\n%s", r.Answer, want)
			}

			cautions := strings.Join(r.Document.Cautions, " ")
			if strings.Contains(cautions, "The transports are not comparable") != (placement != "netns") {
				t.Errorf("got cautions %q, want one about incomparable transports unless the placement is netns", cautions)
			}
		})
	}
}

// writeRounds writes 8 rounds in which QUIC takes 1.3 times as long as TLS up to p90, and only QUIC stalls.
func writeRounds(t *testing.T, edit func(*result.Arm)) reports.Rendered {
	m := reporttest.Matrix{Axes: []string{"transport=tls,quic"}, Runs: 8, Offered: 1000}
	m.Edit = func(a *result.Arm) {
		a.Config["interleave"], a.Steady.StallUs, a.Steady.DurationS = "slices", 50_000, 18
		for i := range a.SteadyRuns {
			run := &a.SteadyRuns[i]
			us := 1000 + float64(i)
			noise := 1.0
			if a.Name == "transport=quic" {
				us = 1.3*us + float64(i%2)
				noise = []float64{0.3, 2}[i%2]
				run.Stalls = 1
			}
			a.Steady.Stalls += run.Stalls
			q := &run.ResponseUs
			q.P50 = &us
			q.P90 = new(2 * us)
			q.P95 = new(9 * us * noise)
			q.P99 = new(20 * us * noise)
			run.SlowestOf100Us = 5 * us
		}
		edit(a)
	}
	return reporttest.Render(t, reporttest.Write(t, m.Write))
}

func TestAnswerDecidesTailAndReportsStalls(t *testing.T) {
	t.Parallel()
	r := writeRounds(t, func(*result.Arm) {})
	reporttest.Contains(t, r.Answer, "slowest of 100  1.30 [", "Decided up to p90 for QUIC ÷ TLS.", "!p99",
		"0 with TLS and 8 with QUIC", "QUIC stalls more often than TLS", "rarer than one in 6 s")
	if !strings.HasSuffix(r.Answer, "  TLS is 1.30 times as fast as QUIC in p50 latency.\n") {
		t.Errorf("got\n%swant the outcome at the end", r.Answer)
	}
	for line := range strings.Lines(r.Headline) {
		if utf8.RuneCountInString(line) > 81 {
			t.Errorf("got a line of over 80 columns: %s", line)
		}
	}
	reporttest.Contains(t, reporttest.Read(t, r.Markdown), "ratio-by-percentile", "Decided up to p90")
}

func TestArmThatStallsIsNotCalledEquivalent(t *testing.T) {
	t.Parallel()
	r := writeRounds(t, func(a *result.Arm) {
		for i := range a.SteadyRuns {
			run := &a.SteadyRuns[i]
			us := 1000 + float64(i%2*len(a.Name))
			run.ResponseUs.P50 = &us
			run.ResponseUs.P90 = &us
			run.ResponseUs.N = analysis.LongRunOperations
			run.SlowestOf100Us = us
		}
	})
	reporttest.Contains(t, r.Answer, "within 10% in p50 latency, but stalled 0 and 8 times.", "!equivalent", "1.00]?")
	reporttest.Contains(t, strings.Join(r.Document.Cautions, " "), "0 with TLS and 8 with QUIC")
}

func TestRatioCoversDisturbedTimeAndAbsoluteNumberDoesNot(t *testing.T) {
	t.Parallel()
	r := writeRounds(t, func(a *result.Arm) {
		for i, run := range a.SteadyRuns {
			if a.Name == "transport=quic" {
				run.ResponseUs.P50 = new(2 * *run.ResponseUs.P50)
				a.SteadyRuns[i].Whole = &result.RunLatencies{ResponseUs: run.ResponseUs, SlowestOf100Us: run.SlowestOf100Us}
			}
		}
		a.Steady.ResponseUs = result.Quantiles{N: 7000, P50: a.SteadyRuns[1].ResponseUs.P50, P99: new(26_000.0)}
		a.SteadyRuns[0].Disturbed, a.SteadyRuns[0].ResponseUs.P99 = true, new(9e6)
	})
	reporttest.Contains(t, r.Headline, "TLS is 2.60 times as fast as QUIC", "1.3 ms QUIC", "!9 s", "!9.0 s")
}
