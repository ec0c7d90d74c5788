package scenario

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// InLab reports whether any arm of the scenario needs the network lab, an emulated network of Linux namespaces. If so,
// all arms run in the lab.
func InLab(s Scenario) bool {
	if s.Placement != PlacementTestbed {
		return s.Placement == PlacementNetns
	}
	needsLab := func(p FaultPlan) bool { return faultkind.TraitsOf(p.Kind).Links || faultkind.TraitsOf(p.Kind).Lab }
	return !Remote(s) && (emulatesLinks(s) || slices.ContainsFunc(s.Faults, needsLab))
}

// emulatesLinks reports whether a key or an axis sets the properties of a link.
func emulatesLinks(s Scenario) bool {
	for key := range s.Axes {
		if key == axisRTT || within(key, "link", "host_bandwidth", "retransmit_min") {
			return true
		}
	}
	return ShapesTraffic(s) || s.RetransmitMin != 0
}

// ShapesTraffic reports whether an arm delays, loses or limits any packets of its nodes or clients.
func ShapesTraffic(s Scenario) bool {
	return !s.Link.IsZero() || HasPlaces(s) || !s.ClientLink.IsZero() || s.HostBandwidth != 0
}

// OnTestbed adapts a scenario to the named system file, which describes another system under test. It keeps the load,
// the network and the faults, and removes the settings and axes that apply only to raftmark nodes. dropped lists the
// removed keys that had non-default values.
func OnTestbed(s Scenario, system string) (on Scenario, dropped []string) {
	if s.Placement == PlacementTestbed {
		s.System = system
		return s, nil
	}

	s = s.Clone()
	on = OnService(s, s.Nodes)
	on.Placement = PlacementTestbed
	on.System = system
	on.Axes = s.Axes
	on.Leader = s.Leader
	on.Regions = s.Regions
	on.RoundTrips = s.RoundTrips
	on.Clients = s.Clients
	on.LostRegion = s.LostRegion
	on.Link = s.Link
	on.Links = s.Links
	on.ClientLink = s.ClientLink
	on.HostBandwidth = s.HostBandwidth
	on.RetransmitMin = s.RetransmitMin
	on.DiskDelay = s.DiskDelay
	on.SyncDelay = s.SyncDelay
	on.AllowVolatile = s.AllowVolatile
	dropped = s.ownKeys()

	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		if !testbedAxis(key) {
			delete(on.Axes, key)
			dropped = append(dropped, "axes."+key)
		}
	}
	return on, dropped
}

// ownKeys returns the keys that differ from their default and apply only to raftmark's own nodes.
func (s Scenario) ownKeys() (keys []string) {
	mine := plain(s)
	usual := plain(Default())
	for _, key := range slices.Sorted(maps.Keys(mine)) {
		experiment := selectsKind(key) || within(key, "stops") // validateTestbed checks these sections
		if !experiment && !testbedKey(key) && !reflect.DeepEqual(mine[key], usual[key]) {
			keys = append(keys, key)
		}
	}
	return keys
}

func testbedKey(key string) bool { return placementNamed(PlacementTestbed).applies(key) }

// testbedAxis reports whether one of [AxisKeys] applies to a system file. The axis sync_delay does not, because
// released versions let it set a variable of that name.
func testbedAxis(key string) bool {
	_, known := setters(&Scenario{})[key]
	return known && key != "sync_delay" && (ofClients(key) || key == axisRTT || key == "slo_p99" || testbedKey(key))
}

// Variable returns the name of the system file variable that an axis sets. An axis with the prefix "vars." always sets
// a variable. With placement testbed, so does every axis that is not a built-in testbed axis.
func Variable(s Scenario, axis string) (name string, ok bool) {
	name, ok = strings.CutPrefix(axis, "vars.")
	return name, ok || (s.Placement == PlacementTestbed && !testbedAxis(axis))
}

func (s Scenario) validateTestbed(f *fieldErrors) {
	f.need(len(s.Vars) == 0 || Foreign(s), "vars", "set", "left out without a system file (--system)")
	if s.Placement != PlacementTestbed {
		return
	}
	s.validateTestbedOnHosts(f)

	const bound = "left out with a system file"
	f.need(validName.MatchString(s.System) && s.System != SystemFloor, "system", quoted(s.System),
		"the name of a system file: 1 to 64 letters, digits, '-', '_' or '.', and not "+SystemFloor)
	for _, key := range s.ownKeys() {
		f.need(false, key, "set", bound+": it configures raftmark's own nodes; use the file's vars")
	}
}
