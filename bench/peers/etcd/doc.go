// Package etcd runs complete etcd servers in this process, and writes to them through clientv3.
//
//	Propose ──► one of 16 clients ──gRPC, loopback──► the leader's server ──► raft, WAL ──► bbolt (MVCC) ──► reply
//
// etcd is the only system in the library comparison that is measured as a whole product. Its numbers include gRPC,
// authentication hooks, leases, MVCC and a B+ tree. See docs/peers/README.md.
package etcd
