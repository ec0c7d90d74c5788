package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// outageKinds are the faults that take the leader away from the clients, of those that were tried.
func (s *Trials) outageKinds() []string {
	return slices.DeleteFunc(slices.Clone(s.Kinds), result.Survived)
}

// medianOutages are the median outages after a fault by arm; few says that an arm has too few trials for one.
func (s *Trials) medianOutages(kind string) (all []study.Told, few bool) {
	for _, a := range s.Arms {
		outages := a.Outages(kind)
		if len(outages) == 0 {
			continue
		}
		if p50, ok := outages.Quantile(.5); ok {
			all = append(all, study.Told{Who: a.Label, Value: p50, Text: show.Milliseconds(p50)})
		} else {
			few = true
		}
	}
	return all, few
}

// trialsCount is how many trials of a kind each arm has: 12, or 10 to 12.
func (s *Trials) trialsCount(kind string) string {
	least, most := -1, 0
	for _, a := range s.Arms {
		if n := len(a.Trials[kind]); n > 0 {
			most = max(most, n)
			if least < 0 || n < least {
				least = n
			}
		}
	}
	if least == most {
		return table.Count(int64(most))
	}
	return fmt.Sprintf("%d to %d", least, most)
}

// outageFinding says how long the clients had no answer after a fault.
func (s *Trials) outageFinding(kind string) string {
	if result.Survived(kind) {
		return ""
	}
	all, few := s.medianOutages(kind)
	if few {
		var lengths []float64
		for _, a := range s.Arms {
			lengths = append(lengths, a.Outages(kind)...)
		}
		return fmt.Sprintf("After %s the outages were %s; trials are too few for a median (%s trials each).", kind,
			show.MsRange(stat.Sorted(lengths)).Text, s.trialsCount(kind))
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf("After %s the median outage was %s; %s trials each.", kind, s.Tell(all), s.trialsCount(kind))
}

// caveats returns the conditions that limit a comparison of outages, as sentences that each begin with a space.
func (s *Trials) caveats(kind string) string {
	text := ""
	if kind == result.KindLeaderStop {
		text = " The leader was stopped in-process, which is not a crash."
	}
	i := slices.IndexFunc(s.Arms, study.Hints)
	if i < 0 {
		return text
	}
	hinted := s.Arms[i]
	text += " " + hintsMean
	if slices.ContainsFunc(s.Arms, func(a *study.Arm) bool {
		return a.System() != hinted.System() && len(a.Trials[kind]) > 0
	}) {
		text += " The other libraries have no such setting."
		if s.Default(hinted) == nil {
			text += " This result does not measure raftmark without hints."
		}
	}
	return text
}

// Verdict is what all faults together did: the range, the first kind by itself, and what arms differ in.
func (s *Trials) Verdict() []string {
	kinds := s.outageKinds()
	if len(kinds) == 0 {
		return nil
	}
	finding := s.outageFinding(kinds[0])
	if finding != "" { // one line, so that the outages are never quoted without their conditions
		finding += s.caveats(kinds[0])
	}
	lines := append(s.noFailoverFindings(kinds...), finding)
	if len(kinds) > 1 {
		var all []study.Told
		with := 0
		for _, kind := range kinds {
			of, _ := s.medianOutages(kind)
			if len(of) > 0 {
				with++
			}
			for _, t := range of {
				who := kind
				if len(s.Arms) > 1 {
					who += ", " + t.Who
				}
				all = append(all, study.Told{Who: who, Value: t.Value, Text: t.Text})
			}
		}
		over := fmt.Sprintf("all %d", with)
		if with < len(kinds) {
			over = fmt.Sprintf("the %d of %d", with, len(kinds))
		}
		if with > 1 { // of others trials are too few
			lines = append(lines, fmt.Sprintf("Over %s kinds of faults that take the leader away, medians were %s.", over,
				s.Tell(all)))
		}
	}
	return append(lines, s.contestText(kinds))
}

// contest is the outages of an arm after one kind of fault, beside those of the first arm that has any.
type contest struct {
	kind        string
	first, arm  *study.Arm
	few         bool // trials, to resolve anything
	longer      bool // than the first arm's, where resolved
	resolved    bool
	intervals   string // of the medians: the shorter one first if resolved, else the first arm's
	shortMedian string // the shorter median and the longer one
	longMedian  string
}

// baseline is the arm that others are compared with, after whichever fault: the first that had any. The floor has none.
func (s *Trials) baseline() *study.Arm {
	for _, a := range s.Arms {
		if slices.ContainsFunc(s.outageKinds(), func(kind string) bool { return len(a.Trials[kind]) > 0 }) {
			return a
		}
	}
	return nil
}

// contests compares the arms after a kind of fault: two differ when the 95 % intervals of their medians are disjoint.
func (s *Trials) contests(kind string) []contest {
	first := s.baseline()
	if first == nil || len(first.Trials[kind]) == 0 {
		return nil
	}
	var all []contest
	x := first.Outages(kind)
	for _, a := range s.Arms {
		y := a.Outages(kind)
		if a == first || len(y) == 0 {
			continue
		}
		disjoint, enough := stat.Disjoint(x, y, .5)
		c := contest{kind: kind, first: first, arm: a, few: !enough, resolved: enough && disjoint}
		if c.resolved {
			short, _ := x.Quantile(.5)
			long, _ := y.Quantile(.5)
			if c.longer = long > short; !c.longer {
				short, long = long, short
			}
			c.shortMedian, c.longMedian = show.Milliseconds(short), show.Milliseconds(long)
		}
		if enough {
			left, right := x, y
			if c.resolved && !c.longer {
				left, right = y, x
			}
			c.intervals = show.MsInterval(left, .5).Text + " and " + show.MsInterval(right, .5).Text
		}
		all = append(all, c)
	}
	return all
}

// contestText says in one sentence what arms differ in after these faults; "" with one arm.
func (s *Trials) contestText(kinds []string) string {
	var all []contest
	for _, kind := range kinds {
		all = append(all, s.contests(kind)...)
	}
	if len(all) == 0 {
		return ""
	}
	if len(all) == 1 {
		return all[0].text()
	}
	others := map[string]bool{}
	for _, c := range all {
		others[c.arm.Label] = true
	}
	var longer, shorter, open []string
	for _, c := range all {
		what := c.arm.Label
		if len(others) == 1 {
			what = c.kind
		} else if len(kinds) > 1 {
			what += " after " + c.kind
		}
		switch {
		case !c.resolved:
			open = append(open, what)
		case c.longer:
			longer = append(longer, what)
		default:
			shorter = append(shorter, what)
		}
	}
	return contestSummary(all, len(others) == 1, longer, shorter, open)
}

// contestSummary counts what was resolved. One other arm was compared after several faults, or several arms were.
func contestSummary(all []contest, pair bool, longer, shorter, open []string) string {
	first := all[0].first.Label
	head, join, what := "Against "+first+" the outage was ", "with ", "others"
	if all[0].kind != all[len(all)-1].kind {
		what = "pairs of a setting and a fault"
	}
	if pair {
		head, join, what = all[0].arm.Label+" against "+first+": the outage was ", "after ", "kinds of faults"
	}
	text := ""
	if len(longer) > 0 {
		text = "longer " + join + show.Named(longer, what)
	}
	if len(shorter) > 0 {
		if text != "" {
			text += ", "
		}
		text += "shorter " + join + show.Named(shorter, what)
	}
	switch {
	case text == "" && pair:
		return fmt.Sprintf("%s and %s: no significant difference in outage was detected after any of %d kinds of faults.",
			first, all[0].arm.Label, len(all))
	case text == "":
		return fmt.Sprintf("Against %s no significant difference in outage was detected with any of %d %s.", first,
			len(all), what)
	case len(open) == 0:
		return head + text + "."
	default:
		return head + text + "; no significant difference was detected " + join + show.Named(open, what) + "."
	}
}

// text says what one comparison found.
func (c contest) text() string {
	switch {
	case c.few:
		return fmt.Sprintf("%s and %s: the comparison of outages is inconclusive, because each needs %d trials.",
			c.first.Label, c.arm.Label, stat.MinSample(.5))
	case !c.resolved:
		return fmt.Sprintf("%s and %s: no significant difference in outage was detected (95 %% intervals of the "+
			"medians: %s).", c.first.Label, c.arm.Label, c.intervals)
	}
	short, long := c.first.Label, c.arm.Label
	if !c.longer {
		short, long = long, short
	}
	return fmt.Sprintf("%s had the shorter outage than %s: %s against %s at the median (95 %% intervals: %s).", short,
		long, c.shortMedian, c.longMedian, c.intervals)
}

// underFinding says what the clients felt while a fault lasted.
func (s *Trials) underFinding(kind string) string {
	of := func(pick func(result.Quantiles) *float64) []study.Told {
		return s.ToldOf(func(a *study.Arm) *float64 {
			if under := summaryOf(a, kind).Under; under != nil {
				return pick(under.ResponseUs)
			}
			return nil
		}, table.Duration)
	}
	mid, tail := of(study.P50), of(study.P99)
	if len(mid) == 0 {
		return ""
	}
	text := "While " + meanwhile(kind) + ", the response took " + s.Tell(mid) + " at the median"
	if len(tail) > 0 {
		text += ", and " + s.Tell(tail) + " at p99"
	}
	return text + "."
}

// Threats are how few trials there were of each kind, and how its faults were made.
func (s *Trials) Threats() []string {
	var items []string
	for _, kind := range s.Kinds {
		var counts []string
		worst, fewest := 0.0, -1
		for _, a := range s.Arms {
			outages := a.Outages(kind)
			if most, ok := outages.Max(); ok {
				worst = max(worst, most)
				counts = append(counts, table.Count(int64(len(outages))))
				if fewest < 0 || len(outages) < fewest {
					fewest = len(outages)
				}
			}
		}
		if fewest < 0 {
			continue
		}
		item := fmt.Sprintf("Trials of %s an arm: %s. The largest observed outage (%s) is not an upper bound.", kind,
			strings.Join(counts, ", "), show.Milliseconds(worst))
		if fewest < stat.MinSample(.95) {
			item += fmt.Sprintf(" p95 not reported for fewer than %d trials.", stat.MinSample(.95))
		} else if fewest < stat.MinSample(.99) {
			item += fmt.Sprintf(" p99 not reported (needs %d trials).", stat.MinSample(.99))
		}
		items = append(items, item)
		if made := kindOf(kind).Made; made != "" && !s.OfService() && !slices.Contains(items, made) {
			items = append(items, made)
		}
	}
	return items
}
