package saturation

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
)

const ms = time.Millisecond

// runSearch runs the rate search against simulatedSystem, which returns the outcome of each attempt (one measurement at
// one rate). It returns the finished search and the number of attempts.
func runSearch(
	t *testing.T, o scenario.Saturation, simulatedSystem func(rate float64, attempt int) string,
) (*rateSearch, int) {
	t.Helper()
	s := newRateSearch(&o)
	attempts := 0
	for {
		rateIndex, attempt, hasNext := s.next()
		if !hasNext {
			return s, attempts
		}
		if rateIndex < 0 || rateIndex > topOf(&o) || attempt > 3 {
			t.Fatalf("got rate index %d (maximum %d) and attempt %d (maximum 3), want both within range", rateIndex, topOf(&o),
				attempt)
		}
		attempts++
		if attempts > 1000 {
			t.Fatal("the search did not finish within 1000 attempts")
		}
		s.learn(simulatedSystem(rateOf(&o, rateIndex), attempt))
		if s.low >= s.high {
			t.Fatalf("got search interval from %d to %d, want the lower end below the upper end", s.low, s.high)
		}
	}
}

// For any throughput limit of the system, the knee (the highest sustained rate) is at or below the limit, and the next
// higher rate is above the limit.
func TestSearchFindsTheLimit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		o := scenario.DefaultSaturation()
		o.From, o.Growth = scenario.Rate(10+random.Float64()*1000), 1.05+random.Float64()*3
		o.To, o.Refine = o.From*scenario.Rate(1.01+random.Float64()*100), random.IntN(7)
		limit := float64(o.From) * math.Pow(float64(o.To/o.From)*1.2, random.Float64()*1.1-0.05)
		s, attempts := runSearch(t, o, func(rate float64, _ int) string {
			if rate <= limit {
				return result.OutcomeHeld
			}
			return result.OutcomeMissed
		})

		// The maximum number of attempts covers the ramp-up, two attempts at the rate that ends the ramp-up, and two attempts
		// per bisection step.
		if attemptsMax := topOf(&o)/strideOf(&o) + 4 + 2*o.Refine; attempts > attemptsMax {
			t.Fatalf("%+v: got %d attempts, want at most %d", o, attempts, attemptsMax)
		}

		knee, ok := s.knee()
		switch {
		case !ok && rateOf(&o, 0) <= limit:
			t.Fatalf("%+v: got no knee, want one below %v", o, limit)
		case ok && rateOf(&o, knee) > limit:
			t.Fatalf("%+v: got knee %v above the limit %v", o, rateOf(&o, knee), limit)
		case ok && knee < topOf(&o) && (rateOf(&o, knee+1) <= limit || s.bound != result.BoundSystem):
			t.Fatalf("%+v: got knee %v, limiting cause %s and next rate %v, "+
				"want the system as the cause and a next rate above %v", o, rateOf(&o, knee), s.bound, rateOf(&o, knee+1), limit)
		case ok && knee == topOf(&o) && s.bound != result.BoundRange:
			t.Fatalf("%+v: knee at the maximum rate: got limiting cause %s, want the search range", o, s.bound)
		}
	}
}

// A start changes how many attempts a search needs, and not its result.
func TestStartOnlySkipsRates(t *testing.T) {
	for _, limit := range []float64{500, 1200, 9000, 30_000, 1e6} {
		system := func(rate float64, _ int) string {
			return map[bool]string{true: result.OutcomeHeld, false: result.OutcomeMissed}[rate <= limit]
		}
		o := scenario.DefaultSaturation()
		plain, plainAttempts := runSearch(t, o, system)
		o.Start = 8000
		started, attempts := runSearch(t, o, system)

		if started.low != plain.low || started.bound != plain.bound || (limit > 8000 && attempts != plainAttempts-4) {
			t.Errorf("limit %g/s: got %+v after %d attempts, and without a start %+v after %d", limit, started, attempts,
				plain, plainAttempts)
		}
	}
}

