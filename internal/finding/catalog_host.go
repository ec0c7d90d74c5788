package finding

// hostKinds are the findings about the load generator and the host.
var hostKinds = []Kind{
	{
		Code:       GeneratorLate,
		OfLoadHost: true,
		Severity:   invalid,
		Noise:      true,
		Advice:     adviceNoise,
		Message: "the generator was late: send lag p99 {lag_us:0} µs is above {limit_us:0} µs and above " +
			"{percent:0}% of response {quantile} {response_us:0} µs",
		old: []string{
			"the generator was late: send lag p99 {lag_us:0} µs is above {limit_us:0} µs and above {percent:0} % of " +
				"response {quantile} {response_us:0} µs",
			"the generator was late",
		},
	},
	{
		Code:       LatencyInflated,
		OfLoadHost: true,
		Severity:   warning,
		Advice:     adviceNoise,
		Message: "send lag added up to {added_us:0} µs to the {quantile} of {response_us:0} µs, so that quantile and " +
			"the higher ones are upper bounds",
	},
	{
		Code:     HostPaused,
		Severity: warning,
		Message: "the host paused all processes for {percent:1}% of the time, in {pauses:0} pauses with a median of " +
			"{median_ms:1} ms and a maximum of {max_ms:1} ms",
		Advice: "Latencies include the pauses. A regular cycle suggests a CPU quota of the hypervisor: use dedicated CPUs.",
	},
	{
		Code:     DiskStalled,
		Severity: warning,
		Message: "a disk of the host stalled for up to {max_ms:0} ms at once, and for {total_ms:0} ms in " +
			"total, although it moved little data",
		Advice: "Latencies include the stalls if the nodes use that disk. Prefer a disk that no other host shares.",
	},
	{
		Code:     HostBusy,
		Severity: warning,
		Noise:    true,
		Message:  "other processes used at least {percent:0}% of the CPUs for {busy_s:1} s of {observed_s:1} s",
		Advice:   AdviceBusy,
	},
	{
		Code:     ProcessesUnknown,
		Severity: warning,
		Message: "the system's processes cannot be distinguished from other ones, so no time is omitted for a busy " +
			"host, and CPU time, memory and faults cover only the processes that raftmark started",
		Advice: "Use an idle host, or let the system file start the server itself, without a daemon such as Docker.",
	},
	{
		Code:     HostUnobserved,
		Severity: warning,
		Message:  "other processes could not be observed, so the numbers include any time in which the host was busy",
		Advice: "Use an idle host. raftmark needs /proc/stat on Linux, and /bin/ps on macOS. It cannot tell other " +
			"processes from its own in another container on the same machine.",
	},
	{
		Code:       HostPartlyObserved,
		OfLoadHost: true,
		Severity:   note,
		Message: "host pauses, disk stalls, CPU steal, swapping, thermal throttling and the nodes' memory were not " +
			"observed, because that needs Linux",
	},
	{
		Code:     OnlyBounds,
		Severity: warning,
		Advice:   AdviceBusy,
		Message:  "too little undisturbed time remained, so the {what} is only a bound",
	},
	// The next two codes appear only in results of earlier versions.
	{
		Code:     LateSends,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message: "the generator was late: {late:0} of {sends:0} sends were more than {limit_ms:d} late, above " +
			"{percent:0}%",
		old: []string{
			"the generator was late: {late:0} of {sends:0} sends were more than {limit_ms:d} late, above " +
				"{percent:0} %",
		},
	},
	{
		Code:     GeneratorPaused,
		Severity: invalid,
		Noise:    true,
		Advice:   adviceNoise,
		Message: "garbage collection stopped the generator: {pauses:0} pauses, {statistic} {pause_us:0} µs is above " +
			"{limit_us:0} µs and above {percent:0}% of response p50 {response_us:0} µs",
		old: []string{"garbage collection stopped"},
	},
	{
		Code:       ClockStep,
		OfLoadHost: true,
		Severity:   invalid,
		Noise:      true,
		Message:    "the wall clock moved by {step_ms:0} ms relative to the monotonic clock",
		Advice:     "The clock was set, or the machine was suspended. Repeat the run.",
		old: []string{
			"the wall clock moved by {step_ms:0} ms against the monotonic one: it was set, or the machine slept",
			"the wall clock moved",
		},
	},
	{
		Code:       Suspended,
		OfLoadHost: true,
		Severity:   invalid,
		Noise:      true,
		Message:    "raftmark was suspended for about {stopped_s:1} s during the measurement",
		Advice:     "That time would count against the system. Repeat the run without Ctrl-Z or SIGSTOP.",
	},
	{
		Code:     TimingError,
		Severity: invalid,
		Message:  "{early:0} operations were dispatched early, {negative:0} latencies were negative",
		Advice:   "The clock or the load generator is faulty. If it happens again, report a bug.",
	},
	{
		Code:       ClientLimit,
		OfLoadHost: true,
		Severity:   invalid,
		Message:    "the load generator ran out of open files, local ports or reply memory in {operations:0} operations",
		Advice: "This is a limit of the client, not of the server. Raise ulimit -n or net.ipv4.ip_local_port_range " +
			"(on macOS, lower net.inet.ip.portrange.first), or lower the rate.",
	},
	{
		Code:     TraceFull,
		Severity: invalid,
		Message:  "{dropped:0} operations exceeded the limit of {limit:0} that a run can record",
		Advice:   "Lower the rate or the duration, and use more runs instead.",
		old:      []string{"{dropped:0} operations were beyond the {limit:0} that"},
	},
	{
		Code:     CPUQuotaExhausted,
		Severity: invalid,
		Advice:   adviceQuota,
		Message: "the CPU quota of {cpus:g} CPUs was exhausted in {percent:1}% of its periods, above " +
			"{limit_percent:g}%",
		old: []string{
			"the CPU quota of {cpus:g} processors was used up in {percent:1} % of its periods: above " +
				"{limit_percent:g} %",
		},
	},
	{
		Code:     CPUThrottled,
		Severity: warning,
		Advice:   adviceQuota,
		Message:  "the CPU quota was exhausted in {percent:1}% of its periods",
		old:      []string{"the CPU quota was used up in {percent:1} % of its periods"},
	},
	{
		Code:     CPUSteal,
		Severity: warning,
		Message:  "CPU steal time was {percent:1}%",
		Advice:   "The hypervisor gave CPU time to other guests. Use dedicated CPUs for tail latencies.",
		old:      []string{"the host took {percent:1} % of the CPU time for others (steal)"},
	},
	{
		Code:     Swapped,
		Severity: warning,
		Message:  "the host swapped {pages:0} pages of memory",
		Advice:   "Free memory, or disable swap.",
		old:      []string{"the machine swapped {pages:0} pages of memory"},
	},
	{
		Code:     ThermalThrottling,
		Severity: warning,
		Message:  "the CPUs were thermally throttled {times:0} times",
		Advice:   "Improve the cooling, or fix the CPU frequency.",
		old:      []string{"processors were slowed down {times:0} times for their heat"},
	},
	{
		Code:     MemoryLimit,
		Severity: warning,
		Message:  "the memory limit of {limit_mib:0} MiB was reached {times:0} times",
		Advice:   "Raise the container's memory limit.",
	},
	{
		Code:     UDPBuffersCapped,
		Severity: warning,
		Message: "the kernel capped QUIC's socket buffers at {receive_bytes:0} bytes for receiving and {send_bytes:0} " +
			"for sending, of {wanted_bytes:0} requested, so bursts may lose packets",
		Advice: "Raise net.core.rmem_max and net.core.wmem_max (on macOS, kern.ipc.maxsockbuf) on the nodes' hosts.",
	},
	{
		Code:     UDPOffloadMissing,
		Severity: warning,
		Message:  "QUIC ran with GSO {gso} and GRO {gro}, which costs more system calls",
		Advice:   "Use Linux 5.0 or later, and do not set QUIC_GO_DISABLE_GSO.",
	},
	{
		Code:     RuntimeDiffers,
		Severity: warning,
		Message:  "the nodes ran with {variable} {value}, but with {other_value} in {other_arm}",
		Advice: "Set the variable in the nodes' environment (with --hosts, that of an ssh command), so that all arms use " +
			"one value. Otherwise a node lowers GOMAXPROCS if its host has no more CPUs than nodes.",
	},
	{
		Code:     SharedHost,
		Severity: note,
		Message:  "clients and servers share this host",
	},
	{
		Code:     MaintenanceFailed,
		Severity: invalid,
		Message:  "the maintenance task {task} failed",
		Advice:   "Correct the task in the system file, or raise its timeout. A failure during a fault is only a warning.",
	},
	{
		Code:       DriverLimit,
		OfLoadHost: true,
		Severity:   warning,
		Message: "the load of {rate:0} ops/s exceeds half of the {limit:0} ops/s that the {driver} driver reaches " +
			"against an empty server, so the driver may limit the result",
		Advice: "Lower the rate, or use a faster client driver or host.",
	},
	{
		Code:     LeaderUnknown,
		Severity: invalid,
		Message:  "the leader is unknown, so faults hit the {nodes:0} nodes in turn and only some trials are failovers",
		Advice:   "Add a leader query to the system file, and measure again.",
	},
	{
		Code:     HostsAliased,
		Severity: warning,
		Message:  "the hosts {hosts} are one machine, so their nodes share its kernel and CPUs",
		Advice:   "Give each node its own machine.",
		old:      []string{"the hosts {hosts} are one machine: their nodes share its kernel and processors"},
	},
	{
		Code:     HostsUnused,
		Severity: warning,
		Message:  "the cluster has {nodes:0} nodes, so the hosts {hosts} are not used",
		Advice:   "To use them, set -L nodes to the number of hosts. To run the clients on one, name it with --load-host.",
	},
	{
		Code:     SystemVersionsDiffer,
		Severity: warning,
		Message:  "the hosts have different versions of {system}: {versions}",
		Advice:   "Install the same version on all hosts.",
	},
	{
		Code:     HostVersion,
		Severity: warning,
		Advice:   adviceProgram,
		Message:  "the host runs raftmark {version}, not {expected}",
	},
	{
		Code:     HostBuild,
		Severity: warning,
		Advice:   adviceProgram,
		Message:  "the host runs another build of raftmark {version}, whose sources may differ",
	},
	{
		Code:     MeasuredAgain,
		Severity: note,
		Message:  "measured again",
	},
	{
		Code:     InSlices,
		Severity: note,
		Message:  "the arms took turns in slices of {slice_ms:0} ms, each after {lead_ms:0} ms of uncounted load",
	},
	{
		Code:     TrialsInTurns,
		Severity: note,
		Message:  "the arms took turns trial by trial, while the waiting clusters were paused",
	},
	{
		Code:     StallDiscarded,
		Severity: warning,
		Message:  "a round was discarded because of this setting, so its tail may be worse than reported",
		Advice:   "Unless the arm is overloaded, look for the stall in a longer steady phase.",
		old:      []string{"a round in slices was discarded because of this arm, so its tail may be worse than reported"},
	},
	{
		Code:     WholeRuns,
		Severity: note,
		Message:  "in round {round:0}, the arms changed to whole runs, because slices would mislead",
		old:      []string{"from round {round:0} on, the arms were measured in whole runs, because slices would mislead"},
	},
}
