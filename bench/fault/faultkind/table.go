package faultkind

// leaderStop is the fault kind for in-process clusters. It is omitted from the table below, because scenarios cannot
// request it.
var leaderStop = Kind{
	LeaderStop, "aborts the leader of an in-process cluster", "Stop the leader", nil,
	Traits{Kills: true, Election: ElectionSure}, "",
}

// table has a row for each fault kind that a scenario can use, in display order.
var table = []Kind{
	{
		LeaderKill, "kills the leader with SIGKILL, and restarts it later",
		"Kill the leader", needs(Kill, Restart),
		Traits{Kills: true, Election: ElectionSure, WatchLeader: true}, crash,
	},
	{
		LeaderPause, "pauses the leader with SIGSTOP, and resumes it later as a stale leader",
		"Pause the leader", needs(Pause),
		Traits{Pauses: true, Election: ElectionSure, WatchLeader: true},
		"A pause is SIGSTOP, and takes effect when all threads have stopped. Unlike on a frozen host, " +
			"the kernel still accepts connections and acknowledges packets.",
	},
	{
		LeaderShutdown, "shuts the leader down gracefully with SIGTERM, and restarts it later",
		"Shut the leader down", needs(Stop, Restart),
		Traits{Kills: true, Orderly: true, Election: ElectionSure, WatchLeader: true},
		orderly(LeaderShutdown),
	},
	{
		LeaderTransfer, "asks the leader to transfer leadership",
		"Transfer leadership", needs(Transfer),
		Traits{Orderly: true, Election: ElectionSure, WatchLeader: true}, orderly(LeaderTransfer),
	},
	{
		RollingRestart, "restarts each node in turn with SIGTERM, and waits for all nodes to catch up",
		"Restart the nodes in turn", needs(Stop, Restart),
		Traits{Kills: true, All: true, Mixed: true, Ongoing: true, Election: ElectionPossible},
		"A rolling restart can transfer leadership several times. Its outage is the longest of them, " +
			"and it has no failover phases.",
	},
	{
		FollowerKill, "kills a follower with SIGKILL, and restarts it later",
		"Kill a follower", needs(Kill, Restart),
		Traits{Kills: true, Follower: true, Seeded: true, Election: ElectionNone}, crash,
	},
	{
		FollowerSlow, "pauses a follower for 80 ms of every 100 ms",
		"Slow a follower down", needs(Pause),
		Traits{Pauses: true, Follower: true, Ongoing: true, Seeded: true, Election: ElectionNone},
		"A slow follower is paused for 80 ms of every 100 ms, which is shorter than the default election timeout.",
	},
	{
		LeaderIsolate, "cuts the leader's links to all other nodes, in both directions",
		"Isolate the leader", needs(CutLinks),
		Traits{Links: true, FaultPorts: true, Election: ElectionSure, WatchLeader: true}, cutLinks,
	},
	{
		LeaderIsolateSend, "blocks the messages from the leader to all other nodes",
		"Block the leader's outgoing messages", needs(CutLinks),
		Traits{Links: true, FaultPorts: true, Election: ElectionSure, WatchLeader: true}, cutLinks,
	},
	{
		LeaderIsolateRecv, "blocks the messages from all other nodes to the leader",
		"Block the leader's incoming messages", needs(CutLinks),
		Traits{Links: true, FaultPorts: true, Election: ElectionSure, WatchLeader: true}, cutLinks,
	},
	{
		PartialPartition, "cuts the link between the leader and one follower",
		"Cut the leader off from one follower", needs(CutLinks),
		Traits{Links: true, FaultPorts: true, Election: ElectionNone}, cutLinks,
	},
	{
		Bridge, "splits the cluster into two sides that share one follower; the leader keeps a quorum",
		"Split the cluster around one follower", needs(CutLinks),
		Traits{Links: true, FaultPorts: true, Election: ElectionNone}, cutLinks,
	},
	{
		Flapping, "cuts and restores all links of the leader every 50 to 500 ms",
		"Flap the leader's links", needs(CutLinks),
		Traits{Links: true, Ongoing: true, FaultPorts: true, Seeded: true, Election: ElectionPossible}, cutLinks,
	},
	{
		LeaderDiskStall, "blocks every fsync of the leader's log",
		"Stall the leader's disk", needs(BreakDisk),
		Traits{Disk: true, FaultPorts: true, Election: ElectionPossible}, "",
	},
	{
		LeaderDiskSlow, "adds disk_delay to every fsync of the leader's log",
		"Slow the leader's disk down", needs(BreakDisk),
		Traits{Disk: true, Ongoing: true, FaultPorts: true, Election: ElectionNone}, "",
	},
	{
		HostLoss, "disconnects the leader's host without resetting connections; needs placement netns",
		"Switch off the leader's host", needs(LoseHost, Restart),
		Traits{Kills: true, Lab: true, Election: ElectionSure, WatchLeader: true}, lostHost,
	},
	{
		RegionLoss, "disconnects all hosts of lost_region without resetting connections; needs regions",
		"Switch off a region", needs(LoseHost, Restart),
		Traits{Kills: true, Lab: true, Region: true, Election: ElectionPossible},
		"A region loss is a host loss of all nodes in that region. The clients keep their links to the other regions. " +
			"The latency during the fault is measured once the backlog of the outage has been served.",
	},
	{
		PodDelete, "force-deletes the leader's pod; needs placement remote, with pods as hosts",
		"Delete the leader's pod", needs(DeletePod, Restart),
		Traits{Kills: true, Pods: true, Election: ElectionSure, WatchLeader: true}, deletedPod,
	},
	{
		PowerLoss, "kills all nodes at once with SIGKILL, and restarts them later",
		"Kill all nodes at once", needs(Kill, Restart),
		Traits{Kills: true, All: true, Election: ElectionSure},
		"A power loss is SIGKILL of all processes at once. Data in the page cache survives it even " +
			"without fsync; the crash tests of the stores cover the loss of unsynced data.",
	},
	{
		LeaderPowerLoss, "silences the leader and discards its unsynced data; needs --system",
		"Cut the leader's power", needs(CutPower, Restart),
		Traits{Kills: true, Power: true, Election: ElectionSure, WatchLeader: true},
		"The leader is paused with its connections open, and its FUSE disk discards all data that was not synced. " +
			"After the failover, it is killed and restarts on the remaining data.",
	},
	{
		Chaos, "injects three other faults in sequence, chosen by the seed",
		"Inject random faults", needs(Kill, Stop, Restart, Pause, Transfer, BreakDisk, CutLinks),
		Traits{Kills: true, Mixed: true, Ongoing: true, FaultPorts: true, Seeded: true, Election: ElectionPossible},
		"Chaos is three other faults in sequence, each healed before the next. The seed chooses them, " +
			"and the note of each trial in trials.csv lists them.",
	},
	{NoOp, "does nothing: the control", "Do nothing", nil, Traits{Election: ElectionNone}, ""},
}
