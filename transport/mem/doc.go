// Package mem is an in-process transport, for tests and as a baseline without a network.
//
//	network := mem.NewNetwork()
//	t1, err := network.Transport(transport.Options{Self: 1, Cluster: "c", Peers: peers})
//
// It shares queues, senders, admission and connection events with the other transports, but has no wire handshake or
// encoding. Batches of messages are passed to a goroutine of the receiving node, so delivered entries and snapshot
// chunks share the sender's memory.
//
// Nodes are found by ID, so any non-empty address in Options.Peers works.
//
// [Network.SetLink] cuts one direction of a link. Messages are then dropped silently, existing connections stay open,
// and new connections in that direction fail.
package mem
