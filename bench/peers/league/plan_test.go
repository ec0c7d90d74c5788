package league

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// Each cell of the whole league can be measured: in a network lab where the fault is about hosts.
func TestCellsAreScenarios(t *testing.T) {
	plan := Of(Products(), Faults(), 20, 5)
	for _, c := range plan {
		s, err := c.Scenario()
		if err != nil || s.Name != "league-"+c.Name() || s.Faults[0].Trials != c.Trials {
			t.Errorf("%s: got %+v, %v", c.Name(), s, err)
		}
	}
	anywhere, lab := plan.Parted()
	if len(anywhere)+len(lab) != len(plan) {
		t.Errorf("got %d and %d cells, want %d", len(anywhere), len(lab), len(plan))
	}
	for _, c := range plan {
		inLab := slices.ContainsFunc(lab, func(l Cell) bool { return l.Name() == c.Name() })
		if want := c.Fault == faultkind.HostLoss || c.Fault == faultkind.LeaderIsolate; inLab != want {
			t.Errorf("%s: got it for a lab: %t, want %t", c.Name(), inLab, want)
		}
	}
}

func TestSettingsByServer(t *testing.T) {
	got := map[string][]string{}
	for _, c := range Of(Products(), []string{faultkind.LeaderKill, faultkind.PowerLoss}, 1, 1) {
		got[c.Settings()] = append(got[c.Settings()], c.Product.Name)
		if c.Shipped && (c.Product.Hardened != "" || c.Product.Documentation == "") {
			t.Errorf("%s: hardened with %q, documented at %q", c.Name(), c.Product.Hardened, c.Product.Documentation)
		}
	}
	for settings, want := range map[string][]string{
		"short":   {"raftmark", "etcd", "rabbitmq", "redis", "rediscluster", "zookeeper"},
		"shipped": {"nats", "patroni", "redis", "rediscluster"},
	} {
		if !slices.Equal(got[settings], want) {
			t.Errorf("%s: got %v, want %v", settings, got[settings], want)
		}
	}
}

// The periods are those of the method in docs/peers/league/README.md: by default, and with a timeout of 1 s.
func TestRenewalPeriods(t *testing.T) {
	want := map[string][2]time.Duration{
		"raftmark": {50, 100}, "etcd": {100, 100}, "nats": {1000, 0}, "patroni": {10_000, 1000}, "rabbitmq": {5000, 1000},
		"redis": {1000, 1000}, "rediscluster": {7500, 500}, "zookeeper": {1000, 250},
	}
	for _, p := range Products() {
		got := [2]time.Duration{p.Renewal / time.Millisecond}
		if p.Tuned != "" {
			got[1] = p.RenewalAt(Election) / time.Millisecond
		}
		if got != want[p.Name] {
			t.Errorf("%s: got %d ms, want %d ms", p.Name, got, want[p.Name])
		}
	}
}

func TestDefaultsFirst(t *testing.T) {
	plan := Of(Products(), []string{faultkind.LeaderKill}, 3, 5).DefaultsFirst()
	for i, c := range plan {
		if first := i < len(Products()); c.Tuned == first {
			t.Errorf("%s is number %d", c.Name(), i+1)
		}
	}
}
