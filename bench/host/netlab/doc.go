// Package netlab implements the network lab: an emulated network of hosts on one Linux host, which does not require
// root. Each emulated host is a network namespace with the kernel's own TCP and UDP. A relay process, the wire,
// forwards the packets between them.
//
//	Enter ──► re-executes this program in new user and network namespaces, which become the client host
//	Open  ──► creates hosts 1 to n, each a namespace with a TUN device and the address 10.77.x.n; x identifies the lab
//	Lab   ──► starts processes on the hosts, and controls link delays, packet loss and partitions
//
// Example:
//
//	if !netlab.Inside() {
//		code, err := netlab.Enter()
//		...
//	}
//	lab, err := netlab.Open(netlab.Options{Executable: "raftmark", Hosts: 3, Plan: relay.Plan{All: link}})
//	defer lab.Close()
//	err = lab.Start(1, exec.Command("raftmark", "node", ...))
//
// # Obligations of the caller
//
//  1. Call Enter first: sockets opened earlier stay outside the lab.
//  2. Start processes with [Lab.Start]. Reach them at Lab.Addr, or on their host's loopback with [Lab.Dial].
//  3. Close the lab. A process that is still running keeps its namespace, but is disconnected.
//
// # Limits
//
// All hosts share the real host's CPUs, disks and clock. They use IPv4, and cannot reach anything outside the lab.
package netlab
