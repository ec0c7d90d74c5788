package observe

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/loadgen"
)

// newPhaseLog returns a log of consecutive phases. Each phase ends when the next begins, and the last ends at its own
// end time.
func newPhaseLog(spans ...span) *PhaseLog {
	p := &PhaseLog{}
	for _, s := range spans {
		p.Begin(s.name, s.from)
	}
	p.End(spans[len(spans)-1].to)
	return p
}

// A second in which no operation completes still has 100 bins, with zero completions each. See measurement trap T10 in
// docs/contributing/testing.md.
func TestTimelineIncludesBinsWithoutCompletions(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Intended < 2000*ms {
			e.Done = 2000*ms + 5*ms
		}
	})

	phaseLog := newPhaseLog(span{"warmup", 0, 0}, span{"steady", 500 * ms, 0}, span{"leader-kill", 1000 * ms, 3000 * ms})
	bins := Timeline(OpsOf(entries), withoutFaults(phaseLog, 0, 3000*ms), Clock{Name: "a"}, nil)
	if len(bins) != 300 {
		t.Fatalf("got %d bins, want 300", len(bins))
	}

	var offered, ok int64
	for i, b := range bins {
		if b.StartUs != int64(i)*10_000 || b.WidthUs != 10_000 {
			t.Fatalf("bin %d: got start %d µs and width %d µs, want consecutive bins of 10 ms", i, b.StartUs, b.WidthUs)
		}
		offered = offered + b.Offered
		ok = ok + b.OK
	}

	if offered != 3000 || ok != 3000 {
		t.Errorf("got %d offered and %d successful operations, want 3000 each", offered, ok)
	}
	outageBin := bins[150]
	if outageBin.OK != 0 || outageBin.Offered != 10 || outageBin.P99Us != -1 || outageBin.InFlight != 510 {
		t.Errorf("bin during the outage: got %+v, want 10 offered, 0 successful and 510 in-flight operations, and no p99",
			outageBin)
	}
	if b := bins[20]; b.OK != 10 || b.P99Us < 0 || b.P50Us < 0 || b.MaxUs < 0 {
		t.Errorf("got %+v in a bin with 10 operations, want a median, a maximum, and the p99 of its window", b)
	}
	if b := bins[200]; b.P99Us < 0 || b.OK != 1010 || b.MaxUs != 1_005_000 || b.InFlight != 0 {
		t.Errorf("bin after the outage: got %+v, want 1010 successful operations and a maximum latency of 1005 ms", b)
	}

	for binIndex, want := range map[int]string{
		0:   "warmup",
		49:  "warmup",
		50:  "steady",
		99:  "steady",
		100: "leader-kill",
		299: "leader-kill",
	} {
		if bins[binIndex].Phase != want {
			t.Errorf("bin %d: got phase %q, want %q", binIndex, bins[binIndex].Phase, want)
		}
	}
}

func TestArmClockContinuesAcrossRuns(t *testing.T) {
	firstRunClock := Clock{Name: "a"}.Next(7*time.Hour, 0)
	if got := firstRunClock.Us(7*time.Hour + time.Second); got != 1_000_000 {
		t.Errorf("1 s into the first run: got %d µs on the arm's clock, want 1 s", got)
	}
	secondRunClock := firstRunClock.Next(9*time.Hour, 60*time.Second)
	if got := secondRunClock.Us(9 * time.Hour); got != 60_000_000 {
		t.Errorf("start of the second run: got %d µs on the arm's clock, want 60 s", got)
	}
	if got := secondRunClock.Us(Never); got != -1 {
		t.Errorf("Us(Never) = %d, want -1", got)
	}
}

func TestSteadyPhaseSelectsOperationsByIntendedStart(t *testing.T) {
	entries := benchtest.Ops(0, 4000*ms, func(*loadgen.Entry) {})
	s := Pool(
		SteadyPhase{Ops: OpsOf(entries), From: 1000 * ms, To: 3000 * ms}.Record(1, nil),
		SteadyPhase{Ops: OpsOf(entries), To: 1000 * ms}.Record(2, nil),
	)
	got, findings := s.Summary()
	if got.OK != 3000 || got.DurationS != 3 || got.OfferedPerS != 1000 || got.AchievedPerS < 999 {
		t.Errorf("got %+v, want 3000 operations in 3 s", got)
	}
	if len(findings) != 0 {
		t.Errorf("got findings %q, want none", findings)
	}
	if *got.ResponseUs.P50 != 500 {
		t.Errorf("got p50 %v us, want 500", *got.ResponseUs.P50)
	}
}

