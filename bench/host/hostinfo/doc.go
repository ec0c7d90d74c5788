// Package hostinfo describes the host of an experiment, and detects interference during it.
//
//	before := hostinfo.Read("/")
//	... the experiment ...
//	changes := hostinfo.Read("/").Since(before)
//
// CPU steal, swapping, thermal throttling and cgroup limits degrade performance without any visible cause, so this
// package reads the kernel's counters. A value that the system does not report is zero or empty.
package hostinfo
