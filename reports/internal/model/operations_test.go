package model

import (
	"math"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// The latency (Waited) of an operation without a successful reply is infinite, however quickly the operation failed.
// Failures are therefore never omitted and cannot improve a percentile. A scatter plot shows a failure at the time when
// the client gave up (GaveUp), not at the nominal timeout.
func TestOperationsWithoutReplyHaveInfiniteLatency(t *testing.T) {
	inf := math.Inf(1)
	for _, c := range []struct {
		op                  result.OpRow
		latencyUs, gaveUpUs float64
	}{
		{result.OpRow{IntendedUs: 5000, DoneUs: 7000, Outcome: "ok"}, 2000, 2000},
		{result.OpRow{IntendedUs: 5000, DoneUs: 6000, Outcome: "unknown"}, inf, 1000},
		{result.OpRow{IntendedUs: 5000, DoneUs: 6000, Outcome: "failed"}, inf, 1000},
		{result.OpRow{IntendedUs: 5000, DoneUs: -1, Outcome: "shed"}, inf, 0},
		{result.OpRow{IntendedUs: 5000, DoneUs: 12_005_000, Outcome: "unknown"}, inf, 12_000_000},
	} {
		if latencyUs, gaveUpUs := Waited(&c.op), GaveUp(&c.op); latencyUs != c.latencyUs || gaveUpUs != c.gaveUpUs {
			t.Errorf("%+v: got Waited = %v and GaveUp = %v, want %v and %v", c.op, latencyUs, gaveUpUs, c.latencyUs, c.gaveUpUs)
		}
	}

	var latencies Latencies
	for i := range 100 {
		op := result.OpRow{DoneUs: 1000, Outcome: "ok", SampledOneIn: 1}
		if i < 20 {
			op.Outcome = "unknown"
		}
		latencies.Add(&op, Waited(&op))
	}

	curve := Percentiles(&latencies.Response)
	if lastPoint := curve[len(curve)-1]; lastPoint.Q > .8 || lastPoint.Q < .75 || lastPoint.Us != 1000 {
		t.Errorf("20 of 100 operations without a reply: the percentile curve ends at %+v, want 1000 µs at p75 to p80",
			lastPoint)
	}
}