// A single random failure does not end the ramp-up, and a single random success does not raise the knee.
func TestSearchDecidesEachRateByMajorityOfThreeAttempts(t *testing.T) {
	o := scenario.DefaultSaturation()
	for name, c := range map[string]struct {
		outcomes      []string // outcomes of the attempts at the second rate
		wantSustained bool
		bound         string
		wantAttempts  int
	}{
		"one random failure": {[]string{"missed", "held", "held"}, true, "", 3},
		"one random success": {[]string{"missed", "held", "missed"}, false,
			result.BoundSystem, 3},
		"rate missed twice": {[]string{"missed", "missed"}, false, result.BoundSystem, 2},
		"generator late twice": {[]string{"invalid", "invalid"}, false,
			result.BoundGenerator, 2},
		"generator late, then rate missed": {[]string{"invalid", "missed"}, false,
			result.BoundGenerator, 2},
		"generator late once": {[]string{"invalid", "held", "held"}, true, "", 3},
		"generator late, sustained, missed": {[]string{"invalid", "held", "missed"}, false,
			result.BoundGenerator, 3},
	} {
		s := newRateSearch(&o)
		firstIndex, _, _ := s.next()
		s.learn(result.OutcomeHeld)
		secondIndex, _, _ := s.next()
		if secondIndex != firstIndex+strideOf(&o) {
			t.Fatalf("%s: got rate index %d after %d, want one ramp-up step higher", name, secondIndex, firstIndex)
		}
		for i, outcome := range c.outcomes {
			if rateIndex, attempt, _ := s.next(); rateIndex != secondIndex || attempt != i+1 {
				t.Errorf("%s: got rate index %d and attempt %d, want %d and %d", name, rateIndex, attempt, secondIndex, i+1)
			}
			s.learn(outcome)
		}
		if c.wantSustained != (s.low == secondIndex) || (!c.wantSustained && (s.high != secondIndex || s.bound != c.bound)) {
			t.Errorf("%s: got the unexpected search interval %d to %d or limiting cause %s after the attempts at rate index %d",
				name, s.low, s.high, s.bound, secondIndex)
		}
	}
}

func TestNoiseDoesNotBiasKnee(t *testing.T) {
	// The probability of sustaining a rate falls from 1 to 0 around 4000/s, which would be the knee without noise.
	random := rand.New(rand.NewPCG(7, 7))
	o := scenario.DefaultSaturation()
	var knees []float64
	for range 500 {
		s, _ := runSearch(t, o, func(rate float64, _ int) string {
			if random.Float64() < 1/(1+math.Pow(rate/4000, 12)) {
				return result.OutcomeHeld
			}
			return result.OutcomeMissed
		})
		if knee, ok := s.knee(); ok {
			knees = append(knees, rateOf(&o, knee))
		}
	}

	m := observe.MedianOf(knees)
	if len(knees) < 499 || *m.Median < 4000/1.12 || *m.Median > 4000*1.12 {
		t.Errorf("got a median knee of %v/s over %d searches, want 4000/s ± 12%%", *m.Median, len(knees))
	}
}

// newAttempt returns one attempt of 4 s at 1000 ops/s, after applying modifyOp to each operation.
func newAttempt(modifyOp func(e *loadgen.Entry)) *heldPoint {
	entries := benchtest.Ops(0, 4000*ms, modifyOp)
	return &heldPoint{
		from:  0,
		to:    4000 * ms,
		ops:   observe.OpsOf(entries),
		stats: loadgen.StatsOf(entries, 0, 4000*ms),
		phase: result.SaturationSearch,
		share: -1,
		rate:  1000,
	}
}

