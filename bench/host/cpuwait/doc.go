// Package cpuwait measures how long the threads of some processes wait for a CPU, and estimates how much of that can
// lie on the path of an operation. The nodes of a network lab share one host's CPUs, which real hosts would not.
//
//	/proc/PID/task/*/schedstat ──every 20 ms──► Meter ──► History ──Added──► the wait of one operation
//
// The meter looks for new processes and threads once per second, and loses the last interval of a thread that exits.
// It does not see the waits of kernel threads, or time that a hypervisor takes. If the kernel reports no waits, or the
// processes have more than 512 threads, all of an operation's time counts as a possible wait.
package cpuwait
