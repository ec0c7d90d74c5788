// Package ownnodes makes a cluster of raftmark processes a [system.System]. It is the only place that translates
// faults into the disk and link rules of a node, for bench, ab and the live page.
//
//	s := &ownnodes.System{Cluster: c, Rules: "trial"}
//	err = s.BreakDisk(ctx, 2, fault.DiskFault{Delay: 50 * time.Millisecond})
//	err = s.HealDisk(ctx, 2)
//
// Disk and link faults need nodes with enable_faults. Healing keeps the rules of a node's configuration. Package ab
// uses these methods on the nodes of earlier releases, so they may use only the routes of release 5bacaed7.
package ownnodes