// An attempt that misses its rate is attributed to the system only if the generator sent the operations on time.
func TestAttemptOutcomes(t *testing.T) {
	delayReplies := func(d time.Duration) func(e *loadgen.Entry) {
		return func(e *loadgen.Entry) { e.Done += d }
	}
	delaySends := func(d time.Duration, everyNth uint64) func(e *loadgen.Entry) {
		return func(e *loadgen.Entry) {
			if e.Seq%everyNth == 0 {
				e.Dispatched = e.Dispatched + d
				e.Sent = e.Sent + d
				e.Done = e.Done + d
			}
		}
	}

	for name, c := range map[string]struct {
		modifyOp           func(e *loadgen.Entry)
		outcome            string
		want, unwantedText string
	}{
		"healthy":      {func(*loadgen.Entry) {}, result.OutcomeHeld, "", ""},
		"slow replies": {delayReplies(20 * ms), result.OutcomeMissed, "p99", "generator"},
		"failed operation": {
			func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 7, loadgen.Failed) }, result.OutcomeMissed, "1 failed", "",
		},
		"shed operations": {func(e *loadgen.Entry) { benchtest.End(e, e.Seq%200 == 7, loadgen.Shed) },
			result.OutcomeMissed, "shed", ""},
		"no successful operation": {func(e *loadgen.Entry) { benchtest.End(e, true, loadgen.Unknown) },
			result.OutcomeMissed, "none of 4000", ""},
		"growing backlog": {func(e *loadgen.Entry) { e.Done += e.Intended / 600 }, result.OutcomeMissed, "not steady", ""},
		"small send lag":  {delaySends(2*ms, 10), result.OutcomeHeld, "", ""},
		"large send lag": {
			delaySends(15*ms, 10), result.OutcomeInvalid, "send lag", "achieved",
		},
		"wait in the backlog with a small send lag": {
			func(e *loadgen.Entry) {
				delaySends(2*ms, 1)(e)
				if e.Seq%20 == 0 {
					e.Sent += 20 * ms
					e.Done += 20 * ms
				}
			},
			result.OutcomeMissed, "p99", "generator",
		},
		"shed from the backlog with a small send lag": {
			func(e *loadgen.Entry) {
				delaySends(2*ms, 1)(e)
				benchtest.End(e, e.Seq%20 == 0, loadgen.Shed)
			},
			result.OutcomeMissed, "shed", "generator",
		},
		"overload with a small send lag": {
			func(e *loadgen.Entry) { delaySends(2*ms, 10)(e); e.Done += e.Intended / 4 },
			result.OutcomeMissed, "achieved", "generator",
		},
	} {
		p := newAttempt(c.modifyOp)
		p.judge(10*ms, 0, nil)
		messages := observe.Messages(p.why)
		if p.outcome != c.outcome || !strings.Contains(messages, c.want) || (c.unwantedText != "" &&
			strings.Contains(messages, c.unwantedText)) {
			t.Errorf("%s: got outcome %s with reason %q, want outcome %s with reason %q", name, p.outcome, messages, c.outcome,
				c.want)
		}
	}

	p := newAttempt(delayReplies(20 * ms))
	p.stats.Self = &loadgen.Self{ClockStepUs: 1e6}
	p.judge(10*ms, 0, nil)
	if p.outcome != result.OutcomeInvalid {
		t.Errorf("got %s after a clock step, want invalid", p.outcome)
	}
}

// After the search, latency is measured at fractions of the knee rate. There, a p99 above the SLO is a valid result,
// but a late generator or a missed rate makes the result invalid. Only the last attempt at each fraction counts.
func TestFractionsOfKneeMustMeetValidityConditions(t *testing.T) {
	attemptAtFraction := func(share float64, modifyOp func(e *loadgen.Entry)) *heldPoint {
		p := newAttempt(modifyOp)
		p.phase = result.SaturationShare
		p.share = share
		p.judge(10*ms, 0, nil)
		return p
	}

	delaySend := func(e *loadgen.Entry) {
		e.Dispatched = e.Dispatched + 2*ms
		e.Sent = e.Sent + 2*ms
		e.Done = e.Done + 2*ms
	}

	findings := shareFaults(2, []*heldPoint{
		attemptAtFraction(0.3, delaySend), attemptAtFraction(0.3, func(*loadgen.Entry) {}),
		attemptAtFraction(0.5, func(e *loadgen.Entry) { e.Done += 20 * ms }),
		attemptAtFraction(0.6, delaySend),
		attemptAtFraction(0.8, func(e *loadgen.Entry) { benchtest.End(e, e.Seq%50 == 0, loadgen.Shed) }),
	})

	text := benchtest.Text(findings)
	for _, want := range []string{
		"run 2: at 60% of the knee: the generator was late", "run 2: at 80% of the knee: achieved",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("got %q, want %q", text, want)
		}
	}

	if strings.Contains(text, "30%") || strings.Contains(text, "50%") {
		t.Errorf("got %q, want no finding at 0.3 or 0.5 times the knee, where the last attempt was on time", text)
	}
}

