package observe

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// Each operation is recorded in the histogram for its outcome and for the interval that contains its intended start.
// The latency of a failed operation is the time until its deadline.
func TestIntervalsRecordEveryOperation(t *testing.T) {
	w, err := result.Create(filepath.Join(t.TempDir(), "r"))
	if err != nil {
		t.Fatal(err)
	}

	intervalsWriter, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}

	startTime := time.Hour
	entries := []loadgen.Entry{}
	const opSpacing = 10 * time.Millisecond
	for n := range 200 { // two seconds of load, with no operations from 0.5 s to 1 s
		intendedAt := startTime + time.Duration(n)*opSpacing
		if n >= 50 && n < 100 {
			continue
		}
		e := loadgen.Entry{
			Kind:     loadgen.Set,
			Intended: intendedAt,
			Done:     intendedAt + time.Millisecond,
			Deadline: intendedAt + 5*time.Second,
		}
		if n%10 == 0 {
			e.Outcome = loadgen.Failed
		}
		entries = append(entries, e)
	}

	armClock := Clock{Name: "x", offset: time.Hour - 3*time.Second, wall: Wall{Boot: 3*time.Second - time.Hour}}
	resolution := withoutFaults(&PhaseLog{}, startTime, startTime+2*time.Second)
	steady := Window{hostwatch.Span{From: startTime, To: startTime + 2*time.Second}, Label{Phase: PhaseSteady}}
	labels := NewLabels(&PhaseLog{}, []Window{steady})
	if err := errors.Join(WriteIntervals(intervalsWriter, armClock, OpsOf(entries), resolution, labels),
		intervalsWriter.Close()); err != nil {
		t.Fatal(err)
	}

	type intervalStats struct {
		n       int64
		maximum time.Duration
	}
	got := map[string]map[int64]intervalStats{}
	file, err := os.Open(filepath.Join(w.Dir(), result.IntervalsFile))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	for reader := hdrhistogram.NewHistogramLogReader(file); ; {
		h, err := reader.NextIntervalHistogram()
		if err != nil && !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
		if h == nil {
			break
		}
		if got[h.Tag()] == nil {
			got[h.Tag()] = map[int64]intervalStats{}
		}
		got[h.Tag()][h.StartTimeMs()] = intervalStats{h.TotalCount(), time.Duration(h.Max()).Round(time.Millisecond)}
	}

	for interval := range int64(8) {
		startMs := 3000 + 250*interval
		wantOK := intervalStats{22, time.Millisecond}
		wantFailed := intervalStats{3, 5 * time.Second}
		switch {
		case interval == 2 || interval == 3:
			wantOK = intervalStats{}
			wantFailed = intervalStats{}
		case interval%2 == 1:
			wantOK.n, wantFailed.n = 23, 2
		}
		gotFailed := got["x/failed/set"][startMs]
		gotFailed.maximum = gotFailed.maximum.Round(100 * time.Millisecond) // the histogram has three significant digits
		if got["x/ok/set"][startMs] != wantOK || gotFailed != wantFailed {
			t.Errorf("interval at %d ms: got {count, maximum} %v for successful and %v for failed operations, want %v and %v",
				startMs, got["x/ok/set"][startMs], gotFailed, wantOK, wantFailed)
		}
	}

	if n := len(got["x/ok/set"]); n != 8 {
		t.Errorf("got %d intervals, want 8, including the empty ones", n)
	}
}
