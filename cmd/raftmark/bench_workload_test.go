package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/testkit/need"
)

func TestBenchRefusesAWorkloadThatItCannotRun(t *testing.T) {
	for args, want := range map[string]string{
		"capacity --mix get=0.5,cas=0.5":                   "use --key-dist uniform",
		"capacity --payload 64B..2MiB":                     "load.sizes",
		"capacity --keys 5 -L load.workload=ycsb-a,ycsb-b": "overwrites it",
		"batching-pipelining --workload ycsb-a":            "no key-value operations",
		"capacity --system etcd --mix incr=1":              "load.incr_share",
	} {
		code, _, stderr := runInProcess(t.Context(), strings.Fields("bench --dry-run "+args)...)
		if code != int(exit.UsageError) || !strings.Contains(stderr, want) {
			t.Errorf("%s: got exit code %d and %q, want a usage error with %q", args, code, stderr, want)
		}
	}
}

func TestBenchCountsHitsWithAPreloadAndMissesWithout(t *testing.T) {
	need.FullSuite(t)
	server := startRESPServer(t)
	dir := filepath.Join(t.TempDir(), "result")
	_, stdout, stderr := runInProcess(t.Context(), "bench", "capacity", "--targets", server.Addr(),
		"--leader-of", "echo "+server.Addr(), "--workload", "ycsb-c", "--keys", "50", "-L", "load.preload=on,off",
		"-c", "4", "-d", "1s", "-w", "0s", "-q", "-o", dir)
	r, err := result.Open(dir)
	if err != nil {
		t.Fatalf("%v\n%s%s", err, stdout, stderr)
	}

	with := r.Summary.Arms[0]
	without := r.Summary.Arms[1]
	if with.Reads != (result.ReadCounts{Hits: with.Closed[0].N}) || with.Safety.Acked != 50 {
		t.Errorf("got %+v after %d writes, want %d hits after 50", with.Reads, with.Safety.Acked, with.Closed[0].N)
	}
	if without.Reads != (result.ReadCounts{Misses: without.Closed[0].N}) {
		t.Errorf("got %+v, want %d misses", without.Reads, without.Closed[0].N)
	}
}
