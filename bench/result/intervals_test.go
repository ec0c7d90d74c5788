package result_test

import (
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
)

func newWriter(t *testing.T) *result.Writer {
	t.Helper()
	w, err := result.Create(filepath.Join(t.TempDir(), "result"))
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// interval returns an interval of successful operations.
func interval(arm, kind string, from, to time.Duration, h *hdrhistogram.PackedHistogram) result.Interval {
	return result.Interval{Arm: arm, Outcome: "ok", Kind: kind, From: from, To: to, Histogram: h}
}

// Other programs must be able to read the interval log, so the test uses the HdrHistogram library's reader.
func TestIntervalsAreReadBack(t *testing.T) {
	w := newWriter(t)
	intervals, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}

	h := hdrhistogram.NewPacked(1000, int64(10*time.Minute), 3)
	for index := range 4 {
		h.Reset()
		if index != 2 { // an empty interval also gets a line
			if err := h.RecordValues(int64(3*time.Millisecond), int64(10*(index+1))); err != nil {
				t.Fatal(err)
			}
		}
		start := time.Duration(index) * 250 * time.Millisecond
		if err := intervals.Write(interval("a=b, c", "set", start, start+250*time.Millisecond, h)); err != nil {
			t.Fatal(err)
		}
	}

	if err := intervals.Close(); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(filepath.Join(w.Dir(), result.IntervalsFile))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	reader := hdrhistogram.NewHistogramLogReader(file)
	for index, want := range []int64{10, 20, 0, 40} {
		got, err := reader.NextIntervalHistogram()
		if err != nil || got == nil {
			t.Fatalf("interval %d: got histogram %v and error %v, want a histogram", index, got, err)
		}
		if got.TotalCount() != want || got.Tag() != "a=b__c/ok/set" || got.StartTimeMs() != int64(250*index) ||
			got.EndTimeMs() != int64(250*(index+1)) {
			t.Errorf("interval %d: got %d values with tag %q from %d to %d ms, want the interval as written", index,
				got.TotalCount(), got.Tag(),
				got.StartTimeMs(), got.EndTimeMs())
		}
		if want > 0 && !got.ValuesAreEquivalent(got.ValueAtQuantile(50), int64(3*time.Millisecond)) {
			t.Errorf("interval %d: got a median of %d ns, want 3 ms", index, got.ValueAtQuantile(50))
		}
	}
}

// Arms take turns, and each has its own clock. HdrHistogram's reader stops at the first line after the requested range,
// so it finds the range in all arms only if the lines are sorted.
func TestTimeRangeCoversAllArms(t *testing.T) {
	w := newWriter(t)
	intervals, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}

	h := hdrhistogram.NewPacked(1000, int64(10*time.Minute), 3)
	for _, run := range []struct {
		arm      string
		from, to time.Duration
	}{{"a", 0, 3}, {"b", 0, 3}, {"b", 3, 6}, {"a", 3, 6}} {
		for at := run.from * time.Second; at < run.to*time.Second; at += time.Second {
			for _, kind := range []string{"get", "set"} {
				if err := intervals.Write(interval(run.arm, kind, at, at+time.Second, h)); err != nil {
					t.Fatal(err)
				}
			}
		}
	}

	if err := intervals.Close(); err != nil {
		t.Fatal(err)
	}
	if entries, err := os.ReadDir(w.Dir()); err != nil || len(entries) != 1 {
		t.Errorf("got directory entries %v and error %v, want only the log", entries, err)
	}

	file, err := os.Open(filepath.Join(w.Dir(), result.IntervalsFile))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	var got []string
	for reader := hdrhistogram.NewHistogramLogReader(file); ; {
		next, err := reader.NextIntervalHistogramWithRange(2, 3, true)
		if err != nil {
			t.Fatal(err)
		}
		if next == nil {
			break
		}
		got = append(got, strconv.FormatInt(next.StartTimeMs()/1000, 10)+":"+next.Tag())
	}

	want := "2:a/ok/get 2:a/ok/set 2:b/ok/get 2:b/ok/set 3:b/ok/get 3:b/ok/set 3:a/ok/get 3:a/ok/set"
	if strings.Join(got, " ") != want {
		t.Errorf("got intervals %v, want %s", got, want)
	}
}

func TestEmptyIntervalsWriteNoFile(t *testing.T) {
	w := newWriter(t)
	intervals, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}
	if err := intervals.Close(); err != nil {
		t.Fatal(err)
	}
	if entries, err := os.ReadDir(w.Dir()); err != nil || len(entries) > 0 {
		t.Errorf("got directory entries %v and error %v, want an empty directory", entries, err)
	}
}

// percentileRow is one row of a percentile table. inverseTail is the column 1/(1-Percentile), or 0 in the last row.
type percentileRow struct {
	value, percentile, inverseTail float64
	count                          int64
}

