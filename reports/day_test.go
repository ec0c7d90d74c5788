package reports_test

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// A day with 864 million operations and 288 leader kills renders quickly, to a small page with a time axis in hours.
func TestReportOfADayStaysSmall(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	short, err := result.Open(reporttest.WriteTrials(t,
		resulttest.Options{Arms: []string{"transport=tcp"}, Trials: 288, Noops: 1, RatePS: 4, SteadyS: 2}))
	if err != nil {
		t.Fatal(err)
	}
	rendered := reporttest.Render(t, reporttest.Write(t, func(dir string) error { return stretchToDay(dir, short) }))
	page := reporttest.Read(t, rendered.Page)
	if len(page) > 1_400_000 {
		t.Errorf("the page has %d bytes, want at most 1.4 MB", len(page))
	}
	reporttest.Contains(t, page, "hours since the start", "!seconds since the start")
}

// The layout of a day, in microseconds. Each 4 s of the short result are followed by a pause with steady load.
const (
	dayRate                     = 10_000
	dayActive, dayPeriod, dayUs = 4_000_000, 300_000_000, 290 * dayPeriod
)

// stretchToDay stretches a result with a trial every 4 s to one with a trial every five minutes.
func stretchToDay(dir string, r *result.Result) error {
	stretch := func(times ...*int64) {
		for _, us := range times {
			if *us > 0 {
				*us += (*us - 1) / dayActive * (dayPeriod - dayActive)
			}
		}
	}

	for i := range r.Trials {
		t := &r.Trials[i]
		stretch(&t.CommandUs, &t.InjectUs, &t.LastAckUs, &t.DetectUs, &t.ElectUs, &t.CommitUs, &t.FirstAckUs,
			&t.FirstWriteUs, &t.RecoverUs, &t.HealUs, &t.CaughtUpUs, &t.EndUs)
	}

	arm := &r.Summary.Arms[0]
	arm.Steady.OfferedPerS = dayRate
	arm.Steady.AchievedPerS = dayRate
	for i := range r.Events {
		stretch(&r.Events[i].TimeUs)
	}

	for at := int64(0); at < dayUs; at += 10_000_000 {
		r.Events = append(r.Events, result.Event{Arm: arm.Name, TimeUs: at, Node: 1, Kind: "compacted"})
	}
	slices.SortStableFunc(r.Events, func(a, b result.Event) int { return cmp.Compare(a.TimeUs, b.TimeUs) })
	random := rand.New(rand.NewPCG(1, 1))
	var bins []result.TimelineBin

	for at := int64(0); at < dayUs; at += bins[len(bins)-1].WidthUs {
		width := int64(4_000_000)
		if at%dayPeriod < dayActive {
			width = 100_000
		}
		n := width * dayRate / 1e6
		bins = append(bins, result.TimelineBin{
			Arm:     arm.Name,
			StartUs: at,
			WidthUs: width,
			Phase:   "steady",
			Offered: n,
			OK:      n - random.Int64N(n/10),
			P50Us:   1000 + random.Int64N(1000),
			P99Us:   -1,
			MaxUs:   2000 + random.Int64N(500_000),
		})
	}

	w, err := result.Create(dir)
	if err != nil {
		return err
	}

	return errors.Join(w.WriteManifest(r.Manifest), w.WriteScenario(r.Scenario), w.WriteTrials(r.Trials),
		w.WriteTimeline(bins), w.WriteEvents(r.Events), w.WriteStages(r.Stages),
		w.WriteOps(slices.Values(opsOfDay(r.Trials, random))), writeDayIntervals(w, arm.Name), w.WriteSummary(r.Summary),
		w.Close())
}

// opsOfDay returns all operations around the trials that the report draws individually, and a sample around the others.
func opsOfDay(trials []result.Trial, random *rand.Rand) (ops []result.OpRow) {
	kills := slices.DeleteFunc(slices.Clone(trials), func(t result.Trial) bool { return t.Kind == faultkind.NoOp })
	ranked := slices.SortedStableFunc(slices.Values(kills), func(a, b result.Trial) int {
		return cmp.Compare(a.OutageMs, b.OutageMs)
	})

	for _, t := range kills {
		oneIn := 500
		if t.Trial == ranked[len(ranked)-1].Trial || t.Trial == ranked[(len(ranked)-1)/2].Trial {
			oneIn = 1
		}

		for at := t.InjectUs - 1e6; at < t.EndUs; at += int64(oneIn) * 1e6 / dayRate {
			done := at
			if at >= t.InjectUs {
				done = max(at, t.FirstAckUs+(at-t.InjectUs)/5)
			}
			ops = append(ops, result.OpRow{
				Arm:          t.Arm,
				Kind:         "set",
				IntendedUs:   at,
				SentUs:       at,
				DoneUs:       done + 500 + int64(2000*random.ExpFloat64()),
				Outcome:      "ok",
				Attempts:     1,
				SampledOneIn: oneIn,
			})
		}
	}
	return ops
}

// writeDayIntervals writes histograms that fill every cell of the heat map from 100 µs to 1 s.
func writeDayIntervals(w *result.Writer, arm string) error {
	out, err := w.NewIntervalsWriter()
	if err != nil {
		return err
	}
	const width, buckets = time.Minute, 50
	h := hdrhistogram.NewPacked(1000, int64(10*time.Minute), 3)
	for i, ns := 0, int64(100_000); i < buckets; i, ns = i+1, ns*121/100 {
		err = errors.Join(err, h.RecordValues(ns, dayRate*60/buckets))
	}
	for at := time.Duration(0); at < dayUs*time.Microsecond; at += width {
		line := result.Interval{Arm: arm, Outcome: "ok", Kind: "set", From: at, To: at + width, Histogram: h}
		err = errors.Join(err, out.Write(line))
	}
	return errors.Join(err, out.Close())
}
