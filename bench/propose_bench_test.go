package bench_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/baseline"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/server"
)

// BenchmarkClosedLoop runs the closed-loop workload of `raftmark bench closed-floor` as a Go benchmark, for use with
// benchstat and the profiler. It uses three in-process nodes, loopback TCP, and one sync per batch on each node. One
// operation is one committed command. The system "floor" is the baseline, a replicated log without Raft. The systems
// "pebble" and "segments" are Raft with that log storage. Compare their throughput with that of the baseline.
func BenchmarkClosedLoop(b *testing.B) {
	for _, system := range []string{"floor", "pebble", "segments"} {
		for _, size := range []int{128, 1024} {
			for _, proposers := range []int{1, 8, 64, 256, 1024} {
				b.Run(fmt.Sprintf("system=%s/size=%d/proposers=%d", system, size, proposers), func(b *testing.B) {
					runClosedLoop(b, startSystem(b, system), proposers, size)
				})
			}
		}
	}
}

func runClosedLoop(b *testing.B, replicatedLog proposer, proposers, size int) {
	b.Helper()
	proposeAll(b, replicatedLog, proposers, size, 20*proposers) // warm up connections, buffers and files
	b.ReportAllocs()
	initialCPUTime := processCPUTime(b)
	b.ResetTimer()
	proposeAll(b, replicatedLog, proposers, size, b.N)
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ops/s")
	b.ReportMetric(float64((processCPUTime(b)-initialCPUTime).Nanoseconds())/1000/float64(b.N), "cpu-µs/op")
}

// processCPUTime returns the user and system CPU time of the process, which includes all nodes and the proposers.
func processCPUTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

type proposer interface {
	Propose(ctx context.Context, data []byte) error
	Close() error
}

func startSystem(b *testing.B, system string) proposer {
	b.Helper()
	var replicatedLog proposer
	var err error
	if system == "floor" {
		replicatedLog, err = baseline.Start(baseline.Options{Dir: b.TempDir()})
	} else {
		replicatedLog, err = cluster.StartInproc(b.Context(), cluster.InprocOptions{
			Dir: b.TempDir(),
			Config: server.Config{
				Transport:  "tcp",
				LogStorage: system,
				Machine:    "null",
			},
		})
	}
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := replicatedLog.Close(); err != nil {
			b.Error(err)
		}
	})
	return replicatedLog
}

// proposeAll proposes n commands of size bytes from closed-loop proposers.
func proposeAll(b *testing.B, replicatedLog proposer, proposers, size, n int) {
	b.Helper()
	var proposalCount atomic.Int64
	var workers sync.WaitGroup
	for worker := range proposers {
		workers.Go(func() {
			key := binary.BigEndian.AppendUint64(nil, uint64(worker))
			value := make([]byte, size)
			for proposalCount.Add(1) <= int64(n) {
				// Use a new buffer each time, because the log retains it.
				if err := replicatedLog.Propose(b.Context(), kv.AppendSet(nil, key, value, 0)); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	workers.Wait()
}
