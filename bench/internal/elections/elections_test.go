package elections

import (
	"testing"
	"time"

	electionsim "github.com/raftmark/raftmark/bench/election"
)

func electedAfter(n, leaderless int) []electionsim.Trial {
	trials := make([]electionsim.Trial, n)
	for i := range trials {
		trials[i].Elect = time.Duration(i+1) * time.Millisecond
		if i < leaderless {
			trials[i].Elect = -1
		}
	}
	return trials
}

// Rule R9: each quantile needs a minimum sample size, 368 for p99.
func TestElectionQuantilesNeedMinimumSample(t *testing.T) {
	if q, _, _ := timesOf(electedAfter(367, 0)); q.P99 != nil || q.P95 == nil {
		t.Errorf("367 trials: got p99 %v, p95 %v; want only a p95", q.P99, q.P95)
	}
	q, mean, leaderless := timesOf(electedAfter(368, 0))
	if q.P99 == nil || *q.P99 != 365 || mean == nil || *mean != 184.5 || leaderless != 0 {
		t.Errorf("368 trials of 1 to 368 ms: got %v, mean %v, %d without a leader", q.P99, mean, leaderless)
	}
}

// Rule R4: a trial without a leader counts as the longest, so it never lowers a statistic.
func TestTrialsWithoutALeaderCountAsLongest(t *testing.T) {
	q, mean, leaderless := timesOf(electedAfter(100, 60))
	if leaderless != 60 || q.N != 100 || q.P50 != nil || q.Max != nil || mean != nil {
		t.Errorf("60 of 100 without a leader: got %+v, mean %v, %d", q, mean, leaderless)
	}
	if q.Min == nil || *q.Min != 61 {
		t.Errorf("the shortest: got %v, want 61", q.Min)
	}
	if q, _, _ := timesOf(electedAfter(100, 40)); q.P50 == nil || *q.P50 != 90.5 || q.P90 != nil {
		t.Errorf("40 of 100 without a leader: got p50 %v, p90 %v; want 90.5, and none", q.P50, q.P90)
	}
}
