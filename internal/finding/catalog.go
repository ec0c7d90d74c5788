package finding

// Advice texts that several finding codes share.
const (
	// AdviceOverload is the advice for any finding that is caused by overload.
	AdviceOverload = "The offered load exceeds the capacity of this configuration. To measure its latency, lower the " +
		"rate or change the configuration. To find its maximum rate, run the saturation scenario."
	// AdviceBusy is the advice for any finding that other processes may have caused.
	AdviceBusy  = "Other processes kept the host busy. Stop them, or use another host."
	adviceNoise = "The load generator or the host was short of CPU time. Repeat the run on a quieter machine, or with a " +
		"lower rate."
	adviceUnsafe = "Keep the result directory and the nodes' data. raftmark check DIR repeats the check."
	adviceErrors = "Operations failed without a fault being injected. Check the server logs. If the generator was late " +
		"too, fix that first."
	adviceLogs       = "Check the server logs, and events.jsonl in the result directory."
	adviceQuota      = "Raise the container's CPU limit, or lower the rate."
	adviceProgram    = "Install the same build on the host, or pass it with --host-program."
	adviceDurability = "Do not compare these numbers with those of a system that syncs its writes."
	adviceRecover    = "If the system needs more time, raise trial.recover. Otherwise check the server logs."
	adviceSettle     = "If the host became slower, set trial.recovered_p99. " + adviceRecover
	adviceSnapshot   = "Raise course.backlog.entries, or make the leader compact its log earlier."
	adviceUnverified = "Outside a safety search, the measurements stay valid, but the exit code is 5."
	adviceRepeat     = "Fix the error that stopped the benchmark, and repeat it."
)

