package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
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

func TestErrorNamesTheFlagOrThePropertyThatTheUserWrote(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"big":  "workload=core\nrecordcount=5000000\n",
		"wide": "fieldlength=200000\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	const bench, load = "bench quick --dry-run ", "load --targets 127.0.0.1:0 "
	for args, want := range map[string]string{
		bench + "--workload big":                   "big:2: recordcount: load.keys is 5000000",
		bench + "--workload big --keys 4000000":    "--keys: load.keys is 4000000",
		bench + "--workload big -L keys=3000000":   "raftmark: load.keys is 3000000",
		bench + "--workload wide":                  "wide:1: fieldlength × fieldcount: load.payload is",
		bench + "--workload ycsb-f --system redis": "ycsb-f: mix.cas: load.cas_share is 0.5",
		bench + "--timeout 1ms":                    "--timeout: load.timeout is",
		load + "--workload ycsb-a --workload big":  "big:2: recordcount = 5000000 with a preload",
		load + "--workload big --keys 4000000":     "--keys = 4000000 with a preload",
		load + "--payload 64B..16B":                "--payload: Min = 64",
	} {
		code, _, stderr := runInProcess(t.Context(), strings.Fields(args)...)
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

func TestDryRunSaysThatItsEstimateOmitsThePreload(t *testing.T) {
	for args, want := range map[string]bool{
		"quick":                                false,
		"quick --workload ycsb-c":              true,
		"quick -L load.workload=ycsb-a,ycsb-b": true,
	} {
		code, stdout, stderr := runInProcess(t.Context(), strings.Fields("bench --dry-run "+args)...)
		if code != 0 || strings.Contains(stdout, "plus the preload") != want {
			t.Errorf("%s: got exit code %d and %q, want 0 and a mention of the preload: %v", args, code, stdout+stderr, want)
		}
	}
}
