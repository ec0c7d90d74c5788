package saturation

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// verdict is the highest rate that was held, and the latency below it.
func verdict(s *study.Study) []string {
	arms := saturated(s)
	if len(arms) == 0 {
		return nil
	}
	unstable := map[*study.Arm]bool{}
	for _, l := range limits(s) {
		unstable[l.arm] = !l.stable()
	}
	var knees, mid, tail []study.Told
	var none []string
	bound, share := "", 0.0
	for _, a := range arms {
		x := a.Saturation
		if x.Knee.Median == nil {
			none = append(none, a.Label)
			continue
		}
		text := show.Rate(*x.Knee.Median)
		if x.LowerBound {
			text = "≥ " + text
		}
		if !unstable[a] {
			knees = append(knees, study.Told{Who: a.Label, Value: *x.Knee.Median, Text: text})
			if x.LowerBound {
				bound = "; ≥: something else than the system ended a search"
			}
		}
		if n := len(x.Shares); n > 0 && x.Shares[n-1].P50Us.Median != nil && x.Shares[n-1].P99Us.Median != nil {
			p := x.Shares[n-1]
			share = p.Share
			mid = append(mid, study.Told{Who: a.Label, Value: *p.P50Us.Median, Text: table.Duration(*p.P50Us.Median)})
			tail = append(tail, study.Told{Who: a.Label, Value: *p.P99Us.Median, Text: table.Duration(*p.P99Us.Median)})
		}
	}
	limit := table.Duration(arms[0].Saturation.SLOP99Us)
	var lines []string
	if text := notStable(s); text != "" {
		lines = append(lines, text)
	}
	if len(knees) > 0 {
		lines = append(lines,
			fmt.Sprintf("The highest rate that held a p99 within %s was %s%s.", limit, s.Tell(knees), bound))
	}
	if len(none) > 0 {
		lines = append(lines, fmt.Sprintf("No rate held a p99 within %s with %s.", limit, show.Named(none, "settings")))
	}
	if len(mid) > 0 {
		lines = append(lines, fmt.Sprintf("At %.0f %% of the rate at which a search ended, the response took %s at "+
			"the median, and %s at p99.", 100*share, s.Tell(mid), s.Tell(tail)))
	}
	if found := kneeContests(s); len(found) == 1 { // of more arms they are in the section
		lines = append(lines, found...)
	}
	return lines
}

// kneeContests says of each arm whether it held more than the first, or that this cannot be said.
func kneeContests(s *study.Study) []string {
	arms := saturated(s)
	if len(arms) < 2 {
		return nil
	}
	return compareKnees(arms[0], arms[1:])
}

// compareKnees says which of two arms held more, or that this cannot be said.
func compareKnees(first *study.Arm, others []*study.Arm) (lines []string) {
	for _, other := range others {
		x, y := knees(first.Saturation), knees(other.Saturation)
		disjoint, ok := stat.Disjoint(x, y, .5)
		step := 100 * (max(first.Saturation.Step, other.Saturation.Step) - 1)
		switch {
		case first.Saturation.LowerBound || other.Saturation.LowerBound:
			lines = append(lines, fmt.Sprintf("Whether %s or %s holds more is open: a search ended before the system did.",
				first.Label, other.Label))
		case !ok:
			lines = append(lines, fmt.Sprintf("Whether %s or %s holds more is open: that takes %d runs of each, and "+
				"there are %d and %d.", first.Label, other.Label, stat.MinSample(.5), len(x),
				len(y)))
		case !disjoint:
			lines = append(lines, fmt.Sprintf("No significant difference was detected between %s and %s: their 95 %% "+
				"intervals overlap, and the rates that were tried are %.0f %% apart.", first.Label, other.Label, step))
		default:
			more, less := first, other
			if *other.Saturation.Knee.Median > *first.Saturation.Knee.Median {
				more, less = other, first
			}
			lines = append(lines, fmt.Sprintf("%s held more than %s: the 95 %% intervals over runs do not overlap.",
				more.Label, less.Label))
		}
	}
	return lines
}

