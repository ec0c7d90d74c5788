// Package localcluster supervises a local cluster from one process, and lets other processes find it by its directory.
//
//	cluster up ──► Lock, Keep ──► cluster.json: the supervisor's PID and the nodes' addresses
//	cluster status, down, ctl ◄── Running ◄──┤
//	cluster add, remove ──► Add, Remove ─────┴──► HTTP on loopback ──► the supervisor
//
// cluster.json is valid only while the lock is held, because a crash leaves the file behind. The cluster's settings
// are in a separate, permanent file: see [ReadSettings].
package localcluster
