package raft

import "testing"

// Deep checks are the invariant checks that scan the whole in-memory log tail. A short tail is scanned on every call. A
// long tail is scanned less often, so that the average cost per call stays bounded.
func TestDeepChecksOfLongTailAreAmortized(t *testing.T) {
	for _, entries := range []int{0, 1, deepEntries, deepEntries + 1, 100 * deepEntries} {
		var d deepChecks
		const calls = 1000
		scans := 0
		for range calls {
			if d.due(entries) {
				scans++
			}
		}
		if scans == 0 || scans*entries > calls*deepEntries {
			t.Errorf("%d entries: got %d scans in %d calls, want at least 1 scan and at most %d scanned entries per call",
				entries, scans, calls, deepEntries)
		}
		if entries <= deepEntries && scans != calls {
			t.Errorf("tail of %d entries: got %d scans in %d calls, want one scan per call", entries, scans, calls)
		}
	}
}
