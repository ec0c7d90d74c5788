package result

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestWholeNumbersAreDerivedForAnEarlierRelease(t *testing.T) {
	attempt := func(perS float64, windowUs int64) SaturationRow {
		row := SaturationRow{Phase: SaturationSearch, Outcome: OutcomeHeld, RatePerS: perS, OfferedPerS: perS, ToUs: windowUs}
		row.N = int64(perS) // of one second
		return row
	}

	r := &Result{
		Stages:     []StageRow{{Phase: "steady", AnsweredUs: 1}, {Phase: "disturbed", AnsweredUs: 100}},
		Saturation: []SaturationRow{attempt(1000, 1e6), attempt(2000, 2e6)},
	}
	r.Summary.Findings = []Finding{{Code: finding.MeasuredAgain, Values: finding.Values{"replaced_s": 1.0}}}
	r.Summary.Arms = []Arm{{
		Steady:     &Steady{DurationS: 10, DisturbedS: 5, ServiceUs: Quantiles{N: 5}},
		Saturation: &Saturation{MaxPerS: 2000, Runs: []SaturationRun{{KneePerS: new(2000.0)}}},
	}}

	r.deriveWhole()
	whole := r.Summary.Arms[0].Whole()
	if s := whole.Steady; s.CommitUs.N != 2 || s.ServiceUs.N != 0 {
		t.Errorf("got %+v, want both commits, and no service times", s)
	}
	if s := whole.Saturation; s.MaxPerS != 1000 || !s.LowerBound {
		t.Errorf("got %+v, want a knee of at least 1000/s", s)
	}
}

func TestMostlyDisturbedResultOfAnEarlierReleaseQuotesAllOfItsTime(t *testing.T) {
	w, err := Create(filepath.Join(t.TempDir(), "r"))
	if err != nil {
		t.Fatal(err)
	}

	log, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}

	// The steady phase ends within the second interval, which has its slowest operations.
	for i, took := range []time.Duration{time.Millisecond, time.Second, 9 * time.Second} {
		h := hdrhistogram.NewPacked(1000, int64(time.Minute), 3)
		from := time.Duration(i) * time.Second
		line := Interval{Arm: "a", Outcome: "ok", Kind: "set", From: from, To: from + 1e9, Histogram: h}
		err = errors.Join(err, h.RecordValues(int64(took), 1000>>(4*i)), log.Write(line))
	}

	bins := []TimelineBin{
		{Arm: "a", WidthUs: 15e5, Phase: "steady"},
		{Arm: "a", StartUs: 15e5, WidthUs: 15e5, Phase: faultkind.LeaderKill, Offered: 1},
	}
	arm := Arm{
		Name:       "a",
		Steady:     &Steady{DurationS: 100, DisturbedS: 90},
		SteadyRuns: []SteadyRun{{Run: 1, SlowestOf100Us: 7}, {Run: 2}},
	}

	err = errors.Join(err, log.Close(), w.WriteManifest(Manifest{}), w.WriteTimeline(bins),
		w.WriteSummary(Summary{Verdict: VerdictOK, Arms: []Arm{arm}}), w.Close())
	if err != nil {
		t.Fatal(err)
	}

	r, err := Open(w.Dir())
	if err != nil {
		t.Fatal(err)
	}

	s := r.Summary.Arms[0].Steady
	if !s.Disturbed || s.ResponseUs.N != 1000 || s.SlowestOf100Us != 7 || len(r.Summary.Findings) != 1 {
		t.Fatalf("got %#v and %v, want bounds over all of the time, and a warning", s, r.Summary.Findings)
	}
	if q := s.ResponseUs; *q.P50 > 1100 || *q.P99 < 0.999e6 || *q.Max > 1.1e6 {
		t.Errorf("got p50 %v, p99 %v and maximum %v µs, want 1 ms, 1 s and 1 s", *q.P50, *q.P99, *q.Max)
	}
}

func TestClosedLoopNeedsAQuarterOfItsRunsUndisturbed(t *testing.T) {
	for disturbed, want := range map[int]float64{3: 900, 4: 100, 19: 100} {
		arm := Arm{ClosedRuns: [][]ClosedPoint{{{PerS: 900}}}, Closed: []ClosedPoint{{PerS: 900}}}
		for range disturbed {
			arm.ClosedRuns = append(arm.ClosedRuns, []ClosedPoint{{PerS: 100, Disturbed: true}})
		}
		r := &Result{Summary: Summary{Arms: []Arm{arm}}}

		r.correctMedians()
		if got := r.Summary.Arms[0].Closed[0]; got.PerS != want || got.Disturbed != (want == 100) {
			t.Errorf("%d disturbed runs: got %+v, want %v/s", disturbed, got, want)
		}
	}
}

// benchfmtOf returns benchfmt.txt of a valid search.
func benchfmtOf(t *testing.T, w *Writer, search *Saturation) string {
	t.Helper()
	var text strings.Builder
	if err := w.writeBenchfmt(&text, Summary{Verdict: VerdictOK, Arms: []Arm{{Saturation: search}}}); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestBenchfmtMarksALoweredKneeAndOmitsAnUnknownOne(t *testing.T) {
	search := &Saturation{MaxPerS: 1000, Runs: []SaturationRun{{KneePerS: new(1000.0), WholePerS: new(900.0)}}}
	if text := benchfmtOf(t, &Writer{}, search); !strings.Contains(text, "lower bound") {
		t.Errorf("got %q, want a lower bound", text)
	}

	search.Runs[0].WholePerS = new(0.0)
	if text := benchfmtOf(t, &Writer{}, search); strings.Contains(text, "BenchmarkKnee") {
		t.Errorf("got %q, want no knee", text)
	}
}

func TestBenchfmtHasAllOfTheTimeAtAFractionOfTheKnee(t *testing.T) {
	rows := func(us float64) []SaturationRow { return []SaturationRow{{Phase: SaturationShare, P50Us: us}} }
	shares := func(us float64) []SaturationShares { return []SaturationShares{{P50Us: Median{N: 1, Median: &us}}} }
	search := &Saturation{Shares: shares(1000), WholeShares: shares(5000)}

	for _, whole := range [][]SaturationRow{rows(5000), nil} {
		w := &Writer{saturation: rows(1000)}
		w.SetWholeShares(whole)
		if text := benchfmtOf(t, w, search); !strings.Contains(text, " 0.005 ") {
			t.Errorf("got %q, want 5 ms", text)
		}
	}
}
