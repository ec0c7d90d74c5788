package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/server"
)

var exampleDeployment = filepath.Join(repoRoot, "docs", "deployments", "us.yaml")

func writeScenarioFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func needBBR(t *testing.T) {
	t.Helper()
	if lacksBBR() {
		t.Skip("the kernel lacks BBR")
	}
}

func TestDeploymentHasItsOwnParts(t *testing.T) {
	needBBR(t)
	race.SkipSequential(t)
	parts, index := overviewParts(t, exampleDeployment)
	for name, axes := range map[string]string{
		overview.Latency:    "map[stack:[tls/bbr quic quic/fec]]",
		overview.Regions:    "map[leader:[virginia ohio oregon]]",
		overview.Standard:   "map[]",
		overview.RegionLoss: "map[lost_region:[virginia ohio oregon]]",
	} {
		p := parts[name]
		if got := fmt.Sprint(p.Axes); got != axes {
			t.Errorf("%s: got the axes %s, want %s", name, got, axes)
		}
		got := fmt.Sprint(p.Leader, " ", p.Priorities, " ", p.Load.Rate, " ", p.Load.Sizes, " ", p.Link.Loss)
		if want := "virginia map[ohio:1 oregon:0 virginia:2] 300/s 256B:90,4KiB:9,64KiB:1 0.0005"; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}

	if len(parts) != 4 || index.Description != "Our metadata store" || index.SearchIsHeadline() {
		t.Errorf("got the parts %v and the index %+v", slices.Sorted(maps.Keys(parts)), index)
	}

	text, err := scenario.NodeFile(parts[overview.Standard].Scenario)
	var c server.Config
	if err == nil {
		err = textfile.Unmarshal([]byte(text), &c)
	}
	if err != nil || c.Congestion != "bbr" || c.ElectionMin < 128e6 || c.Peers[1].Priority != 2 || c.Insecure {
		t.Errorf("got the error %v for the node settings\n%s", err, text)
	}
}

func TestDeploymentFollowsTheUsersChoices(t *testing.T) {
	needBBR(t)
	race.SkipSequential(t)
	const ocean = "regions: {a: 1, b: 1, c: 1}\nround_trips: {a: {b: 10ms, c: 80ms}, b: {c: 90ms}}\nclients: a\n" +
		"election: {min: 1s, max: 2s}\n"
	for _, c := range []struct{ file, flags, part, want string }{
		{ocean, "", overview.Standard, "tls/bbr a map[a:1 b:1 c:0] 1s map[]"},
		{ocean + "leader: c", "", overview.Standard, "tls/bbr c map[a:1 b:0 c:1] 1s map[]"},
		{ocean + "priorities: {b: 7}", "", overview.Standard, "tls/bbr a map[b:7] 1s map[]"},
		{ocean + "transport: quic", "", overview.Standard, "quic/ a map[a:1 b:1 c:0] 1s map[]"},
		{ocean, "-L transport=quic", overview.Standard, "quic/ a map[a:1 b:1 c:0] 1s map[]"},
		{ocean + "axes: {log: [pebble, segments]}", "", overview.Latency,
			"tls/bbr a map[a:1 b:1 c:0] 1s map[log:[pebble segments]]"},
		{ocean + "axes: {log: [pebble, segments]}", "", overview.RegionLoss,
			"tls/bbr a map[a:1 b:1 c:0] 1s map[lost_region:[a b c]]"},
		{ocean, "-L disconnect_hints=off,on", overview.Standard,
			"tls/bbr a map[a:1 b:1 c:0] 1s map[disconnect_hints:[off on]]"},
		{ocean + "retransmit_min: 20ms", "", overview.Latency,
			"tls/bbr a map[a:1 b:1 c:0] 1s map[stack:[tls/bbr/rto=20ms quic quic/fec]]"},
		{ocean, "-L leader=a,c", overview.Regions, "tls/bbr a map[a:1 b:1 c:0] 1s map[leader:[a c]]"},
		{ocean, "--system etcd", overview.Regions, "tcp/ a map[] 150ms map[leader:[a b c]]"},
		{strings.Replace(ocean, "a: 1,", "a: 3,", 1), "", overview.RegionLoss,
			"tls/bbr a map[a:2 b:1 c:0] 1s map[lost_region:[b c]]"},
	} {
		parts, _ := overviewParts(t, append(strings.Fields(c.flags), writeScenarioFile(t, c.file))...)
		p := parts[c.part]
		got := fmt.Sprintf("%s/%s %s %v %v %v", p.Transport, p.Congestion, p.Leader, p.Priorities, p.Election.Min, p.Axes)
		if got != c.want {
			t.Errorf("%q %s, part %s: got %s, want %s", c.file, c.flags, c.part, got, c.want)
		}
	}
}

func TestDeploymentSaysWhatItLeavesOut(t *testing.T) {
	race.SkipSequential(t)
	const timeouts = "election: {min: 1s, max: 2s}\n"
	for file, want := range map[string][]string{
		"link: {delay: 15ms}\nload: {schedule: ramp, ramp_to: 5/s}": {
			overview.RegionLoss, overview.Regions, overview.Standard,
		},
		"link: {delay: 15ms, loss: 1%}":                                  {overview.RegionLoss, overview.Regions},
		"regions: {a: 2, b: 2}\nround_trips: {a: {b: 10ms}}\nclients: a": {overview.RegionLoss},
	} {
		_, index := overviewParts(t, writeScenarioFile(t, timeouts+file))
		if got := slices.Sorted(maps.Keys(index.Omitted)); !slices.Equal(got, want) {
			t.Errorf("%q: got the omitted parts %v, want %v", file, index.Omitted, want)
		}
	}
}

