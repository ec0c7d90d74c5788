package finding

// safetyKinds are the findings about the safety checks.
var safetyKinds = []Kind{
	{
		Code:     WritesLost,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message: "{lost:0} of {acked:0} acknowledged writes were lost, and {phantom:0} values were read that no " +
			"client wrote",
		old: []string{"{lost:0} of {acked:0} acknowledged writes lost, {phantom:0} values that nobody wrote"},
	},
	{
		Code:     LostWriteTimes,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message:  "the lost writes were sent",
	},
	{
		Code:     LostWriteExample,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message:  "example of a lost or unexpected value",
	},
	{
		Code:     NotLinearizable,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message:  "the history is not linearizable",
	},
	{
		Code:     PipelineReordered,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message:  "pipelined commands did not take effect in the order sent, in {wrong:0} of {rounds:0} rounds",
	},
	{
		Code:     LogsDiffer,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message:  "the logs of nodes {node:0} and {other:0} first differ at an index from {from:0} to {to:0}",
		old:      []string{"the logs of nodes {node:0} and {other:0} differ"},
	},
	{
		Code:     StatesDiffer,
		Severity: unsafe,
		Advice:   adviceUnsafe,
		Message:  "at index {index:0} node {node:0} has state {state} and node {other:0} has {other_state}",
	},
	{
		Code:     KeysUnread,
		Severity: invalid,
		Symptom:  true,
		Message:  "{unread:0} of {keys:0} keys could not be read back",
		Advice: "The cluster did not answer the final reads, so lost writes may be undetected. Check the server " +
			"logs.",
	},
	{
		Code:     LinearizabilityUndecided,
		Severity: invalid,
		Symptom:  true,
		Message:  "linearizability of {undecided:0} of {operations:0} operations was not decided",
		Advice: "The checker reached its time limit. Use more keys (load.keys), a lower rate or a shorter run. " +
			adviceUnverified,
	},
	{
		Code:     KeysSkipped,
		Severity: invalid,
		Message: "{keys:0} keys were too large to check: they have {operations:0} operations, with {acked:0} " +
			"acknowledged writes",
		Advice: "Such a key is checked for lost writes, but not for linearizability. Use more keys (load.keys), or a " +
			"shorter run. " + adviceUnverified,
	},
	{
		Code:     KeysEvicted,
		Severity: invalid,
		Message:  "{keys:0} keys could not be verified, because eviction can explain their absence",
		Advice:   adviceEviction + " " + adviceUnverified,
	},
	{
		Code:     ServerEvicted,
		Severity: warning,
		Message:  "the servers reached maxmemory and evicted {evicted:0} keys, which can include other applications' keys",
		Advice:   adviceEviction,
	},
	{
		Code:     ReadsMissed,
		Severity: warning,
		Message:  "{misses:0} of {reads:0} reads found no value, and a miss can be much cheaper than a hit",
		Advice: "The result is invalid if most reads miss. Use --preload, or fewer keys. If misses are intended, use " +
			"--preload=false.",
	},
	{
		Code:     ReplicasBehind,
		Severity: invalid,
		Symptom:  true,
		Message:  "the logs could not be compared in full: the nodes did not reach the same index within {limit_ms:d}",
		Advice:   "A follower was still catching up or was stuck. Check its log, or lower the rate.",
		old:      []string{"logs undecided: the nodes did not reach the same index within {limit_ms:d}"},
	},
	{
		Code:     FollowerBehind,
		Severity: invalid,
		Symptom:  true,
		Message:  "node {node:0} did not keep up: it was still catching up {limit_ms:d} after the load had ended",
		Advice: "The other nodes formed a quorum without it, which hides its backlog until one of them fails. Lower " +
			"the rate, or use a stack that carries more over its link.",
	},
	{
		Code:     LogsUndecided,
		Severity: invalid,
		Advice:   adviceLogs,
		Message:  "the logs could not be compared",
		old:      []string{"logs undecided"},
	},
	{
		Code:     LogsCompacted,
		Severity: note,
		Message:  "the first {entries:0} log entries had been compacted, so the state hashes were compared instead",
		old: []string{
			"the first {entries:0} entries of a log had been compacted: the states of the nodes were compared in " +
				"their place, and nothing is to be done",
			"a node had compacted its log up to index {entries:0}: there the states were compared, and not the " +
				"entries",
		},
	},
	{
		Code:     LogsPartlyCompared,
		Severity: note,
		Message:  "the first {entries:0} log entries had been compacted and were not compared",
		old: []string{
			"the first {entries:0} entries of a log had been compacted: they were not compared",
			"a node had compacted its log up to index {entries:0}",
		},
	},
	{
		Code:     NullMachine,
		Severity: note,
		Message:  "the null state machine stores nothing, so only the logs were checked",
		old:      []string{"the null machine keeps nothing: only the logs were checked"},
	},
	{
		Code:     LeftOut,
		Severity: note,
		Message:  "the safety search left out {what}",
	},
	{
		Code:     DeposedUntested,
		Severity: invalid,
		Message:  "the safety search tested no deposed leader behind a partition, so it can miss stale reads",
		Advice: "Include leader-isolate among the faults. If no failover occurred, raise trial.recover. If the system " +
			"has no failover, remove the partitions from the scenario.",
	},
	{
		Code:     PipelineUntested,
		Severity: invalid,
		Message:  "the order within a connection was not tested, because no pipelined write succeeded",
		Advice:   "If operations timed out, raise --timeout. In a pipeline, write must work without its then requests.",
	},
	{
		Code:     SafetyStopped,
		Severity: invalid,
		Advice:   adviceRecover,
		Message:  "the safety search stopped after {faults:0} faults: the cluster did not recover within trial.recover",
	},
	{
		Code:     SafetyUntested,
		Severity: invalid,
		Message:  "the safety search tested nothing: {faults:0} faults took effect, and {reads:0} later reads succeeded",
		Advice:   "Check the errors in the report and the server logs. If operations timed out, raise --timeout.",
	},
}
