package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/internal/race"
)

func TestComparedSystemsGetEqualConditions(t *testing.T) {
	race.SkipSequential(t)
	const both = "--system etcd,raftmark "
	// The election timeouts with and without faults, and the connections and the length of the closed loop.
	for _, c := range []struct{ args, want string }{
		{both, "1000|1000|per-client|18s"},
		{"-L system=raftmark,etcd", "1000|1000|per-client|18s"},
		{both + "--set election_timeout=300 --conns auto -d 3s", "300|300|auto|3s"},
		{both + "-L election_timeout=300 --payload 16KiB", "300|300|per-client|2s"},
		{both + "--budget 2m40s", "1000|1000|per-client|6s"},
		{"--system redis,raftmark", "||per-client|18s"},
		{"--system nats,etcd", "|||2s"},
		{"--system raftmark -d 1s", "|||1s"},
	} {
		parts, _ := overviewParts(t, strings.Fields(c.args)...)
		closed := parts[overview.Capacity]
		got := fmt.Sprintf("%s|%s|%s|%v", parts[overview.Standard].Vars["election_timeout"],
			closed.Vars["election_timeout"], closed.Load.Conns, closed.Steady)
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.args, got, c.want)
		}
	}
}

// Next to idle clusters, slices suit only the ratios of clusters whose idle work is alike.
func TestOverviewUsesSlicesIfItCanPauseClustersOrComparesSettings(t *testing.T) {
	race.SkipSequential(t)
	for args, want := range map[string]string{
		"":                       "slices",
		"--pprof":                "rounds",
		"-L rtt=10ms":            "rounds",
		"-L node.reads=lease":    "rounds",
		"--system etcd":          "rounds",
		"--interleave slices":    "slices",
		"--budget 4m":            "slices",
		"-L log=pebble,segments": "slices",
		"--system etcd,raftmark": "rounds",
		"--system etcd,raftmark --interleave slices": "slices",
	} {
		parts, _ := overviewParts(t, strings.Fields(args)...)
		// Only raftmark's own nodes share their election timeouts. Pairs of other trials would lose degrees of freedom.
		own := !strings.Contains(args, "--system")
		if got := parts[overview.Standard].Interleave; (own && got != want) || (!own && got == "rounds") {
			t.Errorf("%q: got interleave %q for the trials, want %q only for raftmark's own nodes", args, got, want)
		}
		for _, name := range []string{overview.Latency, overview.Capacity} {
			if got := parts[name].Interleave; got != want {
				t.Errorf("%q: part %s: got interleave %q, want %q", args, name, got, want)
			}
		}
	}
}

func TestComparedSystemsUseSlicesOnlyOnRequest(t *testing.T) {
	race.SkipSequential(t)
	dir := writeFiles(t, map[string]string{"own.yaml": "name: own\ninterleave: slices\n", "plain.yaml": "name: own\n"})
	for _, c := range []struct {
		name   string
		budget time.Duration
		want   string
	}{
		{"latency", 0, "rounds"},
		{"standard", 0, ""},
		{"standard", time.Minute, "rounds"},
		{filepath.Join(dir, "plain.yaml"), time.Minute, "rounds"},
		{filepath.Join(dir, "own.yaml"), 0, "slices"},
	} {
		s, err := bench.LoadScenario(c.name)
		if err != nil {
			t.Fatal(err)
		}
		f := benchFlags{system: systemFlags{names: []string{"etcd", "raftmark"}}, budget: c.budget}
		if err := f.onSystems(c.name, &s); err != nil || s.Interleave != c.want {
			t.Errorf("%s with budget %v: got interleave %q and error %v, want %q",
				c.name, c.budget, s.Interleave, err, c.want)
		}
	}
}