func TestSteadyPhaseValidityConditions(t *testing.T) {
	for name, c := range map[string]struct {
		modifyOp func(e *loadgen.Entry)
		want     string
	}{
		"shed operations":   {func(e *loadgen.Entry) { benchtest.End(e, e.Seq%100 == 0, loadgen.Shed) }, "shed"},
		"failed operation":  {func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 7, loadgen.Failed) }, "1 failed"},
		"unknown outcome":   {func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 7, loadgen.Unknown) }, "1 ended unknown"},
		"rate not achieved": {func(e *loadgen.Entry) { benchtest.End(e, e.Seq%50 == 0, loadgen.Failed) }, "below 99%"},
		"late generator": {func(e *loadgen.Entry) {
			e.Dispatched = e.Dispatched + 2*ms
			e.Sent = e.Sent + 2*ms
			e.Done = e.Done + 2*ms
		}, "generator was late"},
		"latency drift":           {func(e *loadgen.Entry) { e.Done += e.Intended / 100 }, "was not steady"},
		"no successful operation": {func(e *loadgen.Entry) { benchtest.End(e, true, loadgen.Failed) }, "none of"},
	} {
		s := Pool(SteadyPhase{Ops: OpsOf(benchtest.Ops(0, 4000*ms, c.modifyOp)), To: 4000 * ms}.Record(1, nil))
		if _, findings := s.Summary(); !strings.Contains(benchtest.Text(findings), c.want) {
			t.Errorf("%s: got findings %q, want a finding that contains %q", name, findings, c.want)
		}
	}
}

// The overview's only run before its leader kills relies on this.
func TestOneSlowSecondInSixIsNotDrift(t *testing.T) {
	for from := 0 * ms; from <= 5000*ms; from += 200 * ms {
		ops := OpsOf(benchtest.Ops(0, 6000*ms, func(e *loadgen.Entry) {
			if e.Intended >= from && e.Intended < from+1000*ms {
				e.Done += 50 * ms
			}
		}))
		if got := DriftOf(ops, 0, 6000*ms); got != nil {
			t.Errorf("slow second from %v: got %q, want no drift", from, benchtest.Text(got))
		}
		if from == 1000*ms && DriftOf(ops, 0, 2000*ms) == nil {
			t.Error("got no drift in a phase whose second half is slow")
		}
	}
}

func TestOneStallInAShortPhaseIsNotDrift(t *testing.T) {
	ops := OpsOf(benchtest.Ops(0, 5000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 400*ms && e.Intended < 1000*ms { // most of the first second
			e.Done = 1000 * ms
		}
	}))
	if got := DriftOf(ops, 0, 5000*ms); got != nil {
		t.Errorf("got %q, want no drift", benchtest.Text(got))
	}
}

// A finding names the run that violates a validity condition, even if that run is pooled with many valid runs.
func TestValidityConditionsApplyToEachRun(t *testing.T) {
	leaveUnchanged := func(*loadgen.Entry) {}
	for want, violateCondition := range map[string]func(e *loadgen.Entry){
		"run 2: send lag added up to 5003 µs to the p99": func(e *loadgen.Entry) {
			if e.Seq%80 == 0 { // 1.25% of this run's operations, 0.1% of all runs
				e.Dispatched = e.Dispatched + 5*ms
				e.Sent = e.Sent + 5*ms
				e.Done = e.Done + 5*ms
			}
		},
		"run 2: achieved": func(e *loadgen.Entry) { // 2% of this run's operations, 0.2% of all runs
			benchtest.End(e, e.Seq%50 == 0, loadgen.Shed)
		},
	} {
		var runs []Period
		for run := range 10 {
			modifyOp := leaveUnchanged
			if run+1 == 2 {
				modifyOp = violateCondition
			}
			phase := SteadyPhase{Ops: OpsOf(benchtest.Ops(0, 4000*ms, modifyOp)), To: 4000 * ms}
			runs = append(runs, phase.Record(run+1, nil))
		}
		_, findings := Pool(runs...).Summary()
		if text := benchtest.Text(findings); !strings.Contains(text, want) || strings.Contains(text, "run 1:") {
			t.Errorf("got %q, want %q and no finding for other runs", findings, want)
		}
	}
}

