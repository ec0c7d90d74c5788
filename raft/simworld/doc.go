// Package simworld is the simulated environment for Raft cores. It has servers that process each raft.Ready as package
// replica does, disks that lose unsynced writes in a crash, and a checker for Raft's safety invariants. The invariants
// are numbered I1 to I23 in docs/contributing/testing.md; package sim checks I15, I16, I19 and I23.
//
//	caller: scripted (rafttest), random (sim), or per experiment (bench/election)
//	    │ Start, Crash         │ Take             │ Persist       │ ToApply, Restore, Compact
//	    ▼                      ▼                  ▼               ▼
//	┌────────┐  Ready   ┌─────────────┐ Writes ┌──────┐  Jobs  ┌─────────┐
//	│  Core  │─────────►│ Log: entries│───────►│ Disk │───────►│ Machine │◄──► Store of snapshots
//	└────────┘          │ to persist  │        └──┬───┘        └─────────┘
//	    ▲               └──────┬──────┘           │ messages held until the write is durable
//	    │                      └────────► Send ◄──┘
//	    └───────── the caller's network ────┘             every step ──► Checker
//
// The checker's test is a minimal example.
//
// # The caller
//
// The caller decides when each event happens. This package has no clock and no randomness, so the same calls give the
// same run. The caller must:
//
//  1. Take each Ready after calling a core ([World.Take]), and then run the checker ([Checker.Observe]).
//  2. Make writes durable one at a time ([World.Persist]), and report that to the core at any later time.
//  3. Run the state machine's jobs in order, after the checker has seen the commits.
//  4. Process the Fetch, ReadChunks, StoreChunks and Reads fields of each Ready itself.
//  5. Report delivered messages, read requests and client replies to the checker.
//
// # The model
//
//  1. Writes become durable atomically and in order. A crash loses pending writes and the messages that wait for them.
//  2. After a crash, the state machine may be behind the log, but never ahead of it.
//  3. A crash can interrupt a snapshot installation between any two steps: store, reset the log, restore the state
//     machine, discard. The next start completes it.
//  4. A disk may lose the end of its log, which its server detects. A server that loses its whole disk must not return
//     with the same ID.
//
// # Files
//
//	world.go node.go         servers, and the ordered processing of a Ready
//	log.go disk.go           the log with prefix hashes, and its durable part
//	snapshots.go machine.go  snapshots and compaction; a minimal state machine
//	checker.go               invariant names; observing a core
//	ledger.go                I1 to I8, I12: all logs, and the committed entries
//	promises.go              I9, I10, I13, I17, I18, I20: messages and replication progress
//	configurations.go        I14, I21, I22, and snapshot metadata
//	queue.go describe.go     the event queue; messages as text
package simworld
