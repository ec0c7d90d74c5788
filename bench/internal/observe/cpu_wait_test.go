package observe

import (
	"math"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// burstyOps returns a second with writes of 20 ms and reads of 2 ms. The writes of its first 600 ms take 5 ms longer,
// and one in 20 is retransmitted.
func burstyOps() Ops {
	var entries []loadgen.Entry
	for i := range 2000 {
		at := time.Duration(i) * time.Millisecond / 2
		e := loadgen.Entry{Intended: at, Sent: at, Done: at + 20*time.Millisecond, Kind: loadgen.Set, Outcome: loadgen.OK}
		switch {
		case i%10 == 1:
			e.Kind = loadgen.Get
			e.Done = at + 2*time.Millisecond
		case i%20 == 0:
			e.Done += 200 * time.Millisecond
		case at < 600*time.Millisecond:
			e.Done += 5 * time.Millisecond
		}
		entries = append(entries, e)
	}
	return OpsOf(entries)
}

func TestLatenciesWithoutCPUWait(t *testing.T) {
	for name, c := range map[string]struct {
		added        time.Duration
		p50Ms, p99Ms float64
	}{
		"no wait":                          {0, 25, 220},
		"a part of the delay":              {2 * time.Millisecond, 23, 218},
		"more than the typical write lost": {30 * time.Millisecond, 20, 190},
		"unknown":                          {time.Hour, 20, 20},
	} {
		ops := burstyOps()
		p := SteadyPhase{Ops: ops, To: time.Second}.Record(1, nil)
		shortened := ops.Shortened(func(_, _ time.Duration) time.Duration { return c.added })
		p.BoundCPUWait(ops, shortened, nil, 0, time.Second)

		near := func(us, ms float64) bool { return math.Abs(us/1000/ms-1) < 0.01 }
		pooled := Pool(p, p).Sums().WithoutCPUWait
		run := p.Run.WithoutCPUWait
		if q := run.WriteResponseUs; !near(*q.P50, c.p50Ms) || !near(*q.P99, c.p99Ms) || !near(run.SlowestOf100Us, c.p99Ms) {
			t.Errorf("%s: got a p50 of %v µs and a p99 of %v µs in %+v", name, *q.P50, *q.P99, run)
		}
		if !near(*pooled.WriteResponseUs.P50, c.p50Ms) || !near(pooled.SlowestOf100Us, c.p99Ms) {
			t.Errorf("%s: got the pooled bounds %+v, want those of the run", name, pooled)
		}
		if us := *run.ReadResponseUs.P50; !near(us, 2) {
			t.Errorf("%s: got reads of %v µs, want the fastest one", name, us)
		}
	}
}

func TestPeriodsWithoutBoundsPoolToNone(t *testing.T) {
	ops := burstyOps()
	plain, _ := PeriodOf(ops, 0, time.Second)
	bounded := plain
	plain.BoundCPUWait(ops, nil, nil, 0, time.Second)
	bounded.BoundCPUWait(ops, ops, nil, 0, time.Second)
	if got := Pool(bounded, plain).Sums().WithoutCPUWait; got != nil {
		t.Errorf("got %+v, want no bounds", got)
	}
}

func TestEachRegionHasItsOwnLatenciesWithoutCPUWait(t *testing.T) {
	fastest := []time.Duration{10 * time.Millisecond, 80 * time.Millisecond}
	var entries []loadgen.Entry
	for i := range 1000 {
		at := time.Duration(i) * time.Millisecond
		e := loadgen.Entry{Intended: at, Sent: at, Done: at + fastest[0], Kind: loadgen.Set, Outcome: loadgen.OK}
		if i%2 == 1 {
			e.Origin = 1
			e.Done = at + fastest[1]
		}
		if i >= 2 {
			e.Done += 5 * time.Millisecond
		}
		entries = append(entries, e)
	}

	ops := OpsOf(entries)
	regions := ClientRegions{{Name: "near", Share: .5}, {Name: "far", Share: .5}}
	p := SteadyPhase{Ops: ops, To: time.Second, Regions: regions}.Record(1, nil)
	shortened := ops.Shortened(func(_, _ time.Duration) time.Duration { return time.Hour })
	p.BoundCPUWait(ops, shortened, regions, 0, time.Second)

	arm := result.Arm{Steady: Pool(p).Sums(), SteadyRuns: []result.SteadyRun{*p.Run}}
	for i, region := range regions {
		own := arm.From(region.Name)
		for _, bounds := range []*result.RunLatencies{own.Steady.WithoutCPUWait, own.SteadyRuns[0].WithoutCPUWait} {
			want := float64(fastest[i].Microseconds())
			if got := *bounds.ResponseUs.P50; math.Abs(got/want-1) > 0.01 {
				t.Errorf("%s: got a p50 of %v µs, want the region's fastest write, %v µs", region.Name, got, want)
			}
		}
	}
}
