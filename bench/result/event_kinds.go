package result

// The event kinds. The first group lists a node's state changes, with the names that packages replica and server use.
const (
	EventPreCampaign       = "pre_campaign"
	EventCampaign          = "campaign"
	EventLeader            = "leader"
	EventTermCommitted     = "term_committed"
	EventFollower          = "follower"
	EventDiskStall         = "disk_stall"
	EventDiskFull          = "disk_full"
	EventDiskSpace         = "disk_room"
	EventConfig            = "config"
	EventTransfer          = "transfer"
	EventCompacted         = "compacted"
	EventSnapshotSent      = "snapshot_sent"
	EventSnapshotInstalled = "snapshot_installed"
	EventPeerUp            = "peer_up"
	EventPeerDown          = "peer_down"
	EventSilenced          = "silenced"
	EventStart             = "start" // also recorded by the benchmark when it starts a joining node
	EventStop              = "stop"  // also recorded by the benchmark when it stops a removed node
	EventFail              = "fail"
	EventStorageFailed     = "storage_failed"

	// Actions that the benchmark performs on a node.
	EventKill          = "kill"
	EventOrderStop     = "order-stop"
	EventRestart       = "restart"
	EventCaughtUp      = "caught-up" // all nodes have caught up after a step of a rolling restart
	EventPause         = "pause"
	EventResume        = "resume"
	EventOrderTransfer = "order-transfer"
	EventBreakDisk     = "break-disk"
	EventHealDisk      = "heal-disk"
	EventCutLinks      = "cut-links"
	EventHealLinks     = "heal-links"
	EventSlow          = "slow"
	EventEndSlow       = "end-slow"

	// Benchmark progress events. A saturation search also uses each outcome, such as OutcomeHeld, as an event kind.
	EventRun      = "run"
	EventPhase    = "phase"
	EventStep     = "step"
	EventStepDone = "step-done"
	EventOffer    = "offer"
	EventAnomaly  = "anomaly"
	// EventMaintenance is the start of a maintenance task. The note has its name, duration and outcome.
	EventMaintenance = "maintenance"
)

// EventKinds returns the kinds of the events that concern nodes.
func EventKinds() []string {
	return []string{
		EventPreCampaign, EventCampaign, EventLeader, EventTermCommitted, EventFollower, EventDiskStall,
		EventDiskFull, EventDiskSpace, EventConfig, EventTransfer, EventCompacted, EventSnapshotSent,
		EventSnapshotInstalled, EventPeerUp, EventPeerDown, EventSilenced, EventStart, EventStop, EventFail,
		EventStorageFailed, EventKill, EventOrderStop, EventRestart, EventCaughtUp, EventPause,
		EventResume, EventOrderTransfer, EventBreakDisk, EventHealDisk, EventCutLinks, EventHealLinks, EventSlow,
		EventEndSlow,
	}
}
