package faults

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// value returns an arm's value of a metric of a fault kind.
func (s *Trials) value(a *model.Arm, name, kind string) result.Value {
	return lookup.Value(s.Study, a, analysis.Key{Name: name, At: kind})
}

// Opening returns the report summary for an experiment with faults. It has no charts if there are no trials. The title
// and the numbers are those of a single arm.
func (s *Trials) Opening() layout.Opening {
	kinds := slices.DeleteFunc(slices.Clone(s.Kinds), func(kind string) bool {
		return !slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return len(a.Trials[kind]) > 0 })
	})

	o := layout.Opening{Caveats: s.caveats()}
	if len(kinds) == 1 {
		o.Charts = []page.Block{s.outagesFigure(kinds[0]), s.stepsFigure(kinds[0])}
	} else if len(kinds) > 1 {
		o.Charts = []page.Block{s.kindsFigure()}
	}

	if len(kinds) > 0 {
		o.Lead = []string{s.timeoutShare(kinds...), s.control()}
	}
	if len(kinds) > 0 && len(s.Arms) == 1 {
		o.Title = s.title(s.Arms[0], kinds)
		o.Numbers = append(s.numbers(s.Arms[0], kinds), s.regionNumbers()...)
	} else if s.ListsRegions() {
		o.Title = s.regionsTitle()
		o.Numbers = s.regionNumbers()
	}

	if lines := s.noFailovers(); len(lines) > 0 {
		o.Title = lines[0]
		o.Lead = nil
		o.Numbers = nil
		o.Caveats = append(o.Caveats, layout.Caveat{
			Rank:   layout.RankFailure,
			Code:   finding.NoFailover,
			Text:   format.Titled(strings.Join(lines[:min(len(lines), format.ListMax)], "; ")) + ".",
			Detail: "The benchmark then undid the fault, so that time is a lower bound and not a measured outage.",
		})
	}

	return o
}

// title states the outage of an arm, or its range over several fault kinds.
func (s *Trials) title(a *model.Arm, kinds []string) string {
	var outages model.Values
	fewest := math.MaxInt
	for _, kind := range kinds {
		if v := s.value(a, metric.Outage, kind); v.Value > 0 {
			outages = append(outages, model.Value{Label: kind, X: v.Value, Text: format.Stated(v)})
			fewest = min(fewest, len(v.Runs))
		}
	}
	if len(outages) == 0 {
		return ""
	}

	shortest, longest := outages.Ends()
	order := kindOf(longest.Label).Order
	title := strings.ToLower(order[:1]) + order[1:] + ", and the outage is " + longest.Text
	if model.Hints(a) && faultkind.CrashesLeader(longest.Label) {
		title += " with disconnect hints"
	}
	if len(outages) > 1 {
		title = fmt.Sprintf("across %d fault types, the outage is %s (%s) to %s (%s)", len(outages), shortest.Text,
			shortest.Label, longest.Text, longest.Label)
	}

	if fewest < stats.MinSample(.5) {
		title += fmt.Sprintf(" (n = %d)", fewest)
	}
	return title
}

// numbers returns the longest outage of an arm. If the writes were too sparse to resolve a failover, it adds a
// measurement that does.
func (s *Trials) numbers(a *model.Arm, kinds []string) []page.Number {
	longest := 0.0
	text := ""
	trials := 0
	var marked []result.Value // those of the title too
	for _, kind := range kinds {
		if ms, ok := a.Outages(kind).Max(); ok && ms >= longest {
			longest = ms
			text = model.MarkIf(a.OutageBounded(kind, 1)) + format.Milliseconds(ms)
		}
		marked = append(marked, s.value(a, metric.Outage, kind), a.OutageBound(kind, 1))
		trials += len(a.Trials[kind])
	}

	numbers := []page.Number{{
		Name:   "Longest outage in " + format.Plural(trials, "trial"),
		Value:  "*" + text + "*",
		Legend: format.LegendOf(marked...),
	}}
	if len(kinds) > 1 || !a.OutageCoarse(kinds[0], .5) {
		return numbers
	}
	if leaderless := s.value(a, metric.Leaderless, kinds[0]); leaderless.Value > 0 {
		return append(numbers, lookup.Number("Time without a leader", leaderless))
	}
	return append(numbers, lookup.Number("Read outage", s.value(a, metric.ReadOutage, kinds[0])))
}

// noFailover summarizes the trials of a fault kind in which no failover happened. It returns nil if there are none.
func noFailover(a *model.Arm, kind string) *result.NoFailover {
	sum := result.FaultSummary{Kind: kind}
	for _, t := range a.Censored[kind] {
		sum.Censor(t)
	}
	return sum.NoFailover
}

