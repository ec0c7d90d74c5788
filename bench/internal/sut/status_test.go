package sut

import "testing"

func TestFollowerOfExcludesCurrentLeader(t *testing.T) {
	deposedLeader := NodeStatus{Node: 1, Leads: true, Term: 2}
	leader := NodeStatus{Node: 2, Leads: true, Term: 3}
	follower := NodeStatus{Node: 3}
	for _, c := range []struct {
		statuses []NodeStatus
		want     uint64
	}{
		{[]NodeStatus{leader, follower}, 3}, {[]NodeStatus{deposedLeader, leader}, 1}, {[]NodeStatus{leader}, 0},
		{[]NodeStatus{follower}, 0},
	} {
		if got, err := FollowerOf(c.statuses); got != c.want || (err != nil) != (c.want == 0) {
			t.Errorf("FollowerOf(%+v) = %d, %v; want %d", c.statuses, got, err, c.want)
		}
	}
}
