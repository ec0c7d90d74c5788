package layout

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// Each listed measurement condition summarizes all arms. Settings that the report does not recognize are shown too.
func TestConditionsAreDerivedFromConfiguration(t *testing.T) {
	r := &result.Result{}
	r.Manifest.Environment.CPUs = 2
	r.Summary.Arms = []result.Arm{
		{
			Name:       "nodes=3",
			Durability: "fsync",
			Config: map[string]any{
				"nodes":      3.0,
				"machine":    nil,
				"sync_delay": "40ms",
				"heartbeat":  "50ms",
				"tick":       "1ms",
				"seed":       7.0,
			},
		},
		{
			Name:       "nodes=7",
			Durability: "none",
			Config: map[string]any{
				"nodes":      7.0,
				"machine":    nil,
				"sync_delay": "40ms",
				"heartbeat":  "50ms",
				"tick":       "1ms",
				"future":     true,
				"link":       map[string]any{"delay": "5ms", "loss": .01, "jitter": "1ms"},
			},
		},
	}

	want := []page.Fact{
		{Name: "Cluster", Value: "3 or 7 nodes, null state machine"},
		{Name: "Placement", Value: "separate processes on one 2-core host"},
		{Name: "Durability", Value: promises["fsync"] + "; or " + promises["none"]},
		{
			Name: "Injected",
			Value: "a 40 ms disk sync delay, in some arms: a 10 ms round trip, link jitter 1ms, " +
				"1% packet loss",
		},
		{Name: "Non-default", Value: "future true (some arms), tick 1ms"},
		{Name: "Safety", Value: "not checked"},
	}
	if got := Conditions(model.New(r), Chapter{}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// When an existing service is benchmarked, the settings in the system file (which describes how to run the service) are
// not applied to the servers.
func TestSystemFileSettingsAreMarkedUnappliedForExistingService(t *testing.T) {
	r := &result.Result{}
	r.Manifest.Service = []result.Server{{Node: 1}}
	r.Manifest.Systems = []result.System{{Name: "etcd", Vars: map[string]string{"election_timeout": "1000"}}}
	r.Summary.Arms = []result.Arm{{Name: "system=service"}}
	got := Conditions(model.New(r), Chapter{})
	for _, want := range []page.Fact{
		{Name: "Durability", Value: "unknown"},
		{Name: "Variables", Value: "election_timeout 1000 (not applied to the running servers)"},
	} {
		if !slices.Contains(got, want) {
			t.Errorf("got conditions %q, want them to include %q", got, want)
		}
	}
}
