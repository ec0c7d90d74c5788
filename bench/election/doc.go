// Package election simulates leader elections in virtual time. It reproduces Figure 16 of the Raft paper, and extends
// it with pre-vote, check-quorum, load, priorities and spurious elections.
//
//	Options ──► Arms (configurations) ──► simulation ──┬──► Trial: detection, election and commit times
//	                                                   └──► Hour: spurious elections
//
// A simulation runs five Raft cores (package raft), with their ticks, network, disks and pauses, on one event queue.
//
// Example:
//
//	study, err := election.Run(ctx, election.Options{Seed: 1})
//	for i, arm := range study.Arms { fmt.Println(arm.Name, len(study.Trials[i])) }
//
// # A trial in the paper's setup (§9.3)
//
//	setup: elect server 1, make the logs unequal ──► heartbeat ──────────► crash ───────────► new leader
//	(takes no virtual time)                              │◄──── uniform ────►│◄──── measured ────►│
//
// The crash time is uniform within the heartbeat interval, which is half of the minimum election timeout. The shortest
// outage is therefore about half of that timeout. The logs are the worst case that Raft allows: two of the four
// remaining servers have all committed entries and can be elected, and two cannot.
//
// # The model
//
//   - Each server runs raftmark's Raft core, ticked every Options.Tick. Package simworld drives the core, and sends
//     votes and acknowledgements only after the state they depend on is synced. Messages are processed before ticks,
//     and each sync covers all pending writes.
//   - Message delays and sync times are uniformly distributed, and each lane preserves order. A link's delay drifts
//     over time, so its mean does not depend on the load. The broadcast time is one round trip plus two syncs. The
//     paper gives it as "roughly 15 ms" without a breakdown, so [Models] provides several alternatives.
//   - A paused server does nothing and receives no ticks, as with the real driver.
//
// # Other simulations
//
// [Vanish] runs three-node clusters for a simulated day, in which the leader's host fails every ten minutes. It counts
// outages, spurious elections and messages, for fixed timeouts and for raft.Config.AdaptiveTimeout.
//
// [Incident] simulates one pause or one pair of lost heartbeats, and [Failover] simulates one crash. Both use a seed
// from the caller.
//
// # Invariants
//
//  1. On one processor architecture, the same options give bit-identical results with any number of workers. The seed
//     of each trial or simulated hour is derived from its number, the arm's name and Options.Seed.
//  2. The checker of package simworld verifies Election Safety (§5.2), Leader Completeness (§5.4) and its other
//     invariants. A violation stops the study with an error.
//  3. A trial without a leader after Options.TrialMax is kept as a censored value.
//
// The package uses no real processes, sockets or disks, and does not measure throughput. The scenario elections-real
// measures elections on real nodes.
package election
