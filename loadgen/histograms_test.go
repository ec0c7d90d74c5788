package loadgen

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/stats"
)

// okOp returns a successful operation that was sent on time and has the given latency.
func okOp(intended, latency time.Duration) *Op {
	return &Op{
		Intended:   intended,
		Dispatched: intended,
		Sent:       intended,
		Done:       intended + latency,
		Deadline:   intended + 10*time.Second,
		Attempts:   1,
	}
}

// The histogram's quantiles match the exact quantiles of a million samples. See measurement trap T6 in
// docs/contributing/testing.md.
func TestQuantilesMatchExactValues(t *testing.T) {
	h := NewHistograms()
	random := rand.New(rand.NewPCG(1, 2))
	const n = 1_000_000
	latencies := make([]time.Duration, n)
	for i := range latencies {
		latencies[i] = time.Duration(random.ExpFloat64() * float64(3*time.Millisecond)) // a mean of 3 ms and a long tail
		h.Record(okOp(0, latencies[i]))
	}

	slices.Sort(latencies)
	q := h.Stats().ResponseUs
	for _, c := range []struct {
		q   float64
		got *float64
	}{{0.5, q.P50}, {0.9, q.P90}, {0.95, q.P95}, {0.99, q.P99}, {0.999, q.P999}, {1, q.Max}} {
		want := float64(latencies[max(0, int(c.q*n)-1)].Microseconds())
		if *c.got < want*0.999-1 || *c.got > want*1.001+2 {
			t.Errorf("p%v: got %v µs, want the exact quantile of %v µs", c.q*100, *c.got, want)
		}
	}
}

// An error burst never improves a percentile (measurement trap T7 in docs/contributing/testing.md, and rule R5 in
// docs/contributing/rules.md).
func TestErrorsNeverImproveAPercentile(t *testing.T) {
	for _, outcome := range []Outcome{Failed, Unknown, Shed} {
		withoutErrors := NewHistograms()
		withErrors := NewHistograms()
		for i := range 10_000 {
			op := okOp(time.Duration(i)*time.Millisecond, time.Duration(1+i%100)*time.Millisecond)
			withoutErrors.Record(op)
			withErrors.Record(op)
		}

		for i := range 5000 { // fast failures
			op := okOp(time.Duration(i)*time.Millisecond, 10*time.Microsecond)
			op.Outcome = outcome
			withErrors.Record(op)
		}

		baseline := withoutErrors.Stats().ResponseUs
		degraded := withErrors.Stats().ResponseUs
		if *degraded.P50 < *baseline.P50 || *degraded.P90 < *baseline.P90 || *degraded.P99 < *baseline.P99 ||
			*degraded.P999 < *baseline.P999 {
			t.Errorf("adding operations with outcome %v lowered a percentile: p50 went from %v to %v, p99 from %v to %v",
				outcome, *baseline.P50, *degraded.P50, *baseline.P99, *degraded.P99)
		}
		if s := withErrors.Stats(); s.Censored != 5000 || s.OK != 10_000 || s.Offered != 15_000 {
			t.Errorf("outcome %v: got %d censored, %d successful and %d offered operations, want 5000, 10000 and 15000",
				outcome, s.Censored, s.OK, s.Offered)
		}
	}
}

// A latency beyond the histogram's range is capped and counted. See measurement trap T5 in
// docs/contributing/testing.md.
func TestOutOfRangeLatencyIsFlagged(t *testing.T) {
	h := NewHistograms()
	h.Record(okOp(0, HistogramMax+time.Second))
	if s := h.Stats(); s.Capped == 0 || *s.ResponseUs.Max < 0.999*float64(HistogramMax.Microseconds()) {
		t.Errorf("got %d capped latencies and a maximum of %v µs, want the latency capped at HistogramMax", s.Capped,
			*s.ResponseUs.Max)
	}
}

