package series

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// jump returns a shape that changes by a factor at a fraction of the run.
func jump(at, factor float64) func(float64) float64 {
	return func(x float64) float64 {
		if x < at {
			return 1
		}
		return factor
	}
}

// noisyTrend returns the trend of a run of one second. The noise has a standard deviation of 17%, as p50 has in the
// published hour, and the given correlation between neighboring intervals. A share of them has a spike of
// 20 times the value.
func noisyTrend(seed uint64, intervals int, correlation, spikes float64, shape func(float64) float64) Trend {
	random := rand.New(rand.NewPCG(seed, 2))
	run := make([]Interval, intervals)
	noise := random.NormFloat64()
	for n := range run {
		x := float64(n) / float64(intervals)
		noise = correlation*noise + math.Sqrt(1-correlation*correlation)*random.NormFloat64()
		run[n].FromUs = int64(1e6 * x)
		run[n].Slowest.ToUs = int64(1e6 * shape(x) * math.Exp(.17*noise))
		if random.Float64() < spikes {
			run[n].Slowest.ToUs *= 20
		}
	}

	trend, _ := trendOf(run, 0, func(part []Interval) (mean float64) {
		for k := range part {
			mean += float64(part[k].Slowest.Us()) / float64(len(part))
		}
		return mean
	})
	return trend
}

func TestStepsAreFoundAndNotInvented(t *testing.T) {
	need.FullSuite(t)
	const seeds = 25
	race.SkipSequential(t)
	for _, c := range []struct {
		name       string
		shape      func(x float64) float64 // of the fraction of the run
		spikes     float64
		at, factor float64 // of the step; 0 for none
	}{
		{"constant", jump(0, 1), 0, 0, 0},
		{"spikes", jump(0, 1), .02, 0, 0},
		{"ramp by half", func(x float64) float64 { return 1 + x/2 }, 0, 0, 0},
		{"ramp to ten times", func(x float64) float64 { return 1 + 9*x }, 0, 0, 0},
		{"ramp down", func(x float64) float64 { return 1 - x/2 }, 0, 0, 0},
		{"episode", func(x float64) float64 { return jump(.5, 5)(x) / jump(.85, 5)(x) }, 0, 0, 0},
		{"triples", jump(.5, 3), 0, .5, 3},
		{"falls", jump(.3, .3), 0, .3, .3},
		{"early", jump(.1, 3), 0, .1, 3},
		{"late", jump(.9, 3), 0, .9, 3},
		{"after a slow start", func(x float64) float64 { return jump(.5, 5)(x) / jump(.06, 5)(x) }, 0, .5, 5},
		{"among spikes", jump(.5, 15), .02, .5, 15},
		{"partly recovers", func(x float64) float64 { return jump(.4, 15)(x) / jump(.85, 3)(x) }, 0, .4, 15},
	} {
		runs := 0
		wrong := 0
		for _, intervals := range []int{60, 720} { // five minutes and one hour
			for _, correlation := range []float64{0, .6, .9} {
				for range seeds {
					runs++
					s := noisyTrend(uint64(runs), intervals, correlation, c.spikes, c.shape).Step
					if (s == nil) != (c.at == 0) || (s != nil &&
						(math.Abs(float64(s.AtUs)/1e6-c.at) > .02 || math.Abs(s.After/s.Before/c.factor-1) > .34)) {
						wrong++
					}
				}
			}
		}
		t.Logf("%s: %d of %d wrong", c.name, wrong, runs)
		if wrong > runs/20 {
			t.Errorf("%s: want at most 5%% wrong", c.name)
		}
	}
}

func TestStepOfAStoredHour(t *testing.T) {
	need.Checkout(t, "../../..")
	r, err := result.Open("../../../reports/testdata/releases/20261231T164102Z-hour")
	if err != nil {
		t.Fatal(err)
	}

	arms, err := Read(r)
	if err != nil {
		t.Fatal(err)
	}

	trends := TrendsOf(arms[0], .5, .99)
	if s := trends.Latency[.5].Step; s == nil || s.AtUs < 360e6 || s.AtUs > 440e6 ||
		math.Abs(s.Before-1490) > 50 || math.Abs(s.After-1880) > 50 {
		t.Errorf("got the step %+v, want p50 to rise from 1.5 to 1.9 ms in the seventh minute", s)
	}

	for id, memory := range trends.Memory {
		if memory.Step != nil {
			t.Errorf("node %d only filled its caches, but has the step %+v", id, memory.Step)
		}
	}
}

// An interval has 400 operations, and p99.9 needs ten intervals.
func TestStepOfMemoryAndOfASparseQuantile(t *testing.T) {
	var lines [][]byte
	for n := range 300 {
		level := int64(100 * jump(150, 2)(float64(n)))
		lines = append(lines, lineOf(t, n, level, func(i *Interval) { i.Nodes = []Node{{1, 7, level, 0}} }))
	}
	all := TrendsOf(intervalsOf(t, lines...), .999)
	for name, trend := range map[string]Trend{"memory": all.Memory[1], "p99.9": all.Latency[.999]} {
		if s := trend.Step; s == nil || trend.Direction != 1 || s.AtUs < 138e6 || s.AtUs > 150e6 {
			t.Errorf("%s: got direction %d and the step %+v, want a rise at 150 s", name, trend.Direction, s)
		}
	}
}

func TestFillingCachesDoNotHideALaterStepOfMemory(t *testing.T) {
	const minuteUs = 60e6
	run := make([]Interval, 24*60)
	for n := range run {
		run[n].Span = Span{int64(n) * minuteUs, int64(n+1) * minuteUs}
		run[n].Nodes = []Node{{1, 7, int64(100 * jump(10, 8)(float64(n)) * jump(180, 2)(float64(n))), 0}}
	}
	if s := TrendsOf(run).Memory[1].Step; s == nil || math.Abs(float64(s.AtUs)/minuteUs-180) > 12 {
		t.Errorf("got the step %+v, want one after three hours", s)
	}
}
