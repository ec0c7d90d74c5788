package scenario

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"go.yaml.in/yaml/v4"
)

// serviceRecover is the minimum failover timeout for a scenario that OnService adapts. It is long because, by default,
// Redis Sentinel takes 30 s to detect a failed leader.
const serviceRecover = Duration(2 * time.Minute)

// OnService adapts a scenario to an external cluster (a service) with the given number of servers. It keeps the load
// and the faults, and drops the node settings. If the scenario was written for a service, only its node count changes.
func OnService(s Scenario, servers int) Scenario {
	if s.Placement == PlacementService {
		s.Nodes = servers
		return s
	}

	on := Default()
	on.Name = s.Name
	on.Placement = PlacementService
	on.Nodes = servers
	on.Load = s.Load
	on.Warmup = s.Warmup
	on.Steady = s.Steady
	on.Faults = s.Faults
	on.Trial = s.Trial
	on.Runs, on.Seed, on.Axes = s.Runs, s.Seed, maps.Clone(s.Axes)
	on.Vars = maps.Clone(s.Vars)
	on.Routing = s.Routing
	on.Budget = s.Budget
	on.Precision = s.Precision
	on.Interleave = s.Interleave
	on.AllOps = s.AllOps
	on.Thresholds = s.Thresholds
	on.Trial.Recover = max(on.Trial.Recover, serviceRecover)
	on.Closed, on.Course, on.Exchange, on.Saturation = s.Closed, s.Course, s.Exchange, s.Saturation // see Validate
	on.Safety = s.Safety
	on.Capacity = s.Capacity
	on.Open = s.Open
	maps.DeleteFunc(on.Axes, func(key string, _ []string) bool { return !ofClients(key) })
	return on
}

// AxisRouting is the key and the axis that select the nodes that receive the load. Validate accepts any value, because
// a system file may have a variable of this name.
const AxisRouting = "routing"

// ofClients reports whether an axis configures the client load.
func ofClients(key string) bool {
	return key == "payload" || key == AxisRouting || slices.Contains(loadKeys[:], key)
}

// validateService rejects settings that need a cluster started by the benchmark.
func (s Scenario) validateService(f *fieldErrors) {
	if s.Placement != PlacementService {
		return
	}
	const bound = "left out with placement " + PlacementService
	mine := plain(s)
	usual := plain(Default())
	for _, key := range slices.Sorted(maps.Keys(mine)) {
		f.need(selectsKind(key) || PlacementOf(s).applies(key) || reflect.DeepEqual(mine[key], usual[key]), key, mine[key],
			bound+": the servers have their own configuration")
	}
	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		f.need(ofClients(key), "axes."+key, "set", bound+": the servers have their own configuration")
	}
}

// plain returns a scenario as untyped YAML values.
func plain(s Scenario) map[string]any {
	var values map[string]any
	if root, err := s.encode(); err == nil {
		_ = root.Decode(&values) // cannot fail on the encoder's output
	}
	return values
}

// dropNodeSettings removes the node settings from an encoded scenario, because other systems have their own.
func dropNodeSettings(root *yaml.Node, placement Placement) {
	var kept []*yaml.Node
	for entry := range slices.Chunk(root.Content, 2) {
		if placement.applies(entry[0].Value) {
			kept = append(kept, entry...)
		}
	}
	root.Content = kept
}

// FaultWithin returns the range of the random delay before a trial's fault. It is one heartbeat interval, so that the
// benchmark's timing does not bias the outage (see R10 in docs/contributing/rules.md). For other systems that
// interval is unknown, and assumed to be at most one second.
func FaultWithin(s Scenario) time.Duration {
	if Foreign(s) {
		return time.Second
	}
	return time.Duration(s.Heartbeat)
}
