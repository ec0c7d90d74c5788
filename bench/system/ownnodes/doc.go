// Package ownnodes implements [system.System] for a cluster of raftmark processes. It translates faults into a node's
// disk and link fault rules. Packages bench, ab and live use it to inject faults.
//
//	s := &ownnodes.System{Cluster: c, Rules: "trial"}
//	err = s.BreakDisk(ctx, 2, fault.DiskFault{Delay: 50 * time.Millisecond})
//	err = s.HealDisk(ctx, 2)
//
// Disk and link faults need nodes with enable_faults. Healing preserves the fault rules in a node's configuration.
// Package ab uses these methods on the nodes of earlier releases, so the methods may use only the admin endpoints that
// exist in release 0.0.3.
package ownnodes
