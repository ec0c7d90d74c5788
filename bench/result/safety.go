package result

// Safety holds the results of the checks after each run.
type Safety struct {
	Acked int64 `json:"acked"` // acknowledged writes
	// Checkable counts the acknowledged writes whose loss the final reads would detect. The others may have been
	// overwritten. With load.key_dist sequential, all writes are checkable.
	Checkable    int64  `json:"checkable"`
	Lost         int64  `json:"lost"`         // acknowledged writes that the final reads did not find
	CheckedOps   int64  `json:"checked_ops"`  // operations checked for linearizability
	Linearizable string `json:"linearizable"` // ok, violation, unknown
	// Logs says whether all nodes had the same log and state after each run: ok, violation or unknown. It is empty if
	// they were not compared.
	Logs string `json:"logs,omitempty"`
	// LogEntries counts the entries whose chain hashes were compared. Compacted entries are covered by the state hash.
	LogEntries int64 `json:"log_entries,omitempty"`
	// PipelineOrder says whether the pipelined commands of each connection took effect in the order sent: ok, violation
	// or unknown. It is empty unless a safety search tested a system that promises this order.
	PipelineOrder string `json:"pipeline_order,omitempty"`
	PipelinedOps  int64  `json:"pipelined_ops,omitempty"` // commands checked for that order
	// Witness is the evidence of the first lost write, or else of the first violation of linearizability, or else of the
	// order of a pipeline.
	Witness *Witness `json:"witness,omitempty"`
}

// FaultCoverage describes what a safety search tested with one kind of fault, over all runs.
type FaultCoverage struct {
	Fault        string `json:"fault"`        // overlapping faults are joined by "+"
	Injected     int64  `json:"injected"`     // times that it took effect
	Failovers    int64  `json:"failovers"`    // times that another node took over from its target
	Acknowledged int64  `json:"acknowledged"` // operations that were sent during the fault, and succeeded
	ToDeposed    int64  `json:"to_deposed"`   // operations that were sent to the target after a failover
	// Pipelined counts the commands that were sent during the fault, and checked for their order within a connection.
	Pipelined int64 `json:"pipelined,omitempty"`
}

// The outcomes of a safety check.
const (
	SafetyOK        = "ok"
	SafetyViolation = "violation"
	SafetyUnknown   = "unknown"
)

// Violated reports whether any check found a violation.
func (s Safety) Violated() bool {
	return s.Lost > 0 || s.Linearizable == SafetyViolation || s.Logs == SafetyViolation ||
		s.PipelineOrder == SafetyViolation
}
