// Package cpuset reads the CPUs on which this process may run, as set by taskset or by a container's cpuset.
package cpuset
