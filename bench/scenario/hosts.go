package scenario

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario/applies"
)

// OnHosts adapts a scenario to nodes that run on remote hosts. Placement process becomes remote. Placement testbed
// keeps its name, and no scenario file records the change, because only the caller can name the hosts.
func OnHosts(s Scenario) Scenario {
	switch s.Placement {
	case PlacementProcess:
		s.Placement = PlacementRemote
	case PlacementTestbed:
		s.testbedOnHosts = true
	}
	return s
}

// hostTrips holds the round trips between real hosts, by node. Node 0 is the load generator.
type hostTrips struct {
	us       [][]float64
	jitterUs float64
}

// Measured returns s with the round trips between its hosts. The rules about places use them like the links of the
// network lab.
func Measured(s Scenario, hosts []result.Host) Scenario {
	s.measured = &hostTrips{us: make([][]float64, len(hosts)), jitterUs: result.JitterUs(hosts)}
	for _, from := range hosts {
		s.measured.us[from.Node] = make([]float64, len(hosts))
		for i, us := range from.RoundTripsUs {
			s.measured.us[from.Node][hosts[i].Node] = us
		}
	}
	return s
}

// between returns the round trip between two nodes. Nodes beyond the hosts share them.
func (t *hostTrips) between(a, b int) time.Duration {
	host := func(node int) int {
		if node == 0 {
			return 0
		}
		return (node-1)%(len(t.us)-1) + 1
	}
	return time.Duration(t.us[host(a)][host(b)] * float64(time.Microsecond))
}

// same reports whether two round trips are equal within the noise of their measurement.
func (t *hostTrips) same(a, b time.Duration) bool {
	return result.SameRoundTrip(float64(a.Microseconds()), float64(b.Microseconds()), t.jitterUs)
}

// FasterLeader returns the node under which writes between the hosts are fastest, or 0 if the given leader is as good.
func FasterLeader(s Scenario, leader int) int {
	best := leader
	for node := 1; node <= s.Nodes; node++ {
		if WriteTrip(s, node) < WriteTrip(s, best) {
			best = node
		}
	}
	if s.measured == nil || s.measured.same(WriteTrip(s, best), WriteTrip(s, leader)) {
		return 0
	}
	return best
}

// Remote reports whether the benchmark starts the nodes on remote hosts.
func Remote(s Scenario) bool {
	return s.Placement == PlacementRemote || (s.Placement == PlacementTestbed && s.testbedOnHosts)
}

// validateTestbedOnHosts checks that the testbed can emulate the links and the disks where its nodes run.
func (s Scenario) validateTestbedOnHosts(f *fieldErrors) {
	key := append(s.labKeys(), "link")[0]
	f.applies(emulatesLinks(s), applies.Lab, s, key, "set")
	f.applies(!s.SyncDelay.IsZero(), applies.FUSE, s, "sync_delay", s.SyncDelay)
}
