package scenario

import "github.com/raftmark/raftmark/loadgen"

// InflightLimit returns the maximum operations in flight of an open loop whose values have at most payloadBytes. The
// queue has two limits: load.max_inflight in operations, and [loadgen.InflightBytes] in bytes.
func InflightLimit(l Load, payloadBytes int) int {
	return withinInflightBytes(l.MaxInflight, payloadBytes)
}

// withinInflightBytes returns how many of the operations fit into [loadgen.InflightBytes].
func withinInflightBytes(operations, payloadBytes int) int {
	return int(min(int64(operations), loadgen.InflightBytes/max(1, int64(payloadBytes))))
}
