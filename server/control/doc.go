// Package control is a client for the admin ports of running nodes. It changes the membership, transfers leadership,
// compacts logs and injects faults. It finds the leader automatically.
//
//	Client ── GET /members ───────────────────────► any node, to find the leader
//	       ── POST /members, /transfer ───────────► the leader
//	       ── POST /snapshot, /reclaim, /faults ──► the given node
//
// # Errors
//
// A [server.AdminError] means that the node rejected the request and nothing changed, unless its Code is "unknown".
// Transient rejections are retried until the context is done: no leader, a leader change, a term without a committed
// entry, or a transfer in progress. If a request was sent but not answered, the error wraps [ErrUnknown].
// If the search for the leader fails because of the credentials, the error wraps [ErrRefused].
//
// # Limits
//
// For an admin port with TLS or a token, call [Client.Secure].
package control
