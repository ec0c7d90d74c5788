package steady

import (
	"math"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// A 10 ms bin has too few operations for a p99, so the timeline chart shows the maximum latency and labels it as such.
func TestTimelineColumnShowsMaximumLatency(t *testing.T) {
	a := &model.Arm{Bins: []result.TimelineBin{
		{StartUs: 0, WidthUs: 10_000, OK: 15, P50Us: 900, P99Us: -1, MaxUs: 4000},
		{StartUs: 10_000, WidthUs: 10_000, OK: 15, P50Us: 1000, P99Us: -1, MaxUs: 7000},
		{StartUs: 20_000, WidthUs: 10_000, P50Us: -1, P99Us: -1, MaxUs: -1},
	}}
	got := column(a, 0, 3)
	if got.HighUs != 7000 || got.MidUs < 900 || got.MidUs > 1000 {
		t.Errorf("got %+v, want a maximum of 7 ms and a median of about 1 ms", got)
	}
}

// A period in which no operation completed is drawn with zero throughput and no response time. It is neither skipped
// nor interpolated. A period without timeline bins has no data, and is drawn as a gap.
func TestTimelineDoesNotInterpolateAcrossOutagesOrGaps(t *testing.T) {
	bin := func(start, ok int64) result.TimelineBin {
		b := result.TimelineBin{StartUs: start, WidthUs: 10_000, Offered: 10, OK: ok, P50Us: 900, P99Us: -1, MaxUs: 4000}
		if ok == 0 {
			b.P50Us = -1
			b.MaxUs = -1
		}
		return b
	}

	a := &model.Arm{Bins: []result.TimelineBin{
		bin(0, 10), bin(10_000, 0), bin(20_000, 0), bin(30_000, 20), // an outage
		bin(90_000, 10), // follows 50 ms that were not recorded
	}}
	points := columns(a, 1)
	if len(points) != 6 {
		t.Fatalf("got %d columns, want one for each bin and one for the gap", len(points))
	}

	previousEndS := 0.0
	for i, p := range points {
		if math.Abs(p.StartS-previousEndS) > 1e-9 {
			t.Errorf("column %d starts at %v s, want %v, where the previous one ends", i, p.StartS, previousEndS)
		}
		previousEndS = p.StartS + p.WidthS
	}

	for _, i := range []int{1, 2} {
		if p := points[i]; p.OKPS != 0 || p.OfferedPS != 1000 || !math.IsNaN(p.MidUs) || !math.IsNaN(p.HighUs) {
			t.Errorf("during the outage: got %+v, want 1000 ops/s offered, 0 ops/s acknowledged and no response time", p)
		}
	}
	if gap := points[4]; !math.IsNaN(gap.OKPS) || !math.IsNaN(gap.OfferedPS) || !math.IsNaN(gap.MidUs) {
		t.Errorf("unrecorded period: got %+v, want NaN values", gap)
	}
}

// The narrow bins around a fault neither shorten a column nor outweigh its other bins.
func TestTimelineMergesBinsOfMixedWidthByTime(t *testing.T) {
	a := &model.Arm{}
	at := int64(0)
	for _, width := range []int64{40, 10, 10, 10, 10, 40, 40, 40, 40} {
		a.Bins = append(a.Bins, result.TimelineBin{StartUs: at, WidthUs: width * 1000, OK: width, P50Us: 4000 / width})
		at += width * 1000
	}
	points := columns(a, 3)
	if len(points) != 2 {
		t.Fatalf("got %+v, want two columns", points)
	}
	for _, p := range points {
		if p.WidthS != .12 || math.Round(p.OKPS) != 1000 || p.MidUs != 100 {
			t.Errorf("got %+v, want 120 ms at 1000 ops/s with a median of 100 µs", p)
		}
	}
}
