package faults

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// The role tracker derives the nodes' roles from events, for the timeline diagrams. An event kind that the tracker does
// not handle, for example after a rename, would silently disappear from the diagrams.
func TestRoleTrackerHandlesEveryEventKind(t *testing.T) {
	for _, kind := range result.EventKinds() {
		tracker := newRoleTracker([]result.Event{{Node: 1, TimeUs: 1, Kind: result.EventStart}}, 0, 10, 0)
		if !tracker.take(&result.Event{Node: 1, TimeUs: 5, Kind: kind, Term: 2}) {
			t.Errorf("the tracker does not handle event kind %q", kind)
		}
	}
	tracker := newRoleTracker([]result.Event{{Node: 1, TimeUs: 1, Kind: result.EventStart}}, 0, 10, 0)
	if tracker.take(&result.Event{Node: 1, TimeUs: 5, Kind: "another"}) {
		t.Error("the tracker accepted an unknown event kind")
	}
}
