package metric_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/versus"
)

// setField stores v in the field f of a result record. If the field is a distribution, v becomes the value of every
// quantile.
func setField(f metric.Field, record any, v float64) {
	switch p := f.Pointer(record).(type) {
	case *float64:
		*p = v
	case **float64:
		*p = &v
	case *result.Quantiles:
		*p = result.Quantiles{N: 1000, Min: &v, P50: &v, P90: &v, P95: &v, P99: &v, P999: &v, Max: &v}
	}
}

func TestEveryMetricFieldExistsInItsResultRecord(t *testing.T) {
	records := map[metric.Source]any{
		metric.Steady:   &result.Steady{},
		metric.Closed:   &result.ClosedPoint{},
		metric.Knee:     &result.SaturationRun{},
		metric.Fault:    &result.Trial{},
		metric.Open:     &result.OpenPoint{},
		metric.Share:    &result.SaturationRow{},
		metric.Exchange: &result.ExchangeRow{},
		metric.Step:     &result.Step{},
	}

	for source := range metric.Sources {
		for _, f := range source.Fields() {
			setField(f, records[source], 7)
			if v, ok := f.Value(records[source]); !ok || v != 7 || f.Name == "" || f.Benchfmt == "" {
				t.Errorf("%T: read back %v (ok=%v) from field %+v, want 7 and a field with both Name and Benchfmt",
					records[source], v, ok, f)
			}
			if _, ok := f.Pointer(&result.FaultSummary{}).(*result.Quantiles); source == metric.Fault && !ok {
				t.Errorf("FaultSummary has no field %s of type Quantiles", f.Path)
			}
		}
	}
}

// The values of a synthetic result, in the unit of each metric.
const typicalValue, lowThreshold, highThreshold = 400.0, 100.0, 1600.0

// syntheticResult returns a result with two arms (configurations) and every metric that a CI gate can check. The
// metrics in worseFamily (such as all quantiles of one latency) are twice as bad in the second arm as in the first.
func syntheticResult(worseFamily string) *result.Result {
	r := &result.Result{Summary: result.Summary{Verdict: result.VerdictOK}}
	for _, name := range []string{"x=base", "x=new"} {
		fillRecord := func(source metric.Source, record any, run int) {
			for _, f := range source.Fields() {
				v := typicalValue + float64(run)
				if name == "x=new" && f.Family() == worseFamily {
					v *= map[bool]float64{false: 2, true: 0.5}[f.HigherIsBetter]
				}
				setField(f, record, v)
			}
		}

		arm := result.Arm{
			Name:       name,
			Steady:     &result.Steady{StallUs: 50_000},
			Saturation: &result.Saturation{},
			// Memory ranks only arms that stored more than they used.
			Config: map[string]any{"load": map[string]any{"payload": "1KiB", "key_dist": "hashed"}},
			Safety: result.Safety{Acked: 1000},
			Faults: []result.FaultSummary{{Kind: faultkind.LeaderKill, Trials: 6}},
		}

		fillRecord(metric.Steady, arm.Steady, 0)
		fillRecord(metric.Fault, &arm.Faults[0], 0)
		for run := range 6 {
			steady := result.SteadyRun{Run: run + 1}
			point := result.ClosedPoint{Proposers: 8, N: 1000}
			knee := result.SaturationRun{Bound: result.BoundSystem}
			trial := result.Trial{Arm: name, Kind: faultkind.LeaderKill}
			for source, record := range map[metric.Source]any{
				metric.Steady: &steady,
				metric.Closed: &point,
				metric.Knee:   &knee,
				metric.Fault:  &trial,
			} {
				fillRecord(source, record, run)
			}
			arm.SteadyRuns, arm.Saturation.Runs = append(arm.SteadyRuns, steady), append(arm.Saturation.Runs, knee)
			arm.ClosedRuns, r.Trials = append(arm.ClosedRuns, []result.ClosedPoint{point}), append(r.Trials, trial)
		}

		arm.Closed = result.ClosedMedians(arm.ClosedRuns)
		r.Summary.Arms = append(r.Summary.Arms, arm)
	}
	return r
}

