package raft

import "testing"

// A short tail is checked on every call. A long tail is still checked, but less often, so that the cost per call stays
// bounded.
func TestDeepChecksOfLongTailAreAmortized(t *testing.T) {
	for _, entries := range []int{0, 1, deepEntries, deepEntries + 1, 100 * deepEntries} {
		var d deepChecks
		const calls = 1000
		reads := 0
		for range calls {
			if d.due(entries) {
				reads++
			}
		}
		if reads == 0 || reads*entries > calls*deepEntries {
			t.Errorf("%d entries: checked %d times in %d calls, want at least once and at most %d entries per call",
				entries, reads, calls, deepEntries)
		}
		if entries <= deepEntries && reads != calls {
			t.Errorf("%d entries: checked %d times in %d calls, want every time", entries, reads, calls)
		}
	}
}
