package series

import (
	"bytes"
	"errors"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
)

// lineOf returns the line of second n, with 400 operations that took the given time.
func lineOf(t testing.TB, n int, us int64, amend func(*Interval)) []byte {
	t.Helper()
	from := int64(n) * 1e6
	i := Interval{Run: 1, Span: Span{from, from + 1e6}, Slowest: Span{from, from + us}}
	h := NewHistogram()
	if amend != nil {
		amend(&i)
	}
	err := h.RecordValues(us, 400)
	line, lineErr := i.Line(h)
	if err := errors.Join(err, lineErr); err != nil {
		t.Fatal(err)
	}
	return line
}

func intervalsOf(t *testing.T, lines ...[]byte) []Interval {
	t.Helper()
	all, err := decode(bytes.Join(lines, nil), 1)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func TestFileCutAtAnyByteKeepsItsCompleteLines(t *testing.T) {
	first := lineOf(t, 0, 100, nil)
	second := lineOf(t, 1, 100, nil)
	for n := range second {
		if got := intervalsOf(t, first, second[:n]); len(got) != 1 {
			t.Fatalf("with %d bytes of the second line, got %d intervals, want 1", n, len(got))
		}
	}
}

func TestRepeatedRunReplacesTheDiscardedOne(t *testing.T) {
	second := func(i *Interval) { i.Run = 2 }
	got := intervalsOf(t, lineOf(t, 0, 100, nil), lineOf(t, 1, 900, second), lineOf(t, 2, 900, second),
		lineOf(t, 3, 900, second), lineOf(t, 2, 100, second))
	if total := Merge(got); len(Runs(got)) != 2 || total.OK != 800 || total.SlowestUs != 100 {
		t.Errorf("got %d runs and %+v, want 2 runs with 800 operations of 100 µs", len(Runs(got)), total)
	}
}

func TestCorruptLineIsReportedWithItsNumber(t *testing.T) {
	good := lineOf(t, 0, 100, nil)
	for name, line := range map[string][]byte{
		"unknown arm":   lineOf(t, 1, 100, func(i *Interval) { i.Arm = 1 }),
		"empty span":    lineOf(t, 1, 100, func(i *Interval) { i.ToUs = i.FromUs }),
		"newer schema":  bytes.Replace(good, []byte("series/1"), []byte("series/2"), 1),
		"bad histogram": bytes.Replace(good, []byte("HIST"), []byte("AAAA"), 1),
	} {
		_, err := decode(bytes.Join([][]byte{good, line}, nil), 1)
		if at, ok := errors.AsType[*result.FileError](err); !ok || at.Line != 2 {
			t.Errorf("%s: got %v, want an error in line 2", name, err)
		}
	}
}

func TestUnsuccessfulOperationsNeverLowerAQuantile(t *testing.T) {
	total := Merge(intervalsOf(t, lineOf(t, 0, 100, func(i *Interval) { i.NotOK = 8 })))
	if p50, p99, p999 := total.Quantile(.5), total.Quantile(.99), total.Quantile(.999); p50 != 100 ||
		!math.IsInf(p99, 1) || !math.IsNaN(p999) {
		t.Errorf("p50, p99, p99.9 = %v, %v, %v; want 100, +Inf, NaN", p50, p99, p999)
	}
}

func TestWorstFindsAnActivityThatEndedLater(t *testing.T) {
	intervals := intervalsOf(t,
		lineOf(t, 0, 100, func(i *Interval) { i.Slowest = Span{500_000, 990_000} }),
		lineOf(t, 1, 100, func(i *Interval) { i.Slowest = Span{900_000, 1_100_000} }), // the same stall
		lineOf(t, 2, 200, func(i *Interval) {
			i.Add(Activity{Kind: Compaction, Node: 2}, Span{600_000, 2_500_000})
			i.Add(Activity{Kind: Flush, Node: 1}, Span{2_100_000, 2_200_000})
		}),
		lineOf(t, 3, 800_000, func(i *Interval) { i.Add(Activity{Kind: Fault, Name: "leader-kill"}, i.Span) }))

	worst := Worst(intervals, 10, false)
	if len(worst) != 2 || worst[0].Slowest.Us() != 490_000 || len(worst[1].During) != 1 {
		t.Fatalf("got %+v, want the stall of 490 ms once, and the third interval", worst)
	}
	if d := worst[0].During; len(d) != 1 || d[0].Kind != Compaction || d[0].Node != 2 || d[0].BusyUs != 390_000 {
		t.Errorf("got %+v, want only node 2's compaction for 390 ms", d)
	}

	worst = Worst(intervals, 10, true)
	if len(worst) != 1 || worst[0].During[0].Name != "leader-kill" {
		t.Errorf("during faults, got %+v, want the kill", worst)
	}
}

func TestAddKeepsTheSpansOfTheSlowestOperation(t *testing.T) {
	i := Interval{Slowest: Span{0, 10}}
	short := Span{2, 3}
	i.Add(Activity{Kind: Pause}, Span{20, 30}, Span{40, 50}, Span{60, 70}, Span{80, 90}, short)
	if a := i.Activities[0]; a.Count != 5 || a.BusyUs != 41 || len(a.Spans) != spansMax || a.Spans[0] != short {
		t.Errorf("got %+v, want 5 pauses of 41 µs in total, and the short one first", a)
	}
}

// The noise is correlated between neighboring intervals, as on a real host.
func TestTrendDetectsDriftButNotNoiseOrWarmUp(t *testing.T) {
	need.FullSuite(t)
	for _, c := range []struct {
		name     string
		shape    func(x float64) float64 // of the fraction of the run
		want     int
		rightMin int // of 200
	}{
		{"constant", func(float64) float64 { return 1 }, 0, 194},
		{"cache fills early", func(x float64) float64 { return min(1, .2+8*x) }, 0, 188},
		{"one bad period", func(x float64) float64 { return 1 + 5*math.Exp(-900*(x-.8)*(x-.8)) }, 0, 190},
		{"rises by half", func(x float64) float64 { return 1 + x/2 }, 1, 190},
		{"halves", func(x float64) float64 { return 1 - x/2 }, -1, 190},
	} {
		right := 0
		for seed := range uint64(200) {
			random := rand.New(rand.NewPCG(seed, 1))
			noise := 0.0
			run := make([]Interval, 300)
			for n := range run {
				run[n].Span = Span{int64(n), int64(n + 1)}
				noise = .8*noise + .05*random.NormFloat64()
				run[n].Nodes = []Node{{ID: 1, PID: 7, MemoryBytes: int64(1e8 * c.shape(float64(n)/300) * math.Exp(noise))}}
			}
			if TrendsOf(run).Memory[1].Direction == c.want {
				right++
			}
		}
		if right < c.rightMin {
			t.Errorf("%s: %d of 200 right, want at least %d", c.name, right, c.rightMin)
		}
	}
}

func TestTrendsIgnoreFaultsAndRestarts(t *testing.T) {
	var lines [][]byte
	for n := range 90 {
		us := int64(100)
		leaking := Node{ID: 1, PID: 7, MemoryBytes: int64(100 + n)}
		if n >= 50 {
			us = int64(100 * n)
			leaking = Node{ID: 1, PID: 8, MemoryBytes: int64(n - 40)}
		}
		lines = append(lines, lineOf(t, n, us, func(i *Interval) {
			i.Nodes = []Node{leaking}
			if n >= 50 {
				i.Add(Activity{Kind: Fault}, i.Span)
			}
		}))
	}

	got := TrendsOf(intervalsOf(t, lines...), .5, .9999)
	if p50, ok := got.Latency[.5]; !ok || p50.Direction != 0 || len(got.Latency) != 1 {
		t.Errorf("latency trends = %+v, want only p50, without a trend", got.Latency)
	}
	if m := got.Memory[1]; m.Direction != 1 || m.ToUs != 50e6 {
		t.Errorf("memory trend = %+v, want a rise until the restart at 50 s", m)
	}
}

func TestBecomingLeaderIsNotAMemoryTrend(t *testing.T) {
	run := make([]Interval, 100)
	for n := range run {
		run[n].Nodes = []Node{{ID: 1, PID: 7, MemoryBytes: int64(2800 + n + n/60*1000)}}
	}
	if TrendsOf(run).Memory[1].Direction != 1 {
		t.Error("without an election, the step must be a trend")
	}
	run[60].Activities = []Activity{{Kind: Election, Node: 1}}
	if m, ok := TrendsOf(run).Memory[1]; !ok || m.Direction != 0 {
		t.Errorf("with an election, got %+v, want no trend", m)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(lineOf(f, 0, 100, func(i *Interval) { i.Add(Activity{Kind: GC, Node: 1}, i.Span) }))
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := decode(data, 1)
		if err != nil {
			return
		}
		for k := 1; k < len(all[0]); k++ {
			if all[0][k].FromUs < all[0][k-1].ToUs {
				t.Fatalf("interval %d overlaps the previous one", k)
			}
		}
		Merge(all[0]).Quantile(.5)
		Worst(all[0], 10, false)
	})
}
