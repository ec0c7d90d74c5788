package gate_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// measured is a closed loop whose true throughput is known. A slow driver or a busy host may have lowered it.
type measured struct {
	truePerS float64
	table    *result.Table
}

func measure(random *rand.Rand, truePerS float64) measured {
	perS := truePerS
	limitedBy := random.IntN(3)
	if limitedBy > 0 {
		perS *= random.Float64()
	}

	arm := result.Arm{}
	for range 6 {
		x := perS * (1 + random.Float64()/1000)
		run := []result.ClosedPoint{{Proposers: 8, N: 1000, PerS: x, P50Us: 8e6 / x, Disturbed: limitedBy == 1}}
		arm.ClosedRuns = append(arm.ClosedRuns, run)
	}
	arm.Closed = result.ClosedMedians(arm.ClosedRuns)

	r := resultOf(arm)
	if limitedBy == 2 {
		r.Summary.Findings = []result.Finding{result.NewFinding(finding.DriverLimit, 0, finding.Values{"limit": perS})}
	}
	return measured{truePerS, analysis.Tabulate(r)}
}

func (m measured) series(name string) *result.Series {
	v, _ := m.table.Arms[0].Value(name, "proposers=8,payload=0B")
	return v.Series
}

// Whatever made a number a bound, a decided outcome must be that of its true value.
func TestDecidedOutcomeIsThatOfTheTrueValue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	counts := map[result.GateOutcome]int{}
	want := func(what string, got result.GateOutcome, met bool) {
		t.Helper()
		counts[got]++
		if got != result.GateInconclusive && (got == result.GatePassed) != met {
			t.Errorf("%s: got %s, although the true value meets the limit: %t", what, got, met)
		}
	}

	for range 200 {
		// The true values are 1,000/s times a power of 2, so that none is near a limit.
		base := measure(random, 1000*math.Exp2(float64(random.IntN(4))))
		fresh := measure(random, 1000*math.Exp2(float64(random.IntN(4))))
		for text, met := range map[string]bool{
			"throughput>3000/s": fresh.truePerS > 3000,
			"throughput<3000/s": fresh.truePerS < 3000,
			"service.p50<3ms":   8e6/fresh.truePerS < 3000,
			"service.p50>3ms":   8e6/fresh.truePerS > 3000,
		} {
			want(text, gate.Check(fresh.table, mustParse(t, text)).Outcome, met)
		}

		for _, name := range []string{metric.Throughput, metric.ServiceP50} {
			got := gate.Pair{Base: base.series(name), New: fresh.series(name)}.Check(0.5, stats.Rule{})
			want(fmt.Sprint(name, " from ", base.truePerS, " to ", fresh.truePerS), got.Outcome,
				base.truePerS/fresh.truePerS < 1.5)
		}
	}

	if len(counts) != 3 {
		t.Errorf("got the outcomes %v, want some of each", counts)
	}
}

func TestCombine(t *testing.T) {
	const pass, open, fail = result.GatePassed, result.GateInconclusive, result.GateFailed
	for _, c := range [][4]result.GateOutcome{ // whole, undisturbed, combined, and combined if the host may help
		{pass, pass, pass, pass}, {pass, open, pass, open}, {pass, fail, open, open},
		{open, pass, open, open}, {open, open, open, open}, {open, fail, fail, fail},
		{fail, pass, open, open}, {fail, open, open, open}, {fail, fail, fail, fail},
	} {
		if got, helped := gate.Combine(c[0], c[1], false), gate.Combine(c[0], c[1], true); got != c[2] || helped != c[3] {
			t.Errorf("%s and %s: got %s and %s, want %s and %s", c[0], c[1], got, helped, c[2], c[3])
		}
	}
}

func TestLimitOnErrorsJudgesAllOperations(t *testing.T) {
	rateOf := func(operations int64, errors ...int64) *result.Series {
		r := resultOf(result.Arm{Faults: []result.FaultSummary{{Kind: "leader-kill"}}})
		for i := range 14 {
			n := errors[min(i, len(errors)-1)]
			r.Trials = append(r.Trials, result.Trial{Kind: "leader-kill", OK: operations - n, Unknown: n})
		}
		v, _ := analysis.Tabulate(r).Arms[0].ValueOrDetail(metric.Errors, "leader-kill")
		return v.Series
	}

	for name, c := range map[string]struct {
		base, fresh *result.Series
		want        result.GateOutcome
	}{
		"fewer":               {rateOf(9000, 100), rateOf(9000, 25), result.GatePassed},
		"more":                {rateOf(9000, 100), rateOf(9000, 400), result.GateFailed},
		"more in one burst":   {rateOf(9000, 100), rateOf(9000, 5498, 25), result.GateInconclusive},
		"none":                {rateOf(9000, 0), rateOf(9000, 0), result.GatePassed},
		"none in a short run": {rateOf(100, 0), rateOf(100, 0), result.GateInconclusive},
		"none any more":       {rateOf(100, 10), rateOf(100, 0), result.GatePassed},
	} {
		if got := (gate.Pair{Base: c.base, New: c.fresh}).Check(0.1, stats.Rule{}); got.Outcome != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestNumberThatIsOpenOnBothSidesHasNoValue(t *testing.T) {
	if r := result.Exactly(5).AtMost(result.ByClient).AtLeast(result.ByErrors); r.Known() || r.Bound() != result.Exact {
		t.Errorf("got %+v, want no value", r)
	}
}

// Under a sparse load, each outage is known only within a range. A decided limit must still show a number.
func TestLimitBetweenTwoRangesHasTheBoundThatDecidesIt(t *testing.T) {
	outagesUpTo := func(us float64) *result.Series {
		s := &result.Series{Metric: metric.Outage}
		for i := range 14 {
			r := result.Exactly(us+float64(i)/1000).DownTo(0.8*us, result.BySparseLoad)
			s.Samples = append(s.Samples, result.Sample{Run: i + 1, Whole: r, Undisturbed: r})
		}
		return s
	}

	for _, want := range []struct {
		newUs   float64
		outcome result.GateOutcome
		bound   result.Limit
		value   float64
	}{
		{4000, result.GateFailed, result.AtLeast, 3200.0/1000 - 1},
		{400, result.GatePassed, result.AtMost, 400.0/800 - 1},
		{1000, result.GateInconclusive, result.Exact, 0},
	} {
		got := gate.Pair{Base: outagesUpTo(1000), New: outagesUpTo(want.newUs)}.Check(0.1, stats.Rule{})
		hasValue := got.Value != nil && math.Abs(*got.Value-want.value) < 0.001
		if got.Outcome != want.outcome || got.Bound != want.bound || hasValue != (want.bound != result.Exact) {
			t.Errorf("got %q, want %+v", got.Check, want)
		}
	}
}