var catalog = []Kind{
	// Safety checks.
	{Code: WritesLost, Severity: unsafe, Advice: adviceUnsafe,
		Message: "{lost:0} of {acked:0} acknowledged writes were lost, and {phantom:0} values were read that no " +
			"client wrote",
		old: []string{"{lost:0} of {acked:0} acknowledged writes lost, {phantom:0} values that nobody wrote"}},
	{Code: LostWriteTimes, Severity: unsafe, Advice: adviceUnsafe,
		Message: "the lost writes were sent"},
	{Code: LostWriteExample, Severity: unsafe, Advice: adviceUnsafe,
		Message: "example of a lost or unexpected value"},
	{Code: NotLinearizable, Severity: unsafe, Advice: adviceUnsafe,
		Message: "the history is not linearizable"},
	{Code: PipelineReordered, Severity: unsafe, Advice: adviceUnsafe,
		Message: "pipelined commands did not take effect in the order sent, in {wrong:0} of {rounds:0} rounds"},
	{Code: LogsDiffer, Severity: unsafe, Advice: adviceUnsafe,
		Message: "the logs of nodes {node:0} and {other:0} first differ at an index from {from:0} to {to:0}",
		old:     []string{"the logs of nodes {node:0} and {other:0} differ"}},
	{Code: StatesDiffer, Severity: unsafe, Advice: adviceUnsafe,
		Message: "at index {index:0} node {node:0} has state {state} and node {other:0} has {other_state}"},
	{Code: KeysUnread, Severity: invalid, Symptom: true,
		Message: "{unread:0} of {keys:0} keys could not be read back",
		Advice: "The cluster did not answer the final reads, so lost writes may be undetected. Check the server " +
			"logs."},
	{Code: LinearizabilityUndecided, Severity: invalid, Symptom: true,
		Message: "linearizability of {undecided:0} of {operations:0} operations was not decided",
		Advice: "The checker reached its time limit. Use more keys (load.keys), a lower rate or a shorter run. " +
			adviceUnverified},
	{Code: KeysSkipped, Severity: invalid,
		Message: "{keys:0} keys were too large to check: they have {operations:0} operations, with {acked:0} " +
			"acknowledged writes",
		Advice: "Such a key is checked for lost writes, but not for linearizability. Use more keys (load.keys), or a " +
			"shorter run. " + adviceUnverified},
	{Code: ReplicasBehind, Severity: invalid, Symptom: true,
		Message: "the logs could not be compared in full: the nodes did not reach the same index within {limit_ms:d}",
		Advice:  "A follower was still catching up or was stuck. Check its log, or lower the rate.",
		old:     []string{"logs undecided: the nodes did not reach the same index within {limit_ms:d}"}},
	{Code: LogsUndecided, Severity: invalid, Advice: adviceLogs,
		Message: "the logs could not be compared",
		old:     []string{"logs undecided"}},
	{Code: LogsCompacted, Severity: note,
		Message: "the first {entries:0} log entries had been compacted, so the state hashes were compared instead",
		old: []string{
			"the first {entries:0} entries of a log had been compacted: the states of the nodes were compared in " +
				"their place, and nothing is to be done",
			"a node had compacted its log up to index {entries:0}: there the states were compared, and not the " +
				"entries",
		}},
	{Code: LogsPartlyCompared, Severity: note,
		Message: "the first {entries:0} log entries had been compacted and were not compared",
		old: []string{
			"the first {entries:0} entries of a log had been compacted: they were not compared",
			"a node had compacted its log up to index {entries:0}",
		}},
	{Code: NullMachine, Severity: note,
		Message: "the null state machine stores nothing, so only the logs were checked",
		old:     []string{"the null machine keeps nothing: only the logs were checked"}},
	{Code: LeftOut, Severity: note,
		Message: "the safety search left out {what}"},
	{Code: DeposedUntested, Severity: warning,
		Message: "the safety search tested no deposed leader behind a partition, so it can miss stale reads",
		Advice: "Include leader-isolate among the faults. It needs three nodes and, with a system file, the network lab. " +
			"If no failover occurred, raise safety.failover_max."},
	{Code: PipelineUntested, Severity: warning,
		Message: "the order within a connection was not tested, because no pipelined write succeeded",
		Advice:  "If operations timed out, raise --timeout. In a pipeline, write must work without its then requests."},
	{Code: SafetyStopped, Severity: invalid, Advice: adviceRecover,
		Message: "the safety search stopped after {faults:0} faults: the cluster did not recover within trial.recover"},
	{Code: SafetyUntested, Severity: invalid,
		Message: "the safety search tested nothing: {faults:0} faults took effect, and {reads:0} later reads succeeded",
		Advice:  "Check the errors in the report and the server logs. If operations timed out, raise --timeout."},
	// Load.
	{Code: RateNotAchieved, Severity: invalid, Symptom: true, Advice: adviceErrors,
		Message: "achieved {achieved_per_s:1} of {offered_per_s:1} ops/s offered, below {min_percent:0}%",
		old:     []string{"achieved {achieved_per_s:1}/s of {offered_per_s:1}/s offered: below {min_percent:0} %"}},
	{Code: NotAcknowledged, Severity: invalid, Symptom: true, Advice: adviceErrors,
		Message: "{operations:0} of {offered:0} operations were not acknowledged: {failed:0} failed, {unknown:0} " +
			"ended unknown, {shed:0} were shed",
		old: []string{
			"{shed:0} operations of the steady phase were shed",
			"{failed:0} operations failed and {unknown:0} ended unknown",
			"{failed:0} operations failed, {unknown:0} ended unknown and {shed:0} were shed",
		}},
	{Code: NoneAcknowledged, Severity: invalid, Symptom: true, Advice: adviceErrors,
		Message: "none of {offered:0} operations was acknowledged"},
	{Code: LatencyDrift, Severity: invalid, Symptom: true,
		Message: "latency was not steady: the median response time went from {first_ms:d} in the first half to " +
			"{second_ms:d} in the second",
		Advice: "If latency fell, lengthen the warm-up. If it rose, a queue was growing: lower the rate. " +
			"CPU steal can cause either.",
		old: []string{
			"the steady phase was not steady: the median response went from {first_ms:d} in its first half to " +
				"{second_ms:d} in its second",
			"a growing backlog: the median response went from {first_ms:d} in its first half to {second_ms:d} in " +
				"its second",
		}},
	{Code: TailAboveLimit, Severity: note,
		Message: "p99 {p99_us:0} µs is above the limit of {limit_us:0} µs",
		old:     []string{"p99 {p99_us:0} µs is above {limit_us:0} µs"}},
	{Code: TooFewOperations, Severity: invalid,
		Message: "{operations:0} operations are too few for a p99",
		Advice:  "Raise the rate or measure for longer.",
		old:     []string{"only {operations:0} operations were due: no p99"}},
	{Code: FirstRateMissed, Severity: overload,
		Message: "the first rate of the search, {rate}, was not sustained",
		Advice:  "Lower saturation.from, or raise saturation.slo_p99.",
		old:     []string{"the first rate, {rate}, was not held"}},
	{Code: RateNotSustained, Severity: overload,
		Message: "no arm sustained this rate",
		Advice:  "Remove the rate from open.rates, or lower it.",
		old:     []string{"no system held it"}},
	{Code: TailCliff, Severity: warning,
		Message: "the p99.9 is {ratio:2} times the p99, above {limit:g}",
		Advice:  "The system stalls occasionally. Look for compactions, snapshots or garbage collection."},
	{Code: ClosedLoopStalled, Severity: invalid,
		Message: "the closed loop stalled",
		Advice:  "Check that the system elects a leader. If it is only slow, lengthen closed.duration.",
		old:     []string{"nothing was committed within the measured time", "commands were not answered within"}},
	{Code: ConcurrencyLimit, Severity: warning,
		Message: "the closed loop may be limited by its {clients:0} clients and not by the system: the median service " +
			"time is only {ratio:1} times the minimum",
		Advice: "To measure the capacity, use more clients, or set closed.saturate."},
	{Code: ProposalsFailed, Severity: warning,
		Message: "{failed:0} proposals failed and were retried; first error",
		Advice:  "Their latency includes the retries. The usual cause is a leader change under load.",
		old:     []string{"{failed:0} proposals failed, the first with"}},
	// Load generator and host.
	{Code: GeneratorLate, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "the generator was late: send lag p99 {lag_us:0} µs is above {limit_us:0} µs and above " +
			"{percent:0}% of response {quantile} {response_us:0} µs",
		old: []string{
			"the generator was late: send lag p99 {lag_us:0} µs is above {limit_us:0} µs and above {percent:0} % of " +
				"response {quantile} {response_us:0} µs",
			"the generator was late",
		}},
	{Code: LatencyInflated, Severity: warning, Advice: adviceNoise,
		Message: "send lag added up to {added_us:0} µs to the {quantile} of {response_us:0} µs, so that quantile and " +
			"the higher ones are upper bounds"},
	{Code: HostPaused, Severity: warning,
		Message: "the host paused all processes for {percent:1}% of the time, in {pauses:0} pauses with a median of " +
			"{median_ms:1} ms and a maximum of {max_ms:1} ms",
		Advice: "Latencies include the pauses. A regular cycle suggests a CPU quota of the hypervisor: use dedicated CPUs."},
	{Code: DiskStalled, Severity: warning,
		Message: "a disk of the host stalled for up to {max_ms:0} ms at once, and for {total_ms:0} ms in " +
			"total, although it moved little data",
		Advice: "Latencies include the stalls if the nodes use that disk. Prefer a disk that no other host shares."},
	{Code: HostBusy, Severity: warning, Noise: true,
		Message: "other processes used at least {percent:0}% of the CPUs for {busy_s:1} s of {observed_s:1} s",
		Advice:  AdviceBusy},
	{Code: OnlyBounds, Severity: warning, Advice: AdviceBusy,
		Message: "too little undisturbed time remained, so the {what} is only a bound"},
	// The next two codes appear only in results of earlier versions.
	{Code: LateSends, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "the generator was late: {late:0} of {sends:0} sends were more than {limit_ms:d} late, above " +
			"{percent:0}%",
		old: []string{
			"the generator was late: {late:0} of {sends:0} sends were more than {limit_ms:d} late, above " +
				"{percent:0} %",
		}},
	{Code: GeneratorPaused, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "garbage collection stopped the generator: {pauses:0} pauses, {statistic} {pause_us:0} µs is above " +
			"{limit_us:0} µs and above {percent:0}% of response p50 {response_us:0} µs",
		old: []string{"garbage collection stopped"}},
	{Code: ClockStep, Severity: invalid, Noise: true,
		Message: "the wall clock moved by {step_ms:0} ms relative to the monotonic clock",
		Advice:  "The clock was set, or the machine was suspended. Repeat the run.",
		old: []string{
			"the wall clock moved by {step_ms:0} ms against the monotonic one: it was set, or the machine slept",
			"the wall clock moved",
		}},
	{Code: TimingError, Severity: invalid,
		Message: "{early:0} operations were dispatched early, {negative:0} latencies were negative",
		Advice:  "The clock or the load generator is faulty. If it happens again, report a bug."},
	{Code: ClientLimit, Severity: invalid,
		Message: "the load generator ran out of open files, local ports or reply memory in {operations:0} operations",
		Advice: "This is a limit of the client, not of the server. Raise ulimit -n or net.ipv4.ip_local_port_range, " +
			"or lower the rate."},
	{Code: TraceFull, Severity: invalid,
		Message: "{dropped:0} operations exceeded the limit of {limit:0} that a run can record",
		Advice:  "Lower the rate or the duration, and use more runs instead.",
		old:     []string{"{dropped:0} operations were beyond the {limit:0} that"}},
	{Code: CPUQuotaExhausted, Severity: invalid, Advice: adviceQuota,
		Message: "the CPU quota of {cpus:g} CPUs was exhausted in {percent:1}% of its periods, above " +
			"{limit_percent:g}%",
		old: []string{
			"the CPU quota of {cpus:g} processors was used up in {percent:1} % of its periods: above " +
				"{limit_percent:g} %",
		}},
	{Code: CPUThrottled, Severity: warning, Advice: adviceQuota,
		Message: "the CPU quota was exhausted in {percent:1}% of its periods",
		old:     []string{"the CPU quota was used up in {percent:1} % of its periods"}},
	{Code: CPUSteal, Severity: warning,
		Message: "CPU steal time was {percent:1}%",
		Advice:  "The hypervisor gave CPU time to other guests. Use dedicated CPUs for tail latencies.",
		old:     []string{"the host took {percent:1} % of the CPU time for others (steal)"}},
	{Code: Swapped, Severity: warning,
		Message: "the host swapped {pages:0} pages of memory",
		Advice:  "Free memory, or disable swap.",
		old:     []string{"the machine swapped {pages:0} pages of memory"}},
	{Code: ThermalThrottling, Severity: warning,
		Message: "the CPUs were thermally throttled {times:0} times",
		Advice:  "Improve the cooling, or fix the CPU frequency.",
		old:     []string{"processors were slowed down {times:0} times for their heat"}},
	{Code: MemoryLimit, Severity: warning,
		Message: "the memory limit of {limit_mib:0} MiB was reached {times:0} times",
		Advice:  "Raise the container's memory limit."},
	{Code: UDPBuffersCapped, Severity: warning,
		Message: "the kernel capped QUIC's socket buffers at {receive_bytes:0} bytes for receiving and {send_bytes:0} " +
			"for sending, of {wanted_bytes:0} requested, so bursts may lose packets",
		Advice: "Raise net.core.rmem_max and net.core.wmem_max (on macOS, kern.ipc.maxsockbuf) on the nodes' hosts."},
	{Code: UDPOffloadMissing, Severity: warning,
		Message: "QUIC ran with GSO {gso} and GRO {gro}, which costs more system calls",
		Advice:  "Use Linux 5.0 or later, and do not set QUIC_GO_DISABLE_GSO."},
	{Code: RuntimeDiffers, Severity: warning,
		Message: "the nodes ran with {variable} {value}, but with {other_value} in {other_arm}",
		Advice: "Set the variable in the environment, so that all arms use one value. Otherwise a node lowers " +
			"GOMAXPROCS if its host has no more CPUs than nodes."},
	{Code: SharedHost, Severity: note,
		Message: "clients and servers share this host"},
	{Code: MaintenanceFailed, Severity: invalid,
		Message: "the maintenance task {task} failed",
		Advice:  "Correct the task in the system file, or raise its timeout. A failure during a fault is only a warning."},
	{Code: DriverLimit, Severity: warning,
		Message: "the load of {rate:0} ops/s exceeds half of the {limit:0} ops/s that the {driver} driver reaches " +
			"against an empty server, so the driver may limit the result",
		Advice: "Lower the rate, or use a faster client driver or host."},
	{Code: LeaderUnknown, Severity: warning,
		Message: "the leader is unknown, so faults hit the {nodes:0} nodes in turn and only some trials are failovers",
		Advice:  "Add a leader query to the system file. Until then, read the longest outages, not the median."},
	{Code: HostsAliased, Severity: warning,
		Message: "the hosts {hosts} are one machine, so their nodes share its kernel and CPUs",
		Advice:  "Give each node its own machine.",
		old:     []string{"the hosts {hosts} are one machine: their nodes share its kernel and processors"}},
	{Code: HostVersion, Severity: warning, Advice: adviceProgram,
		Message: "the host runs raftmark {version}, not {expected}"},
	{Code: HostBuild, Severity: warning, Advice: adviceProgram,
		Message: "the host runs another build of raftmark {version}, whose sources may differ"},
	{Code: MeasuredAgain, Severity: note,
		Message: "measured again"},
	{Code: InSlices, Severity: note,
		Message: "the arms took turns in slices of {slice_ms:0} ms, each after {lead_ms:0} ms of uncounted load"},
	{Code: StallDiscarded, Severity: warning,
		Message: "a round in slices was discarded because of this arm, so its tail may be worse than reported",
		Advice:  "Unless the arm is overloaded, look for the stall in a longer steady phase."},
	{Code: WholeRuns, Severity: note,
		Message: "in round {round:0}, the arms changed to whole runs, because slices would mislead",
		old:     []string{"from round {round:0} on, the arms were measured in whole runs, because slices would mislead"}},
	// Network lab.
	{Code: WireLate, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "late packets in the network lab can have changed the result ({late_ms:1} ms late at p99)",
		old: []string{
			"the network lab delivered packets {late_ms:1} ms late at p99, above {limit_ms:1} ms",
			"the wire of the network lab was late by {late_ms:1} ms at p99, and may be by {limit_ms:1} ms: the " +
				"machine was too busy",
			"the machine was too busy",
		}},
	{Code: WireInflated, Severity: warning, Advice: adviceNoise,
		Message: "late packets in the network lab added up to {added_us:0} µs to the {quantile} of {response_us:0} µs, " +
			"so that quantile and the higher ones are upper bounds"},
	{Code: LeaderVaried, Severity: warning,
		Message: "the leader left the requested node, or its place on unequal links varied within or between runs or " +
			"arms, which can change the latency",
		Advice: "Set the scenario key leader, or make it an axis. If it is set, an election moved the leader."},
	{Code: WireSlow, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "a round trip in the network lab took {rtt_ms:1} ms instead of the configured {configured_ms:1} ms",
		old: []string{
			"a round trip in the network lab took {rtt_ms:1} ms, and its links take {configured_ms:1} ms: the " +
				"machine was too busy",
		}},
	{Code: WireLoss, Severity: invalid,
		Message: "the network lab dropped {packets:0} packets in addition to the configured loss",
		Advice:  "The packet relay could not keep up. Lower the rate or the payload size.",
		old:     []string{"the wire of the network lab lost {packets:0} packets that it should have carried"}},
	// Durability.
	{Code: DurabilityNone, Severity: warning, Advice: adviceDurability,
		Message: "durability none: writes were acknowledged without fsync",
		old:     []string{"DURABILITY none: no acknowledged write waited for a disk"}},
	{Code: DurabilityMem, Severity: warning, Advice: adviceDurability,
		Message: "durability mem: acknowledged writes were only in memory",
		old:     []string{"DURABILITY mem: acknowledged writes were in the memory of the nodes only"}},
	{Code: StorageUnstable, Severity: warning,
		Message: "synced data may not survive a power failure ({storage})",
		Advice:  "Put the result directory (--output) on a disk that honors fsync.",
		old:     []string{"STORAGE {storage}: what was synced may not outlive the machine's power"}},
	// Fault trials.
	{Code: NoFailover, Severity: invalid, Advice: adviceRecover,
		Message: "no failover within {within_s:g} s (a lower bound: the benchmark then undid the fault)",
		old:     []string{"no failover within {within_s:g} s"}},
	{Code: OutageUnfinished, Severity: invalid, Advice: adviceRecover,
		Message: "the outage lasted until the trial ended, so it is a lower bound",
		old: []string{
			"no operation was acknowledged before the trial ended, so the outage is a lower bound",
			"no acknowledgement until its end: the outage is a lower bound",
			"no acknowledgement until its end",
		}},
	{Code: NotRecovered, Severity: invalid, Symptom: true, Advice: adviceSettle,
		Message: "latency did not recover within trial.recover, so the latency debt is a lower bound",
		old:     []string{"not recovered within trial.recover: its debt is a lower bound"}},
	{Code: NotSettled, Severity: invalid, Symptom: true, Advice: adviceSettle,
		Message: "the cluster did not settle within trial.recover after {done:0} of {trials:0} trials; the rest " +
			"were skipped",
		old: []string{
			"the cluster did not settle within trial.recover after {done:0} of {trials:0} trials: the others were " +
				"left out",
		}},
	{Code: NoNewLeader, Severity: invalid, Advice: adviceLogs,
		Message: "no node reported a new leader that committed an entry",
		old: []string{
			"the nodes reported no new leader that committed",
			"the nodes reported no new leader although",
		}},
	{Code: EventsDropped, Severity: invalid,
		Message: "node {node:0} dropped {events:0} of its events, so the failover phases may be wrong",
		Advice:  "The node produced events faster than they were read. Look for repeated elections in its log.",
		old:     []string{"node {node:0} dropped {events:0} of its events: phases may be wrong"}},
	{Code: StopFailed, Severity: invalid,
		Message: "stopping the leader failed in trial {number:0}",
		Advice:  "Check that the system elects a new leader and that a restarted node catches up.",
		old:     []string{"stop {number:0} of the leader"}},
	{Code: StopUnsupported, Severity: note,
		Message: "no outage was measured",
		old:     []string{"no outage"}},
	{Code: LinkIgnored, Severity: warning,
		Message: "the link settings do not apply to the system {system}, so it is not comparable with raftmark",
		Advice:  "Leave out rtt and link, or measure raftmark alone with -L system=raftmark."},
	{Code: SyncDelayIgnored, Severity: warning,
		Message: "sync_delay {delay} was left out, so the disks ran at their own speed",
		Advice:  "With a system file, sync_delay needs FUSE."},
	{Code: HealFailed, Severity: warning,
		Message: "undoing the fault failed",
		Advice:  "Check that no server is left paused or partitioned."},
	{Code: OldLeaderReturned, Severity: note,
		Message: "no other server became leader before the old leader came back",
		old:     []string{"no other server was seen to lead: the old leader came back first"}},
	{Code: SpuriousElection, Severity: note,
		Message: "the leader changed although {condition}"},
	{Code: OutageAfterFailover, Severity: note,
		Message: "the longest outage was not the failover: it ended {after_ms:1} ms after the new leader's first " +
			"acknowledgement",
		old: []string{
			"the longest gap is not that of the failover: it ended {after_ms:1} ms after the new leader's first " +
				"acknowledgement",
		}},
	{Code: OutageCorrected, Severity: warning,
		Message: "{corrected:0} of {trials:0} stored outages of {kind} ended with a read, and were corrected to the " +
			"time without an acknowledged write",
		Advice: "Measure again to correct the latency debt and the recovery time too."},
	{Code: OutageCorrectedBound, Severity: warning,
		Message: "{corrected:0} of {trials:0} stored outages of {kind} ended with a read, and were raised to a lower " +
			"bound of the time without an acknowledged write",
		Advice: "Measure again: the outages can be longer, so an upper limit on them cannot pass."},
	{Code: RecoveryUnknown, Severity: note,
		Message: "the recovery time is unknown: no window of {window_ms:d} had steady-state latency",
		old:     []string{"no {window_ms:d} in which clients were served as before: recovery is not known"}},
	{Code: RecoveryHeld, Severity: note,
		Message: "the cluster served new operations normally within {cluster_ms:0} ms of the fault, but earlier " +
			"operations extended the recovery time to {client_ms:0} ms"},
	// Operational scenarios.
	{Code: CatchUpIncomplete, Severity: invalid,
		Message: "the follower did not catch up",
		Advice:  "Raise course.step_max, or lower the rate."},
	{Code: BacklogShort, Severity: invalid, Advice: adviceLogs,
		Message: "the backlog had {entries:0} entries, not {expected:0}",
		old: []string{
			"the follower was {entries:0} entries behind, not {expected:0}",
			"the log had {entries:0} entries, not {expected:0}",
		}},
	{Code: SnapshotNotNeeded, Severity: invalid, Advice: adviceSnapshot,
		Message: "the follower needed no snapshot: it had applied entry {applied:0}, and the leader's log began " +
			"after {first:0}",
		old: []string{
			"the leader's log began after entry {first:0} and the follower had {applied:0}: it needed no snapshot",
		}},
	{Code: SnapshotNotInstalled, Severity: invalid, Advice: adviceSnapshot,
		Message: "the follower installed no snapshot"},
	{Code: RestartsIncomplete, Severity: invalid, Advice: adviceLogs,
		Message: "{done:0} of {restarts:0} restarts were done"},
	// Saturation search.
	{Code: SearchNotSettled, Severity: invalid,
		Message: "the search stopped because the cluster did not settle within {limit} after {rate}",
		Advice:  "Raise trial.recover, or lower saturation.to.",
		old:     []string{"the cluster did not settle within {limit} after {rate}: the search was ended"}},
	{Code: SearchStopped, Severity: invalid, Advice: adviceRepeat,
		Message: "the search stopped before any rate was sustained",
		old:     []string{"the search was broken off before a rate was held"}},
	// Transport measurements.
	{Code: PointDisturbed, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "other processes used more than {percent:0}% of the CPUs in {disturbed:0} of {runs:0} runs",
		old: []string{
			"other programs used more than {percent:0} % of the CPUs in {disturbed:0} of {runs:0} runs",
		}},
	{Code: RowsDisturbed, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "{disturbed:0} of {rows:0} rows were excluded because other processes used more than {percent:0}% " +
			"of the CPUs",
		old: []string{
			"{disturbed:0} of {rows:0} rows are left out: other programs used more than {percent:0} % of the CPUs",
		}},
	{Code: HeartbeatsLate, Severity: invalid, Noise: true, Advice: adviceNoise,
		Message: "heartbeats were sent {late_ms:1} ms late at p99, too late to check a bound of {bound_ms:1} ms",
		old: []string{
			"heartbeats were sent late, by {late_ms:1} ms at p99: what they took says nothing about a bound of " +
				"{bound_ms:1} ms",
		}},
	{Code: TooFewRoundTrips, Severity: invalid,
		Message: "only {round_trips:0} round trips were timed",
		Advice:  "Lengthen exchange.duration."},
	{Code: MessageLost, Severity: invalid,
		Message: "the transport lost a message",
		Advice:  "Check the configured packet loss and the socket buffer limits."},
	{Code: InterferenceUnknown, Severity: note,
		Message: "the CPU usage of other processes is not available on this system",
		old:     []string{"nothing says what other programs used"}},
	{Code: TooFewRuns, Severity: note,
		Message: "{runs:0} runs are too few for a 95% confidence interval of the median; {min:0} are needed",
		old:     []string{"no 95 % interval with runs {runs:0}, at least {min:0} are needed"}},
	// Commit stages.
	{Code: StagesDisordered, Severity: note,
		Message: "the stages of node {node:0} were excluded: {steps:0} timestamps precede their cause by more than " +
			"the clock error of {error_us:1} µs",
		old: []string{
			"{steps:0} steps of node {node:0} come before their cause by more than the clocks' error of " +
				"{error_us:1} µs: its stages are left out",
		}},
	{Code: StagesPartial, Severity: note,
		Message: "the stages cover only the last {percent:0}% of the steady phase, because the nodes keep a limited " +
			"number of traces",
		old: []string{"the stages are of the last {percent:0} %"}},
	// The benchmark itself.
	{Code: Interrupted, Severity: invalid,
		Message: "the benchmark was interrupted, so the results are partial",
		Advice:  "Repeat the run.",
		old:     []string{"interrupted: what follows is partial"}},
	{Code: Unfinished, Severity: invalid,
		Message: "the benchmark was killed or is still running, so the run in progress was not verified",
		Advice:  "If the benchmark is still running, wait for it. Otherwise, repeat it."},
	{Code: RoundsKept, Severity: warning,
		Message: "the benchmark was interrupted, so the result ends with round {round:0}",
		Advice:  "If a comparison is inconclusive, resume the benchmark to add rounds."},
	{Code: EndedEarly, Severity: invalid, Advice: adviceRepeat,
		Message: "the benchmark stopped with an error",
		old:     []string{"ended early"}},
	{Code: NothingMeasured, Severity: invalid, Advice: adviceRepeat,
		Message: "nothing was measured",
		old:     []string{"no steady phase was measured"}},
	{Code: ServerDown, Severity: invalid,
		Message: "{server} was down at the end",
		Advice:  "Restart the server, and check the --start command.",
		old:     []string{"{server} is down at the end"}},
	{Code: Other, Severity: invalid,
		Message: "{text}",
		Advice:  "An earlier release or another program stored this sentence. Follow what it says."},
}