// A negative latency is clamped and counted. See measurement trap T9 in docs/contributing/testing.md.
func TestNegativeLatencyIsCounted(t *testing.T) {
	h := NewHistograms()
	op := okOp(time.Second, time.Millisecond)
	op.Dispatched -= 50 * time.Microsecond // the timer woke early
	op.Sent = op.Done + time.Nanosecond
	h.Record(op)
	s := h.Stats()
	if s.Early != 1 || s.Negative != 2 || *s.SendLagUs.Max != 1 {
		t.Errorf("got %d early sends, %d negative latencies and a maximum send lag of %v µs, want 1, 2 and 1", s.Early,
			s.Negative, *s.SendLagUs.Max)
	}
	if len(s.Invalid()) == 0 {
		t.Error("got a valid result despite an early send, want an invalid result")
	}
}

// A quantile is reported only if the sample is large enough for it. See rule R9 in docs/contributing/rules.md.
func TestQuantilesRequireMinimumSample(t *testing.T) {
	for _, c := range []struct {
		q    float64
		want int
	}{{0.5, 6}, {0.9, 36}, {0.95, 72}, {0.99, 368}, {0.999, 3688}} {
		if got := stats.MinSample(c.q); got != c.want {
			t.Errorf("stats.MinSample(%v) = %d, want %d", c.q, got, c.want)
		}
	}

	h := NewHistograms()
	for range 367 {
		h.Record(okOp(0, time.Millisecond))
	}
	if q := h.Stats().ResponseUs; q.P99 != nil || q.P95 == nil {
		t.Errorf("367 samples: got p99 %v and p95 %v, want a p95 but no p99", q.P99, q.P95)
	}

	h.Record(okOp(0, time.Millisecond))
	if q := h.Stats().ResponseUs; q.P99 == nil {
		t.Error("368 samples: got no p99, want one")
	}
}

func TestWindowExcludesOtherOperations(t *testing.T) {
	trace := NewTrace(1, 0)
	h := NewHistograms()
	recorder := Tee(h, trace)
	recorder.(Windowed).SetWindow(time.Second, 2*time.Second)
	for i := range 3000 {
		recorder.Record(okOp(time.Duration(i)*time.Millisecond, 500*time.Microsecond))
	}
	for name, s := range map[string]Stats{
		"from the histograms": h.Stats(),
		"from the trace":      StatsOf(trace.Entries(), time.Second, 2*time.Second),
	} {
		if s.Offered != 1000 || s.OfferedPerS != 1000 || s.AchievedPerS != 1000 || s.DurationS != 1 {
			t.Errorf("%s: got %+v, want 1000 operations in 1 s", name, s)
		}
	}
}

func TestTraceDropsEntriesAboveLimit(t *testing.T) {
	trace := NewTrace(1, 100)
	for i := range 150 {
		trace.Record(okOp(time.Duration(150-i), 1))
	}
	entries := trace.Entries()
	if len(entries) != 100 || trace.Dropped() != 50 {
		t.Errorf("kept %d entries and dropped %d, want 100 and 50", len(entries), trace.Dropped())
	}
	if !slices.IsSortedFunc(entries, func(a, b Entry) int { return int(a.Intended - b.Intended) }) {
		t.Error("entries are not sorted by intended start")
	}
}

func TestReadsAndWritesAreSeparatedOnlyIfThereAreBoth(t *testing.T) {
	h := NewHistograms()
	h.Record(okOp(0, 100*time.Microsecond))
	if s := h.Stats(); s.ReadResponseUs.N != 0 || s.WriteResponseUs.N != 0 {
		t.Errorf("only reads: got %v, want no split", s)
	}
	for _, kind := range []OpKind{Set, Incr, CAS} {
		op := okOp(0, time.Millisecond)
		op.Kind = kind
		if kind == CAS {
			op.Outcome = Failed
		}
		h.Record(op)
	}
	s := h.Stats()
	if read, write := s.ReadResponseUs, s.WriteResponseUs; read.N != 1 || *read.Max != 100 || write.N != 3 ||
		*write.Min != 1000 || *write.Max < 10e6 {
		t.Errorf("got the reads %v and the writes %v, want 1 of 100 µs, and 3 from 1 ms to the timeout", read, write)
	}
}
