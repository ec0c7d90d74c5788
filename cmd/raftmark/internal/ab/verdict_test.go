package ab

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// syntheticBlocks returns n blocks of measurements with 1% noise. In block i, the new build's metrics are multiplied by
// the factors that change(i) returns.
func syntheticBlocks(n int, change func(i int) map[string]float64) (blocks []Block) {
	for i := range n {
		var p Phase
		p.Rounds = make([]Round, 1)
		for arm := range arms {
			value := func(name string, typical float64) float64 {
				if factor, ok := change(i)[name]; ok && arm == New {
					typical *= factor
				}
				return typical * (1 + 0.01*float64((i+int(arm))%3-1))
			}
			p.Rounds[0].Turns[arm] = Turn{OK: 1000, Seconds: 2 / value(metric.Throughput, 1),
				P50Us: value(metric.ServiceP50, 500)}
			p.Totals[arm].Values = map[string]float64{
				metric.ServiceP99:      value(metric.ServiceP99, 900),
				metric.Fsyncs:          value(metric.Fsyncs, 3),
				metric.Allocations:     value(metric.Allocations, 0.01),
				metric.TotalThroughput: value(metric.TotalThroughput, 1000),
				metric.ResponseP99:     value(metric.ResponseP99, 900),
				metric.Stalls:          value(metric.Stalls, 0.1),
				metric.ResponseP50:     value(metric.ResponseP50, 500),
			}
			p.Totals[arm].Stages = []Stage{{"queue", value("queue", 100)}, {"apply", value("apply", 10)}}
		}
		blocks = append(blocks, Block{Serial: p, Concurrent: p, Open: p, Rate: 400})
	}
	return blocks
}

// constantFactor returns a change function that multiplies one metric by the same factor in every block.
func constantFactor(name string, factor float64) func(int) map[string]float64 {
	return func(int) map[string]float64 { return map[string]float64{name: factor} }
}

func metricRow(v Verdict, name string) Row {
	return v.Metrics[slices.IndexFunc(v.Metrics, func(r Row) bool { return r.Name == name })]
}

