package bench

import (
	"bytes"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/stats"
)

// selection identifies the operations of one value of the summary.
type selection struct {
	arm, phase string
	run, step  int
}

// exports holds the sorted response times in microseconds from ops.csv.gz and from intervals.hlog.
type exports struct {
	*result.Result
	ops, intervals map[selection][]float64
}

// runWithAllOps runs a scenario, checks the wall-clock times of its exports, and returns their response times.
func runWithAllOps(t *testing.T, change func(*scenario.Scenario)) exports {
	t.Helper()
	s := toyScenario(t)
	s.Faults, s.AllOps, s.Load.Rate, s.Warmup = nil, true, 1000, scenario.Duration(130*ms)
	change(&s)
	dir := filepath.Join(t.TempDir(), "result")
	began := time.Now().UnixMicro()
	_, err := Run(t.Context(), Options{Scenario: s, Dir: dir, Executable: executable(t), CalibrateEach: 10 * ms})
	ended := time.Now().UnixMicro()
	r, openErr := result.Open(dir)
	if err != nil || openErr != nil {
		t.Fatal(err, openErr)
	}

	x := exports{r, map[selection][]float64{}, map[selection][]float64{}}
	due := map[selection][]int64{}
	for op, err := range r.Ops() {
		if err != nil || op.UnixUs < began || op.UnixUs > ended || (op.Outcome == "ok" && op.Node == 0) {
			t.Fatalf("got %+v and the error %v, want a node, and a time from %d to %d", op, err, began, ended)
		}
		key := selection{op.Arm, op.Phase, op.Run, op.Step}
		x.ops[key], due[key] = append(x.ops[key], float64(op.ResponseUs)), append(due[key], op.UnixUs)
	}

	for i, err := range r.Intervals() {
		if err != nil {
			t.Fatal(err)
		}
		key := selection{i.Arm, i.Phase, i.Run, i.Step}
		for ns, count := range i.Histogram.ForEachBucket {
			x.intervals[key] = append(x.intervals[key], slices.Repeat([]float64{float64(ns) / 1e3}, int(count))...)
		}

		first, _ := slices.BinarySearch(due[key], (i.From + i.UnixOffset - ms).Microseconds())
		end, _ := slices.BinarySearch(due[key], (i.To + i.UnixOffset + i.Gaps + ms).Microseconds())
		if n := int(i.Histogram.TotalCount()); n > end-first {
			t.Fatalf("%+v has %d operations, but ops.csv.gz has only %d in its wall-clock time", i, n, end-first)
		}
	}

	for key := range x.ops {
		slices.Sort(x.ops[key])
		slices.Sort(x.intervals[key])
	}
	return x
}

// check compares both exports with a sample size and its percentiles.
func (x exports) check(t *testing.T, key selection, n int, p50, p99 *float64) {
	t.Helper()
	for file, us := range map[string][]float64{result.OpsFile: x.ops[key], result.IntervalsFile: x.intervals[key]} {
		if len(us) != n {
			t.Errorf("%+v: got %d operations in %s, want %d", key, len(us), file, n)
			continue
		}
		for q, want := range map[float64]*float64{0.5: p50, 0.99: p99} {
			if want != nil && !withinHistogramPrecision(stats.Quantile(us, q), *want) {
				t.Errorf("%+v: got the quantile %v = %v us in %s, want %v", key, q, stats.Quantile(us, q), file, *want)
			}
		}
	}
}

func withinHistogramPrecision(gotUs, wantUs float64) bool {
	return math.Abs(gotUs-wantUs) <= 1.5+0.002*wantUs
}

