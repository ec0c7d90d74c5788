package bench

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/quantity"
)

func TestClosedLoopThroughTheClientPort(t *testing.T) {
	const manyCPUs = "many CPUs"
	for name, axes := range map[string]map[string][]string{
		"whole run": {"transport": {"tcp"}},
		"slices":    {"transport": {"tcp", "tls"}},
		manyCPUs:    {"client_tls": {"false", "true"}},
	} {
		t.Run(name, func(t *testing.T) {
			if name == manyCPUs {
				t.Setenv("GOMAXPROCS", "8") // the nodes then use neither GOMAXPROCS 1 nor hold_max
			} else {
				t.Parallel()
			}

			s := toyScenario(t)
			s.Faults = nil
			s.Capacity = &scenario.Capacity{Clients: []int{32, 8}}
			s.Load.KeyDist = "hashed"
			s.Warmup = scenario.Duration(100 * time.Millisecond)
			s.Interleave = "slices"
			s.Axes = axes
			outcome, err := Run(t.Context(), Options{
				Scenario:      s,
				Dir:           filepath.Join(t.TempDir(), "result"),
				Executable:    executable(t),
				CalibrateEach: 10 * ms,
			})
			if err != nil || outcome.Summary.Verdict == result.VerdictUnsafe {
				t.Fatalf("got the verdict %s and the error %v", outcome.Summary.Verdict, err)
			}

			for _, arm := range outcome.Summary.Arms {
				if safety := arm.Safety; safety.Acked == 0 || safety.Checkable != safety.Acked || safety.Linearizable != "ok" {
					t.Errorf("%s: got %+v, want all writes verified", arm.Name, safety)
				}
				if len(arm.Closed) != 2 || arm.Closed[0].Proposers != 32 || arm.Closed[1].Proposers != 8 || arm.Steady != nil {
					t.Fatalf("%s: got the levels %v, want 32 and 8 clients", arm.Name, arm.Closed)
				}

				for _, nodes := range arm.NodeSettings {
					if name == manyCPUs && (nodes.Runtime["GOMAXPROCS"] != "8" || nodes.Config["raft.hold_max"] == "4ms") {
						t.Errorf("%s: got the settings %v, want those of nodes with their own CPUs", arm.Name, nodes)
					}
					if got := nodes.Config["client_tls"]; (got == "true") != (arm.Name == "client_tls=true") {
						t.Errorf("%s: the nodes have client_tls %q", arm.Name, got)
					}
				}

				sliced := slices.ContainsFunc(outcome.Summary.FindingsOf(arm.Name), func(f result.Finding) bool {
					return f.Code == finding.InSlices || f.Code == finding.StallDiscarded
				})
				if sliced != (len(outcome.Summary.Arms) > 1) {
					t.Errorf("%s: measured in slices: %t, with the findings %q", arm.Name, sliced, arm.Validity)
				}

				for _, p := range arm.Closed {
					// By Little's law, the rate times the mean latency is at most the number of clients. The median is at most
					// twice the mean.
					inFlight := p.PerS * p.P50Us / 1e6
					if p.N == 0 || inFlight > 2*float64(p.Proposers) || p.CPUUsPerOp <= 0 || p.GeneratorCPUUsPerOp <= 0 {
						t.Errorf("%s: got %v, with %.1f operations in flight", arm.Name, p, inFlight)
					}
				}
			}
		})
	}
}

func TestClosedLoopChecksASampleOfItsKeys(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Faults = nil
	s.Nodes = 1
	s.Capacity = &scenario.Capacity{Clients: []int{32}, CheckOneIn: 4}
	s.Load.KeyDist = "sequential"
	s.Load.ReadShare = 0
	s.Warmup = scenario.Duration(50 * ms)
	s.Steady = scenario.Duration(500 * ms)

	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 10 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	safety := arm.Safety
	if safety.Acked < arm.Closed[0].N || safety.Linearizable != "ok" || safety.Lost != 0 {
		t.Errorf("got %+v, want no violation, and at least the %d measured writes", safety, arm.Closed[0].N)
	}
	if excess := 4*safety.Checkable - safety.Acked; safety.Checkable == 0 || max(excess, -excess) > 4*32 {
		t.Errorf("got %+v, want a quarter of the writes checked", safety)
	}
}

