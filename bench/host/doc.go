// Package host groups the packages that describe, watch and emulate the hosts of a benchmark.
//
//	hostinfo, hostwatch, usage   what a host is, what disturbed it, and what a node used of it
//	netlab, partition            an emulated network of hosts, and its partitions
//	fusedisk                     a disk with faults for any server
//	child, program, datasync     child processes, the running executable, and the cheapest durable sync
package host
