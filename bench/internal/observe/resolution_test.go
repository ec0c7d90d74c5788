package observe

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// withoutFaults returns the resolution of a run without faults.
func withoutFaults(phases *PhaseLog, from, to time.Duration) Resolution {
	return NewResolution(phases, func(time.Duration) bool { return false }, from, to)
}

func TestScaleGrowsWithTheRun(t *testing.T) {
	for length, want := range map[time.Duration]int{
		0:                               1,
		10*time.Minute + 30*time.Second: 1,
		12 * time.Minute:                2,
		61 * time.Minute:                8,
		25 * time.Hour:                  240,
		7 * 24 * time.Hour:              960,
	} {
		if got := scaleOf(length); got != want {
			t.Errorf("scale of %v: got %d, want %d", length, got, want)
		}
	}
}

// An hour has wide bins, except around its fault and at its phase boundaries. It loses no operation.
func TestLongRunKeepsFullResolutionOnlyAroundFaults(t *testing.T) {
	const from, steady, kill = 7 * ms, 5123 * ms, 30*time.Minute + 33*ms
	const to = from + time.Hour
	whole := func(at time.Duration) bool { return at >= kill-time.Second && at <= kill+2*time.Second }
	phases := newPhaseLog(span{"warmup", from, 0}, span{"steady", steady, 0}, span{"leader-kill", kill, to})
	r := NewResolution(phases, whole, from, to)
	var entries []loadgen.Entry
	for at := from; at < to-time.Second; at += 70 * ms {
		entries = append(entries, loadgen.Entry{Intended: at, Done: at + 95*ms})
	}

	bins := Timeline(OpsOf(entries), r, Clock{}, nil)
	if len(bins) < 45_000 || len(bins) > 45_400 {
		t.Errorf("got %d bins, want 45,000 of 80 ms and about 300 of 10 ms", len(bins))
	}

	end := from
	offered := int64(0)
	ok := int64(0)
	for _, b := range bins {
		start := time.Duration(b.StartUs) * time.Microsecond
		if start != end {
			t.Fatalf("a bin starts at %v, want %v", start, end)
		}
		end = start + time.Duration(b.WidthUs)*time.Microsecond
		offered = offered + b.Offered
		ok = ok + b.OK
		if end-start > BinWidth && (whole(start) || whole(end-1) || phases.at(end-1) != b.Phase) {
			t.Fatalf("got the wide bin %+v in a fault or across a phase boundary", b)
		}
		due := int64((end-from-1)/(70*ms)) + 1
		done := int64((end-from-1+45*ms)/(70*ms)) - 1
		if n := int64(len(entries)); offered != min(n, due) || ok != min(n, max(0, done)) || b.InFlight != offered-ok {
			t.Fatalf("at %v: got %d offered, %d ok and %d in flight, want %d and %d", end, offered, ok, b.InFlight, due, done)
		}
	}

	if end != to {
		t.Errorf("the bins end at %v, want %v", end, to)
	}
	if got := r.end(from+time.Minute, intervalWidth) - from - time.Minute; got != 2*time.Second {
		t.Errorf("got a histogram interval of %v, want 2s", got)
	}

	oneIn := r.Sampler()
	for _, c := range []struct {
		at   time.Duration
		want int
	}{{from, 160}, {kill, 1}, {kill + 5*time.Second, 20}, {kill + time.Minute, 160}} {
		if got := oneIn(c.at); got != c.want {
			t.Errorf("at %v: got a sample of 1 in %d, want 1 in %d", c.at, got, c.want)
		}
	}
}

// The slices end within a bin, on its edge, and a nanosecond before and after its edge.
func TestNoBinOrIntervalSpansTwoSlices(t *testing.T) {
	spans := []hostwatch.Span{
		{From: 0, To: 34 * ms},
		{From: 1000 * ms, To: 1016 * ms},
		{From: 2000 * ms, To: 2020*ms - 1},
		{From: 3000 * ms, To: 3020*ms + 2},
		{From: 4000 * ms, To: 4410*ms - 1},
	}
	const to = 500 * ms
	arm := Clock{}.Dated(1, Wall{Stitch: NewStitch(spans)})
	r := withoutFaults(newPhaseLog(span{"steady", 0, to}), 0, to).CutAt(arm.wall.Stitch)
	inOneSlice := func(from, length time.Duration) bool {
		s := spans[spanAt(spans, from+time.Microsecond)]
		return length > 0 && from+length <= s.To+time.Microsecond
	}

	var endUs int64
	for _, b := range Timeline(OpsOf(nil), r, arm, nil) {
		from, width := time.Duration(b.UnixUs)*time.Microsecond, time.Duration(b.WidthUs)*time.Microsecond
		if b.StartUs != endUs || !inOneSlice(from, width) {
			t.Errorf("got %+v, want a bin from %d us that lies in one slice", b, endUs)
		}
		endUs = b.StartUs + b.WidthUs
	}
	if endUs != to.Microseconds() {
		t.Errorf("the bins end at %d us, want %v", endUs, to)
	}

	for at := time.Duration(0); at < to; at = r.end(at, intervalWidth) {
		if length := r.end(at, intervalWidth) - at; !inOneSlice(arm.unix(at), length) {
			t.Errorf("the interval of %v from %v spans two slices", length, at)
		}
	}
}
