package versus_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/versus"
)

const undetected = "; no significant difference detected in outages"

// slower makes the latencies of all runs of an arm times factor.
func slower(arm *result.Arm, factor float64) {
	for i := range arm.SteadyRuns {
		q := &arm.SteadyRuns[i].ResponseUs
		p50, p99 := factor**q.P50, factor**q.P99
		q.P50, q.P99 = &p50, &p99
	}
}

// The title says what was compared, and what came out.
func TestTitleNamesWhatDiffers(t *testing.T) {
	l := newLab(t)
	arms := func(factor float64) *versus.Comparison {
		r := l.result(1, 12, 1)
		slower(&r.Summary.Arms[1], factor)
		c, err := versus.CompareArms(r, versus.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	results := func(factor float64, change func(*result.Result)) *versus.Comparison {
		fresh := l.result(2, 12, factor)
		change(fresh)
		return compare(t, versus.Options{Anyway: true}, l.result(1, 12, 1), fresh)
	}
	commit := func(r *result.Result) { r.Manifest.Commit = strings.Repeat("c0ffee1", 5) }
	for _, c := range []struct {
		name string
		of   *versus.Comparison
		want string
	}{
		{"an arm", arms(2), "With QUIC requests take 2 times as long" + undetected},
		{"an arm that is faster", arms(.5), "With QUIC requests take 0.49 to 0.50 times as long" + undetected},
		{"an arm alike", arms(1), "QUIC instead of TCP: no significant difference detected"},
		{"a commit", results(2, commit), "With commit c0ffee1 requests take 2 times as long" + undetected},
		{
			"few runs", func() *versus.Comparison {
				fresh := l.result(2, 3, 2)
				commit(fresh)
				return compare(t, versus.Options{}, l.result(1, 3, 1), fresh)
			}(), "With commit c0ffee1 requests took 1.9 to 2 times as long in 3 runs" + undetected,
		},
		{"nothing", results(1, func(*result.Result) {}),
			"Measured again, no significant difference detected in requests and outages"},
		{
			"one arm of a commit", results(1, func(r *result.Result) { commit(r); slower(&r.Summary.Arms[1], 3) }),
			"With commit c0ffee1 requests of QUIC take 3 times as long" + undetected,
		},
		{
			"an accepted condition", results(2, func(r *result.Result) { r.Manifest.Environment.GOMAXPROCS = 7 }),
			"With GOMAXPROCS 7 requests take 2 times as long" + undetected,
		},
	} {
		if d, _ := c.of.Document(); d.Title != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, d.Title, c.want)
		}
	}
}
