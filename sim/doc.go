// Package sim tests the Raft core by deterministic simulation. It runs real cores and state machines on a faulty
// simulated network, disks and clocks, in virtual time, on one goroutine, from one seed. It can find bugs, but it is
// not a proof. The invariants I1 to I23 are listed in docs/contributing/testing.md.
//
//	seed ──► plan: cluster size, limits, fault classes
//	           │
//	           ▼
//	clients ◄──► servers (core, disk, snapshots, state machine, clock) ◄──► network
//	   │            │
//	   ▼            ▼
//	history      every event ──► invariant checker, coverage, trace, hash
//	   │
//	   ▼
//	linearizability check
//
// Example:
//
//	result, err := sim.Run(sim.Options{Seed: 7})
//	if result.Violation != nil { fmt.Println(result.Violation, result.Options.Command()) }
//
//	$ raftmark sim --seeds 1000
//
// # Phases of a run
//
//  1. For 60 virtual seconds, clients send 200 requests per second, random faults occur, and a simulated operator
//     changes the membership and transfers leadership.
//  2. All faults end, and all remaining servers start. Within time bounds there must be a leader, every client must get
//     a reply, and all logs and states must converge.
//  3. The client history must be linearizable (checked by Porcupine, and by an exact rule for counters), with each
//     command executed once.
//
// Shrink reduces a failing run by removing fault classes and halving its duration. The result is a short file for
// testdata/regressions.
//
// # Files
//
//	class.go plan.go         parameters drawn from a seed
//	world.go                 events and virtual time
//	run.go                   the phases of a run
//	node.go disk.go          scheduling of a server's Readys and disk writes
//	snapshots.go machine.go  scheduling of snapshots and of the lazily persisted state machine
//	network.go topology.go   links, lanes, connections and datagrams; partition shapes
//	fault.go members.go      faults; membership changes
//	settings.go              correct and incorrect startup settings
//	client.go reads.go       open-loop clients with sessions; ReadIndex and lease reads
//	history.go               linearizability and exactly-once checks
//	campaign.go shrink.go    running many seeds; shrinking a failure
//	coverage.go              what the runs exercised
//	crash_point.go           a systematic crash at every durable write
//
// # Rules for changing the simulator
//
//  1. Use one random stream per purpose, and no real clock, goroutine or map iteration order. The same options must
//     give the same hash.
//  2. Keep faults within Raft's fault model: a lost disk never returns, the remaining disks keep a quorum for all data,
//     and clock drift stays within the lease bound if leases are on.
//  3. Check only what an event changed. Run expensive checks on a tick or at the end.
//  4. Count every fault class. [Coverage.Missing] lists those that never occurred; a large campaign then fails.
//
// # Limitations
//
// The simulator imitates package replica but does not run it, and uses neither sockets nor Pebble. It does not corrupt
// stored bytes, and servers are not Byzantine. A run's hash depends on the CPU architecture, because times are drawn in
// floating point.
//
// # Faults
//
//   - Network: loss, duplication, delay, reordering, replay, connection resets, one-way cuts, partitions and flapping
//     links.
//   - Servers: single and full-cluster crashes, and pauses of up to a minute.
//   - Disks: torn writes, stalls, failed fsyncs, a lost log suffix, and permanent loss.
//   - Clocks: half to twice the real speed, or the maximum drift that leases allow.
package sim
