package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/testkit/need"
)

// TestBenchInTheNetworkLab has a leader's machine vanish on a network with delay and loss.
func TestBenchInTheNetworkLab(t *testing.T) {
	need.Lab(t)
	dir := t.TempDir()
	file, out := filepath.Join(dir, "lab.yaml"), filepath.Join(dir, "out")
	if err := os.WriteFile(file, []byte(primeKey+`name: lab
placement: netns
link: {delay: 4ms, loss: 0.02}
load: {rate: 100/s, payload: 64B, key_dist: sequential, timeout: 5s}
election: {min: 600ms, max: 1200ms}
warmup: 200ms
steady: 2s
faults: [{kind: host-loss}]
trial: {settle: 100ms, watch: 100ms, recover: 1m, recovered_p99: 1s}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	said, err := exec.Command(self, "bench", file, "-o", out, "-q").CombinedOutput()
	r, openErr := result.Open(out)
	if openErr != nil {
		t.Fatalf("%v\n%v\n%s", openErr, err, said)
	}
	arm := r.Summary.Arms[0] // a busy machine is no fault here: only what holds on any is asked for
	if r.Summary.Verdict == result.VerdictUnsafe || len(arm.Faults) != 1 || arm.Faults[0].Trials != 1 {
		t.Errorf("verdict %s, faults %+v\n%s", r.Summary.Verdict, arm.Faults, said)
	}
	if len(arm.Network) != 1 {
		t.Fatalf("%d networks, want one a run\n%s", len(arm.Network), said)
	}
	n := arm.Network[0]
	if n.ConfiguredRTTUs != 8000 || n.RTTUs.Min == nil || *n.RTTUs.Min < 8000 || n.LostByChance == 0 || n.LostToCut == 0 {
		t.Errorf("got %+v, want a round trip of 8 ms, and losses by chance and to the cut", n)
	}
	if p50 := arm.Steady.ResponseUs.P50; p50 == nil || *p50 < 8000 {
		t.Errorf("half of the commits took %v us or less, and a round trip takes 8000", p50)
	}
}
