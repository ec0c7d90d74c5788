// Package hashicorp adapts github.com/hashicorp/raft with raft-wal to bench.System.
//
//	Propose ──► Raft.Apply ──► WAL (one segment write and sync per batch) ──► NetworkTransport, TCP ──► FSM.ApplyBatch
//
// Each node has an on-disk log behind a LogCache, as in HashiCorp's products, and a state machine that discards
// commands. docs/peers/README.md justifies each setting.
package hashicorp
