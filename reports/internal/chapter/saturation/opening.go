package saturation

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
)

// opening returns the title, the lead and the key numbers of a single arm.
func opening(s *model.Study, x search) (o layout.Opening) {
	limit := "with p99 within " + format.Time(x.Saturation.SLOP99Us)
	name := "Sustained " + limit
	if x.Saturation.ConfirmS > 0 {
		name = "Sustained for " + seconds(s, "confirm")
		limit = "for " + seconds(s, "confirm") + " " + limit
	}

	switch {
	case x.knee.Value == 0:
		o.Title = "no rate is sustained " + limit + " in every run"
	case x.failed > 0:
		name = "Maximum throughput, not stable"
		o.Title = fmt.Sprintf("the cluster reaches %s %s, but also missed that limit at %s", format.Stated(x.knee), limit,
			format.Rate(x.failed))
	default:
		o.Title = "the cluster sustains " + format.Stated(x.knee) + " " + limit
	}

	o.Lead = steady.Carried(s)
	o.Numbers = []page.Number{
		lookup.Number(name, x.knee),
		x.medianRate("Next rate, missed", func(r result.SaturationRun) *float64 { return r.NextPerS }),
		x.medianRate("Burst of "+seconds(s, "hold"), func(r result.SaturationRun) *float64 { return r.BurstPerS }),
	}
	if shares := x.Saturation.Shares; len(shares) > 0 && shares[0].Share <= .5 && shares[0].P50Us.Median != nil {
		light := "*" + format.Duration(*shares[0].P50Us.Median) + "*"
		o.Numbers = append(o.Numbers, page.Number{Name: "p50 latency under light load", Value: light})
	}
	return o
}

// medianRate returns the median of a rate over the runs that the system limited, as a key number. A range has none.
func (x search) medianRate(name string, of func(result.SaturationRun) *float64) page.Number {
	var rates []float64
	for _, run := range x.Saturation.Runs {
		if perS := of(run); perS != nil && run.Bound == result.BoundSystem && x.knee.UpTo == 0 {
			rates = append(rates, *perS)
		}
	}
	if len(rates) == 0 {
		return page.Number{}
	}

	slices.Sort(rates)
	return page.Number{Name: name, Value: "*" + format.Rate(rates[len(rates)/2]) + "*"} // a rate that was offered
}

// caveats says which knees are missing, not stable, or only bounds.
func caveats(s *model.Study, all []search) (found layout.Caveats) {
	var unstable, none, flat []string
	for _, x := range all {
		if x.failed > 0 {
			unstable = append(unstable, format.Arm(x.Label)+" (a miss at "+format.Rate(x.failed)+")")
		}
		if x.knee.Value == 0 {
			none = append(none, format.Arm(x.Label))
		}
		if x.knee.UpTo > 0 {
			flat = append(flat, format.Arm(x.Label))
		}
	}

	add := func(rank layout.Rank, texts ...string) { found = append(found, layout.CaveatsOf(rank, texts...)...) }
	if hold := seconds(s, "hold"); hold != "" && all[0].Saturation.ConfirmS == 0 {
		add(layout.RankBound, "This is a burst: each rate was held for only "+hold+". To measure the sustained "+
			"rate, set `saturation.confirm`.")
	}
	if len(none) > 0 {
		add(layout.RankFailure, "No rate was sustained in every run with "+format.Named(none, "arm")+".")
	}
	if len(unstable) > 0 {
		add(layout.RankFailure, "The limit is not stable with "+format.Named(unstable, "arm")+".")
	}
	if len(flat) > 0 {
		add(layout.RankBound, "The p99 limit lies on a flat part of the curve with "+format.Named(flat, "arm")+", so the "+
			"result is a range. Its lower end met the limit. Its upper end was served for at least a second with at most "+
			"twice the limit, and a repeat can end anywhere between them. For one number, choose another `slo_p99`, or run "+
			"`raftmark bench sustained`.")
	}
	add(layout.RankBound, boundCautions(s, all)...)
	return found
}
