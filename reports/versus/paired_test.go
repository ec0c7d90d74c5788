package versus

import (
	"math"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// pairedResult returns a result whose second arm left after 10 rounds, before the host became five times slower. Its
// p50 is about twice the first arm's, and its tail the same.
func pairedResult(precision float64) *result.Result {
	r := &result.Result{Summary: result.Summary{
		Verdict:    result.VerdictOK,
		Sequential: &result.Sequential{Precision: precision},
	}}
	for i, name := range []string{"v=a", "v=b"} {
		arm := result.Arm{Name: name, Steady: &result.Steady{}}
		for round := range 20 - 10*i {
			us := float64(1000 + 4000*(round/10))
			p50 := us * (1 + float64(i)*(0.8+0.4*float64(round%2)))
			tail := 9*us + float64(i*round)
			arm.SteadyRuns = append(arm.SteadyRuns, result.SteadyRun{
				Run:        round + 1,
				TailMeanUs: tail,
				ResponseUs: result.Quantiles{N: 1000, P50: &p50, P99: &tail},
			})
		}
		r.Summary.Arms = append(r.Summary.Arms, arm)
	}

	analysis.Decide(r)
	return r
}

func TestArmsAreComparedAsInTheTable(t *testing.T) {
	for _, precision := range []float64{0, 0.05} {
		r := pairedResult(precision)
		want := analysis.Tabulate(r)
		for _, margin := range []float64{0, 0.2} {
			c, err := CompareArms(r, Options{Threshold: margin})
			if err != nil {
				t.Fatal(err)
			}

			for _, cells := range c.Table().Rows {
				name := cells[metricColumn].Text
				from, _ := want.Arm("v=a").Value(name, "")
				to, _ := want.Arm("v=b").Value(name, "")
				ratio, _ := want.Ratio(name, "", "v=a", "v=b")
				if cells[2].Text != format.Value(from) || cells[3].Text != format.Value(to) ||
					cells[4].Text != format.Ratio(ratio.Estimate) || !strings.HasPrefix(cells[5].Text, ratio.Outcome) {
					t.Errorf("precision %g, margin %g: got %v, want %+v", precision, margin, cells, ratio)
				}
			}
		}
	}
}

func TestMarginDecidesAgainWithTheSameInterval(t *testing.T) {
	r := pairedResult(0.05)
	for i, run := range r.Summary.Arms[1].SteadyRuns {
		*run.ResponseUs.P50 = float64(1300 + 10*(i%2))
	}

	for margin, want := range map[float64]stats.Outcome{
		0: stats.Worse, 0.05: stats.Worse, 0.305: stats.Inconclusive, 0.5: stats.Equivalent,
	} {
		c, err := CompareArms(r, Options{Threshold: margin})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Rows[0].Outcome; got != want {
			t.Errorf("margin %g: got %s, want %s", margin, got, want)
		}
	}
}

func TestComparedArmsAgreeWithStoredPairs(t *testing.T) {
	r := pairedResult(0.05)
	c, err := CompareArms(r, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.Rows[0].High, *r.Summary.Sequential.Pairs[0].High; math.Abs(got-want) > 1e-9 {
		t.Errorf("got an upper limit of %g for p50, want the stored %g", got, want)
	}
	for text, want := range map[string]int{"worse, but wider than ±5%": 1, "inconclusive: no long run": 2} {
		if got := strings.Count(c.Text(), text); got != want {
			t.Errorf("got %q %d times, want %d, in\n%s", text, got, want, c.Text())
		}
	}
}

// The p50 is 2.5 standard errors above 1. That suffices for one comparison, but not for all rows.
func TestTitleAndGateCorrectForTheRowsThatTheyCover(t *testing.T) {
	r := pairedResult(0)
	r.Summary.Sequential = nil
	for i := range r.Summary.Arms {
		r.Summary.Arms[i].Config = map[string]any{"interleave": "rounds"}
	}
	for i, run := range r.Summary.Arms[1].SteadyRuns {
		*run.ResponseUs.P50 = 1000 * math.Exp(0.25+0.3*float64(i%2*2-1))
	}

	c, err := CompareArms(r, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if text := c.Text(); strings.Contains(c.title(), "worse") || !strings.Contains(text, "worse, unconfirmed") ||
		!strings.Contains(text, "1.28 [1.02, 1.61]") {
		t.Errorf("want the uncorrected interval, and a difference that the title does not claim, in\n%s", text)
	}

	for metric, want := range map[string]result.GateOutcome{
		"response.p50": result.GateFailed, "": result.GateInconclusive,
	} {
		if err := c.Check([]gate.Limit{{Metric: metric, Most: 0.01}}, nil); err != nil || c.Gate.Outcome != want {
			t.Errorf("limit on %q: got %+v and error %v, want %s", metric, c.Gate, err, want)
		}
	}
}
