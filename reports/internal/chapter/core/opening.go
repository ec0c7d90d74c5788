package core

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/frame"
	"github.com/raftmark/raftmark/reports/internal/settings"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// reached is what an arm did at a point.
type reached struct {
	arm  *study.Arm
	name string
	of   result.ClosedPoint
	runs stat.Sample // the rate of each run
}

// standings are the arms at a point, the fastest first, and the floor by itself.
func standings(s *study.Study, at point) (all []reached, floor *reached) {
	for _, a := range s.Arms {
		if s.Default(a) != nil { // hints change nothing here
			continue
		}
		for _, p := range a.Closed {
			if (point{p.Proposers, p.PayloadBytes}) != at || p.PerS <= 0 {
				continue
			}
			r := reached{a, show.Arm(a.Plain()), p, stat.Sorted(valuesOf(a, at, func(
				p *result.ClosedPoint) float64 {
				return p.PerS
			}))}
			if a.System() == systemFloor {
				floor = &r
			} else {
				all = append(all, r)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b reached) int { return cmp.Compare(b.of.PerS, a.of.PerS) })
	return all, floor
}

// busiest is the point of the highest rate with commands of a size; all arms are compared there.
func busiest(s *study.Study, payload int) point {
	best, at := 0.0, point{}
	for _, a := range s.Arms {
		for _, p := range a.Closed {
			if p.PayloadBytes == payload && p.PerS > best && a.System() != systemFloor {
				best, at = p.PerS, point{p.Proposers, p.PayloadBytes}
			}
		}
	}
	return at
}

// apart says whether the runs of one were all faster than those of the other.
func (r reached) apart(other reached) bool {
	return len(r.runs) > 0 && len(other.runs) > 0 && r.runs[0] > other.runs[len(other.runs)-1]
}

// opening is what the closed loops found, and how long clients wait when a leader stops.
func opening(s *study.Study, f *faults.Trials) frame.Opening {
	payloads, _ := pointsOf(s)
	if len(payloads) == 0 {
		return frame.Opening{}
	}
	at := busiest(s, payloads[0])
	all, floor := standings(s, at)
	if len(all) == 0 {
		return frame.Opening{}
	}
	o := frame.Opening{Title: title(all, floor) + conditions(s, all, at), Safe: true}
	o.Lead = append(o.Lead, noBound(all, floor))
	for _, payload := range payloads[1:] {
		o.Lead = append(o.Lead, otherSize(s, payload))
	}
	o.Lead = append(o.Lead, f.StopsSentence())
	var times []study.Told
	for _, r := range all {
		times = append(times, study.Told{Who: r.name, Value: r.of.P50Us, Text: frame.TwoDigits(r.of.P50Us)})
	}
	if len(o.Lead) == 0 || strings.Join(o.Lead, "") == "" {
		each := "write %s at a time, and each waits for its last write."
		if at.proposers == 1 {
			each = "writes %s at a time, and waits for its last write."
		}
		what := show.Size(at.payload)
		if batch := batchOf(s, at.payload); batch > 1 {
			what = fmt.Sprintf("%d commands of %s", batch, what)
		}
		o.Lead = []string{fmt.Sprintf(clientsText(at.proposers)+" "+each, what)}
	}
	o.Lead = append(o.Lead, floorVerdict(s)...)
	o.Numbers = []page.Number{{Name: "Half of the writes take at most", Value: frame.Values(times)}}
	if floor != nil {
		o.Numbers = append(o.Numbers, page.Number{
			Name: "Disk and network alone allow", Value: "*" + frame.About(floor.of.PerS) + "* a second"})
	}
	if n, ok := f.LongestNumber(); ok {
		o.Numbers = append(o.Numbers, n)
	}
	if grid, ok := settings.Figure(s, forMap(s)); ok {
		grid.Finding = fmt.Sprintf("The best setting writes %s as much as the worst", factor(all[0].of.PerS/all[len(
			all)-1].of.PerS))
		o.Figures = []page.Block{grid}
	} else {
		o.Figures = []page.Block{ratesFigure(s, payloads)}
	}
	o.Figures = append(o.Figures, f.StopsFigure())
	return o
}

// ofSystems says whether the arms are systems, and not settings of one.
func ofSystems(all []reached) bool {
	return slices.ContainsFunc(all, func(r reached) bool { return r.arm.System() != all[0].arm.System() })
}

// title says who writes how much, beside the next one or beside what is possible.
func title(all []reached, floor *reached) string {
	first, last := all[0], all[len(all)-1]
	rate := frame.About(first.of.PerS) + " writes a second"
	switch {
	case len(all) == 1 && floor != nil && first.of.PerS < floorDistrust*floor.of.PerS:
		return fmt.Sprintf("%s commits %s, %.0f %% of what disk and network allow", first.name, rate,
			100*first.of.PerS/floor.of.PerS)
	case len(all) == 1:
		return "The cluster commits " + rate
	case !first.apart(last) && len(all) == 2:
		return fmt.Sprintf("%s or %s: both commit %s writes a second", first.name, last.name, first.with(last))
	case !first.apart(last):
		return fmt.Sprintf("Inconclusive: all %d commit %s writes a second", len(all), first.with(last))
	case !ofSystems(all) && len(all) > show.ToldMax:
		return fmt.Sprintf("Settings decide: from %s to %s", frame.About(last.of.PerS), rate)
	case !first.apart(all[1]):
		return fmt.Sprintf("%s and %s commit the most, %s writes a second", first.name, all[1].name, first.with(all[1]))
	case len(all) > 2 && ofSystems(all):
		return fmt.Sprintf("%s commits %s, the next library %s", first.name, rate, frame.About(all[1].of.PerS))
	default:
		return fmt.Sprintf("%s commits %s, %s %s", first.name, rate, all[1].name, frame.About(all[1].of.PerS))
	}
}

// conditions qualifies a title, which is also quoted without its report: the load that its rates belong to, the range
// over all loads if systems are compared, and the number of implausible points.
func conditions(s *study.Study, all []reached, at point) string {
	parts := []string{show.Size(at.payload) + ", " + clientsText(at.proposers)}
	if ratios := leadRatios(s, all[0].arm); ofSystems(all) && len(ratios) > 1 {
		parts = append(parts, fmt.Sprintf("over all %d loads, %s reaches %s to %s the best other rate", len(ratios),
			all[0].name, strings.TrimSuffix(factor(ratios[0]), " times"), factor(ratios[len(ratios)-1])))
	}
	beaten, near := floorDoubts(s)
	if n := len(beaten) + len(near); n == 1 {
		parts = append(parts, "1 point flagged as implausible")
	} else if n > 1 {
		parts = append(parts, fmt.Sprintf("%d points flagged as implausible", n))
	}
	return " (" + strings.Join(parts, "; ") + ")"
}

// leadRatios returns, for each point, the rate of an arm divided by that of the fastest other arm.
func leadRatios(s *study.Study, arm *study.Arm) stat.Sample {
	var ratios []float64
	_, points := pointsOf(s)
	for _, at := range points {
		all, _ := standings(s, at)
		own := slices.IndexFunc(all, func(r reached) bool { return r.arm == arm })
		other := slices.IndexFunc(all, func(r reached) bool { return r.arm != arm })
		if own >= 0 && other >= 0 {
			ratios = append(ratios, all[own].of.PerS/all[other].of.PerS)
		}
	}
	return stat.Sorted(ratios)
}

// alikeFactor is down to which part of a rate another one is about the same.
const alikeFactor = .9

// with says the rates of two whose runs overlap: about one number, or from the lower to the higher.
func (r reached) with(other reached) string {
	if other.of.PerS >= alikeFactor*r.of.PerS {
		return "about " + frame.About(r.of.PerS)
	}
	return frame.About(other.of.PerS) + " to " + frame.About(r.of.PerS)
}

// noBound says that what should be a bound is none.
func noBound(all []reached, floor *reached) string {
	if floor == nil || all[0].of.PerS < floorDistrust*floor.of.PerS {
		return ""
	}
	return "A bare log of files and connections was no faster, so it says nothing about what is possible."
}

// otherSize is the finding with writes of another size.
func otherSize(s *study.Study, payload int) string {
	at := busiest(s, payload)
	all, _ := standings(s, at)
	if len(all) == 0 {
		return ""
	}
	size, most := show.Size(payload)+" and "+clientsText(at.proposers), frame.About(all[0].of.PerS)
	switch {
	case len(all) == 1:
		return fmt.Sprintf("With writes of %s, it is %s.", size, most)
	case all[0].apart(all[1]):
		return fmt.Sprintf("With writes of %s, %s leads with %s before %s with %s.", size, all[0].name, most, all[1].name,
			frame.About(all[1].of.PerS))
	default:
		return fmt.Sprintf("With writes of %s, no significant difference was detected between %s (%s) and %s (%s).", size,
			all[0].name, show.Rate(all[0].of.PerS), all[1].name, show.Rate(all[1].of.PerS))
	}
}

// ratesFigure shows each arm at the busiest point of each size.
func ratesFigure(s *study.Study, payloads []int) page.Block {
	var panels []plot.BarPanel
	finding, how := "", "A longer bar is better."
	for _, payload := range payloads {
		at := busiest(s, payload)
		all, floor := standings(s, at)
		panel := plot.BarPanel{Title: "writes a second, of " + show.Size(payload) + " each"}
		if floor != nil {
			panel.Bars = append(panel.Bars, plot.Bar{Label: "disk and network alone", Value: floor.of.PerS,
				Runs: floor.runs, Bound: true})
			how = "Grey is a bare replicated log: the same files, syncs and connections, and no Raft. What is missing to it " +
				"is the price of the library."
		}
		for _, a := range s.Arms { // in the order that all pages have, so that colours stay
			if i := slices.IndexFunc(all, func(r reached) bool { return r.arm == a }); i >= 0 {
				panel.Bars = append(panel.Bars, plot.Bar{Label: all[i].name, Value: all[i].of.PerS, Runs: all[i].runs})
			}
		}
		if finding == "" && len(all) > 0 {
			finding = ratesFinding(all, floor, at)
		}
		panels = append(panels, panel)
	}
	return page.Figure{
		Figure: plot.Bars("rates", "Writes that were committed in a second", "writes a second", panels), Finding: finding,
		Caption: "A bar is the median run, a dot a run of its own, with " + clientsText(busiest(s, payloads[0]).proposers) +
			". Each client sends its next write when the last one is applied.",
		How: how,
		Not: "How long a user waits whose requests come at their own times, and what the systems do on a machine each.",
	}
}

// ratesFinding compares the two fastest, or the only one with the floor.
func ratesFinding(all []reached, floor *reached, at point) string {
	clients := clientsText(at.proposers) + " and " + show.Size(at.payload) + " writes,"
	switch {
	case len(all) > 1 && !all[0].apart(all[1]):
		return fmt.Sprintf("With %s no significant difference was detected between %s and %s", clients, all[0].name,
			all[1].name)
	case len(all) > 1:
		return fmt.Sprintf("With %s %s writes %s as much as %s", clients, all[0].name, factor(all[0].of.PerS/all[1].of.PerS),
			all[1].name)
	case floor != nil:
		return fmt.Sprintf("With %s a bare log writes %s as much", clients, factor(floor.of.PerS/all[0].of.PerS))
	default:
		return fmt.Sprintf("With %s the cluster writes %s times a second", clients, frame.About(all[0].of.PerS))
	}
}

// factor writes a ratio: with more digits near 1, where two would say that there is no difference.
func factor(ratio float64) string {
	if ratio >= 10 || math.Abs(ratio-1) < .05 {
		return table.Significant(ratio) + " times"
	}
	return fmt.Sprintf("%.2g times", ratio)
}
