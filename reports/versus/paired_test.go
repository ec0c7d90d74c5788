package versus

import (
	"math"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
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

func TestChangeFollowsFromBaseAndNew(t *testing.T) {
	for _, precision := range []float64{0, 0.05} {
		c, err := CompareArms(pairedResult(precision), Options{})
		if err != nil {
			t.Fatal(err)
		}
		for i, cells := range c.Table().Rows {
			r := &c.Rows[i]
			if math.Abs(r.fresh.Mean()/r.base.Mean()-r.Ratio) > 1e-9 || len(r.BaseValues) != 10 ||
				cells[3].Text != mean(r.base).Text {
				t.Errorf("precision %g, %s: got %s to %s from %d base values, printed as %s", precision, r.name(),
					cells[3].Text, cells[4].Text, len(r.BaseValues), cells[5].Text)
			}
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