func TestClientsMaxAddsTheSameLevelsToAllArms(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Faults = nil
	s.Nodes = 1
	s.Capacity = &scenario.Capacity{Clients: []int{2}, ClientsMax: 32}
	s.Warmup = scenario.Duration(50 * ms)
	s.Steady = scenario.Duration(500 * ms)
	s.Budget = scenario.Duration(time.Second) // one round, with a checkpoint
	s.Axes = map[string][]string{"log": {"pebble", "segments"}}

	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 10 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, arm := range outcome.Summary.Arms {
		n := len(arm.Closed)
		if n < 2 || n != len(outcome.Summary.Arms[0].Closed) || arm.Closed[1].Proposers != 8 {
			t.Errorf("%s: got the levels %v, want 2, 8 and perhaps 32 clients in all arms", arm.Name, arm.Closed)
		}
		if listed := analysis.ListedLevels(&arm); len(listed) != 1 {
			t.Errorf("%s: got the listed levels %v, want only the first", arm.Name, listed)
		}
	}
}

func TestOpenLoopFollowsTheClosedOneAndMarksWhatItCannotCarry(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Faults = nil
	s.Nodes = 1
	s.SyncDelay = quantity.Fixed(20 * ms) // with 1,024 requests in flight, that allows at most 51,200 per second
	s.Load.Conns = "1"
	s.Load.KeyDist = "hashed"
	s.Load.ReadShare = 0
	s.Capacity = &scenario.Capacity{Clients: []int{8}}
	s.Open = &scenario.Open{Rates: []scenario.Rate{200, 80_000, 1_000_000}, Runs: 1}
	s.Warmup = scenario.Duration(50 * ms)
	s.Steady = scenario.Duration(500 * ms)
	s.Runs = 2
	s.Interleave = "slices"
	s.Axes = map[string][]string{"log": {"pebble", "segments"}}

	// If the host stalls a cluster at the first rate, the second one is rightly not offered.
	var arms []result.Arm
	poll.Longer(t, "a first rate that both clusters carry", 500*ms, func(d time.Duration) bool {
		s.Open.Duration = scenario.Duration(d)
		outcome, err := Run(t.Context(), Options{
			Scenario:      s,
			Dir:           filepath.Join(t.TempDir(), "result"),
			Executable:    executable(t),
			CalibrateEach: 10 * ms,
		})
		if err != nil || outcome.Summary.Verdict == result.VerdictUnsafe {
			t.Fatalf("got the verdict %s and the error %v", outcome.Summary.Verdict, err)
		}

		arms = outcome.Summary.Arms
		return !slices.ContainsFunc(arms, func(arm result.Arm) bool { return len(arm.Open) > 0 && arm.Open[0].Held == 0 })
	})

	for _, arm := range arms {
		if len(arm.ClosedRuns) != 2 || len(arm.OpenRuns) != 1 || len(arm.Open) != 3 {
			t.Fatalf("%s: got %v and %v, want two closed loops and one run of three rates", arm.Name, arm.Closed, arm.Open)
		}

		light, heavy, hopeless := arm.Open[0], arm.Open[1], arm.Open[2]
		if light.P50Us < 20_000 || heavy.Valid() || heavy.N == 0 || hopeless.Valid() || hopeless.N != 0 {
			t.Errorf("%s: got %+v, want the delay in the first rate, the second not carried, and the third not offered",
				arm.Name, arm.Open)
		}
		if safety := arm.Safety; safety.Checkable < int64(heavy.N)-heavy.NotOK || safety.Lost != 0 {
			t.Errorf("%s: got %+v, want the %d writes of the open loop checked too", arm.Name, safety, heavy.N)
		}
	}
}