// parsePercentiles parses a .hgrm file, and requires each line to match HdrHistogram's outputPercentileDistribution
// format.
func parsePercentiles(t *testing.T, path string) (rows []percentileRow, footer map[string]string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	header, body, _ := strings.Cut(string(text), "\n\n")
	want := []string{"Value", "Percentile", "TotalCount", "1/(1-Percentile)"}
	if !slices.Equal(strings.Fields(header), want) {
		t.Fatalf("got header %q, want HdrHistogram's standard column names", header)
	}

	numberPattern := `([0-9]+\.[0-9]+)`
	rowPattern := regexp.MustCompile(`^ *` + numberPattern + ` +([01]\.[0-9]{12}) +([0-9]+)(?: +` + numberPattern + `)?$`)
	footerPattern := regexp.MustCompile(`^#\[(\w+) += +([0-9.]+), ([\w ]+?) += +([0-9.]+)\]$`)
	footer = map[string]string{}

	for line := range strings.Lines(body) {
		line = strings.TrimSuffix(line, "\n")
		if m := footerPattern.FindStringSubmatch(line); m != nil {
			footer[m[1]], footer[m[3]] = m[2], m[4]
			continue
		}
		m := rowPattern.FindStringSubmatch(line)
		if m == nil || len(footer) > 0 {
			t.Fatalf("%q does not match the format", line)
		}
		var r percentileRow
		r.value, _ = strconv.ParseFloat(m[1], 64)
		r.percentile, _ = strconv.ParseFloat(m[2], 64)
		r.count, _ = strconv.ParseInt(m[3], 10, 64)
		r.inverseTail, _ = strconv.ParseFloat(m[4], 64)
		rows = append(rows, r)
	}
	return rows, footer
}

// The percentile file has the standard format and matches the recorded values, even at the highest percentiles.
func TestPercentileFileMatchesHistogram(t *testing.T) {
	w := newWriter(t)
	h := hdrhistogram.New(1, 600e6, 3)
	const distinctValues = 24 // the values are 1 to 24 ms, each half as frequent as the previous one
	const n = 1<<distinctValues - 1
	for k := range int64(distinctValues) {
		if err := h.RecordValues(1000*(k+1), 1<<(distinctValues-1-k)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.WritePercentiles("response-x", h); err != nil {
		t.Fatal(err)
	}

	rows, footer := parsePercentiles(t, filepath.Join(w.Dir(), "response-x"+result.PercentilesSuffix))
	if len(rows) < 4*distinctValues {
		t.Errorf("got %d rows, want at least 4 per distinct value", len(rows))
	}

	previousRow := percentileRow{percentile: -1}
	for i, r := range rows {
		isLastRow := i == len(rows)-1
		decreases := r.value < previousRow.value || r.percentile < previousRow.percentile || r.count < previousRow.count
		if decreases || r.inverseTail == 0 != isLastRow {
			t.Errorf("row %d: got %+v after %+v, want no column to decrease, and 1/(1-Percentile) omitted only in the last row",
				i, r, previousRow)
		}
		if want := int64(1<<distinctValues - 1<<(distinctValues-int(r.value))); r.count != want ||
			float64(r.count) < r.percentile*n-1 {
			t.Errorf("row %d: got %+v, want a cumulative count of %d that matches the percentile", i, r, want)
		}
		if !isLastRow && math.Abs(r.inverseTail*(1-r.percentile)-1) > .01 {
			t.Errorf("row %d: got %+v, want the last column to equal 1/(1-Percentile)", i, r)
		}
		previousRow = r
	}

	if previousRow.percentile != 1 || previousRow.count != n || int(previousRow.value) != distinctValues {
		t.Errorf("got last row %+v, want percentile 1, the total count and the maximum value", previousRow)
	}
	for key, want := range map[string]string{
		"Mean":        "2.00",
		"Max":         "24.0",
		"Total count": strconv.Itoa(n),
		"SubBuckets":  "2048",
	} {
		if !strings.HasPrefix(footer[key], want) {
			t.Errorf("footer: %s = %q, want %s", key, footer[key], want)
		}
	}
}

func TestPercentileFileOfEmptyHistogram(t *testing.T) {
	w := newWriter(t)
	if err := w.WritePercentiles("service-x", hdrhistogram.New(1, 600e6, 3)); err != nil {
		t.Fatal(err)
	}
	rows, footer := parsePercentiles(t, filepath.Join(w.Dir(), "service-x"+result.PercentilesSuffix))
	if len(rows) > 1 || footer["Total count"] != "0" {
		t.Errorf("got rows %+v and footer %v, want at most one row and a total count of 0", rows, footer)
	}
}
