package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// raftmark probe injects network and fsync delays to count the round trips and fsyncs per request, and then simulates a
// power loss. A busy host distorts the counts, but can only increase latencies, so the test checks that each latency is
// at least the injected delay.
func TestProbeDelaysWritesAndDetectsLoss(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	fuseErr := fuseUnavailableError(t)
	if fuseErr != nil {
		need.Lab(t) // without FUSE, network delays can still be tested in network namespaces
	}

	for _, durability := range []string{"hardened", "none"} {
		t.Run(durability, func(t *testing.T) {
			if durability == "none" {
				race.SkipSequential(t) // TestPowerLossLosesWritesOnlyWithoutFsync covers nodes without fsync
			}
			t.Parallel()
			switch p, output := runProbe(t, durability); {
			case fuseErr != nil:
				t.Skipf("the power loss was not tested: %v", fuseErr)
			case p.PowerLoss == nil || p.PowerLoss.Checked == 0 || (p.PowerLoss.Lost > 0) != (durability == "none"):
				t.Errorf("got power-loss result %+v, want lost writes only with durability=none\n%s", p.PowerLoss, output)
			}
		})
	}
}

// runProbe runs raftmark probe against raftmark's nodes, and checks the latencies under each delay.
func runProbe(t *testing.T, durability string) (p *proberecord.Probe, output string) {
	t.Helper()
	builtinFile, err := systemfile.Load("raftmark")
	if err != nil {
		t.Fatal(err)
	}

	// Make the leader wait for its own fsync, so that a delay on any node's disk increases the write latency.
	text := strings.Replace(string(builtinFile.Text()), " node ", " node --set raft.await_leader_sync=true ", 1)
	text = strings.Replace(text, `durable: durability != "none"`, "durable: true", 1)
	dir := writeFiles(t, map[string]string{"waits.yaml": text})
	need.Cluster(t)
	code, out, stderr := runWithLeakCheck(t, dir, "probe", "--system", "waits.yaml", "--set", "durability="+durability,
		"--set", "election_timeout=2500", "-d", "1ms", "-o", "out")
	want := exit.OK
	if p, err = proberecord.Open(filepath.Join(dir, "out")); err == nil && p.PowerLoss != nil && p.PowerLoss.Lost > 0 {
		want = exit.Unsafe
	}
	if code != want || err != nil {
		t.Fatalf("got exit code %d (read error %v), want exit code %d\n%s%s", code, err, want, out, stderr)
	}

	for _, c := range p.Write().Counts {
		for _, round := range c.RoundsUs {
			delayApplies := durability == "hardened" || c.Of == proberecord.RoundTrips
			if delayApplies && (round[1] < p.DelaysUs[0] || round[2] < p.DelaysUs[1]) {
				t.Errorf("%s: got latencies of %v µs, want at least the injected delays of %v µs", c.Of, round[1:], p.DelaysUs)
			}
		}
	}
	return p, out + stderr
}

func TestProbeAndWhatIfRefuseBadInput(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := writeFiles(t, map[string]string{"probe.json": `{"schema": "raftmark.probe/9"}`})
	for args, want := range map[string]string{
		"probe -d 0s":                            "--duration: 0s",
		"probe -o .":                             "is not empty",
		"probe --set durability=some":            "want one of hardened",
		"explain . --what-if fsync=2":            `fsync: "2", want a duration`,
		"explain . --probe .":                    "only with --what-if",
		"explain . --what-if rtt=1ms --probe .":  `want "raftmark.probe/1"`,
		"explain . --what-if rtt=1ms --trace to": "excludes",
	} {
		if code, _, stderr := runWithLeakCheck(t, dir, strings.Fields(args)...); code != exit.UsageError ||
			!strings.Contains(stderr, want) {
			t.Errorf("%s: got exit code %d and error %s, want a usage error that contains %s", args, code, stderr, want)
		}
	}
}