func readFile(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestEveryMetricIsDocumentedComparedAndExported(t *testing.T) {
	gateDocs := ""
	abDocs := readFile(t, "..", "..", "..", "docs", "how-to", "gate-ci.md")
	abDocs, gateDocs, _ = strings.Cut(abDocs, "### Metric names")
	for _, m := range metric.All() {
		t.Run(m.Name, func(t *testing.T) {
			quotedName := "`" + m.Name + "`"
			isPrimary := m.Gated() && !m.Secondary // secondary metrics are documented by "raftmark list metrics" instead
			if (m.AB != nil && !strings.Contains(abDocs, quotedName)) || (isPrimary && !strings.Contains(gateDocs, quotedName)) {
				t.Error("docs/how-to/gate-ci.md does not list the metric")
			}
			if !m.Gated() {
				if _, err := gate.ParseThreshold(m.Name + "<1"); err == nil || !strings.Contains(err.Error(), "raftmark ab") {
					t.Errorf("ParseThreshold: got %v, want an error that refers to \"raftmark ab\"", err)
				}
				return
			}
			if m.Counted() { // it has no field; package gate tests it
				return
			}
			checkThreshold(t, m)
			checkCompare(t, m)
			checkEffects(t, m)
			checkExports(t, m)
		})
	}
}

// checkThreshold checks that absolute thresholds on the metric pass and fail as expected.
func checkThreshold(t *testing.T, m metric.Metric) {
	t.Helper()
	unit := map[metric.Unit]string{metric.PerSecond: "/s", metric.Micros: "us", metric.Millis: "ms"}[m.Unit]
	for text, want := range map[string]result.GateOutcome{
		fmt.Sprint(m.Name, "<", highThreshold, unit): result.GatePassed,
		fmt.Sprint(m.Name, "<", lowThreshold, unit):  result.GateFailed,
		fmt.Sprint(m.Name, ">", highThreshold, unit): result.GateFailed,
		fmt.Sprint(m.Name, ">", lowThreshold, unit):  result.GatePassed,
	} {
		threshold, err := gate.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := gate.Check(analysis.Tabulate(syntheticResult("")), []gate.Threshold{threshold}); got.Outcome != want {
			t.Errorf("got %v, want %s", got.Checks, want)
		}
		empty := &result.Result{Summary: result.Summary{Arms: []result.Arm{{}}}}
		if threshold.MeasuredIn(analysis.Tabulate(empty)) {
			t.Errorf("threshold %s counts as measured in an arm without measurements", text)
		}
	}
}

// gateOutcome compares the two arms of r, and returns the outcome of a 10% regression limit on the named metric.
func gateOutcome(t *testing.T, r *result.Result, name string) result.GateOutcome {
	t.Helper()
	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Check([]gate.Limit{{Metric: name, Most: 0.1}}, nil); err != nil {
		t.Fatal(err)
	}
	return c.Gate.Outcome
}

func checkCompare(t *testing.T, m metric.Metric) {
	t.Helper()
	unchangedResult := syntheticResult("")
	worse := syntheticResult(m.Family())
	if gateOutcome(t, unchangedResult, m.Name) != result.GatePassed || gateOutcome(t, worse, m.Name) != result.GateFailed {
		t.Error("compare: a limit on the metric does not distinguish a regression from no change")
	}
	secondaryFamily := metric.Named(m.Family()).Secondary // the whole family is worse
	if got := gateOutcome(t, worse, ""); (got == result.GatePassed) != secondaryFamily {
		t.Errorf("compare: got gate outcome %s for a limit without a metric name, "+
			"want a failure for a primary metric and a pass for a secondary metric",
			got)
	}
}

// checkEffects checks that the analysis ranks the baseline arm best if the metric is worse in the other arm.
func checkEffects(t *testing.T, m metric.Metric) {
	t.Helper()
	_, best := analysis.Effects(syntheticResult(m.Family()))
	if !slices.ContainsFunc(best, func(b result.Best) bool { return b.Metric == m.Name && b.Arm == "x=base" }) ||
		m.Label == "" {
		t.Errorf("effects: got label %q and best arms %+v, want a non-empty label and x=base as the best arm", m.Label, best)
	}
}

// checkExports checks that every exported file changes if the metric's value changes.
func checkExports(t *testing.T, m metric.Metric) {
	t.Helper()
	ciFile := map[bool]string{false: result.SmallerIsBetterFile, true: result.BiggerIsBetterFile}[m.HigherIsBetter]
	var dirs []string
	for _, r := range []*result.Result{syntheticResult(""), syntheticResult(m.Family())} {
		w, err := result.Create(t.TempDir())
		if err == nil {
			err = errors.Join(w.WriteTrials(r.Trials), w.WriteSummary(r.Summary), w.WriteCI(r.Summary, analysis.Tabulate(r)))
		}
		if err != nil {
			t.Fatal(err)
		}
		dirs = append(dirs, w.Dir())
	}
	for _, name := range []string{result.SummaryCSVFile, result.BenchfmtFile, ciFile} {
		if readFile(t, dirs[0], name) == readFile(t, dirs[1], name) {
			t.Errorf("%s did not change with the metric's value", name)
		}
	}
}

// A secondary metric, such as latency debt, is checked only if a limit names it. Its presence must not widen the
// confidence intervals of the primary metrics. If one arm lacks the secondary metric, only the limit on that metric is
// inconclusive.
func TestSecondaryMetricsDoNotAffectPrimaryOnes(t *testing.T) {
	withoutLatencyDebt := func(arms int) *result.Result {
		r := syntheticResult(metric.Outage)
		for i := range r.Trials[:6*arms] {
			r.Trials[i].LatencyDebtOpS = 0
		}
		return r
	}

	var upperLimits, effects []any
	for _, r := range []*result.Result{withoutLatencyDebt(0), withoutLatencyDebt(2)} {
		c, err := versus.CompareArms(r, versus.Options{})
		if err != nil {
			t.Fatal(err)
		}
		allEffects, _ := analysis.Effects(r)
		upperLimits, effects = append(upperLimits, c.Rows[0].High), append(effects, allEffects[0])
	}

	if upperLimits[0] != upperLimits[1] || !reflect.DeepEqual(effects[0], effects[1]) {
		t.Errorf("with and without the secondary metric: got upper confidence limits %v and effects %+v, "+
			"want the same limit and the same effect in both cases", upperLimits, effects)
	}
	if gateOutcome(t, withoutLatencyDebt(1), metric.Throughput) != result.GatePassed ||
		gateOutcome(t, withoutLatencyDebt(1), metric.LatencyDebt) != result.GateInconclusive {
		t.Error("one arm lacks latency debt: want the throughput limit to pass, " +
			"and the latency debt limit to be inconclusive")
	}
}

// The split into reads and writes must not change the intervals of the other metrics, or what a budget has to decide.
func TestPartsDoNotAffectOtherMetrics(t *testing.T) {
	var got [2][]any
	for i := range got {
		r := syntheticResult("response")
		for _, arm := range r.Summary.Arms[:2*i] {
			for run := range arm.SteadyRuns {
				arm.SteadyRuns[run].ReadResponseUs, arm.SteadyRuns[run].WriteResponseUs = result.Quantiles{}, result.Quantiles{}
			}
		}

		c, err := versus.CompareArms(r, versus.Options{})
		if err != nil {
			t.Fatal(err)
		}

		for j := range c.Rows {
			if row := &c.Rows[j]; !strings.Contains(row.Key.Name, "_response") {
				got[i] = append(got[i], row.High)
			}
		}

		effects, _ := analysis.Effects(r)
		effects = slices.DeleteFunc(effects, func(e result.Effect) bool { return analysis.Key{Name: e.Metric}.Part() })
		r.Summary.Sequential = &result.Sequential{}
		analysis.Decide(r)
		got[i] = append(got[i], effects, r.Summary.Sequential)
	}

	if !reflect.DeepEqual(got[0], got[1]) {
		t.Errorf("got %+v with the split and %+v without it, want the same", got[0], got[1])
	}
}
