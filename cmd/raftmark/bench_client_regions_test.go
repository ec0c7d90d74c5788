package main

import (
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// threeClientRegions has its leader in east, whose nearest quorum is 10 ms away. The clients in the office are 150 ms
// from every node.
const threeClientRegions = `
regions: {east: 1, central: 1, west: 1, office: 0}
round_trips:
  east: {central: 10ms, west: 70ms, office: 150ms}
  central: {west: 60ms, office: 150ms}
  west: {office: 150ms}
clients: {west: 30%, east: 50%, office: 20%}
leader: east
priorities: {east: 1, central: 1}
election: {min: 1s, max: 1500ms}
warmup: 500ms
steady: 2s
`

// benchInRegions runs a scenario in the lab. It accepts an invalid result, which a busy host can cause.
func benchInRegions(t *testing.T, text string) *result.Result {
	t.Helper()
	need.FullSuite(t)
	need.Lab(t)
	need.Cluster(t)
	race.SkipSequential(t)

	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	dir := filepath.Join(t.TempDir(), "out")
	path := writeScenarioFile(t, walPrefillYAML+threeClientRegions+text)
	output, err := exec.Command(executable, "bench", path, "-o", dir, "-q").CombinedOutput()
	r, openErr := result.Open(dir)
	if openErr != nil || r.Summary.Arms[0].Safety.Linearizable != "ok" {
		t.Fatalf("got %v and %v, want a linearizable result\n%s", err, openErr, output)
	}
	return r
}

// checkFastestWrites compares each region's fastest write with the sum of its round trips, because a busy host only
// adds to a latency. The regions are further apart than the tolerance.
func checkFastestWrites(t *testing.T, r *result.Result, got []result.RegionLatencies, wantMs map[string]float64) {
	t.Helper()
	if len(got) != len(wantMs) {
		t.Fatalf("got the latencies %v, want those of %v", got, wantMs)
	}

	toleranceMs := 30 + 1000*sequence.Fsync(r.Summary.Calibration).Seconds()
	for _, region := range got {
		fastestUs, _ := region.ResponseUs.At(0)
		if want := wantMs[region.Name]; fastestUs/1000 < want || fastestUs/1000 > want+toleranceMs {
			t.Errorf("%s: got the latencies %v, want %v ms", region.Name, region.ResponseUs, want)
		}
	}
}

func TestEachRegionsOperationsCrossItsOwnLinks(t *testing.T) {
	r := benchInRegions(t, `
load: {rate: 100/s, key_dist: sequential, read_share: 0}
all_ops: true
faults: [{kind: region-loss}]
lost_region: east
trial: {settle: 100ms, watch: 2s, recover: 1m, recovered_p99: 1s}
`)
	arm := r.Summary.Arms[0].Whole()
	steadyMs := map[string]float64{"east": 1 + 10, "west": 70 + 10, "office": 150 + 10}
	checkFastestWrites(t, r, arm.Steady.Regions, steadyMs)

	// Despite its priority, central loses the election if west has the longer log.
	meanwhileMs := map[string]float64{"east": 10 + 60, "west": 60 + 60, "office": 150 + 60}
	if arm.Topology.PlaceOf(r.Trials[0].NewLeader) == "west" {
		meanwhileMs = map[string]float64{"east": 70 + 60, "west": 1 + 60, "office": 150 + 60}
	}
	checkFastestWrites(t, r, arm.Faults[0].Under.Regions, meanwhileMs)

	rows := map[string]float64{}
	var all float64
	for op, err := range r.Ops() {
		if err != nil {
			t.Fatal(err)
		}
		if op.Phase == result.PhaseSteady && float64(op.ResponseUs) < 1000*steadyMs[op.Region] {
			t.Errorf("got %+v, want at least %v ms", op, steadyMs[op.Region])
		}
		rows[op.Region]++
		all++
	}
	for region, want := range map[string]float64{"east": .5, "west": .3, "office": .2} {
		if got := rows[region] / all; math.Abs(got-want) > .02 {
			t.Errorf("%s: got %.3f of the operations, want %v", region, got, want)
		}
	}
}

func TestEachRegionHasItsShareOfAClosedLoop(t *testing.T) {
	r := benchInRegions(t, "load: {key_dist: sequential, read_share: 0}\ncapacity: {clients: [10]}\n")
	runs := r.Summary.Arms[0].ClosedRuns
	if len(runs) == 0 {
		t.Fatalf("got no closed loop: %s", strings.Join(r.Summary.Arms[0].Validity, "; "))
	}

	regions := runs[0][0].Regions
	checkFastestWrites(t, r, regions, map[string]float64{"east": 1 + 10, "west": 70 + 10, "office": 150 + 10})
	if east, office := regions[1].ResponseUs.N, regions[2].ResponseUs.N; 2*east <= 5*office {
		t.Errorf("got %d operations of five near clients and %d of two far ones, want more per near client", east, office)
	}
}