// Failed operations raise the response time percentiles. See measurement trap T7 in docs/contributing/testing.md.
func TestErrorsRaiseResponseTime(t *testing.T) {
	entries := benchtest.Ops(0, 4000*ms, func(e *loadgen.Entry) { benchtest.End(e, e.Seq%20 == 0, loadgen.Failed) })
	s := Pool(SteadyPhase{Ops: OpsOf(entries), To: 4000 * ms}.Record(1, nil))
	got, _ := s.Summary()
	if *got.ResponseUs.P99 < 9e6 {
		t.Errorf("got a p99 of %v µs with 5%% failed operations, want about 10 s, the deadline of those operations",
			*got.ResponseUs.P99)
	}
}

func TestQuantilesAreOmittedForSmallSamples(t *testing.T) {
	for n, want := range map[int][3]bool{
		5:   {},
		6:   {true},
		36:  {true},
		71:  {true},
		72:  {true, true},
		368: {true, true, true},
	} {
		values := make([]float64, n)
		for i := range values {
			values[i] = float64(n - i)
		}
		q := QuantilesOf(values)
		got := [3]bool{q.P50 != nil, q.P95 != nil, q.P99 != nil}
		if got != want || *q.Min != 1 || *q.Max != float64(n) {
			t.Errorf("n = %d: got presence of {p50, p95, p99} = %v, want %v; got minimum %v and maximum %v, want 1 and n", n,
				got, want, *q.Min, *q.Max)
		}
	}
}

func TestRecentTracksSuccessfulWritesAndLatency(t *testing.T) {
	r := &Recent{}
	recordOp := func(doneAt, responseTime time.Duration, kind loadgen.OpKind, outcome loadgen.Outcome) {
		r.Record(&loadgen.Op{Intended: doneAt - responseTime, Done: doneAt, Kind: kind, Outcome: outcome})
	}
	recordOp(100*ms, ms, loadgen.Set, loadgen.OK)
	recordOp(200*ms, ms, loadgen.Get, loadgen.OK)
	recordOp(210*ms, ms, loadgen.Set, loadgen.Failed)
	if r.ServedSince(150 * ms) {
		t.Error("a read or a failed write was counted as a successful write")
	}
	recordOp(300*ms, 90*ms, loadgen.Set, loadgen.OK)
	if !r.ServedSince(150 * ms) {
		t.Error("the write at 300 ms was not seen")
	}
	if n, p99 := r.Window(150 * ms); n != 2 || p99 != 90*ms {
		t.Errorf("got %d acknowledgements, p99 %v; want 2 and 90ms", n, p99)
	}
}

// The quantiles of a nanosecond histogram match those of the raw sample.
func TestHistogramQuantilesMatchSample(t *testing.T) {
	h := hdrhistogram.New(100, int64(time.Second), 3)
	var values []float64
	for us := 1; us <= 460; us++ { // the p99 rank, 455.4, is not an integer
		values = append(values, float64(us))
		if err := h.RecordValue(int64(us) * 1000); err != nil {
			t.Fatal(err)
		}
	}

	got := HistogramQuantiles(h)
	want := QuantilesOf(values)
	for name, pair := range map[string][2]*float64{
		"p50": {got.P50, want.P50},
		"p90": {got.P90, want.P90},
		"p95": {got.P95, want.P95},
		"p99": {got.P99, want.P99},
	} {
		if math.Abs(*pair[0]-*pair[1]) > 0.3 { // adjacent samples differ by 1 µs
			t.Errorf("%s: got %v, want %v", name, *pair[0], *pair[1])
		}
	}

	if got.N != want.N || got.P999 != nil {
		t.Errorf("got %+v, want %d values and no p999", got, want.N)
	}
}