// The page advises what its later parts measure: the transport that carried the load, or else the user's own.
func TestDeploymentContinuesWithTheChosenTransport(t *testing.T) {
	needBBR(t)
	race.SkipSequential(t)
	file := writeScenarioFile(t, "election: {min: 1s, max: 2s}\n"+
		"regions: {a: 2, b: 1}\nround_trips: {a: {b: 9ms}}\nclients: a")
	for flags, want := range map[string]string{"": "quic/fec", "-L stack=tls/cubic": "tls/cubic"} {
		o := &overviewCommand{}
		cmd := &cobra.Command{}
		o.bind(cmd)
		if err := cmd.ParseFlags(strings.Fields(flags)); err != nil {
			t.Fatal(err)
		}
		parts, _, err := o.parts(cmd, []string{file})
		if err != nil {
			t.Fatal(err)
		}

		last := parts[len(parts)-1].Scenario
		o.plan.Adopt(&last, "stack=quic/fec")
		settings, arm := o.plan.Advised(last, "stack=quic/fec")
		if got := scenario.StackOf(settings); got != want || arm != "stack="+want {
			t.Errorf("%q: got the settings of %s and the arm %s, want %s", flags, got, arm, want)
		}
	}
}

func TestFileWithoutANetworkAppliesToTheUsualParts(t *testing.T) {
	parts, index := overviewParts(t, writeScenarioFile(t, "nodes: 5\nload: {payload: 1KiB, steps: '300/s:1s,900/s:1s'}"))
	for _, name := range overview.BuiltInParts() {
		p := parts[name]
		if p == nil {
			t.Fatalf("%s is left out: %s", name, index.Omitted[name])
		}

		stepped := name == overview.Latency || name == overview.Standard
		if p.Nodes != 5 || p.Load.Payload != 1024 || (len(p.Load.Steps) > 0) != stepped ||
			(p.Closed != nil && p.Closed.Payload != 1024) {
			t.Errorf("%s: got %d nodes and the load %+v", name, p.Nodes, p.Load)
		}
	}
}

// The expected latencies are the sums of the round trips. A busy host only adds to a latency, so the test takes the
// fastest write, and allows for this host's fsync.
func TestRegionsGiveTheLatenciesOfTheArithmetic(t *testing.T) {
	need.FullSuite(t)
	need.Lab(t)
	need.Cluster(t)
	race.SkipSequential(t)

	example, err := os.ReadFile(exampleDeployment)
	if err != nil {
		t.Fatal(err)
	}
	network, _, _ := strings.Cut(string(example), "link:")
	path := writeScenarioFile(t, walPrefillYAML+network+`
priorities: {virginia: 2, ohio: 1}
election: {min: 600ms, max: 900ms}
load: {steps: "100/s:700ms,300/s:300ms", key_dist: sequential, read_share: 0}
warmup: 500ms
steady: 2s
faults: [{kind: region-loss}]
lost_region: virginia
trial: {settle: 100ms, watch: 2s, recover: 1m, recovered_p99: 1s}
axes: {leader: [virginia, ohio, oregon]}
`)

	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "out")
	output, err := exec.Command(executable, "bench", path, "-o", dir, "-q").CombinedOutput()
	r, openErr := result.Open(dir)
	if openErr != nil || r.Summary.Verdict == result.VerdictUnsafe || len(r.Trials) != 3 {
		t.Fatalf("got %v and %v, want a safe result with three trials\n%s", err, openErr, output)
	}

	fsyncMs := sequence.Fsync(r.Summary.Calibration).Seconds() * 1000
	near := func(what string, q result.Quantiles, wantMs float64) {
		if q.Min == nil || *q.Min/1000 < 0.99*wantMs || *q.Min/1000 > wantMs+fsyncMs+max(2, 0.05*wantMs) {
			t.Errorf("%s: got the latencies %v, want %v ms\n%s", what, q, wantMs, output)
		}
	}
	for i, want := range []struct{ steadyMs, meanwhileMs float64 }{
		{1 + 12, 12 + 52}, {12 + 12, 12 + 52}, {64 + 52, 64 + 52},
	} {
		arm := &r.Summary.Arms[i]
		near(arm.Name, arm.Whole().Steady.ResponseUs, want.steadyMs)
		near(arm.Name+" without virginia", arm.Faults[0].Under.ResponseUs, want.meanwhileMs)
		if r.Trials[i].CaughtUpUs < 0 {
			t.Errorf("%s: the region did not catch up after its return", arm.Name)
		}
		if rates := analysis.StepRates(arm); !slices.Equal(rates, []float64{100, 300}) {
			t.Errorf("%s: got latencies at the rates %v, want 100 and 300", arm.Name, rates)
		}
	}
	if got := r.Summary.Arms[0].Topology.PlaceOf(r.Trials[0].NewLeader); got != "ohio" {
		t.Errorf("got the new leader in %q, want it in ohio, which has the higher priority", got)
	}
}
