package analysis

import "github.com/raftmark/raftmark/bench/result"

// SystemOf returns the record of an arm's system file. It is zero for raftmark's own nodes.
func SystemOf(m *result.Manifest, arm *result.Arm) result.System {
	for _, s := range m.Systems {
		if s.Arm == arm.Name {
			return s
		}
	}
	return result.System{}
}
