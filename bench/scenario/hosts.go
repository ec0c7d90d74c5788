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

// Measured returns s with the round trips between its hosts. The rules about places use them like the links of the
// network lab.
func Measured(s Scenario, hosts []result.Host) Scenario {
	s.measured = make([][]time.Duration, len(hosts))
	for _, from := range hosts {
		s.measured[from.Node] = make([]time.Duration, len(hosts))
		for i, us := range from.RoundTripsUs {
			s.measured[from.Node][hosts[i].Node] = time.Duration(us * float64(time.Microsecond))
		}
	}
	return s
}

// measuredTrip returns the round trip between two nodes, of which 0 is the load generator. Nodes beyond the hosts share
// them.
func (s Scenario) measuredTrip(a, b int) time.Duration {
	host := func(node int) int {
		if node == 0 {
			return 0
		}
		return (node-1)%(len(s.measured)-1) + 1
	}
	return s.measured[host(a)][host(b)]
}

// Remote reports whether the benchmark starts the nodes on remote hosts.
func Remote(s Scenario) bool {
	return s.Placement == PlacementRemote || (s.Placement == PlacementTestbed && s.testbedOnHosts)
}

// validateTestbedOnHosts checks that the testbed can emulate the links and the disks where its nodes run.
func (s Scenario) validateTestbedOnHosts(f *fieldErrors) {
	f.applies(emulatesLinks(s), applies.Lab, s, "link", "set")
	f.applies(s.SyncDelay > 0, applies.FUSE, s, "sync_delay", s.SyncDelay)
}
