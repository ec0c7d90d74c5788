package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
)

// The network lab runs the nodes in Linux network namespaces. The scenario simulates the failure of the leader's host,
// on a network with delay and packet loss.
func TestBenchInTheNetworkLab(t *testing.T) {
	need.FullSuite(t)
	need.Lab(t)
	need.Cluster(t)
	dir := t.TempDir()
	scenarioPath := filepath.Join(dir, "lab.yaml")
	resultDir := filepath.Join(dir, "out")
	if err := os.WriteFile(scenarioPath, []byte(walPrefillYAML+`name: lab
placement: netns
leader: 3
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

	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	output, err := exec.Command(executable, "bench", scenarioPath, "-o", resultDir, "-q").CombinedOutput()
	r, openErr := result.Open(resultDir)
	if openErr != nil {
		t.Fatalf("%v\n%v\n%s", openErr, err, output)
	}

	arm := r.Summary.Arms[0] // the checks below must also pass on a busy host
	if r.Summary.Verdict == result.VerdictUnsafe || len(arm.Faults) != 1 || arm.Faults[0].Trials != 1 {
		t.Errorf("got verdict %s and faults %+v, want no safety violation and one trial of one fault\n%s", r.Summary.Verdict,
			arm.Faults, output)
	}
	if len(arm.Network) != 1 {
		t.Fatalf("got %d network measurements, want 1 for the single run\n%s", len(arm.Network), output)
	}

	sharesCPUs := os.Getenv("GOMAXPROCS") == "" && runtime.GOMAXPROCS(0) <= 3
	if s := arm.NodeSettings; sharesCPUs && (len(s) == 0 || s[0].Runtime["GOMAXPROCS"] != "1") {
		t.Errorf("got the node settings %v, want GOMAXPROCS 1 for three nodes on at most three CPUs", s)
	}

	placed := slices.ContainsFunc(r.Events, func(e result.Event) bool {
		return e.Kind == result.EventLeader && e.Node == 3
	})
	if l := arm.Leaders; !placed || len(l) != 1 || l[0].QuorumRTTUs != 8000 {
		t.Errorf("got leaders %+v, want node 3 to have led, and a round trip of 8 ms to the quorum", l)
	}

	network := arm.Network[0]
	if network.ConfiguredRTTUs != 8000 || network.RTTUs.Min == nil || *network.RTTUs.Min < 8000 ||
		network.LostByChance == 0 || network.LostToCut == 0 {
		t.Errorf("got network measurements %+v, want an RTT of 8 ms, random packet loss, "+
			"and packets dropped during the host failure", network)
	}
	if p50 := arm.Steady.ResponseUs.P50; p50 == nil || *p50 < 8000 {
		t.Errorf("got a p50 of %v us, want at least the RTT of 8000 us", p50)
	}

	// The maximum can stay the same: after a retransmission, a histogram's bucket is wider than an idle host's waits.
	low := arm.Steady.WithoutCPUWait
	measured := arm.Whole().Steady.ResponseUs
	if low == nil || *low.ResponseUs.P50 < 8000 || *low.ResponseUs.P50 >= *measured.P50 ||
		*low.ResponseUs.Max > *measured.Max {
		t.Errorf("got %+v without the waits for a CPU, want latencies from the RTT to below the measured ones", low)
	}
}
