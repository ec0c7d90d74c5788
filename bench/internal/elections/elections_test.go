package elections

import (
	"testing"
	"time"

	electionsim "github.com/raftmark/raftmark/bench/election"
)

// electionTrials returns n trials with election times of 1 to n ms. The first leaderlessCount trials elect no leader.
func electionTrials(n, leaderlessCount int) []electionsim.Trial {
	trials := make([]electionsim.Trial, n)
	for i := range trials {
		trials[i].Elect = time.Duration(i+1) * time.Millisecond
		if i < leaderlessCount {
			trials[i].Elect = -1
		}
	}
	return trials
}

// Each quantile needs a minimum sample size, 368 for p99. See rule R9 in docs/contributing/rules.md.
func TestElectionQuantilesNeedMinimumSample(t *testing.T) {
	if q, _, _ := timesOf(electionTrials(367, 0)); q.P99 != nil || q.P95 == nil {
		t.Errorf("367 trials: got p99 %v and p95 %v, want a p95 but no p99", q.P99, q.P95)
	}
	q, mean, leaderlessCount := timesOf(electionTrials(368, 0))
	if q.P99 == nil || *q.P99 != 365 || mean == nil || *mean != 184.5 || leaderlessCount != 0 {
		t.Errorf("368 trials of 1 to 368 ms: got p99 %v, mean %v and %d leaderless trials, want 365, 184.5 and 0", q.P99,
			mean, leaderlessCount)
	}
}

// A trial that elects no leader counts as the longest election, so it never lowers a statistic. See rule R4 in
// docs/contributing/rules.md.
func TestTrialsWithoutALeaderCountAsLongest(t *testing.T) {
	q, mean, leaderlessCount := timesOf(electionTrials(100, 60))
	if leaderlessCount != 60 || q.N != 100 || q.P50 != nil || q.Max != nil || mean != nil {
		t.Errorf("got quantiles %+v, mean %v and %d leaderless trials, "+
			"want no median, no maximum, no mean and 60 leaderless trials", q, mean, leaderlessCount)
	}
	if q.Min == nil || *q.Min != 61 {
		t.Errorf("minimum election time: got %v, want 61", q.Min)
	}
	if q, _, _ := timesOf(electionTrials(100, 40)); q.P50 == nil || *q.P50 != 90.5 || q.P90 != nil {
		t.Errorf("40 of 100 trials leaderless: got p50 %v and p90 %v, want a p50 of 90.5 and no p90", q.P50, q.P90)
	}
}
