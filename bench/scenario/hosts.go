package scenario

import "github.com/raftmark/raftmark/bench/scenario/applies"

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

// Remote reports whether the benchmark starts the nodes on remote hosts.
func Remote(s Scenario) bool {
	return s.Placement == PlacementRemote || (s.Placement == PlacementTestbed && s.testbedOnHosts)
}

// validateTestbedOnHosts checks that the testbed can emulate the links and the disks where its nodes run.
func (s Scenario) validateTestbedOnHosts(f *fieldErrors) {
	f.applies(emulatesLinks(s), applies.Lab, s, "link", "set")
	f.applies(s.SyncDelay > 0, applies.FUSE, s, "sync_delay", s.SyncDelay)
}
