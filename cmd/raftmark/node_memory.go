package main

import (
	"os"
	"runtime/debug"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/server"
)

const (
	// 1/headroomPart of a cgroup's memory limit is for the program's code, the kernel, and overruns of Go's soft limit.
	headroomPart = 10
	// The Go runtime gets at least 1/runtimePart of the limit. A cache that is too large for the limit is no problem until
	// it fills up, but the garbage collector would run continuously from the start.
	runtimePart = 4
)

// fitMemoryLimit sets the Go runtime's memory limit so that the node stays within the limit of its cgroup, unless the
// environment sets GOMEMLIMIT. root is the directory that contains proc and sys.
func fitMemoryLimit(c server.Config, root string) {
	limit := int64(hostinfo.ReadLimits(root).MemoryBytes())
	if limit == 0 || os.Getenv("GOMEMLIMIT") != "" {
		return
	}

	available := limit - limit/headroomPart
	if c = c.WithDefaults(); c.Machine == server.MachinePebble {
		available -= int64(c.StateCacheBytes) // this cache is mapped outside the Go heap
	}
	debug.SetMemoryLimit(max(available, limit/runtimePart))
}
