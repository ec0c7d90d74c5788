// Package testbed runs the nodes of a third-party server (a product) on this host or on remote ones, injects
// faults and finds the leader. Package bench measures the product through it.
//
//	product.Product ──► Start ──► a directory, ports and a supervisor per node ──► system.Service
//	                                ├─ with Disks: a FUSE disk per node, which can stall, slow down or lose power
//	                                ├─ with Hosts: the node has its own host in the network lab
//	                                └─ with Remote: the directory, the ports and the supervisor are on a remote host
//
// Example:
//
//	c, err := testbed.Start(ctx, testbed.Options{Product: p, Dir: dir, Disks: true})
//	conn, err := c.Dial(ctx, 1)
//	err = c.BreakDisk(ctx, 2, fault.DiskFault{Delay: 50 * time.Millisecond})
//	counts, err := c.DiskCounts(2)
//	err = c.Close()
//
// [Check] tests a product step by step. [Unavailable] reports which faults this host cannot inject.
//
// A fault affects a whole node, as a host failure would. All of its processes, including helpers, are killed, shut down
// or paused together. If the product does not identify its leader, faults target the nodes in turn.
//
// The calling program must call supervisor.Main, fusedisk.Main and relay.Main from the subcommands that package program
// defines.
package testbed
