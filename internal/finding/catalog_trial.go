package finding

const adviceSparse = "Raise the rate or the share of writes: only a write ends an outage, unless the load has none."

// trialKinds are the findings about fault trials and operational scenarios.
var trialKinds = []Kind{
	// Fault trials.
	{
		Code:     NoFailover,
		Severity: invalid,
		Advice:   adviceRecover,
		Message:  "no failover within {within_s:g} s (a lower bound: the benchmark then undid the fault)",
		old:      []string{"no failover within {within_s:g} s"},
	},
	{
		Code:     OutageUnfinished,
		Severity: invalid,
		Advice:   adviceRecover,
		Message:  "the outage lasted until the trial ended, so it is a lower bound",
		old: []string{
			"no operation was acknowledged before the trial ended, so the outage is a lower bound",
			"no acknowledgement until its end: the outage is a lower bound",
			"no acknowledgement until its end",
		},
	},
	{
		Code:     NotRecovered,
		Severity: invalid,
		Symptom:  true,
		Advice:   adviceSettle,
		Message:  "latency did not recover within trial.recover, so the latency debt is a lower bound",
		old:      []string{"not recovered within trial.recover: its debt is a lower bound"},
	},
	{
		Code:     NotSettled,
		Severity: invalid,
		Symptom:  true,
		Advice:   adviceSettle,
		Message: "the cluster did not settle within trial.recover after {done:0} of {trials:0} trials; the rest " +
			"were skipped",
		old: []string{
			"the cluster did not settle within trial.recover after {done:0} of {trials:0} trials: the others were " +
				"left out",
		},
	},
	{
		Code:     NoNewLeader,
		Severity: invalid,
		Advice:   adviceLogs,
		Message:  "no node reported a new leader that committed an entry",
		old: []string{
			"the nodes reported no new leader that committed",
			"the nodes reported no new leader although",
		},
	},
	{
		Code:     EventsDropped,
		Severity: invalid,
		Message:  "node {node:0} dropped {events:0} of its events, so the failover phases may be wrong",
		Advice:   "The node produced events faster than they were read. Look for repeated elections in its log.",
		old:      []string{"node {node:0} dropped {events:0} of its events: phases may be wrong"},
	},
	{
		Code:     StopFailed,
		Severity: invalid,
		Message:  "stopping the leader failed in trial {number:0}",
		Advice:   "Check that the system elects a new leader and that a restarted node catches up.",
		old:      []string{"stop {number:0} of the leader"},
	},
	{
		Code:     StopUnsupported,
		Severity: note,
		Message:  "no outage was measured",
		old:      []string{"no outage"},
	},
	{
		Code:     LinkIgnored,
		Severity: invalid,
		Message:  "the link settings do not apply to the system {system}, so it is not comparable with raftmark",
		Advice:   "Leave out rtt and link, or measure raftmark alone with -L system=raftmark.",
	},
	{
		Code:     SyncDelayIgnored,
		Severity: invalid,
		Message:  "sync_delay {delay} was left out, so the disks ran at their own speed",
		Advice:   "With a system file, sync_delay needs FUSE.",
	},
	{
		Code:     HealFailed,
		Severity: warning,
		Message:  "undoing the fault failed",
		Advice:   "Check that no server is left paused or partitioned.",
	},
	{
		Code:     OldLeaderReturned,
		Severity: note,
		Message:  "no other server became leader before the old leader came back",
		old:      []string{"no other server was seen to lead: the old leader came back first"},
	},
	{
		Code:     SpuriousElection,
		Severity: note,
		Message:  "the leader changed although {condition}",
	},
	{
		Code:     OutageAfterFailover,
		Severity: note,
		Message: "the longest outage was not the failover: it ended {after_ms:1} ms after the new leader's first " +
			"acknowledgement",
		old: []string{
			"the longest gap is not that of the failover: it ended {after_ms:1} ms after the new leader's first " +
				"acknowledgement",
		},
	},
	{
		Code:     TrialStalled,
		Severity: warning,
		Message: "the service stalled for {stall_ms:0} ms, {after_ms:0} ms after the fault, which is too late to count " +
			"as its outage",
		Advice: "If other trials stall at the same time, the fault is the likely cause. Otherwise look at the host.",
	},
	{
		Code:     OutageCorrected,
		Severity: warning,
		Message: "{corrected:0} of {trials:0} stored outages of {kind} ended with a read, and were corrected to the " +
			"time without an acknowledged write",
		Advice: "Measure again to correct the latency debt and the recovery time too.",
	},
	{
		Code:     OutageCorrectedBound,
		Severity: warning,
		Message: "{corrected:0} of {trials:0} stored outages of {kind} ended with a read, and were raised to a lower " +
			"bound of the time without an acknowledged write",
		Advice: "Measure again: the outages can be longer, so an upper limit on them cannot pass.",
	},
	{
		Code:     OutageCoarse,
		Severity: warning,
		Advice:   adviceSparse,
		Message: "the load is too sparse to resolve the outage after {kind}, whose median lies between {low_ms:0} and " +
			"{high_ms:0} ms",
	},
	{
		Code:     OutageUnobserved,
		Severity: invalid,
		Advice:   adviceSparse,
		Message:  "the load is too sparse to show when the cluster served it again",
	},
	{
		Code:     RecoveryUnknown,
		Severity: note,
		Message:  "the recovery time is unknown: no window of {window_ms:d} had steady-state latency",
		old:      []string{"no {window_ms:d} in which clients were served as before: recovery is not known"},
	},
	{
		Code:     RecoveryHeld,
		Severity: note,
		Message: "the cluster served new operations normally within {cluster_ms:0} ms of the fault, but earlier " +
			"operations extended the recovery time to {client_ms:0} ms",
	},
	// Operational scenarios.
	{
		Code:     CatchUpIncomplete,
		Severity: invalid,
		Message:  "the follower did not catch up",
		Advice:   "Raise course.step_max, or lower the rate.",
	},
	{
		Code:     BacklogShort,
		Severity: invalid,
		Advice:   adviceLogs,
		Message:  "the backlog had {entries:0} entries, not {expected:0}",
		old: []string{
			"the follower was {entries:0} entries behind, not {expected:0}",
			"the log had {entries:0} entries, not {expected:0}",
		},
	},
	{
		Code:     SnapshotNotNeeded,
		Severity: invalid,
		Advice:   adviceSnapshot,
		Message: "the follower needed no snapshot: it had applied entry {applied:0}, and the leader's log began " +
			"after {first:0}",
		old: []string{
			"the leader's log began after entry {first:0} and the follower had {applied:0}: it needed no snapshot",
		},
	},
	{
		Code:     SnapshotNotInstalled,
		Severity: invalid,
		Advice:   adviceSnapshot,
		Message:  "the follower installed no snapshot",
	},
	{
		Code:     RestartsIncomplete,
		Severity: invalid,
		Advice:   adviceLogs,
		Message:  "{done:0} of {restarts:0} restarts were done",
	},
}
