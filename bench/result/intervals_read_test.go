package result_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
)

// writeIntervals writes a result whose intervals.hlog has two latency histograms, tagged with the given arm (benchmark
// configuration). The summary lists only the arm "disk=a/b, c", whose name must be escaped in a tag.
func writeIntervals(t *testing.T, arm string) string {
	t.Helper()
	w := newWriter(t)
	intervals, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}

	for second := range 2 {
		h := hdrhistogram.NewPacked(1000, int64(10*time.Minute), 3)
		err := h.RecordValues(int64(2*time.Millisecond), int64(5+second))
		start := time.Duration(second) * time.Second
		if err := errors.Join(err, intervals.Write(interval(arm, "set", start, start+time.Second, h))); err != nil {
			t.Fatal(err)
		}
	}

	summary := result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{{Name: "disk=a/b, c"}}}
	if err := errors.Join(intervals.Close(), w.WriteManifest(result.Manifest{Name: "x"}), w.WriteSummary(summary),
		w.Close()); err != nil {
		t.Fatal(err)
	}
	return w.Dir()
}

func readIntervals(t *testing.T, dir string) (counts []int64, readErr error) {
	t.Helper()
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for i, err := range r.Intervals() {
		if err != nil {
			return counts, err
		}
		if i.Arm != "disk=a/b, c" || i.Outcome != "ok" || i.Kind != "set" || i.To-i.From != time.Second {
			t.Errorf("got interval %+v, want one second of successful SETs in the arm that the summary lists", i)
		}
		counts = append(counts, i.Histogram.TotalCount())
	}
	return counts, nil
}

func TestResultReturnsIntervalHistograms(t *testing.T) {
	counts, err := readIntervals(t, writeIntervals(t, "disk=a/b, c"))
	if err != nil || len(counts) != 2 || counts[0] != 5 || counts[1] != 6 {
		t.Errorf("got histogram counts %v and error %v, want counts 5 and 6", counts, err)
	}
	if _, err := readIntervals(t, writeIntervals(t, "other")); err == nil || !strings.Contains(err.Error(), "no arm") {
		t.Errorf("reading intervals for an arm that is not in the summary: got %v, want an unknown-arm error", err)
	}
}

func TestTruncatedIntervalsAreAnError(t *testing.T) {
	dir := writeIntervals(t, "disk=a/b, c")
	path := filepath.Join(dir, result.IntervalsFile)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(path, data[:len(data)-9], 0o644),
		os.Remove(filepath.Join(dir, result.ChecksumsFile))); err != nil {
		t.Fatal(err)
	}
	if counts, err := readIntervals(t, dir); err == nil {
		t.Errorf("reading a truncated file: got histogram counts %v, want an error", counts)
	}
}

// Resuming a benchmark copies the intervals, so they must survive with both of their clocks.
func TestIntervalKeepsItsLabelsAndItsWallClockTime(t *testing.T) {
	want := interval("a/ok", "get", 1500*time.Microsecond, time.Second, hdrhistogram.NewPacked(1000, 1e9, 3))
	want.Run, want.Phase, want.Step = 2, "kill, pause/set", 3
	want.UnixOffset, want.Gaps = 500_000*time.Hour+500*time.Microsecond, 4*time.Second-500*time.Microsecond

	w := newWriter(t)
	intervals, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}
	summary := result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{{Name: want.Arm}}}
	err = errors.Join(intervals.Write(want), intervals.Close(), w.WriteManifest(result.Manifest{}),
		w.WriteSummary(summary))
	r, openErr := result.Open(w.Dir())
	if err := errors.Join(err, openErr); err != nil {
		t.Fatal(err)
	}

	var got result.Interval
	for got, err = range r.Intervals() {
		got.Histogram = want.Histogram
	}
	if err != nil || got != want {
		t.Errorf("got %+v and the error %v, want %+v", got, err, want)
	}
}

// Earlier releases wrote no notes, and timestamps on the arm's clock.
func TestIntervalsWithoutNotesAreRead(t *testing.T) {
	dir := writeIntervals(t, "disk=a/b, c")
	path := filepath.Join(dir, result.IntervalsFile)
	data, err := os.ReadFile(path)
	data = regexp.MustCompile(`(?m)^#(\{|\[BaseTime).*\n`).ReplaceAll(data, nil)
	err = errors.Join(err, os.WriteFile(path, data, 0o600), os.Remove(filepath.Join(dir, result.ChecksumsFile)))
	if err != nil {
		t.Fatal(err)
	}
	if counts, err := readIntervals(t, dir); err != nil || len(counts) != 2 {
		t.Errorf("got the counts %v and the error %v, want two intervals", counts, err)
	}
}
