package raft

import "fmt"

// MessageKind is the type of a message. Its values are part of the wire format.
type MessageKind uint8

const (
	// MsgPreVote asks whether the receiver would vote for the sender, and changes no term (thesis §9.6). Term is the term
	// in which the sender would campaign. Uses Last.
	MsgPreVote MessageKind = 1
	// MsgPreVoteReply answers MsgPreVote. Term is the requested term if granted, otherwise the replier's. Uses Reject.
	MsgPreVoteReply MessageKind = 2
	// MsgVote is RequestVote (Figure 2). Uses Last.
	MsgVote MessageKind = 3
	// MsgVoteReply answers MsgVote. Uses Reject.
	MsgVoteReply MessageKind = 4
	// MsgAppend is AppendEntries (Figure 2), with or without entries. Uses Span, Commit, Seq.
	MsgAppend MessageKind = 5
	// MsgAppendReply answers MsgAppend. On success, Match is min(received, durable). On rejection, Reject is set, Match is
	// the request's Span.Prev.Index, and Last is the conflict hint: where the logs may agree. Uses Seq, which is 0 in a
	// reply to a leader of an older term.
	MsgAppendReply MessageKind = 6
	// MsgHeartbeat is the paper's empty AppendEntries (§5.2). It is a separate kind so that the transport need not queue
	// it behind entries. Commit is min(leader's commit index, follower's matchIndex). Match is the leader's commit index,
	// or the index of its no-op while that is uncommitted. Uses Seq.
	MsgHeartbeat MessageKind = 7
	// MsgHeartbeatReply answers MsgHeartbeat with the same Seq. A voter sets Match to ask for leadership, to the term of
	// the first leader that it has known since it started. Drivers may set Last, Commit, Reject, Transfer and a learner's
	// Match. Reject means that the sender has no space for more entries. Transfer means that the sender still accepts
	// commands that free space. Last holds the delays of the sender's disk.
	MsgHeartbeatReply MessageKind = 8
	// MsgSnapshot is InstallSnapshot (Figure 13): a chunk of a snapshot for a follower that fell behind the
	// log. Uses Chunk, Seq. The core ignores Match, in which a driver may announce the size of the snapshot.
	MsgSnapshot MessageKind = 9
	// MsgTimeoutNow tells the receiver to campaign at once (thesis §3.10). Transfer is set if the leader returns
	// leadership to a higher priority by itself.
	MsgTimeoutNow MessageKind = 10
	// MsgReadIndex asks the leader for a read index, so that a follower can serve reads (thesis §6.4). Uses Seq.
	MsgReadIndex MessageKind = 11
	// MsgReadIndexReply answers MsgReadIndex and MsgRecover. Commit is the read index, unless Reject is set. Uses Seq.
	MsgReadIndexReply MessageKind = 12
	// MsgSnapshotReply answers MsgSnapshot. Chunk identifies the snapshot, and its Offset is the number of bytes stored,
	// where the next chunk must start. Done means that the follower needs no more chunks; Match is then its match index.
	// Reject means that the chunk was out of order. Uses Seq.
	MsgSnapshotReply MessageKind = 13
	// MsgRecover tells the leader that the sender lost acknowledged entries, and asks which index its log must reach
	// before it may vote again. MsgReadIndexReply answers it. Uses Seq.
	MsgRecover MessageKind = 14
)

// String returns the kind's name, using the paper's name if there is one.
func (k MessageKind) String() string {
	names := [...]string{
		MsgPreVote:        "PreVote",
		MsgPreVoteReply:   "PreVoteReply",
		MsgVote:           "RequestVote",
		MsgVoteReply:      "RequestVoteReply",
		MsgAppend:         "AppendEntries",
		MsgAppendReply:    "AppendEntriesReply",
		MsgHeartbeat:      "Heartbeat",
		MsgHeartbeatReply: "HeartbeatReply",
		MsgSnapshot:       "InstallSnapshot",
		MsgTimeoutNow:     "TimeoutNow",
		MsgReadIndex:      "ReadIndex",
		MsgReadIndexReply: "ReadIndexReply",
		MsgSnapshotReply:  "InstallSnapshotReply",
		MsgRecover:        "Recover",
	}
	if int(k) < len(names) && names[k] != "" {
		return names[k]
	}

	return fmt.Sprintf("MessageKind(%d)", uint8(k))
}

// Message is an RPC request or reply. Each MessageKind lists the fields that it uses; the others are zero. Span's
// entries, Chunk and their data are immutable and may be shared with the log.
type Message struct {
	Kind     MessageKind
	From, To NodeID
	Term     Term    // the sender's current term, except in pre-votes
	Last     EntryID // the candidate's last entry, or a follower's conflict hint
	Span     Span    // entries to append, after Span.Prev
	Match    Index
	Commit   Index
	Seq      uint64 // echoed in the reply, to match it to its request
	Chunk    *Chunk
	Reject   bool
	// Transfer marks a MsgVote that results from a leadership transfer (thesis §3.10). Servers may grant it even though
	// they have recently heard from the leader.
	Transfer bool
}
