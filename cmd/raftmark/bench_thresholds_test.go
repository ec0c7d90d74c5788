package main

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

func scenarioWith(t *testing.T, text string) string {
	t.Helper()
	return filepath.Join(writeFiles(t, map[string]string{"gated.yaml": text}), "gated.yaml")
}

// refusingServer refuses every tenth write. It returns its address, and its own counts.
func refusingServer(t *testing.T) (address string, writes, refused *atomic.Int64) {
	t.Helper()
	writes = new(atomic.Int64)
	refused = new(atomic.Int64)
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) != "SET" || writes.Add(1)%10 != 0 {
			return nil
		}
		refused.Add(1)
		return []byte("-ERR planned failure\r\n")
	})
	return server.Addr(), writes, refused
}

func TestThresholdFlagAddsToTheFile(t *testing.T) {
	file := scenarioWith(t, "thresholds:\n  - errors<1%\n  - response.p99<5ms\n")
	wantRun(t, 0, "threshold: errors<1% threshold: response.p99<5ms threshold: response.p99<9ms",
		"bench", file, "--dry-run", "--threshold", "errors<0.01", "--threshold", "response.p99<9ms")
}

func TestClosedLoadRefusesAThresholdOnResponseTime(t *testing.T) {
	wantRun(t, 2, "measures only errors, throughput, service,",
		"load", "--targets", startRESPServer(t).Addr(), "--closed", "--threshold", "response.p99<5ms")
}

func TestMistakeInAThresholdNamesItsLine(t *testing.T) {
	for _, mistake := range []string{"erors<1%", "errors<1", "response.p99", "outage[power-loss]<1s"} {
		file := scenarioWith(t, "thresholds:\n  - errors<1%\n  - "+mistake+"\n")
		wantRun(t, 2, "gated.yaml:3: ", "bench", file, "--dry-run")
		wantRun(t, 2, "gated.yaml:3: ", "bench", "overview", file, "--dry-run")
	}
}

func TestThresholdThatNeedsAccessToTheNodesIsRefused(t *testing.T) {
	for _, text := range []string{"commit.p50<1s", "peak_memory<1GiB", "disk_use<1GiB"} {
		file := scenarioWith(t, "thresholds: ["+text+"]\n")
		wantRun(t, 0, "threshold: "+text, "bench", file, "--dry-run")
		wantRun(t, 2, "it is not measured: it needs", "bench", file, "--dry-run", "--targets", startRESPServer(t).Addr())
	}
}

func TestInvalidResultNamesItsThresholds(t *testing.T) {
	var out strings.Builder
	invalid := bench.Outcome{Dir: t.TempDir(), Summary: result.Summary{Verdict: result.VerdictInvalid}}
	invalid.Summary.Gate = gate.Of([]result.Check{{Threshold: "response.p99<5ms", Outcome: result.GateInconclusive}})
	err := judge(&out, invalid, []string{"response.p99<5ms"}, nil)
	if exit.Of(err) != exit.Invalid || !containsWrapped(out.String(), "response.p99<5ms") {
		t.Errorf("got %q and %v, want the threshold, and the exit code of an invalid result", out.String(), err)
	}
}

func TestOverviewAssignsTheThresholdsOfItsFiles(t *testing.T) {
	all := scenarioWith(t, "thresholds: [outage<1s]\n")
	own := scenarioWith(t, "name: latency\nthresholds: [response.p50<7ms]\n")
	parts, _ := overviewParts(t, all, own)
	for name, p := range parts {
		if (name == overview.Latency) != slices.Equal(p.Thresholds, []string{"response.p50<7ms"}) ||
			slices.Contains(p.Thresholds, "outage<1s") {
			t.Errorf("%s has the thresholds %v before the assignment", name, p.Thresholds)
		}
	}
	wantRun(t, 0, "transport=quic threshold: outage<1s", "bench", "overview", all, own, "--dry-run")
}

