package system

import "testing"

// If a system does not reveal its leader, Turns.Take chooses fault targets round-robin, and Turns.Mark reports the next
// target as the leader. A failover trial waits for that leader, so Mark must never report the node that is down.
func TestTurnsRotatesFaultTargetAndReportsNextTargetAsLeader(t *testing.T) {
	var turns Turns
	for _, want := range []uint64{1, 2, 3, 1} {
		if got := turns.Take(3); got != want {
			t.Fatalf("got node %d, want %d", got, want)
		}
		for _, nodeState := range turns.Mark([]Seen{{Node: 1, Leads: true}, {Node: 2}, {Node: 3}}, 3) {
			if nodeState.Leads != (nodeState.Node == want%3+1) {
				t.Errorf("after a fault on node %d: got %+v, want only the next node to be reported as the leader", want, nodeState)
			}
		}
	}
}
