// Package peers runs other Raft libraries under raftmark's benchmark driver. It is a separate module, so that users of
// raftmark do not download those libraries.
//
//	floor, raftmark (package bench) ─┐
//	etcdraft, hashicorp,             ├──► bench.System ──► closed loop, open loop, failover trials ──► report
//	dragonboat (Pebble, tan), etcd ──┘
//
// To run the comparison, from the root of the repository:
//
//	make bench-peers
//
// # Common conditions
//
//  1. Three nodes run in one process, each with its own directory on disk, and communicate over loopback TCP.
//  2. A command is acknowledged after it is synced on a majority and applied at the leader. The tests kill all nodes,
//     and check that any two restarted nodes recover every acknowledged command.
//  3. The driver, the payloads and the election timeouts (150 to 300 ms) are the same for all libraries. The state
//     machine discards commands, except in etcd.
//  4. All libraries are built in one module. dragonboat uses Pebble v1 and raftmark uses Pebble v2, which have
//     different import paths.
//
// Each library is tuned only as far as its documentation advises; docs/peers justifies each setting. A result that a
// library's maintainers would consider unfair is a bug.
package peers