func TestDecide(t *testing.T) {
	noisyTail := func(i int) map[string]float64 { return map[string]float64{metric.ServiceP99: []float64{0.5, 2.5}[i%2]} }
	recurringStalls := func(i int) map[string]float64 {
		return map[string]float64{metric.Stalls: []float64{80, 0, 0}[i%3]}
	}
	singleStall := func(i int) map[string]float64 { return map[string]float64{metric.Stalls: 50 * float64(1-min(i, 1))} }
	noChange := constantFactor("", 1)
	slowP50 := syntheticBlocks(6, constantFactor(metric.ResponseP50, 1.2))
	slowP99 := syntheticBlocks(6, constantFactor(metric.ResponseP99, 3))
	ignoreMetric := func(name string) Limits { return Limits{All: 0.1, Ignored: []string{name}} }
	lowTotalThroughput := syntheticBlocks(6, constantFactor(metric.TotalThroughput, 0.8))
	tenPercentLimit := Limits{All: 0.1}
	ignoreFsyncs := Limits{All: 0.1, Ignored: []string{metric.Fsyncs}}
	withLimit := func(name string, limit float64) Limits {
		return Limits{All: 0.1, Named: map[string]float64{name: limit}}
	}

	for _, c := range []struct {
		name              string
		blocks            []Block
		limits            Limits
		wantVerdict       Outcome
		metric            string
		wantMetricOutcome Outcome
		wantFinal         bool
	}{
		{"identical builds", syntheticBlocks(6, constantFactor("", 1)), tenPercentLimit,
			Pass, metric.Messages, NotAvailable, true},
		{"two blocks are too few for a verdict", syntheticBlocks(2, constantFactor(metric.ServiceP50, 9)), tenPercentLimit,
			Inconclusive, metric.ServiceP50, Inconclusive, false},
		{"lower throughput", syntheticBlocks(6, constantFactor(metric.Throughput, 0.8)), tenPercentLimit,
			Regression, metric.Throughput, Regression, true},
		{"higher throughput", syntheticBlocks(12, constantFactor(metric.Throughput, 1.5)), tenPercentLimit,
			Pass, metric.Throughput, Pass, true},
		{"lower total throughput", lowTotalThroughput, tenPercentLimit, Regression, metric.TotalThroughput, Regression, true},
		{"total throughput inherits the throughput limit", lowTotalThroughput, withLimit(metric.Throughput, 0.5),
			Pass, metric.TotalThroughput, Pass, true},
		{"p99 within its limit", syntheticBlocks(6, constantFactor(metric.ResponseP99, 1.5)), tenPercentLimit,
			Pass, metric.ResponseP99, Pass, true},
		{"p99 above its limit", syntheticBlocks(6, constantFactor(metric.ResponseP99, 3)), tenPercentLimit,
			Regression, metric.ResponseP99, Regression, true},
		{"response p50 inherits the service p50 limit", slowP50, withLimit(metric.ServiceP50, 0.3),
			Pass, metric.ResponseP50, Pass, true},
		{"response p50 is ignored with service p50", slowP50, ignoreMetric(metric.ServiceP50),
			Pass, metric.ResponseP50, Ignored, true},
		{"response p99 inherits a wider service p99 limit", slowP99, withLimit(metric.ServiceP99, 3),
			Pass, metric.ResponseP99, Pass, true},
		{"response p99 is ignored with service p99", slowP99, ignoreMetric(metric.ServiceP99),
			Pass, metric.ResponseP99, Ignored, true},
		{"too few blocks to rule out stalls", syntheticBlocks(5, noChange), tenPercentLimit,
			Pass, metric.Stalls, Inconclusive, false},
		{"one stall in 6 blocks", syntheticBlocks(6, singleStall), tenPercentLimit, Pass, metric.Stalls, Inconclusive, false},
		{"one stall in 12 blocks", syntheticBlocks(12, singleStall), tenPercentLimit, Pass, metric.Stalls, Pass, true},
		{"explicit stall limit, too few blocks", syntheticBlocks(6, noChange), withLimit(metric.Stalls, 0.1),
			Inconclusive, metric.Stalls, Inconclusive, false},
		{"explicit stall limit, enough blocks", syntheticBlocks(15, noChange), withLimit(metric.Stalls, 0.1),
			Pass, metric.Stalls, Pass, true},
		{"two stalls", syntheticBlocks(6, recurringStalls), tenPercentLimit, Inconclusive, metric.Stalls, Suspected, false},
		{"seven stalls", syntheticBlocks(21, recurringStalls), tenPercentLimit, Regression, metric.Stalls, Regression, true},
		{"extra fsync", syntheticBlocks(3, constantFactor(metric.Fsyncs, 2)), tenPercentLimit,
			Regression, metric.Fsyncs, Regression, true},
		{"extra fsync, metric ignored", syntheticBlocks(6, constantFactor(metric.Fsyncs, 2)), ignoreFsyncs,
			Pass, metric.Fsyncs, Ignored, true},
		{"extra fsync within an explicit limit", syntheticBlocks(6, constantFactor(metric.Fsyncs, 2)),
			withLimit(metric.Fsyncs, 1.5), Pass,
			metric.Fsyncs, Pass,
			true},
		{"increase below the minimum absolute change",
			syntheticBlocks(6, constantFactor(metric.Allocations, 9)), tenPercentLimit, Pass, metric.Allocations, Pass, true},
		{"fsync count just above the limit", syntheticBlocks(6, constantFactor(metric.Fsyncs, 1.11)), tenPercentLimit,
			Inconclusive, metric.Fsyncs, Suspected, false},
		{"noisy p99", syntheticBlocks(6, noisyTail), tenPercentLimit, Pass, metric.ServiceP99, Inconclusive, true},
		{"noisy p99 with an explicit limit", syntheticBlocks(6, noisyTail), withLimit(metric.ServiceP99, 0.1),
			Inconclusive, metric.ServiceP99, Inconclusive, false},
		{"explicit limit on an unavailable metric", syntheticBlocks(6, constantFactor("", 1)), withLimit(metric.CPU, 0.1),
			Inconclusive, metric.CPU, NotAvailable, true},
	} {
		v := Decide(c.blocks, c.limits)
		if got := metricRow(v, c.metric).Outcome; v.Outcome != c.wantVerdict || got != c.wantMetricOutcome ||
			v.Final() != c.wantFinal {
			t.Errorf("%s: got verdict %s, %s outcome %s and final = %v; want verdict %s, metric outcome %s and final = %v",
				c.name, v.Outcome, c.metric, got, v.Final(), c.wantVerdict, c.wantMetricOutcome, c.wantFinal)
		}
		if _, err := json.Marshal(v); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// Decide is an interim test that allows for more measurements. Conclude is the final test, when the budget is used up.
func TestConcludeResolvesBorderlineResult(t *testing.T) {
	blocks := syntheticBlocks(30, constantFactor(metric.ServiceP50, 1.092))
	limits := Limits{All: 0.1}
	if interimVerdict, finalVerdict := Decide(blocks, limits),
		Conclude(blocks, limits); interimVerdict.Outcome != Inconclusive || finalVerdict.Outcome != Pass {
		t.Errorf("got metric %+v from Decide and %+v from Conclude, "+
			"want an inconclusive result from Decide and a pass from Conclude",
			metricRow(interimVerdict, metric.ServiceP50),
			metricRow(finalVerdict, metric.ServiceP50))
	}
}

func TestRatioIsNewValueDividedByBaseValue(t *testing.T) {
	r := metricRow(Decide(syntheticBlocks(6, constantFactor(metric.Throughput, 0.8)), Limits{}), metric.Throughput)
	if math.Abs(r.Ratio-0.8) > 0.001 || r.Low >= 0.8 || r.High <= 0.8 || r.Worst() < 0.25 || r.Worst() > 0.3 {
		t.Errorf("got %+v and a worst-case regression of %v, "+
			"want a confidence interval around 0.8 and a worst case of 0.25 to 0.3", r, r.Worst())
	}
}

func TestFailedOperationsPreventAPass(t *testing.T) {
	blocks := syntheticBlocks(6, constantFactor("", 1))
	blocks[0].Concurrent.Rounds[0].Turns[New].Failed = 200
	if v := Decide(blocks, Limits{All: 0.1}); v.Outcome != Invalid {
		t.Errorf("got verdict %s with failed-operation fractions %v, want %s", v.Outcome, v.FailedShare, Invalid)
	}
}

func TestCompareStagesNamesTheLargestIncrease(t *testing.T) {
	got := CompareStages(syntheticBlocks(3, constantFactor("apply", 1000)))
	if len(got) != 2 || got[0].Name != "apply" || !got[0].Significant || got[1].Significant {
		t.Errorf("got stages %+v, want a significant change in the apply stage, listed first, and none in the other stage",
			got)
	}
}

func TestLimitsRejectInvalidSettings(t *testing.T) {
	for want, l := range map[string]Limits{
		`"fsync", want one of`:  {Named: map[string]float64{"fsync": 0}},
		`--ignore: "p99"`:       {Ignored: []string{"p99"}},
		"also has a limit":      {Named: map[string]float64{metric.CPU: 0}, Ignored: []string{metric.CPU}},
		"no required metric is": {Ignored: []string{metric.Throughput, metric.ServiceP50, metric.ResponseP99}},
	} {
		if err := l.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", l, err, want)
		}
	}
}
