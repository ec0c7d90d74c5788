package faultkind

// The names of the fault kinds.
const (
	LeaderKill        = "leader-kill"
	LeaderPause       = "leader-pause"
	LeaderShutdown    = "leader-shutdown"
	LeaderTransfer    = "leader-transfer"
	RollingRestart    = "rolling-restart"
	FollowerKill      = "follower-kill"
	FollowerSlow      = "follower-slow"
	LeaderIsolate     = "leader-isolate"
	LeaderIsolateSend = "leader-isolate-send"
	LeaderIsolateRecv = "leader-isolate-recv"
	PartialPartition  = "partial-partition"
	Bridge            = "bridge"
	Flapping          = "flapping"
	LeaderDiskStall   = "leader-disk-stall"
	LeaderDiskSlow    = "leader-disk-slow"
	PowerLoss         = "power-loss"
	LeaderPowerLoss   = "leader-power-loss"
	HostLoss          = "host-loss"
	RegionLoss        = "region-loss"
	PodDelete         = "pod-delete"
	Chaos             = "chaos"
	NoOp              = "noop"
	// LeaderStop applies to in-process clusters only, and is not among [Names].
	LeaderStop = "leader-stop"
)

// Descriptions for Kind.Made that several kinds share.
const (
	crash = "A crash is SIGKILL. The host's TCP stack resets the connections, so peers may notice sooner " +
		"than after a power loss. Data in the page cache survives."
	lostHost = "A host loss disconnects the leader's host and then kills its process. No connection is reset, so " +
		"peers and clients notice only through timeouts, as after a power failure. The host returns with the " +
		"same disk."
	deletedPod = "The leader's pod is deleted with a grace period of 0, which kills all its processes at once. " +
		"Kubernetes recreates it with the same volume and a new address. The node restarts there after the " +
		"observation window, or later if the pod is not ready."
	cutLinks = "Links are cut inside the node at one end, not in the kernel. TCP and TLS connections hold the " +
		"data and deliver it afterwards; QUIC datagrams are lost. In the network lab, packets are dropped " +
		"instead. Clients can always reach every node."
)

// orderly returns the Kind.Made text for a fault that transfers leadership.
func orderly(kind string) string {
	return "The fault " + kind + " takes effect when it is requested, so its leaderless time includes the leader's " +
		"preparation. Its outage is the longest gap between acknowledged writes; the control shows the gaps that the " +
		"request rate alone causes."
}
