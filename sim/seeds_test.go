package sim

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/race"
)

var (
	longFlag    = flag.Bool("long", false, "run ten times as many simulations, and test every crash point")
	seedsFlag   = flag.Int("seeds", 50, "number of simulated runs")
	fromFlag    = flag.Uint64("from", 1, "seed of the first run")
	secondsFlag = flag.Float64("seconds", 60, "virtual seconds per run")
)

// A simulation allocates much memory but retains little. Less frequent garbage collection saves a sixth of the CPU
// time.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	m.Run()
}

// TestSeeds is the main simulation test. It runs one simulation per random seed, and none may report a violation. With
// 100 or more seeds, as in `make race`, the runs must also exercise every fault class.
func TestSeeds(t *testing.T) {
	o := CampaignOptions{
		From:  *fromFlag,
		Seeds: *seedsFlag,
		Run:   Options{Duration: time.Duration(*secondsFlag * float64(time.Second))},
	}
	if *longFlag {
		o.Seeds *= 10
	}
	if race.Enabled {
		o.Seeds = min(o.Seeds, 8)
	}
	if race.Enabled || testing.Short() {
		o.Seeds = min(o.Seeds, 30)
		o.Run.Duration = min(o.Run.Duration, 10*time.Second)
	}

	summary, err := Campaign(t.Context(), o, time.Now)
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range summary.Failures {
		reportFailure(t, f)
	}
	if err := summary.Coverage.Print(t.Output()); err != nil {
		t.Error(err)
	}

	t.Logf("took %v, which is %.0f times as fast as real time", summary.Took,
		summary.Coverage.Simulated.Seconds()/summary.Took.Seconds())
	if missing := summary.Coverage.Missing(); len(missing) > 0 && len(summary.Failures) == 0 && o.Seeds >= 100 {
		t.Errorf("never exercised: %s", strings.Join(missing, ", "))
	}
}

func reportFailure(t *testing.T, f Result) {
	t.Helper()
	shrunk, runs, err := Shrink(context.WithoutCancel(t.Context()), f)
	if err != nil {
		t.Error(err)
	}
	t.Errorf("seed %d: %v\nafter shrinking in %d runs: %v\n%s\n%s", f.Options.Seed, f.Violation, runs, shrunk.Violation,
		strings.Join(shrunk.Tail, "\n"), shrunk.Options.Command())
}

// A simulation is deterministic: it depends only on its options.
func TestSimulationIsDeterministic(t *testing.T) {
	race.SkipSequential(t)
	for seed := range race.Pick[uint64](20, 2) {
		o := Options{Seed: 100 + seed, Duration: 5 * time.Second}
		first, err := Run(o)
		if err != nil {
			t.Fatal(err)
		}
		if seed%2 == 0 { // tracing must not affect the run
			o.Trace = func(string) {}
		}
		second, err := Run(o)
		if err != nil {
			t.Fatal(err)
		}
		if first.Hash != second.Hash || first.Coverage.Events != second.Coverage.Events {
			t.Errorf("seed %d: got hashes %#x and %#x, want them equal", o.Seed, first.Hash, second.Hash)
		}
	}
}

// TestRegressions replays runs that once failed.
func TestRegressions(t *testing.T) {
	race.SkipSequential(t)
	files, err := filepath.Glob("testdata/regressions/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("got regression files %v and error %v, want at least one file", files, err)
	}

	for _, name := range files {
		t.Run(filepath.Base(name), func(t *testing.T) {
			file, err := os.Open(name)
			if err != nil {
				t.Fatal(err)
			}
			o, err := ReadOptions(file)
			if err != nil {
				t.Fatal(err)
			}
			if err := file.Close(); err != nil {
				t.Fatal(err)
			}
			r, err := Run(o)
			if err != nil {
				t.Fatal(err)
			}
			if r.Violation != nil {
				t.Errorf("%v\n%s", r.Violation, o.Command())
			}
		})
	}
}

// TestCrashAtEveryPoint runs a scripted history of 200 operations, and injects a crash before, during and after each
// durable write. Each crash point is tested once on a single server and once on all servers.
func TestCrashAtEveryPoint(t *testing.T) {
	faultFree, writeCount := RunCrashPoint(7, CrashPoint{}, nil)
	if faultFree.Violation != nil {
		t.Fatal(faultFree.Violation)
	}
	if c := faultFree.Coverage; c.Outcomes[ok] < 100 || c.Compactions == 0 || c.SnapshotsInstalled == 0 {
		t.Fatalf("the history has %d operations, %d compactions and %d installed snapshots; want at least 100, 1 and 1",
			c.Outcomes[ok], c.Compactions, c.SnapshotsInstalled)
	}

	stride := 7
	switch {
	case *longFlag:
		stride = 1
	case race.Enabled || testing.Short():
		stride = 149
	}

	var crashPoints []CrashPoint
	for n := 1; n <= writeCount; n += stride {
		for _, mode := range []CrashMode{CrashBefore, CrashTorn, CrashAfter} {
			crashPoints = append(crashPoints, CrashPoint{n, mode, false}, CrashPoint{n, mode, true})
		}
	}

	var workers sync.WaitGroup
	var mu sync.Mutex
	for range 2 {
		workers.Go(func() {
			for {
				mu.Lock()
				if len(crashPoints) == 0 || t.Failed() {
					mu.Unlock()
					return
				}
				point := crashPoints[0]
				crashPoints = crashPoints[1:]
				mu.Unlock()
				if r, _ := RunCrashPoint(7, point, nil); r.Violation != nil || r.Coverage.CrashPoints != 1 {
					t.Errorf("crash point %v: got %d crashes and violation %v, want 1 crash and no violation", point,
						r.Coverage.CrashPoints, r.Violation)
				}
			}
		})
	}

	workers.Wait()
	t.Logf("the history has %d durable writes", writeCount)
}
