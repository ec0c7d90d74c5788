// Package etcdraft runs go.etcd.io/raft in a benchmark harness that follows its maintainers' performance advice.
//
//	Propose ──► inbox ──► loop (RawNode) ─┬─ MsgStorageAppend ──► append: one Pebble batch, one sync ──┐
//	              ▲                       ├─ MsgStorageApply ───► apply: completes the proposals ──────┤
//	              │                       └─ other messages ────► sender ──TCP──► the peer's inbox     │
//	              └──────────────────────────────────── responses ─────────────────────────────────────┘
//
// The library has no storage or network code. This package supplies both, so their cost should not be attributed to the
// library.
//
//  1. With AsyncStorageWrites, the leader writes to its disk while it replicates. Messages that depend on a write are
//     delivered after it.
//  2. One loop drives a RawNode, which avoids Node's channel operation per message. Each iteration processes all input
//     that arrived during the previous iteration, with all proposals in one MsgProp.
//  3. Pending appends are written in one Pebble batch with one sync, with the same Pebble version as raftmark.
//  4. Recent entries are served from the library's MemoryStorage, and older ones are compacted.
//
// The harness has no reads, membership changes or snapshots. A follower that falls behind the compacted log cannot
// recover.
package etcdraft
