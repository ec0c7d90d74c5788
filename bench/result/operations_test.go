package result_test

import (
	"errors"
	"math"
	"path/filepath"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
)

// storeUnsplit stores two runs without a split, as an earlier release did. In the steady phase of run n, a read takes
// n*100 µs and a write n*300 µs. All other operations take a second.
func storeUnsplit(t *testing.T, kinds ...string) *result.Result {
	t.Helper()
	w, err := result.Create(filepath.Join(t.TempDir(), "r"))
	if err != nil {
		t.Fatal(err)
	}

	log, err := w.NewIntervalsWriter()
	if err != nil {
		t.Fatal(err)
	}

	const width = 250 * time.Millisecond
	var bins []result.TimelineBin
	// Two bins per interval. The first run ends with a fault, and the second one within an interval, as slices do.
	phases := "wwwssssssk" + "wwwssssssd"
	for i, c := range phases {
		bins = append(bins, result.TimelineBin{
			Arm:     "a",
			StartUs: int64(i) * width.Microseconds() / 2,
			WidthUs: width.Microseconds() / 2,
			Offered: 10,
			Phase:   map[rune]string{'w': "warmup", 's': "steady", 'k': "leader-kill", 'd': "drain"}[c],
		})
	}

	bins[len(bins)-1].Offered = 0
	for i := range len(phases) / 2 {
		for _, kind := range kinds {
			took := time.Second
			if both := phases[2*i : 2*i+2]; both == "ss" || both == "sd" {
				took = time.Duration(1+i/5) * map[string]time.Duration{"get": 100, "set": 300}[kind] * time.Microsecond
			}
			h := hdrhistogram.NewPacked(1000, int64(time.Minute), 3)
			from := time.Duration(i) * width
			err = errors.Join(err, h.RecordValues(int64(took), 10), log.Write(interval("a", kind, from, from+width, h)))
		}
	}

	arm := result.Arm{
		Name:       "a",
		Config:     map[string]any{"load": map[string]any{"read_share": 0.5}},
		Steady:     &result.Steady{},
		SteadyRuns: []result.SteadyRun{{Run: 1}, {Run: 2}},
		Saturation: &result.Saturation{Shares: []result.SaturationShares{{Share: 0.5}}},
	}

	var rows []result.SaturationRow // the steady phases also serve as attempts at half the knee
	for run := range int64(2) {
		rows = append(rows, result.SaturationRow{
			Arm:     "a",
			Run:     int(run + 1),
			Phase:   result.SaturationShare,
			Share:   0.5,
			Outcome: result.OutcomeHeld,
			FromUs:  run*1_250_000 + 375_000,
			ToUs:    run*1_250_000 + 1_125_000,
		})
	}

	err = errors.Join(err, log.Close(), w.WriteManifest(result.Manifest{}), w.WriteTimeline(bins), w.WriteSaturation(rows),
		w.WriteSummary(result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{arm}}), w.Close())
	if err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(w.Dir())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestOpenSeparatesReadsFromWritesOfEarlierReleases(t *testing.T) {
	arm := storeUnsplit(t, "get", "set").Summary.Arms[0]
	for name, c := range map[string]struct {
		got   result.Quantiles
		n     int
		maxUs float64
	}{
		"reads":           {arm.Steady.ReadResponseUs, 50, 200},
		"writes":          {arm.Steady.WriteResponseUs, 50, 600},
		"reads of run 1":  {arm.SteadyRuns[0].ReadResponseUs, 20, 100},
		"writes of run 2": {arm.SteadyRuns[1].WriteResponseUs, 30, 600},
	} {
		if c.got.N != c.n || math.Abs(*c.got.Max-c.maxUs) > 1 {
			t.Errorf("%s: got %v, want n = %d and a maximum of %v", name, c.got, c.n, c.maxUs)
		}
	}

	if s := arm.Saturation.Shares[0]; s.ReadP50Us.N != 2 || math.Abs(*s.ReadP50Us.Median-150) > 10 ||
		math.Abs(*s.WriteP50Us.Median-450) > 30 || s.WriteP99Us.N != 0 {
		t.Errorf("half the knee: got %+v, want medians near 150 and 450 µs, and too few writes for a p99", s)
	}
}

func TestOneKindOfOperationHasNoSplit(t *testing.T) {
	r := storeUnsplit(t, "set")
	if got := r.Summary.Arms[0].Steady.WriteResponseUs; got.N != 0 {
		t.Errorf("got a split with the writes %v, want none", got)
	}
}
