package site

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/versus"
	"github.com/raftmark/raftmark/tools/stored"
)

// variation changes one aspect of a result. variant is 1 or 2.
type variation func(r *result.Result, variant int)

func setting(key string, values ...any) variation {
	return func(r *result.Result, variant int) { r.Summary.Arms[0].Config[key] = values[variant-1] }
}

func servers(addresses ...string) variation {
	return func(r *result.Result, variant int) {
		r.Manifest.Service = []result.Server{{Address: addresses[variant-1]}}
	}
}

func faults(kinds ...string) variation {
	return func(r *result.Result, variant int) {
		r.Summary.Arms[0].Config["faults"] = []any{map[string]any{"kind": kinds[variant-1], "trials": float64(variant)}}
	}
}

func roundTrips(us ...float64) variation {
	return func(r *result.Result, variant int) {
		r.Manifest.Hosts = []result.Host{
			{Name: "vm", Node: 1, RoundTripsUs: []float64{0, us[variant-1]}},
			{Name: "local", RoundTripsUs: []float64{us[variant-1], 0}},
		}
	}
}

// What a difference between the two variants must cause.
const (
	refused   = "refused"
	ownLine   = "own line"
	connected = "connected"
)

type variationCase struct {
	want string
	vary variation
}

// variations has several cases for some aspects, of which a pair of results gets one.
func variations() map[string][]variationCase {
	storage := func(verdicts ...string) variation {
		return func(r *result.Result, v int) { r.Manifest.Storage = verdicts[v-1] }
	}
	routing := func(names ...string) variation {
		return func(r *result.Result, v int) { r.Manifest.Systems[0].Routing = names[v-1] }
	}
	one := func(want string, vary variation) []variationCase { return []variationCase{{want, vary}} }

	return map[string][]variationCase{
		"processor":   one(refused, func(r *result.Result, v int) { r.Manifest.Environment.CPUModel = fmt.Sprint(v) }),
		"timer slack": one(refused, func(r *result.Result, v int) { r.Manifest.Environment.TimerSlackUs = int64(v) }),
		"memory": one(refused, func(r *result.Result, v int) {
			r.Manifest.Environment.CPUQuota, r.Manifest.Environment.MemoryLimitBytes = 2, uint64(v)<<30
		}),
		"kernel": one(connected, func(r *result.Result, v int) { r.Manifest.Environment.Kernel = fmt.Sprint(v) }),
		"commit": one(connected, func(r *result.Result, v int) { r.Manifest.Commit = fmt.Sprint(v) }),
		"storage": {
			{refused, storage(result.StorageHonest, result.StorageUnstable)},
			{connected, storage(result.StorageHonest, result.StorageSuspicious)},
		},
		"network":    {{refused, roundTrips(1000, 30_000)}, {connected, roundTrips(30_000, 30_100)}},
		"servers":    {{refused, servers("a:1", "b:1")}, {connected, servers("a:1", "a:2")}},
		"routing":    {{refused, routing("leader", "all")}, {connected, routing("", "leader")}},
		"faults":     {{ownLine, faults("leader-kill", "leader-pause")}, {connected, faults("leader-kill", "leader-kill")}},
		"driver":     one(refused, func(r *result.Result, v int) { r.Manifest.Systems[0].Driver = fmt.Sprint(v) }),
		"FUSE":       one(refused, func(r *result.Result, v int) { r.Manifest.Systems[0].FUSE = v == 2 }),
		"promise":    one(refused, func(r *result.Result, v int) { r.Manifest.Systems[0].Promise = fmt.Sprint(v) }),
		"version":    one(connected, func(r *result.Result, v int) { r.Manifest.Systems[0].Version = fmt.Sprint(v) }),
		"variable":   one(ownLine, func(r *result.Result, v int) { r.Manifest.Systems[0].Vars["n"] = fmt.Sprint(v) }),
		"values":     one(ownLine, func(r *result.Result, v int) { r.Manifest.Values = v }),
		"nodes":      one(refused, setting("nodes", 3.0, 5.0)),
		"future key": one(refused, setting("future", "a", "b")),
		"heartbeat":  one(ownLine, setting("heartbeat", "10ms", "20ms")),
		"steady":     one(connected, setting("steady", "1s", "2s")),
		"seed":       one(connected, setting("seed", 1.0, 2.0)),
	}
}

func TestTrendsConnectExactlyWhatCompareAccepts(t *testing.T) {
	race.SkipSequential(t)
	original := stored.OverviewPart(t, stored.Sixth, "latency")
	copyOf := func() *result.Result {
		r := *original
		r.Summary.Arms = slices.Clone(r.Summary.Arms[:1])
		r.Summary.Arms[0].Config = maps.Clone(r.Summary.Arms[0].Config)
		r.Manifest.Systems = []result.System{{Arm: r.Summary.Arms[0].Name, Vars: map[string]string{}}}
		return &r
	}

	all := variations()
	names := slices.Sorted(maps.Keys(all))
	for seed := range 12 * len(names) {
		// Each aspect differs in turn. Some others differ too, or deviate from the stored result on both sides.
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		was, now := copyOf(), copyOf()
		differing := map[string][]string{}
		for i, name := range names {
			c := all[name][random.IntN(len(all[name]))]
			if i == seed%len(names) || random.IntN(25) == 0 {
				c.vary(was, 1)
				c.vary(now, 2)
				differing[c.want] = append(differing[c.want], name)
			} else if random.IntN(3) == 0 {
				c.vary(was, 2)
				c.vary(now, 2)
			}
		}

		_, err := versus.Compare(was, []*result.Result{now}, versus.Options{})
		_, gotRefused := errors.AsType[*versus.ConditionsError](err)
		if gotRefused != (differing[refused] != nil) || (err != nil && !gotRefused) {
			t.Errorf("seed %d with %v: compare returned %v", seed, differing, err)
		}
		gotConnected := trendsOf([]*entry{reloaded(t, now), reloaded(t, was)})[0].id != ""
		if gotConnected != (!gotRefused && differing[ownLine] == nil) {
			t.Errorf("seed %d with %v: got connected = %v, and compare returned %v", seed, differing, gotConnected, err)
		}
	}
}

func TestTrendDoesNotFollowANetworkThatDrifts(t *testing.T) {
	r := stored.OverviewPart(t, stored.Sixth, "latency")
	var entries []*entry
	for us := 30_000.0; us < 90_000; us *= 1.03 {
		roundTrips(us)(r, 1)
		entries = append(entries, entryOf(r))
	}
	if got := families(entries); len(got) < 2 || len(got[0].entries) < 2 {
		t.Errorf("got %d families, want several with several results", len(got))
	}
}