// oddities are what was odd in the searches.
func oddities(s *study.Study) (notes []string) {
	for i := range s.Saturation {
		r := &s.Saturation[i]
		at := fmt.Sprintf("%s, run %d, %s, attempt %d", s.Calls.Of(r.Arm), r.Run, show.Rate(r.RatePerS), r.Attempt)
		switch {
		case r.Outcome == result.OutcomeInvalid:
			notes = append(notes, at+": "+r.Why)
		case r.Phase == result.SaturationShare && r.Outcome == result.OutcomeMissed:
			notes = append(notes, fmt.Sprintf("%s, %.0f %% of the knee: over the limit although below the knee: %s", at,
				100*r.Share, r.Why))
		case r.Phase == result.SaturationSearch && r.Outcome == result.OutcomeHeld && r.Attempt > 1:
			notes = append(notes, at+": held, after it was not")
		}
	}
	if left := len(notes) - odditiesMax; left > 0 {
		notes = append(notes[:odditiesMax:odditiesMax], fmt.Sprintf(
			"%d more attempts were odd; see `%s`.", left, result.SaturationFile))
	}
	return notes
}

const odditiesMax = 20

// method is how the numbers of a search are made.
func method(s *study.Study) []string {
	arms := saturated(s)
	if len(arms) == 0 {
		return nil
	}
	steps := slices.MaxFunc(arms, func(a, b *study.Arm) int { return int(1e6 * (a.Saturation.Step - b.Saturation.Step)) })
	return []string{
		fmt.Sprintf("The search climbs while rates are held, then halves the gap between the highest that was and "+
			"the lowest that was not. All runs and settings search on one grid of rates, %.0f %% apart: the knee is "+
			"known to no more than that.", 100*(steps.Saturation.Step-1)),
		"A rate that was not held at its first attempt is tried again, and the best of three counts: one hiccup of " +
			"the machine ends no climb, and one lucky attempt lifts no knee. Both misses must be the system's to bound it.",
		"A miss is the system's only when the generator's send lag p99 is within 1 ms or a tenth of the response " +
			"p99; a rate that was held kept all conditions of a steady phase.",
		"The shares of the knee are measured after the search, in an order from the seed, with warm-ups of their " +
			"own. Their p99 may be above the limit, which is a finding; the other conditions of a steady phase " +
			"hold, or the result is invalid.",
		"The unit is the run: the knee's interval is over runs, each on a fresh cluster; the settings alternate.",
	}
}

// limit is what the measurements of an arm say together. A search that ended at a rate is not enough: a limit is stable
// when no repeat below it failed.
type limit struct {
	arm    *study.Arm
	knee   float64 // the median over runs of where searches ended; 0 without one
	always float64 // up to here each repeat held; 0 when the lowest rate did not
	failed float64 // the lowest rate that did not hold in some repeat; 0 when none failed
}

// stable says whether every repeat below the knee held.
func (l limit) stable() bool { return l.failed == 0 || l.failed >= l.knee }

// holds is the rate that the arm is said to hold.
func (l limit) holds() float64 {
	if l.stable() {
		return l.knee
	}
	return l.always
}

// repeat is a rate in a run, offered once or several times.
type repeat struct {
	run    int
	perS   float64
	share  float64 // -1 in the search
	held   int
	missed int
}

// limits returns those of the arms whose limit was searched for.
func limits(s *study.Study) []limit {
	var all []limit
	for _, a := range saturated(s) {
		l := limit{arm: a}
		if knee := a.Saturation.Knee.Median; knee != nil {
			l.knee = *knee
		}
		for _, r := range repeats(s, a) {
			if r.missed > 0 && r.held <= r.missed {
				l.failed = r.perS
				break
			}
			if r.held > 0 {
				l.always = r.perS
			}
		}
		all = append(all, l)
	}
	return all
}

// repeats returns the rates of an arm from the lowest to the highest, each run by itself. As in the search, the best of
// three attempts counts; one in which the generator was late says nothing.
func repeats(s *study.Study, a *study.Arm) []repeat {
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
		return cmp.Or(cmp.Compare(x.perS, y.perS), cmp.Compare(y.missed, x.missed)) // at one rate failures are first
	})
	return all
}
