package replica

import "github.com/raftmark/raftmark/raft"

// EventKind identifies a state change of a node.
type EventKind string

// The event kinds. The first five are the steps of a failover.
const (
	// EventPreCampaign: the node started a pre-vote. Term is the term in which it would campaign.
	EventPreCampaign EventKind = "pre_campaign"
	// EventCampaign: a RequestVote round was started in Term.
	EventCampaign EventKind = "campaign"
	// EventLeader: this node won the election of Term.
	EventLeader EventKind = "leader"
	// EventTermCommitted: the leader committed the no-op of Term and can now serve clients.
	EventTermCommitted EventKind = "term_committed"
	// EventFollower: this node became a follower in Term, or learned of its Leader.
	EventFollower EventKind = "follower"
	// EventDiskStall: a disk operation exceeded Options.DiskStallMax. A leader then transfers leadership if a follower
	// is healthier.
	EventDiskStall EventKind = "disk_stall"
	// EventDiskFull: the disk is full or the log has reached Options.LogBytesMax, so the node rejects commands.
	EventDiskFull EventKind = "disk_full"
	// EventDiskSpace: space is available again.
	EventDiskSpace EventKind = "disk_room"
	// EventConfig: a new Configuration took effect, after an append, a truncation, a snapshot or startup.
	// ConfigurationIndex is the index of its entry.
	EventConfig EventKind = "config"
	// EventTransfer: this leader told Peer to campaign at once.
	EventTransfer EventKind = "transfer"
	// EventCompacted: the log was compacted up to Snapshot.
	EventCompacted EventKind = "compacted"
	// EventSnapshotSent: the last chunk of Snapshot was sent to Peer.
	EventSnapshotSent EventKind = "snapshot_sent"
	// EventSnapshotInstalled: Snapshot replaced this node's log and state.
	EventSnapshotInstalled EventKind = "snapshot_installed"
	// EventPeerUp and EventPeerDown: a connection to or from Peer was established or lost.
	EventPeerUp   EventKind = "peer_up"
	EventPeerDown EventKind = "peer_down"
)

// Event describes one state change. It has no timestamp; the observer adds one.
type Event struct {
	Kind   EventKind
	Term   raft.Term
	Leader raft.NodeID // the current leader, or raft.None
	Peer   raft.NodeID // for EventPeerUp, EventPeerDown, EventTransfer and EventSnapshotSent
	Index  raft.Index  // the current commit index

	Configuration      raft.Configuration // for EventConfig
	ConfigurationIndex raft.Index
	Snapshot           raft.EntryID // last included entry, for EventCompacted and the snapshot events
}
