// Package advise recommends election timeouts, a transport and an in-flight window size for a network, and estimates
// the outage and the spurious election rate for each timeout.
//
//	Network ──► optional benchmark of TLS and QUIC on an emulated network ──► Transports
//	Pauses ───► simulated crashes, pauses and packet losses ──► estimates ──► the shortest acceptable timeout
//
// Example:
//
//	network := advise.Network{RoundTrip: 10 * time.Millisecond}
//	answer, err := advise.For(ctx, advise.Options{Network: network, SpuriousPerDay: 1})
//	fmt.Print(answer)
//
// A short timeout causes spurious elections: elections that occur without a crash. They are too rare to count in a
// simulated day, so the package simulates only the incidents that can cause one, and weights them by their rates.
//
// # Invariants
//
//  1. All candidate timeouts are tested against the same random events, and the same options give the same answer.
//  2. The rate of spurious elections and its bounds never rise with the timeout.
//  3. The recommendation uses the upper bound of the rate.
//
// # Assumptions
//
// The incidents are a pause of the leader of three nodes, and overlapping losses on both of its links.
//
//   - Losses are independent. A retransmission takes two round trips plus 200 ms, or plus 25 ms if --lab selects QUIC.
//     It doubles each time the packet is lost again.
//   - A pause that coincides with a loss or with another pause is not simulated.
//   - Each incident draws new election timeouts. This overestimates the rate somewhat, because a running follower keeps
//     a long timeout for longer than a short one.
package advise
