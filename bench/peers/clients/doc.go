// Package clients implements the client processes of the built-in system files for ZooKeeper, PostgreSQL and RabbitMQ.
// They are in this module, so that users of raftmark do not download their libraries.
//
//	raftmark ──messages──► raftmark-peers client NAME ──► [clientprocess.Serve] ──► a client ──► one node
//
// docs/peers/servers.md describes how each client writes and reads.
//
// # Invariants
//
//  1. An error is definite only if the request was never sent, or if the server has rejected it. Neither a client nor
//     its library sends a write again that may have been applied.
//  2. A client connects only after its first request, and then reconnects every 10 ms.
//  3. A client sends only the password in its options, never one that its library finds in the environment.
package clients
