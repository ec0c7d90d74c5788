package scenario

import (
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/internal/harness/applies"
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

// Remote reports whether the benchmark starts the nodes on remote hosts.
func Remote(s Scenario) bool {
	return s.Placement == PlacementRemote || (s.Placement == PlacementTestbed && s.testbedOnHosts)
}

// validateFaultOnHosts checks that the testbed can inject a kind of fault where its nodes run.
func (s Scenario) validateFaultOnHosts(f *fieldErrors, field, kind string) {
	if s.Placement != PlacementTestbed {
		return
	}
	traits := fault.Of(kind)
	f.applies(traits.Links || traits.Lab, applies.Lab, s, field, quoted(kind))
	f.applies(traits.Disk || traits.Power || kind == fault.PowerLoss, applies.FUSE, s, field, quoted(kind))
}

// validateTestbedOnHosts checks that the testbed can emulate the links and the disks where its nodes run.
func (s Scenario) validateTestbedOnHosts(f *fieldErrors) {
	f.applies(emulatesLinks(s), applies.Lab, s, "link", "set")
	f.applies(s.SyncDelay > 0, applies.FUSE, s, "sync_delay", s.SyncDelay)
}
