package scenario

import "github.com/raftmark/raftmark/loadgen"

// InflightLimit returns the maximum operations in flight of an open loop whose values have at most payloadBytes. The
// queue has two limits: load.max_inflight in operations, and [loadgen.InflightBytes] in bytes.
func InflightLimit(l Load, payloadBytes int) int {
	return withinInflightBytes(l.MaxInflight, payloadBytes)
}

// curveInflight replaces the default of load.max_inflight in the open loop that follows a closed one.
const curveInflight = 1 << 18

// CurveInflightLimit is like [InflightLimit] for the open loop that follows a closed one. Its rates come close to the
// capacity. On a slow disk, the usual default would then shed operations that the cluster can carry.
func CurveInflightLimit(s Scenario) int {
	operations := s.Load.MaxInflight
	if operations == Default().Load.MaxInflight {
		operations = curveInflight
	}
	return withinInflightBytes(operations, s.Workload().PayloadMax())
}

// withinInflightBytes returns how many of the operations fit into [loadgen.InflightBytes].
func withinInflightBytes(operations, payloadBytes int) int {
	return int(min(int64(operations), loadgen.InflightBytes/max(1, int64(payloadBytes))))
}
