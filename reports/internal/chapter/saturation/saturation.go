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
	knees []float64 // one per run that found a knee
	// sustained is the median knee. If a run failed to sustain a lower rate, sustained is the highest rate below that
	// failure.
	sustained float64
	failed    float64 // the lowest rate below the median knee that failed, or 0
}

func searches(s *model.Study) (all []search) {
	for _, a := range s.Arms {
		if a.Saturation == nil {
			continue
		}

		x, knee := search{Arm: a}, *cmp.Or(a.Saturation.Knee.Median, new(0.0))
		for _, run := range a.Saturation.Runs {
			if run.KneePerS != nil {
				x.knees = append(x.knees, *run.KneePerS)
			}
		}

		for _, r := range repeats(s, a) {
			if r.held <= r.missed {
				x.failed = r.perS
				break
			}
			x.sustained = r.perS
		}

		if x.failed == 0 || x.failed >= knee || a.Saturation.ConfirmS > 0 { // a confirmation run takes precedence
			x.sustained = knee
			x.failed = 0
		}
		all = append(all, x)
	}

	return all
}

// Chapter builds the report content for a saturation search: the maximum throughput and the latency at lower rates.
func Chapter(s *model.Study) (layout.Chapter, error) {
	all := searches(s)
	first := all[0].Saturation
	o := opening(s, all)
	o.Lead = append(o.Lead, steady.Carried(s)...)
	return layout.Chapter{
		Opening:  o,
		Question: "What is the highest rate that the cluster sustains, and at what latency?",
		Load:     steady.Load(s, "rising rates"),
		Metrics:  []analysis.Key{{Name: metric.Throughput, At: analysis.Knee}},
		Tables: []*table.Table{kneeTable(s, all), confirmTable(s, first.Method == result.MethodDescent),
			shareTable(s, all), operationsTable(s, all)},
		Sections: []page.Section{{
			ID:    "saturation",
			Title: "The search",
			Blocks: []page.Block{
				page.Table{Table: runsTable(s, all)}, layout.Fold("Every rate", page.Table{Table: ratesTable(s, all)}),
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

// bracket returns two headline numbers: the next rate above the knee, which was not sustained, and the rate that was
// sustained in a short burst.
func bracket(s *model.Study) []page.Number {
	median := func(of func(result.SaturationRun) *float64) model.Values {
		return s.Values(func(a *model.Arm) *float64 {
			var rates []float64
			for _, run := range cmp.Or(a.Saturation, &result.Saturation{}).Runs {
				if perS := of(run); perS != nil && run.Bound == result.BoundSystem {
					rates = append(rates, *perS)
				}
			}
			slices.Sort(rates)
			if len(rates) == 0 {
				return nil
			}
			return &rates[len(rates)/2] // pick an actual rate instead of interpolating
		}, format.Offered)
	}

	return []page.Number{
		s.Number("Next rate, missed", median(func(r result.SaturationRun) *float64 { return r.NextPerS })),
		s.Number("Burst of "+seconds(s, "hold"), median(func(r result.SaturationRun) *float64 { return r.BurstPerS })),
	}
}

func opening(s *model.Study, all []search) (o layout.Opening) {
	var sustained, rates, limits, light model.Values
	atLeast := ""
	var unstable, none []string
	for _, x := range all {
		name := format.Arm(x.Label)
		text := format.Grouped(int64(math.Round(x.sustained)))

		plain := model.Value{Label: name, X: x.sustained, Text: text + " ops/s"}
		if x.Saturation.LowerBound && x.failed == 0 { // if a rate failed, the value is not a lower bound
			atLeast = "at least "
			text = "≥\u00a0" + text
		}
		if x.failed > 0 {
			unstable = append(unstable, fmt.Sprintf("%s (a miss at %s; median knee %s)", name,
				format.Ops(x.failed), format.Ops(*x.Saturation.Knee.Median)))
		}
		if x.sustained > 0 {
			sustained = append(sustained, model.Value{Label: name, X: x.sustained, Text: text + " ops/s"})
			rates = append(rates, plain)
		} else {
			none = append(none, name)
		}

		limits = append(limits, model.Value{X: x.Saturation.SLOP99Us, Text: format.Time(x.Saturation.SLOP99Us)})
		if shares := x.Saturation.Shares; len(shares) > 0 && shares[0].Share <= .5 && shares[0].P50Us.Median != nil {
			us := *shares[0].P50Us.Median
			light = append(light, model.Value{Label: name, X: us, Text: format.Time(us)})
		}
	}

	caveat := func(rank layout.Rank, texts ...string) {
		o.Caveats = append(o.Caveats, layout.CaveatsOf(rank, texts...)...)
	}

	limit := "p99 within " + limits.Range()
	o.Title = "the cluster sustains " + atLeast + s.Range(rates) + " with " + limit
	name := "Sustained with " + limit
	if hold := seconds(s, "hold"); all[0].Saturation.ConfirmS > 0 {
		o.Title = "the cluster sustains " + atLeast + s.Range(rates) + " for " + seconds(s, "confirm") + " with " + limit
		name = "Sustained for " + seconds(s, "confirm")
	} else if hold != "" {
		caveat(layout.RankBound, "This is a burst: each rate was held for only "+hold+". To measure the sustained "+
			"rate, set `saturation.confirm`.")
	}

	if len(sustained) == 0 {
		o.Title = "no rate is sustained with " + limit + " in every run"
	}
	if len(none) > 0 {
		caveat(layout.RankFailure, "No rate was sustained in every run with "+format.Named(none, "arm")+".")
	}
	if len(unstable) > 0 {
		caveat(layout.RankBound, "The limit is not stable with "+format.Named(unstable, "arm")+". The key numbers "+
			"are the rates below the first miss.")
	}
	caveat(layout.RankBound, boundCautions(s, all)...)

	o.Numbers = slices.Concat([]page.Number{s.Number(name, sustained)}, bracket(s),
		[]page.Number{s.Number("p50 latency under light load", light)})
	o.Charts = []page.Block{curves(s, all), attempts(s, all)}
	return o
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
