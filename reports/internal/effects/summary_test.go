package effects_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// setRunP99s sets the p99 of each run of an arm, in milliseconds, and sets p50 to about 1 ms.
func setRunP99s(a *result.Arm, ms ...float64) {
	for i := range a.SteadyRuns {
		q := &a.SteadyRuns[i].ResponseUs
		q.P50, q.P99 = new(1000+float64(i)), new(1000*ms[i])
	}
}

func TestOnlyProvenEquivalenceIsClaimed(t *testing.T) {
	t.Parallel()
	p99MsByArm := map[string][]float64{
		"log=best": {1.19, 1.2, 1.21}, "log=same": {1.2, 1.21, 1.22}, "log=noisy": {2.3, 30.1, 2.8},
		"log=far": {3, 11.8, 46.4}, "log=worse": {50, 51, 52},
	}
	m := reporttest.Matrix{
		Axes: []string{"log=best,same,noisy,far,worse"}, Runs: 3, Offered: 1000,
		Edit: func(a *result.Arm) { setRunP99s(a, p99MsByArm[a.Name]...) },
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
	reporttest.Contains(t, r.Headline, "best beats worse ×42.50", "is equivalent to same ×1.01",
		"is inconclusive against noisy ×4.82 [very wide]", "and 1 more arm", "“far” varies widely")
	for _, text := range []string{r.Headline, reporttest.Read(t, r.Markdown)} {
		reporttest.Contains(t, text, "(runs: 2.3 to 30", "!(runs: 50", "!ndistinguishable")
	}
}

func TestSummaryComparesTransportsPerLossRate(t *testing.T) {
	const losslessSummary = "with no added loss: TCP is equivalent to TLS ×1.00 and QUIC ×1.00; " +
		"TLS is equivalent to QUIC\n"
	for placement, want := range map[string]string{
		"netns": "  p50 latency " + losslessSummary +
			"  p50 latency with loss 1%: TCP is equivalent to TLS ×1.00 and QUIC ×1.00; TLS is equivalent to QUIC\n" +
			"  p99 latency " + losslessSummary +
			"  p99 latency with loss 1%: QUIC beats TCP ×2.00 and TLS ×2.00; TCP is equivalent to TLS\n",
		"process": "  p50 latency " + losslessSummary +
			"  p50 latency with loss 1%: not comparable, because TCP's loss is modeled\n" +
			"  p99 latency " + losslessSummary +
			"  p99 latency with loss 1%: not comparable, because TCP's loss is modeled\n",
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
			_, summary, _ := strings.Cut(r.Headline, "equivalent means within 10%):\n")
			intervals := regexp.MustCompile(` \[\d\.\d\d, \d\.\d\d]`)
			if got := intervals.ReplaceAllString(summary, ""); got != want || got == summary {
				t.Errorf("got\n%swant these lines, with a confidence interval after each ratio:\n%s", summary, want)
			}
			cautions := strings.Join(r.Document.Cautions, " ")
			if strings.Contains(cautions, "The transports are not comparable") != (placement != "netns") {
				t.Errorf("got cautions %q, want one about incomparable transports unless the placement is netns", cautions)
			}
		})
	}
}
