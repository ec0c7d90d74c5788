package changepoint

import (
	"flag"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

var (
	sites   = flag.Int("sites", 60, "number of simulated sites")
	runs    = flag.Int("runs", 7, "runs per night, whose noise is that of the runs in the stored results")
	trials  = flag.Int("trials", 14, "trials per night, likewise")
	drift   = flag.Float64("drift", 0, "standard deviation of a factor that all runs of a night share, such as 0.03")
	repeats = flag.String("repeats", "", "absolute `glob` of repeats of one benchmark, which replace the stored noise")
)

const (
	nights = 100
	arms   = 2
)

var simulated = []string{
	metric.ResponseP50, metric.CommitP50, metric.Throughput, metric.Outage, metric.ResponseP99, metric.CommitP99,
}

// noise has the deviations of the logarithms of real measurements from their means. A night averages several of them.
type noise struct {
	deviations []float64
	perNight   int
}

func (n *noise) add(values []float64) {
	mean := 0.0
	for _, v := range values {
		mean += math.Log(v) / float64(len(values))
	}
	unbiased := math.Sqrt(float64(len(values)) / float64(len(values)-1)) // the mean has absorbed a part of the noise
	for _, v := range values {
		n.deviations = append(n.deviations, (math.Log(v)-mean)*unbiased)
	}
}

// series returns the logarithms of a line without a change.
func (n *noise) series(random *rand.Rand) []float64 {
	logs := make([]float64, nights)
	for at := range logs {
		logs[at] = *drift * random.NormFloat64()
		for range n.perNight {
			logs[at] += n.deviations[random.IntN(len(n.deviations))] / float64(n.perNight)
		}
	}
	return logs
}

func (n *noise) sigma() float64 {
	squares := 0.0
	for _, d := range n.deviations {
		squares += d * d
	}
	return math.Sqrt(squares/float64(len(n.deviations)*n.perNight) + *drift**drift)
}

// isSimulated omits the values without a trend: the throughput of an open loop, and the latencies at further rates.
func isSimulated(v result.Value) bool {
	switch v.Metric {
	case metric.Throughput:
		return strings.Contains(v.At, "proposers")
	case metric.Outage:
		return true
	default:
		return v.At == "" && slices.Contains(simulated, v.Metric)
	}
}

// eachValue visits the exact values of the simulated metrics in the results that match a glob.
func eachValue(t *testing.T, glob string, visit func(arm string, v result.Value)) {
	t.Helper()
	dirs, _ := filepath.Glob(glob)
	for _, dir := range dirs {
		r, err := result.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, arm := range analysis.Tabulate(r).Arms {
			for _, v := range arm.Values {
				if arm.Status == result.StatusOK && v.Bound == result.Exact && isSimulated(v) {
					visit(arm.Name, v)
				}
			}
		}
	}
}

// realNoise returns the noise of each metric. It pools all arms and hosts, which makes the tails heavier.
func realNoise(t *testing.T) map[string]*noise {
	t.Helper()
	all := map[string]*noise{}
	add := func(name string, perNight int, values []float64) {
		if len(values) < 3 {
			return
		}
		if all[name] == nil {
			all[name] = &noise{perNight: perNight}
		}
		all[name].add(values)
	}

	if *repeats != "" {
		lines := map[[3]string][]float64{}
		eachValue(t, *repeats, func(arm string, v result.Value) {
			key := [3]string{v.Metric, v.At, arm}
			lines[key] = append(lines[key], v.Value)
		})
		byName := func(a, b [3]string) int { return slices.Compare(a[:], b[:]) }
		for _, key := range slices.SortedFunc(maps.Keys(lines), byName) {
			add(key[0], 1, lines[key])
		}
		return all
	}

	need.Checkout(t, "../../..")
	for _, part := range []string{"latency", "standard", "capacity"} {
		eachValue(t, "../../testdata/releases/*-"+part, func(_ string, v result.Value) {
			if v.Metric == metric.Outage {
				add(v.Metric, *trials, v.PerRun)
			} else {
				add(v.Metric, *runs, v.PerRun)
			}
		})
	}
	return all
}

// markOf returns how many values at a new level it takes until a change in the direction of shift is marked near the
// first of them, and where that mark is.
func markOf(logs []float64, first int, shift float64, lines int) (delay, position int) {
	const delayMax = 20
	isStep := func(c Change) bool { return c.First >= first-lastingMin && (c.After > c.Before) == (shift > 0) }

	var values []float64
	for at, x := range logs[:first+delayMax] {
		values = append(values, math.Exp(x))
		if at < first+lastingMin-1 {
			continue
		}
		changes := Find(values, lines)
		if i := slices.IndexFunc(changes, isStep); i >= 0 {
			return at - first + 1, changes[i].First
		}
	}
	return math.MaxInt, -1
}

// The flags of this test give the rates in docs/how-to/nightly.md, or those for other noise.
func TestRatesWithRealNoise(t *testing.T) {
	race.SkipSequential(t)
	all := realNoise(t)
	if len(all) == 0 {
		t.Fatal("no metric has three exact values")
	}
	lines := arms * len(all)
	random := rand.New(rand.NewPCG(1, 2))
	share := func(n int) float64 { return 100 * float64(n) / float64(*sites) }

	marked := map[int]bool{}
	for _, name := range simulated {
		n := all[name]
		if n == nil {
			continue
		}

		falsely, exactly := 0, 0
		within := map[int]int{3: 0, 4: 0, 7: 0, 14: 0}
		for site := range *sites {
			// An alarm counts even if later values withdraw its mark.
			if len(alarms(n.series(random), lines))+len(alarms(n.series(random), lines)) > 0 {
				marked[site] = true
				falsely++
			}

			logs, first := n.series(random), 15+random.IntN(65)
			worse := math.Log(1.2)
			if metric.Named(name).HigherIsBetter {
				worse = math.Log(0.8)
			}
			for at := first; at < nights; at++ {
				logs[at] += worse
			}
			delay, position := markOf(logs, first, worse, lines)
			if position == first {
				exactly++
			}
			for limit := range within {
				if delay <= limit {
					within[limit]++
				}
			}
		}

		t.Logf("%-12s noise %4.1f%% (%3d samples): marked by result 3: %5.1f%%, 4: %5.1f%%, 7: %5.1f%%, 14: %5.1f%%; "+
			"on the right one: %.1f%%; sites with a false mark: %.1f%%", name, 100*n.sigma(), len(n.deviations),
			share(within[3]), share(within[4]), share(within[7]), share(within[14]), share(exactly), share(falsely))
		if quiet := n.sigma() < 0.035; quiet && share(within[3]) < 85 {
			t.Errorf("%s: a step was marked by its third result in %.0f%% of the lines, want 85%%", name, share(within[3]))
		}
	}

	t.Logf("sites of %d lines with a false mark on any of %d nights: %.1f%%", lines, nights, share(len(marked)))
	if share(len(marked)) > 100*falseShare {
		t.Errorf("%d of %d sites without a step had a mark, want at most one in 20", len(marked), *sites)
	}
}