func (s *Trials) noFailovers() (clauses []string) {
	for _, kind := range s.Kinds {
		for _, a := range s.Arms {
			if n := noFailover(a, kind); n != nil {
				clause := fmt.Sprintf("after %s there was %s in %d of %d trials", kind, n, n.Trials, len(a.Censored[kind]))
				if len(s.Arms) > 1 {
					clause += " (" + format.Arm(a.Label) + ")"
				}
				clauses = append(clauses, clause)
			}
		}
	}
	return clauses
}

// caveats names the trials that did not recover, and the settings that affect the comparability of outages.
func (s *Trials) caveats() layout.Caveats {
	all := layout.CaveatsOf(layout.RankFailure, s.unrecovered()...)
	add := func(rank layout.Rank, paragraph string) { all = append(all, layout.CaveatsOf(rank, paragraph)...) }
	has := func(code result.FindingCode) bool {
		return slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool {
			return f.Code == code && f.Values["kind"] != faultkind.NoOp
		})
	}
	if has(finding.OutageCorrectedBound) {
		add(layout.RankBound, "Stored outages that ended with a read were corrected, but only to lower bounds.")
	} else if has(finding.OutageCorrected) {
		add(layout.RankScope, "Stored outages that ended with a read were corrected.")
	}
	if slices.Contains(s.Kinds, faultkind.LeaderStop) {
		add(layout.RankScope, "The leader was stopped in-process, which is not a crash.")
	}

	if slices.ContainsFunc(s.Arms, model.Hints) && slices.ContainsFunc(s.Kinds, faultkind.CrashesLeader) {
		all = append(all, s.hintsCaveat())
	}
	return all
}

// hintsCaveat explains the outage after a crash with disconnect hints, and what it can be compared with.
func (s *Trials) hintsCaveat() layout.Caveat {
	c := layout.Caveat{
		Rank:  layout.RankScope,
		Topic: layout.TopicHints,
		Text: "With disconnect hints, a follower campaigns as soon as the leader's connection or, over QUIC, its port " +
			"closes; a leader that falls silent costs an election timeout.",
	}

	hinted := s.Arms[slices.IndexFunc(s.Arms, model.Hints)]
	plain := s.WithoutHints(hinted)
	isOther := func(a *model.Arm) bool { return a.System() != hinted.System() && !a.Baseline() }
	switch {
	case slices.ContainsFunc(s.Arms, isOther):
		c.Rank = layout.RankUnfair
		c.Detail = "The other systems may wait for that timeout after a crash too."
	case plain != nil && !slices.Contains(analysis.DifferingAxes(hinted.Name, plain.Name), "disconnect_hints"):
		c.Rank = layout.RankUnfair // as with the program of an earlier release
		c.Text = "Disconnect hints shorten the outage after a crash; " + format.Arm(hinted.Label) + " has them, and " +
			format.Arm(plain.Label) + " does not."
	}

	if plain == nil && !slices.ContainsFunc(s.Kinds, faultkind.SilencesLeader) {
		c.Detail = strings.TrimSpace(c.Detail + " To measure that, use the fault leader-pause, or turn disconnect_hints off.")
	}
	return c
}

// control states the longest gaps of the trials without a fault, which the result's table lacks.
func (s *Trials) control() string {
	gaps := s.Values(func(a *model.Arm) *float64 { return model.Median(a.Outages(faultkind.NoOp)) }, format.Milliseconds)
	if len(gaps) == 0 {
		return ""
	}
	return "Without a fault, the same measurement gives a median of " + gaps.Range() + "."
}

// timeoutShare describes the share of the outage time that is spent waiting for the election timeout. It covers only
// the fault kinds that involve this wait. It omits crashes with disconnect hints, where a closed connection or port
// triggers the election early, and arms whose load was too sparse.
func (s *Trials) timeoutShare(kinds ...string) string {
	var shares model.Values
	var covered []string
	for _, kind := range kinds {
		for _, a := range s.Arms {
			detect := 0.0
			all := 0.0
			for _, t := range a.Trials[kind] {
				if ms, ok := t.PhasesMs()[result.PhaseDetect]; ok {
					detect += min(ms, t.OutageMs)
					all += t.OutageMs
				}
			}
			if all > 0 && waitsForTimeout(a, kind) && !kindOf(kind).Disk && !a.OutageCoarse(kind, .5) {
				shares = append(shares, model.Value{X: detect / all, Text: fmt.Sprintf("%.0f", 100*detect/all)})
				covered = format.Distinct(append(covered, kind)...)
			}
		}
	}

	if len(shares) == 0 {
		return ""
	}

	text := "The election timeout, a setting, accounts for " + shares.Range() + "% of the outage"
	if len(kinds) > 1 {
		text += " after " + format.Named(covered, "fault type")
	}
	if slices.ContainsFunc(s.Arms, model.Hints) && slices.ContainsFunc(covered, faultkind.CrashesLeader) {
		text += " without hints"
	}
	return text + "."
}