func TestBacklogCountsDueOperationsWithoutReply(t *testing.T) {
	p := newAttempt(func(e *loadgen.Entry) { e.Done = e.Intended + 100*ms })
	if startBacklog, endBacklog := backlogAt(p.ops, 0), backlogAt(p.ops, 4000*ms); startBacklog != 0 ||
		endBacklog != 100 {
		t.Errorf("got a backlog of %d at the start and %d at the end, want 0 and 100", startBacklog, endBacklog)
	}
}

func TestSearchReportsWhyRateWasNotSustained(t *testing.T) {
	points := []*heldPoint{
		{number: 3, outcome: result.OutcomeInvalid, why: findingsWithCodes("late")},
		{number: 3, outcome: result.OutcomeHeld},
		{number: 3, outcome: result.OutcomeMissed, why: findingsWithCodes("slow", "full")},
		{number: 4, outcome: result.OutcomeMissed, why: findingsWithCodes("another")},
	}
	if got := observe.Messages(whyNotHeld(points, 3, result.BoundGenerator)); got != "late" {
		t.Errorf("got %q, want the generator's reason", got)
	}
	if got := observe.Messages(whyNotHeld(points, 3, result.BoundSystem)); got != "slow; full" {
		t.Errorf("got %q, want the system's reasons", got)
	}
}

func TestSaturationSummary(t *testing.T) {
	o := scenario.DefaultSaturation()
	row := func(run int, phase string, rate, p50 float64, outcome string) result.SaturationRow {
		share := -1.0
		if phase == result.SaturationShare {
			share = 0.3
		}
		return result.SaturationRow{
			Run:          run,
			Phase:        phase,
			Share:        share,
			RatePerS:     rate,
			OfferedPerS:  rate,
			AchievedPerS: rate,
			P50Us:        p50,
			P99Us:        3 * p50,
			P999Us:       -1,
			MaxUs:        9 * p50,
			Outcome:      outcome,
		}
	}

	knee := func(v float64) *float64 { return &v }
	s := armSums{
		Rows: []result.SaturationRow{
			row(1, "search", 500, 100, "held"), row(1, "search", 800, 200, "missed"), row(1, "search", 800, 220, "missed"),
			row(1, "share", 150, 90, "invalid"), row(1, "share", 150, 80, "held"),
			row(2, "search", 500, 110, "held"), row(2, "search", 800, 9000, "invalid"), row(2, "search", 800, 9000, "invalid"),
			row(2, "share", 150, 70, "held"),
		},
		Runs: []result.SaturationRun{
			{Run: 1, KneePerS: knee(500), NextPerS: knee(800), Bound: result.BoundSystem},
			{Run: 2, KneePerS: knee(640), NextPerS: knee(800), Bound: result.BoundGenerator},
		},
	}

	got, findings := s.summary(&o)
	if len(findings) != 0 || got.MaxPerS != 570 || got.Knee.N != 2 || got.Knee.Low != nil || !got.LowerBound {
		t.Errorf("got %+v and findings %q, want a knee of at least 570/s from 2 runs, without a confidence interval", got,
			findings)
	}
	if p := got.Points[1]; p.Missed != 2 || p.Invalid != 2 || p.Runs != 2 || p.P50Us != 210 || p.P50OverUs.N != 2 {
		t.Errorf("got %+v, want latencies only from the two attempts in which the generator was on time", p)
	}
	if p := got.Shares[0]; p.P50Us.N != 2 || *p.P50Us.Median != 75 || p.P999Us.Median != nil || p.MaxUs != 720 {
		t.Errorf("got %+v, want latencies from the last attempt of each run", p)
	}

	summary := result.Summary{
		Schema:  result.SummarySchema,
		Verdict: result.VerdictOK,
		Arms:    []result.Arm{{Name: "a", Saturation: got}},
	}
	if err := summary.Validate(); err != nil {
		t.Error(err)
	}
}

// findingsWithCodes returns one finding per code. The message of each finding is its code.
func findingsWithCodes(codes ...result.FindingCode) (findings []result.Finding) {
	for _, code := range codes {
		findings = append(findings, result.NewFinding(code, 0, nil))
	}
	return findings
}

