package system

import "testing"

// A trial waits for a marked node, so the mark must never be on the node that is down.
func TestTurnsTargetEachNodeAndMarkTheNext(t *testing.T) {
	var turns Turns
	for _, want := range []uint64{1, 2, 3, 1} {
		if got := turns.Take(3); got != want {
			t.Fatalf("got node %d, want %d", got, want)
		}
		for _, seen := range turns.Mark([]Seen{{Node: 1, Leads: true}, {Node: 2}, {Node: 3}}, 3) {
			if seen.Leads != (seen.Node == want%3+1) {
				t.Errorf("after a fault of node %d: got %+v", want, seen)
			}
		}
	}
}
