package faults

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// Confidence intervals appear in the order of the arms that the sentence names.
func TestIntervalsFollowTheirArms(t *testing.T) {
	const kill = result.KindLeaderKill
	short, long := outages{kill: {10, 11, 12, 12, 14, 15}}, outages{kill: {200, 210, 220, 220, 240, 250}}
	wide := outages{kill: {100, 110, 120, 120, 140, 300}}
	const medians = ": 12.0 ms against 220 ms at the median (95 % intervals: [10.0 ms, 15.0 ms] and [200 ms, 250 ms])."
	for _, c := range []struct {
		first, second outages
		want          string
	}{
		{short, long, "tcp had the shorter outage than quic" + medians},
		{long, short, "quic had the shorter outage than tcp" + medians},
		{long, wide, "tcp and quic: no significant difference in outage was detected (95 % intervals of the medians: " +
			"[200 ms, 250 ms] and [100 ms, 300 ms])."},
	} {
		if got := made([]string{kill}, c.first, c.second).contestText([]string{kill}); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