func TestOverviewLimitsErrorsInEachPartThatCanDecide(t *testing.T) {
	threshold, err := bench.ParseThreshold("errors<0.1%")
	if err != nil {
		t.Fatal(err)
	}
	parts, _ := overviewParts(t)
	if err := assignThresholds(slices.Collect(maps.Values(parts)), []bench.Threshold{threshold}, false); err != nil {
		t.Fatal(err)
	}

	want := []string{overview.Latency, overview.Sustained, overview.Capacity} // standard has too few operations
	for name, p := range parts {
		if (len(p.Thresholds) == 1) != slices.Contains(want, name) {
			t.Errorf("%s has the thresholds %v, want one only in %v", name, p.Thresholds, want)
		}
	}
}

func TestDeploymentHasTheTrialsForAThresholdOnALostRegion(t *testing.T) {
	file := scenarioWith(t, "regions: {a: 1, b: 1, c: 1}\nround_trips: {a: {b: 10ms, c: 10ms}, b: {c: 10ms}}\n"+
		"clients: a\n")
	threshold, err := bench.ParseThreshold("outage[region-loss]<1s")
	if err != nil {
		t.Fatal(err)
	}

	for want, args := range map[int][]string{6: {file}, 2: {file, "--trials", "2"}} {
		parts, _ := overviewParts(t, args...)
		err := assignThresholds(slices.Collect(maps.Values(parts)), []bench.Threshold{threshold}, false)
		if got := parts[overview.RegionLoss].Faults[0].Trials; err != nil || got != want {
			t.Errorf("%q: got %d trials and the error %v, want %d", args, got, err, want)
		}
	}
}

func TestLoadCountsTheErrorsThatTheServerCounts(t *testing.T) {
	for _, c := range []struct {
		limit string
		code  int
		word  string
	}{{"50%", 0, "passed"}, {"5%", 3, "failed"}} {
		address, writes, refused := refusingServer(t)
		code, stdout, stderr := runInProcess(t.Context(), "load", "--targets", address, "-q", "-c", "2", "-d", "500ms",
			"-w", "0", "--read-share", "0", "--threshold", "errors<"+c.limit)
		counts := fmt.Sprintf("(%d of %d operations without faults)", refused.Load(), writes.Load())
		if code != c.code || !containsWrapped(stdout, counts) || !containsWrapped(stdout, c.word+" with") {
			t.Errorf("got exit code %d, want %d with %s and %s\n%s%s", code, c.code, c.word, counts, stdout, stderr)
		}
	}
	wantRun(t, 2, "measures only errors", "load", "--targets", "127.0.0.1:1", "--threshold", "outage<1s")
}

func TestStoredScenarioGatesAgain(t *testing.T) {
	address, _, _ := refusingServer(t)
	file := scenarioWith(t, "warmup: 100ms\nsteady: 500ms\nload: {read_share: 0}\ncapacity: {clients: [2]}\n"+
		"thresholds: [errors<50%]\n")
	first := filepath.Join(t.TempDir(), "first")
	run := func(file, dir string, more ...string) (int, string) {
		args := []string{"bench", file, "-q", "-o", dir, "--targets", address, "--leader-of", "echo " + address}
		code, stdout, stderr := runInProcess(t.Context(), append(args, more...)...)
		return code, stdout + stderr
	}
	if code, out := run(file, first, "--threshold", "throughput<1/s"); (code != 3 && code != 4) ||
		!containsWrapped(out, "errors<50%: proposers=2,payload=128B: passed") {
		t.Fatalf("got exit code %d, want a valid result that misses only the flag's threshold\n%s", code, out)
	}

	code, out := run(filepath.Join(first, result.ScenarioFile), filepath.Join(t.TempDir(), "again"))
	if code == 0 || !containsWrapped(out, "threshold: system=service: errors<50%") ||
		!containsWrapped(out, "throughput<1/s") {
		t.Errorf("got exit code %d, want both thresholds to apply again\n%s", code, out)
	}
}
