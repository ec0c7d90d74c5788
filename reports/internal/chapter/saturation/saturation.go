package saturation

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Is reports whether the result has a saturation search.
func Is(s *model.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return a.Saturation != nil })
}

// search is the outcome of one arm's saturation searches, over all runs.
type search struct {
	*model.Arm
	knee   result.Value // its number is 0 unless every run found a knee
	failed float64      // the lowest rate below the knee that a run failed to sustain, or 0
	held   float64      // the highest rate that every run sustained
}

func kneeKey() analysis.Key { return analysis.Key{Name: metric.Throughput, At: analysis.Knee} }

func searches(s *model.Study) (all []search) {
	for _, a := range s.Arms {
		if a.Saturation == nil {
			continue
		}

		x := search{Arm: a, knee: lookup.Value(s, a, kneeKey())}
		if x.knee.Value > 0 {
			x.held = slices.Min(x.knee.PerRun)
		}

		attempts := repeats(s, a)
		i := slices.IndexFunc(attempts, func(r repeat) bool { return r.held <= r.missed })
		if i >= 0 && attempts[i].perS+1 < x.knee.Value && a.Saturation.ConfirmS == 0 { // a confirmation takes precedence
			x.failed = attempts[i].perS
			x.held = 0
			if i > 0 {
				x.held = attempts[i-1].perS
			}
		}
		all = append(all, x)
	}

	return all
}

// Chapter builds the report content for a saturation search: the maximum throughput and the latency at lower rates.
func Chapter(s *model.Study) (layout.Chapter, error) {
	all := searches(s)
	first := all[0].Saturation
	descent := first.Method == result.MethodDescent

	var o layout.Opening
	carried := layout.List(steady.Carried(s)...)
	if len(s.Arms) == 1 {
		o = opening(s, all[0])
		carried = nil // the lead says it
	}
	o.Caveats = caveats(s, all)
	o.Charts = []page.Block{curves(s, all), attempts(s, all)}

	return layout.Chapter{
		Opening:  o,
		Question: "What is the highest rate that the cluster sustains, and at what latency?",
		Load:     steady.Load(s, "rising rates"),
		Metrics:  []analysis.Key{kneeKey()},
		Tables:   []*table.Table{kneeTable(s, all), shareTable(s, all), operationsTable(s, all)},
		Sections: []page.Section{{
			ID:    "saturation",
			Title: "The search",
			Blocks: []page.Block{
				carried,
				layout.Fold("Each run", layout.Tables(runsTable(s, all), confirmTable(s, descent))...),
				layout.Fold("Every rate", page.Table{Table: ratesTable(s, all)}),
				layout.Fold("Throughput over time", steady.ThroughputTimeline(s)),
			},
		}},
		Method:    append(steady.Method(), method(s, first)...),
		Anomalies: anomalies(s),
	}, nil
}

// method describes how the search found its knee.
func method(s *model.Study, first *result.Saturation) []string {
	lasting := "A miss is retried, and the best of three attempts counts."
	switch {
	case first.Method == result.MethodDescent:
		lasting = fmt.Sprintf("Short attempts choose the first rate of a falling load. Its rate falls at each miss, until "+
			"its last %s meet the limit. The load was never below the reported rate in that time.", seconds(s, "confirm"))
	case first.ConfirmS > 0:
		lasting = fmt.Sprintf("After the short attempts, a second search finds the highest constant rate that lasts for %s.",
			seconds(s, "confirm"))
	}

	return []string{
		"A rate is sustained if p99 is within the limit, 99% of the offered operations are acknowledged in time, and " +
			"none fails or is shed. " + lasting,
		fmt.Sprintf("Each run searches on a new cluster, and first raises the rate beyond the knee. The rates lie on a "+
			"grid, so the search brackets the knee within %.0f%%.", 100*(first.Step-1)),
		"After the search, each run measures fractions of its own knee in a random order.",
	}
}

// seconds formats the duration setting "saturation.<key>" in seconds. It returns "" if the setting is absent.
func seconds(s *model.Study, key string) string {
	d, err := time.ParseDuration(s.Setting("saturation." + key))
	if err != nil {
		return s.Setting("saturation." + key)
	}
	return fmt.Sprintf("%g s", d.Seconds())
}

// anomalies lists the attempts that were invalid, or whose outcome was not repeatable.
func anomalies(s *model.Study) (notes []string) {
	const listedMax = 20
	for i := range s.Saturation {
		r := &s.Saturation[i]
		at := fmt.Sprintf("%s, run %d, %s, attempt %d: ", s.Calls.Of(r.Arm), r.Run, format.Rate(r.RatePerS), r.Attempt)
		switch {
		case r.Outcome == result.OutcomeInvalid:
			notes = append(notes, at+r.Why)
		case r.Phase == result.SaturationShare && r.Outcome == result.OutcomeMissed:
			notes = append(notes, fmt.Sprintf("%smissed at %.0f%% of the knee: %s", at, 100*r.Share, r.Why))
		case r.Phase == result.SaturationSearch && r.Outcome == result.OutcomeHeld && r.Attempt > 1:
			notes = append(notes, at+"sustained on a retry")
		case r.Outcome == result.OutcomeMissed && r.Attempt == 1 && heldAbove(r, s.Saturation[i+1:]):
			notes = append(notes, at+"missed, although a higher rate was sustained later")
		}
	}

	if left := len(notes) - listedMax; left > 0 {
		notes = append(notes[:listedMax], fmt.Sprintf("%d more attempts are in `%s`.", left, result.SaturationFile))
	}
	return notes
}

// heldAbove reports whether the run of a miss skipped that rate, and sustained a higher one in the later rows.
func heldAbove(miss *result.SaturationRow, later []result.SaturationRow) bool {
	return slices.ContainsFunc(later, func(r result.SaturationRow) bool {
		return r.Arm == miss.Arm && r.Run == miss.Run && r.Outcome == result.OutcomeHeld && r.RatePerS > miss.RatePerS
	}) && later[0].RatePerS != miss.RatePerS
}

// repeat counts the outcomes of all attempts at one rate in one run.
type repeat struct {
	run    int
	perS   float64
	share  float64 // fraction of the knee, or -1 during the search
	held   int
	missed int
}

// repeats groups an arm's valid attempts by run and rate, in ascending order of rate.
func repeats(s *model.Study, a *model.Arm) []repeat {
	var all []repeat
	for i := range s.Saturation {
		r := &s.Saturation[i]
		if r.Arm != a.Name || r.Outcome == result.OutcomeInvalid {
			continue
		}

		at := slices.IndexFunc(all, func(x repeat) bool {
			return x.run == r.Run && x.share == r.Share && math.Abs(x.perS-r.RatePerS) < 1
		})
		if at < 0 {
			at, all = len(all), append(all, repeat{run: r.Run, perS: r.RatePerS, share: r.Share})
		}
		if r.Outcome == result.OutcomeHeld {
			all[at].held++
		} else {
			all[at].missed++
		}
	}

	slices.SortFunc(all, func(x, y repeat) int {
		return cmp.Or(cmp.Compare(x.perS, y.perS), cmp.Compare(y.missed, x.missed)) // failures first if rates are equal
	})
	return all
}
