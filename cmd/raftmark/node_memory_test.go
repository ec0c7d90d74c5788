package main

import (
	"math"
	"os"
	"runtime/debug"
	"testing"
	"testing/fstest"

	"github.com/raftmark/raftmark/server"
)

func TestNodeFitsItsMemoryLimitToItsCgroup(t *testing.T) {
	const mib, unchanged = 1 << 20, math.MaxInt64
	for _, c := range []struct {
		name, cgroupLimit, environment string
		config                         server.Config
		want                           int64
	}{
		{"default cache", "1048576000", "", server.Config{}, (900 - 128) * mib},
		{"larger cache", "1048576000", "", server.Config{StateCacheBytes: 512 * mib}, (900 - 512) * mib},
		{"cache beyond the limit", "1048576000", "", server.Config{StateCacheBytes: 2048 * mib}, 250 * mib},
		{"no cache", "1048576000", "", server.Config{Machine: server.MachineMem}, 900 * mib},
		{"no limit", "max", "", server.Config{}, unchanged},
		{"GOMEMLIMIT is set", "1048576000", "off", server.Config{}, unchanged},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			err := os.CopyFS(root, fstest.MapFS{
				"proc/self/mountinfo":      {Data: []byte("30 23 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n")},
				"proc/self/cgroup":         {Data: []byte("0::/\n")},
				"sys/fs/cgroup/memory.max": {Data: []byte(c.cgroupLimit + "\n")},
			})
			if err != nil {
				t.Fatal(err)
			}

			t.Setenv("GOMEMLIMIT", c.environment)
			before := debug.SetMemoryLimit(unchanged)
			fitMemoryLimit(c.config, root)
			if got := debug.SetMemoryLimit(before); got != c.want {
				t.Errorf("got a memory limit of %d bytes, want %d", got, c.want)
			}
		})
	}
}
