package loadgen

import (
	"errors"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// failingTarget immediately fails operations submitted in [from, to), and acknowledges all others after 1 ms.
type failingTarget struct {
	clock    clock.Clock
	from, to time.Duration
}

func (f failingTarget) Submit(op *Op, done func(*Op)) {
	op.Sent = f.clock.Now()
	op.Attempts = 1
	if op.Sent >= f.from && op.Sent < f.to {
		op.Done, op.Outcome, op.Err = op.Sent, Failed, errors.New("broken")
		done(op)
		return
	}
	time.AfterFunc(time.Millisecond, func() {
		op.Done = f.clock.Now()
		op.Outcome = OK
		done(op)
	})
}

func (failingTarget) Close() error { return nil }

// During a second in which every operation fails, no service time or throughput is recorded, and the response times
// equal the timeout. The statistics of the other seconds match those of a fault-free run. See measurement trap T2 in
// docs/contributing/testing.md.
func TestErrorBurstDoesNotAffectOtherSeconds(t *testing.T) {
	opts := Options{Rate: 1000, Duration: 5 * time.Second, Timeout: 3 * time.Second}
	runWithErrorBurst := func(burstLength time.Duration) (Stats, []Entry) {
		return runInVirtualTime(t, opts, func(clk clock.Clock) Target {
			from := clk.Now() + 2*time.Second
			return failingTarget{clock: clk, from: from, to: from + burstLength}
		})
	}

	_, faultFreeEntries := runWithErrorBurst(0)
	totalStats, entries := runWithErrorBurst(time.Second)
	from := totalStats.From
	for second := range time.Duration(5) {
		secondStart := from + second*time.Second
		got := StatsOf(entries, secondStart, secondStart+time.Second)
		want := StatsOf(faultFreeEntries, faultFreeEntries[0].Intended+second*time.Second,
			faultFreeEntries[0].Intended+(second+1)*time.Second)
		if second == 2 {
			// The last operation before the errors takes 1 ms, so it may complete within this second.
			if got.OK != 0 || got.Failed != 1000 || got.ServiceUs.N != 0 || got.AchievedPerS > 1 ||
				*got.ResponseUs.P50 < 2_990_000 || *got.FailedUs.Max > 1 {
				t.Errorf("second with errors: got %+v, want 1000 failures, no service times and response times at the timeout", got)
			}
			continue
		}
		if got.OK != want.OK || *got.ResponseUs.P99 != *want.ResponseUs.P99 || *got.ServiceUs.Max != *want.ServiceUs.Max ||
			got.Failed != 0 || got.Censored != 0 {
			t.Errorf("second %d: got %d successful operations, a p99 of %v µs and %d censored latencies, "+
				"want %d, %v µs and 0, as in the fault-free run",
				second, got.OK, *got.ResponseUs.P99, got.Censored, want.OK, *want.ResponseUs.P99)
		}
	}

	if totalStats.OK != 4000 || totalStats.Failed != 1000 || totalStats.ServiceUs.N != 4000 ||
		*totalStats.ServiceUs.Max > 1001 {
		t.Errorf("whole run: got %d successes, %d failures, %d service times and a maximum service time of %v µs, "+
			"want 4000, 1000, 4000 and 1000", totalStats.OK, totalStats.Failed, totalStats.ServiceUs.N,
			*totalStats.ServiceUs.Max)
	}
}

// Even if the generator stalls for most of the warm-up, no backlog carries over into the measurement. For every
// schedule, the rate in the first measured second is within 1% of the configured rate. See measurement trap T3 in
// docs/contributing/testing.md.
func TestStalledWarmupLeavesNoBacklog(t *testing.T) {
	for name, o := range map[string]Options{
		"const":   {Rate: 5000},
		"poisson": {Rate: 20_000, Schedule: SchedulePoisson, Seed: 2}, // a high rate keeps the random variation below 1%
		"step":    {Schedule: ScheduleStep, Steps: []Step{{5000, time.Second}, {50_000, 100 * time.Millisecond}}},
		"ramp":    {Schedule: ScheduleRamp, Rate: 2000, RampTo: 8000},
	} {
		want := 5000.0
		if o.Schedule == SchedulePoisson {
			want = o.Rate
		}
		o.Warmup = 500 * time.Millisecond
		if o.Schedule != ScheduleStep {
			o.Duration = time.Second
		}
		stats, entries := runInVirtualTime(t, o, func(clk clock.Clock) Target {
			return &blockingTarget{clock: clk, until: clk.Now() + 450*time.Millisecond}
		})
		firstSecond := StatsOf(entries, stats.From, stats.From+time.Second)
		if n := float64(firstSecond.Offered); n < 0.99*want || n > 1.01*want || firstSecond.Late != 0 {
			t.Errorf("%s: got %v operations in the first second, want %v ± 1%%; got %d late operations, want 0", name, n, want,
				firstSecond.Late)
		}
	}
}
