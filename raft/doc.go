// Package raft implements the Raft consensus algorithm as a deterministic state machine, without I/O, clocks or
// goroutines. A [Core] takes events (ticks, messages, proposals, completed writes) and returns pending work in a
// [Ready]: messages to send, and entries to persist and apply. Package replica is a driver that does this work.
//
//	Tick, Step, Propose, ReadIndex,     ┌──────┐  Ready   ┌────────┐
//	ChangeConfig, Transfer ────────────▶│ Core │─────────▶│ driver │──▶ disk, state machine, network
//	                                    └──────┘          └───┬────┘
//	                                       ▲                  │ Synced, Applied, Fetched,
//	                                       └──────────────────┘ ChunkRead, ChunkStored
//
// # Where to find each part of the paper
//
// "§" cites the extended Raft paper, and "thesis §" Ongaro's dissertation. See also docs/explanation/raft.md.
//
//	core.go                 server state (Figure 2), ticks, proposals
//	step.go                 message validation and term handling ("Rules for Servers", Figure 2)
//	election.go             leader election (§5.2), election restriction (§5.4.1), pre-vote (thesis §9.6), check-quorum
//	leader.go               log replication (§5.3), commit rule (§5.4.2)
//	follower.go             AppendEntries receiver (§5.3, Figure 2)
//	membership.go           joint consensus (§6), single-server changes (thesis §4)
//	configuration*.go       configurations, changes to them, and their encoding (§6)
//	compact.go view.go      log compaction and state machine views (§7)
//	snapshot_send.go        InstallSnapshot sender (Figure 13)
//	snapshot_receive.go     InstallSnapshot receiver
//	read.go                 linearizable reads: ReadIndex (§8, thesis §6.4) and leases (thesis §6.4.1)
//	transfer.go             leadership transfer (thesis §3.10)
//
// The remaining files have no counterpart in the paper:
//
//	order.go                order of servers that time out together
//	disconnect.go           early pre-vote after a broken connection to the leader
//	silence.go              adaptive election timeout
//	pause.go                a leader's doubt after its own pause
//	preferred.go            return of leadership to a higher priority
//	recovery.go             recovery after losing the end of the log
//	ready.go                pending work for the driver
//	tail.go disk.go         the in-memory end of the log, and its durability
//	config.go               settings and boot state
//	status.go lag.go        status, and a follower's lag
//	types.go message.go     entries, snapshots and messages
//	entry_codec.go          the entry encoding for disk and wire
//	errors.go invariants.go errors and assertions
//
// # Messages
//
// Every message has a kind, a sender, a receiver and a term. In addition:
//
//	kind                   fields                      notes
//	PreVote                Last                        Term is the term of the intended campaign
//	PreVoteReply           Reject                      Term is the requested one if granted, else the replier's
//	RequestVote            Last, Transfer
//	RequestVoteReply       Reject
//	AppendEntries          Span, Commit, Seq
//	AppendEntriesReply     Match, Reject, Last, Seq    if rejected, Match is the rejected index, Last the conflict hint
//	Heartbeat              Commit, Match, Seq
//	HeartbeatReply         Match, Seq                  a Match other than 0 asks for leadership
//	InstallSnapshot        Chunk, Seq
//	InstallSnapshotReply   Chunk, Match, Reject, Seq   Chunk.Offset is the bytes stored; Match is set with Done
//	TimeoutNow             Transfer                    triggers a RequestVote for the next term
//	ReadIndex              Seq                         Seq is chosen by the follower
//	ReadIndexReply         Commit, Reject, Seq
//	Recover                Seq                         answered by ReadIndexReply
//
// # Requirements for a driver
//
//  1. Call one method at a time. After any calls, call Ready until it returns false, and process each Ready completely.
//  2. Send SendNow at any time. Messages may be lost, but not modified.
//  3. Persist HardState, Restore and Append, atomically or in this order, in the order of the Readys. Then call Synced.
//     If a write fails, stop the server: never retry it or report it as done.
//  4. Send SendAfterSync only after this Ready's write, if any, and all earlier writes are durable.
//  5. Apply and restore in order, then call Applied. Answer Fetch, ReadChunks and StoreChunks, in order, with Fetched,
//     ChunkRead and ChunkStored, passing any error. A completely stored snapshot must survive a crash, and be installed
//     before the next New. With Config.ApplyUnsynced, persist no state that is ahead of the durable log.
//  6. Call Compact only for entries that the state machine holds durably, and truncate only up to its result.
//  7. After a restart, call New with exactly the durable state and a higher Incarnation. If once-durable entries are
//     missing, set HardState.Recover. Term and vote must never be lost.
//
// # Invariants
//
//  1. lastApplied <= applying <= commitIndex <= last index. Applied entries are also durable locally, except for those
//     that this server committed as leader with Config.ApplyUnsynced.
//  2. All entries above commitIndex are in memory. Entries passed to the driver are never overwritten.
//  3. A server votes at most once per term, and sends votes and acknowledgements only after they are durable (§5.2,
//     §5.3).
//  4. The leader never truncates its log (Leader Append-Only), and counts replicas only for entries of its term
//     (§5.4.2).
//  5. No entry at or below commitIndex is truncated.
//  6. The latest configuration in the log is in effect, even if uncommitted. At most one is uncommitted, and the
//     quorums of consecutive configurations intersect (§6).
//  7. A read is answered only under a lease, or after a majority acknowledged a message sent after the request (thesis
//     §6.4).
//  8. first <= lastApplied, except while a snapshot is being restored.
//  9. A server that lost acknowledged entries neither votes nor campaigns until its durable log reaches an index that a
//     leader confirmed after learning of the loss.
//  10. Memory and pending work are bounded, whatever members send and however long the disk stalls. At a limit,
//     messages are dropped or shortened.
package raft
