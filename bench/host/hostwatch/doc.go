// Package hostwatch records interference from the host during a measurement: pauses of the whole host, disk stalls,
// the CPU quota, and other processes on the CPUs that the benchmark may use. These measurements do not use the latency
// of the system under test.
//
//	raftmark host-watch ──one sample per 200 ms──► Meter ──Between──► Window ──► findings, Interference
//
// As in jHiccup, a thread sleeps for 1 ms at a time and records how late it wakes. It subtracts the time that it waited
// in the kernel's run queue, so busy CPUs do not count. What remains is time in which the kernel did not run at all, as
// when a hypervisor enforces a CPU quota. The thread has its own process, because in the load generator it would hold
// one of the Go runtime's Ps, and would be stopped by the garbage collector.
//
// With nodes on other hosts, each host has such a process, and one Meter follows them all. A disturbance on any host
// counts, and its finding names the host.
//
// The benchmark's own processes are its descendants. If the system under test has further ones, the caller must call
// [Meter.ClaimAll].
//
// Inside a container, it estimates the invisible processes from the CPU times of the host. On macOS it sees only the
// CPU usage of processes, which it reads with ps(1). [Meter.Unobserved] reports what is missing.
package hostwatch
