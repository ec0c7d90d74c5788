package scenario

import (
	"reflect"

	"github.com/raftmark/raftmark/loadgen/workloads"
)

// PresetOf returns the name of the workload preset that has exactly the scenario's operations, or "".
func PresetOf(s Scenario) string {
	presets, _ := workloads.Presets() // they are embedded, and tested
	for _, preset := range presets {
		with := s
		with.SetWorkload(preset.Workload)
		if reflect.DeepEqual(with.Workload(), s.Workload()) {
			return preset.Name
		}
	}
	return ""
}