func TestMissedFirstRateIsAnOverloadUnlessTheGeneratorWasLate(t *testing.T) {
	for limitingCause, want := range map[string]result.Severity{
		result.BoundSystem:    result.SeverityOverload,
		result.BoundGenerator: result.SeverityInvalid,
	} {
		f := noKnee(result.SaturationRun{Run: 1, NextPerS: new(float64), Bound: limitingCause}, nil)
		if f.Severity != want || strings.Contains(f.Advice(), "quieter") != (limitingCause == result.BoundGenerator) {
			t.Errorf("search limited by %s: got the wrong severity %s or advice %q; "+
				"only a late generator should suggest a quieter host", limitingCause, f.Severity, f.Advice())
		}
	}
}

func TestMissedRateOnBusyHostIsInvalid(t *testing.T) {
	for delay, want := range map[time.Duration]string{0: result.OutcomeHeld, 20 * ms: result.OutcomeInvalid} {
		p := newAttempt(func(e *loadgen.Entry) { e.Done += delay })
		p.disturbed = findingsWithCodes("host-busy")
		p.judge(10*ms, 0, nil)
		if p.outcome != want {
			t.Errorf("delay %v: got %s, want %s", delay, p.outcome, want)
		}
	}
}

// The search ignores and repeats an attempt that host interference made invalid, but only up to a total time limit.
func TestSearchIgnoresLimitedNumberOfHostDisturbedAttempts(t *testing.T) {
	o := scenario.DefaultSaturation()
	r := &search{Run: &run.Run{Scenario: scenario.Scenario{Saturation: &o}, Repeatable: true}}
	disturbed := &heldPoint{outcome: result.OutcomeInvalid, disturbed: findingsWithCodes("cpu-steal"), to: 5 * time.Second}
	for _, p := range []*heldPoint{
		{outcome: result.OutcomeMissed}, {outcome: result.OutcomeInvalid},
		{outcome: result.OutcomeHeld, disturbed: disturbed.disturbed},
	} {
		if r.excuse(p) {
			t.Errorf("attempt %+v: got ignored = true, want false", p)
		}
	}
	for i, want := range []bool{true, true, true, false} {
		if got := r.excuse(disturbed); got != want {
			t.Errorf("disturbed attempt %d: got ignored = %v, want %v", i+1, got, want)
		}
	}
}

// TestStallsDoNotEndBurstRateSearch checks that isolated stalls do not end the search for the burst rate, which is
// the highest rate that a short attempt sustains.
func TestStallsDoNotEndBurstRateSearch(t *testing.T) {
	for name, c := range map[string]struct {
		stalls                     []int   // indexes of the attempts that stall; negative for a long stall
		p99LimitRate, p50LimitRate float64 // the rates above which p99 and p50 exceed the limit
		want                       float64
	}{
		"no stalls":                       {nil, 40_000, 50_000, 38_100},
		"stalls at the first three rates": {[]int{0, 1, 2}, 40_000, 50_000, 38_100},
		"long stall":                      {[]int{-1}, 40_000, 50_000, 38_100},
		"stall below the knee":            {[]int{5}, 50_000, 100_000, 45_300},
		"never overloaded":                {nil, 2500, 1e9, 2380},
		"no rate is sustained":            {nil, 0, 5000, 0},
	} {
		o := scenario.Saturation{From: 1000, To: 256_000, Growth: 2, Refine: 2, Confirm: 1}
		o.SLOP99 = scenario.Duration(10 * ms)
		r := &search{Run: &run.Run{Scenario: scenario.Scenario{Saturation: &o}}, rates: newRateSearch(&o)}
		for i := range 15 {
			rateIndex, attempt, hasNext := r.rates.next()
			if !hasNext {
				break
			}
			rate := rateOf(&o, rateIndex)
			p := newAttempt(func(e *loadgen.Entry) {
				inLongStall := i > 0 && slices.Contains(c.stalls, -i)
				if rate > c.p50LimitRate || inLongStall || (e.Seq%10 == 0 &&
					(rate > c.p99LimitRate || slices.Contains(c.stalls, i))) {
					e.Done += 20 * ms
				}
			})
			p.attempt = attempt
			p.judge(10*ms, 0, nil)
			r.learn(p)
		}

		knee, ok := r.rates.knee()
		if r.rates.high != knee+1 || ok != (c.want > 0) || (ok && rateOf(&o, knee) != c.want) {
			t.Errorf("%s: got search state %+v, want a burst rate of %v/s", name, r.rates, c.want)
		}
	}
}
