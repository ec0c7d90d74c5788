package main

import "golang.org/x/sys/unix"

// adoptOrphans makes this process a subreaper. PID 1 inherits orphans anyway, but this process is not PID 1 if the
// containers of a pod share a PID namespace.
func adoptOrphans() error { return unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }
