// Package server runs one node of a Raft cluster: the data directory, the replica with its state machine, a client
// port that speaks the Redis protocol, and an HTTP admin port.
//
//	Redis clients ──► client port ──► commands ──Propose, Read──► replica ──► state machine (package kv)
//	                                                                 ├──────► Raft log, snapshots
//	                                                                 ├──────► other nodes
//	                                                                 └──────► events.jsonl
//	curl, Prometheus ──► admin port ──► status, metrics, profiles
//	server/control   ──► admin port ──► membership changes, leadership transfer, log compaction
//
// To replicate your own state machine, set [Config.OpenMachine]. The example of [Start] runs three such nodes.
//
// # Client port
//
// The node serves GET, SET (NX, XX, GET), DEL, EXISTS, INCR, MGET, CAS and SESSION, and the connection and topology
// commands that client libraries need. All key-value commands are linearizable. An acknowledged write is durable on a
// quorum and applied on this node. A connection's commands take effect in the order sent, also in a pipeline.
//
// Writes go through the log, and [Config.Reads] selects how reads are served. After READONLY, a follower serves the
// connection's reads with ReadIndex, so they stay linearizable. READONLY has no effect with [ReadsLog].
//
// The prefix of an error gives the outcome of that attempt. UNKNOWN means that the command may have been applied, or
// may be applied later. A session makes it safe to retry:
//
//	SESSION OPEN                          returns the ID of a new session
//	SESSION DO id seq ack command ...     executes the command at most once per seq, and returns its reply
//
// With ack, the client declares that it will not resend sequence numbers below that value.
// docs/how-to/connect-a-client.md lists all errors.
//
// # Membership
//
// [Config.Peers] are the initial members. Later members and addresses come from configuration entries in the log (see
// [Peer.Encode]). Redirects, CLUSTER, /status and the transport follow the latest configuration in this node's log.
//
// Peers refuse a node that was removed, or whose data directory was wiped, copied or rolled back. A node that is
// refused because of its data directory quarantines itself: it sends no Raft message until all members accept it.
// docs/reference/startup.md has the details.
//
// # Resource limits
//
// If free disk space falls below [Config.DiskReserve], the node rejects writes except DEL; see
// docs/how-to/disk-space.md. The node also reserves file descriptors for its files and peers, and rejects client
// connections that would use them.
//
// # Admin port
//
//	GET    /healthz                      liveness probe; fails after a storage failure
//	GET    /readyz                       readiness probe; see Status.Ready
//	GET    /status                       Status; ?hash=1 adds a hash of the whole state, and ?cpu=1 has only cpu_ns
//	GET    /metrics, /debug/pprof        Prometheus metrics (docs/reference/metrics.md), profiles
//	GET    /log/chain?after=A&upto=B     LogChain
//	GET    /stages                       StagesAnswer
//	GET    /telemetry?after_ns=T         the input of raftmark explain, in an internal format
//	GET    /members                      MembersAnswer
//	POST   /members, /transfer           MembersRequest, TransferRequest; returns MembersAnswer
//	POST   /snapshot, /reclaim, /backup  {}; returns SnapshotAnswer, ReclaimAnswer, a backup file
//	POST   /election/draw                ElectionDrawRequest, for benchmarks
//	GET    /faults                       FaultsAnswer; all /faults routes need Config.EnableFaults
//	POST   /faults/disk, /faults/links   FaultsRequest, LinkFaultsRequest
//	DELETE /faults/disk, /faults/links   removes all rules; ?name= selects link rules
//
// A failed POST returns an [AdminError]. The client and admin ports listen only on loopback addresses, unless they
// have TLS and a secret ([Config.PasswordFile], [Config.AdminTokenFile]) or [Config.Insecure] is set.
//
// # Storage failures
//
// The first disk error in any component stops the node (fail-stop). Nothing is retried, because an fsync can succeed
// after a failed one although the data is lost. The cause appears in the log, the storage_failed event, the metric
// raftmark_storage_failed, /healthz and the [StorageError] of [Node.Wait]. The node abandons a hung disk operation
// after two seconds. A data directory that is removed, renamed, replaced or unmounted counts as a disk error.
//
// # Caller requirements
//
//  1. Call Stop, Abort or Wait on every node that was started.
//  2. Exit the process if Wait returns an error.
//  3. Never restart a node with [StorageMem] under the same ID while its cluster runs: it has lost its vote. That
//     storage exists to measure the cost of the disk.
//  4. Catch SIGPIPE if [Config.Logger] writes to standard output or error. The package leaves signals alone.
//
// # Invariants
//
//  1. A connection's replies, its writes in the log and the results of its reads follow the order of its requests.
//  2. After Start fails or Wait returns, no goroutine, port or lock remains, except for an operation that is hung on a
//     failed disk.
//  3. The transport connects to the members of both the committed and the latest configuration.
//  4. Events and log lines are written outside the replica's goroutines. If their queue is full, they are dropped and
//     counted.
//
// # Limits
//
// There are no users, no transactions, no key expiry and no publish/subscribe.
package server
