package scenario

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// onLine returns a scenario whose three nodes and load are at the given positions, in microseconds of round trip.
func onLine(positions ...float64) Scenario {
	var hosts []result.Host
	for i, from := range positions {
		h := result.Host{Node: uint64(i+1) % uint64(len(positions))}
		for _, to := range positions {
			h.RoundTripsUs = append(h.RoundTripsUs, max(from-to, to-from))
		}
		hosts = append(hosts, h)
	}
	return Measured(OnHosts(Default()), hosts)
}

func TestFirstHostLeadsIfTheHostsAreUnequallyFarApart(t *testing.T) {
	if s := onLine(0, 50, 100, 150); LeaderPlace(s) != "" || !LeaderIsPlaced(s, 3) {
		t.Errorf("in one network: got the place %q, want any", LeaderPlace(s))
	}

	wireless := onLine(0, 100, 900, 5000)
	if wireless.measured.jitterUs = 500; LeaderPlace(wireless) != "" {
		t.Error("a difference within the jitter has placed the leader")
	}

	s := onLine(0, 100, 20_000, 200)
	arms, err := Arms(s)
	if err != nil {
		t.Fatal(err)
	}
	if s = arms[0].Scenario; LeaderPlace(s) != "1" || !LeaderIsPlaced(s, 2) || LeaderIsPlaced(s, 3) {
		t.Errorf("with a distant node 3: got the place %q, want node 1 or its neighbor", LeaderPlace(s))
	}
	if got, want := WriteTrip(s, 3), (19_800+19_900)*time.Microsecond; got != want {
		t.Errorf("got a write's round trips of %v under node 3, want %v", got, want)
	}

	s.Priorities = map[string]int{"2": 1, "3": 1}
	if got := LeaderPlace(s); got != "2" {
		t.Errorf("with priorities for nodes 2 and 3: got the place %q, want the first of them", got)
	}

	if s.Leader = "3"; LeaderPlace(s) != "3" || LeaderIsPlaced(s, 1) {
		t.Errorf("with leader 3: got the place %q", LeaderPlace(s))
	}
}
