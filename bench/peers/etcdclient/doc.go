// Package etcdclient is a load generator target that uses etcd's own client. Its operations, timestamps and outcomes
// match those of package loadgen/resp, so the results of raftmark load and raftmark-peers load are comparable.
//
//	Submit ──► goroutine ──► clientv3 ──gRPC──► leader ──► served, refused, not applied or unknown
//
// The target finds the leader by polling the status of each server.
//
// # Operations
//
//	GET   Get, linearizable
//	SET   Put
//	CAS   Txn: put the new value if the current one is the old one
//	INCR  Txn: put the incremented value if the counter is unchanged since it was read; otherwise read it and retry.
//	      The first attempt assumes that the counter does not exist. Under contention, an INCR takes several attempts.
//
// # Retries
//
// The client's own retries are off (MaxUnaryRetries 1, no gRPC retries, no WaitForReady). This package applies the same
// retry rules as all other load generator targets, and counts each attempt in Attempts. That includes gRPC's
// transparent retry of a request that no server saw.
//
//   - A request that reached no connection, or got "too many requests" or "no leader", was definitely not applied. It
//     is retried at the next server after a backoff, and gets the outcome Failed at the operation's deadline.
//   - An invalid request, a permission error or "no space" gives the outcome Failed.
//   - After any other error, and at the deadline, a write gets the outcome Unknown and is never resent. A read is
//     retried.
//
// # Timestamps
//
// Sent is when gRPC passed the request's header to an established connection, before any payload. Waiting for a
// connection therefore counts as time in the client.
//
// # Invariants
//
//  1. done is called exactly once per operation, and never after Close has returned.
//  2. A write is resent only if every earlier attempt was definitely not applied.
//
// TLS and authentication are not supported.
package etcdclient
