// Package transporttest is the conformance suite for implementations of replica.Transport.
//
//	func TestConformance(t *testing.T) {
//		transporttest.Run(t, func() transporttest.New { return newTransport }, transporttest.Config{Secure: true})
//	}
//
// The cases, in order:
//
//	kinds         every message kind arrives unchanged, between each pair of three nodes
//	order         a lane preserves order, and loses nothing while connected
//	spans         entry batches of all sizes arrive intact, are not overwritten, and carry their encoding
//	chunks        256 KiB snapshot chunks arrive on their own lane, and replies on the control lane
//	dead          Send does not block, and the queue is bounded, if the peer is not listening
//	stalled       likewise if the peer does not read the append lane; control messages still pass
//	large         heartbeats pass while large appends are in flight
//	restart       a restarted peer reconnects promptly in both directions
//	hints         both sides are told of established and broken connections
//	silence       idle connections stay open; dead ones are closed in time at both ends
//	admission     a wrong cluster, node, sender or incarnation is refused and counted
//	members       peers are added, removed, moved and restored under load; removed peers are refused
//	learned       unconfigured nodes become learned peers up to the limit, and are removed when idle
//	disk          Options.Admit decides on each handshake, in both directions
//	certificates  renewal keeps connections open, and revocation closes them
//	close         Close stops all goroutines and deliveries, even under load or with a stalled peer
//
// [RunHostile] runs the transport attacks of docs/contributing/security.md against a busy node. It runs short versions
// by default, and the full versions with RAFTMARK_HOSTILE=long (make test-hostile).
//
// [RoundTrip] and [Throughput] are benchmarks.
package transporttest
