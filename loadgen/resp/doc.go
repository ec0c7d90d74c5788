// Package resp is the load generator's target for the Redis protocol (RESP2). It keeps connections to every
// node of a cluster. Package leader chooses the node for each operation, and decides on retries.
//
//	leader.Tracker ──► conn: queue ──writer──► socket ──reader──► FIFO match ──► leader.Tracker
//
// # Connections
//
// Replies arrive in the order of the requests, so operations on one connection wait for each other. The target
// therefore keeps reads and writes apart, and prefers an idle connection. It opens further connections in the
// background, up to Options.ConnsMax, and checks each with PING. Closed loops and high rates pipeline on the permanent
// connections instead. Op.Conns and Op.Depth record how an operation was sent.
//
// # Probes
//
// A probe is a GET of Options.ProbeKey, or a DEL of it if the load has writes, because a Redis replica answers GET too.
// The target also probes each node that a MOVED reply names.
//
// # Sharding
//
// A [Cluster] sends CLUSTER SLOTS once, and uses one Target for each master and its replicas. If keys are sharded in
// another way, each operation follows its own redirects, with a backoff of up to 500 ms.
//
// # Replies
//
//   - After MOVED, READONLY, CLUSTERDOWN, LOADING or MASTERDOWN, or a connection error before the request was written,
//     the operation was definitely not applied. It waits for a leader, and is Failed at its deadline.
//   - After TRYAGAIN, ASK or a second redirect, the operation was not applied either, and is retried after a backoff.
//     A write is not resent if the time to its deadline is less than twice what the rejected attempt took.
//   - After an UNKNOWN reply, a timeout, or a connection error once any part of the request was written, a write is
//     Unknown and is never resent. A read is retried, and is Failed at its deadline.
//   - After any other error reply, the operation is Failed without a retry.
//
// # Invariants
//
//  1. The done callback is called exactly once per operation, and never after Close has returned.
//  2. A write is resent only if every earlier attempt was definitely not applied.
//  3. Sent is the time at which the first attempt was passed to a socket, before any of it can reach a server. Retries
//     do not change it.
//  4. All queues are bounded: by Options.InflightPerConnMax per connection, and by Options.WaitingMax while
//     waiting for a leader. An operation beyond these limits is Failed with [leader.ErrOverload].
//
// The package does not support RESP3, or replies larger than Options.ReplyBytesMax, and it does not discover masters
// that join a Redis Cluster during the run.
package resp