// countByTag reads the interval log with HdrHistogram's reader, and counts the operations that have the arm's tags
// ARM/OUTCOME/OPERATION.
func (x exports) countByTag(t *testing.T, arm string) (n int) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(x.Dir, result.IntervalsFile))
	for reader := hdrhistogram.NewHistogramLogReader(bytes.NewReader(text)); err == nil; {
		var h *hdrhistogram.Histogram
		if h, err = reader.NextIntervalHistogram(); h == nil {
			break
		}
		if rest, ok := strings.CutPrefix(h.Tag(), arm+"/"); ok && strings.Count(rest, "/") == 1 {
			n += int(h.TotalCount())
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestExportsReproduceAnOpenLoop(t *testing.T) {
	t.Parallel()
	x := runWithAllOps(t, func(s *scenario.Scenario) {
		s.Runs, s.Interleave, s.Axes = 2, scenario.InterleaveSlices, map[string][]string{"transport": {"tcp", "tls"}}
	})

	table := analysis.Tabulate(x.Result)
	for i := range x.Summary.Arms {
		arm := x.Summary.Arms[i].Whole()
		n, products := 0, map[string]float64{metric.ResponseP50: 1, metric.ResponseP99: 1}
		var all []float64
		for _, run := range arm.SteadyRuns {
			key := selection{arm.Name, result.PhaseSteady, run.Run, 0}
			x.check(t, key, run.ResponseUs.N, run.ResponseUs.P50, run.ResponseUs.P99)
			all = append(all, x.ops[key]...)
			n += run.ResponseUs.N
			products[metric.ResponseP50] *= stats.Median(x.ops[key])
			products[metric.ResponseP99] *= stats.Quantile(x.ops[key], 0.99)
		}
		if got := x.countByTag(t, arm.Name); got != n || n == 0 {
			t.Errorf("%s: got %d operations by tag, want the %d of the steady phases", arm.Name, got, n)
		}

		slices.Sort(all)
		for _, v := range table.Arms[i].Values {
			product, ok := products[v.Metric]
			got := math.Sqrt(product)
			if v.Pooled && v.Metric == metric.ResponseP99 { // a busy host has left a run too few operations for its own
				got = stats.Quantile(all, 0.99)
			}
			if ok && !withinHistogramPrecision(got, v.Value) {
				t.Errorf("%s: got %v us from the operations, want the value of the table: %+v", arm.Name, got, v)
			}
			delete(products, v.Metric)
		}
		if len(products) > 0 {
			t.Errorf("%s: the table lacks the metrics %v", arm.Name, products)
		}
	}
}

func TestExportsReproduceTheStepsOfALoad(t *testing.T) {
	t.Parallel()
	x := runWithAllOps(t, func(s *scenario.Scenario) {
		s.Load.Schedule, s.Load.Steps = "step", scenario.Steps{{Rate: 500, For: 430 * ms}, {Rate: 1000, For: 570 * ms}}
	})

	arm := x.Summary.Arms[0]
	for _, step := range arm.SteadySteps {
		all := exports{ops: map[selection][]float64{}, intervals: map[selection][]float64{}}
		for key := range x.ops { // the first step begins just before the steady phase
			if key.step == step.Step {
				all.ops[selection{}] = append(all.ops[selection{}], x.ops[key]...)
				all.intervals[selection{}] = append(all.intervals[selection{}], x.intervals[key]...)
			}
		}
		slices.Sort(all.ops[selection{}])
		slices.Sort(all.intervals[selection{}])
		all.check(t, selection{}, step.ResponseUs.N, step.ResponseUs.P50, step.ResponseUs.P99)
	}
	if len(arm.SteadySteps) != 2 {
		t.Errorf("got the steps %+v, want 2", arm.SteadySteps)
	}
}

func TestExportsReproduceAClosedLoopAndItsRates(t *testing.T) {
	t.Parallel()
	x := runWithAllOps(t, func(s *scenario.Scenario) {
		s.Capacity, s.Steady = &scenario.Capacity{Clients: []int{2, 8}}, scenario.Duration(500*ms)
		s.Open = &scenario.Open{}
		s.Open.Rates, s.Open.Warmup, s.Open.Duration = []scenario.Rate{500}, s.Warmup, scenario.Duration(time.Second)
	})

	arm := x.Summary.Arms[0]
	for i, p := range arm.ClosedRuns[0] {
		x.check(t, selection{arm.Name, result.PhaseSteady, 1, i + 1}, int(p.N), &p.P50Us, p.P99Us)
	}
	rate := arm.OpenRuns[0][0]
	x.check(t, selection{arm.Name, "open", 1, 1}, rate.N, &rate.P50Us, &rate.P99Us)
}
