package faults

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/stat"
)

// hintsCaution is the caution of a result that has an arm with disconnect hints.
const hintsCaution = "With disconnect hints, a follower campaigns as soon as the leader's connection or, over QUIC, " +
	"its port closes; the setting is off by default."

// medians returns each arm's median outage after a kind of fault.
func (s *Trials) medians(kind string) (all model.Values) {
	for _, a := range s.Arms {
		if ms := model.Median(a.Outages(kind)); ms != nil {
			text := boundMark(a, kind, .5) + format.TimeMs(*ms)
			all = append(all, model.Value{Label: format.Arm(a.Label), X: *ms, Text: text})
		}
	}
	return all
}

// boundMark returns the mark of the quantile q of an arm's outages if it is an upper bound, and otherwise "".
func boundMark(a *model.Arm, kind string, q float64) string {
	return model.MarkIf(a.OutageBounded(kind, q))
}

// Opening returns the report summary for an experiment with faults. Its title is empty if there are no trials.
func (s *Trials) Opening() layout.Opening {
	kinds := slices.DeleteFunc(slices.Clone(s.Kinds), func(kind string) bool { return len(s.medians(kind)) == 0 })
	o := layout.Opening{Numbers: append(s.numbers(kinds), s.finerNumbers(kinds)...), Caveats: s.caveats()}
	switch len(kinds) {
	case 0:

	case 1:
		kind := kinds[0]
		order := kindOf(kind).Order
		o.Title = strings.ToLower(order[:1]) + order[1:] + ", and the median outage is " + s.Range(s.medians(kind))
		o.Lead = []string{s.timeoutShare(kind), s.control()}
		o.Charts = []page.Block{s.outagesFigure(kind), s.stepsFigure(kind)}

	default:
		var all model.Values
		for _, kind := range kinds {
			for _, v := range s.medians(kind) {
				all = append(all, model.Value{Label: kind, X: v.X, Text: v.Text})
			}
		}
		_, longest := all.Ends()
		o.Title = fmt.Sprintf("the median outage is %s across %d fault types", all.Range(), len(kinds))
		o.Lead = []string{s.timeoutShare(kinds...), s.control(), "The longest median is that of " + longest.Label + "."}
		o.Charts = []page.Block{s.kindsFigure()}
	}

	if n := s.fewestTrials(kinds); n < stats.MinSample(.5) {
		o.Title += fmt.Sprintf(" (n = %d)", n)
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

// fewestTrials returns the minimum number of trials per arm and fault kind, or math.MaxInt if there are no trials.
func (s *Trials) fewestTrials(kinds []string) int {
	fewest := math.MaxInt
	for _, kind := range kinds {
		for _, a := range s.Arms {
			if n := len(a.Trials[kind]); n > 0 {
				fewest = min(fewest, n)
			}
		}
	}
	return fewest
}

func (s *Trials) numbers(kinds []string) []page.Number {
	if len(kinds) == 1 && len(s.Arms) > 1 {
		return []page.Number{s.Number("Median outage", s.medians(kinds[0]))}
	}
	var longest model.Values
	trials := 0
	for _, kind := range kinds {
		for _, a := range s.Arms {
			if ms, ok := a.Outages(kind).Max(); ok && (longest == nil || ms > longest[0].X) {
				longest = model.Values{{Label: format.Arm(a.Label), X: ms, Text: boundMark(a, kind, 1) + format.TimeMs(ms)}}
			}
			trials += len(a.Trials[kind])
		}
	}
	return []page.Number{s.Number("Longest outage in "+format.Plural(trials, "trial"), longest)}
}

// finerNumbers returns the measurements that still resolve a failover if the writes were too sparse for that.
func (s *Trials) finerNumbers(kinds []string) []page.Number {
	if len(kinds) != 1 || !slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return a.OutageCoarse(kinds[0], .5) }) {
		return nil
	}

	kind := kinds[0]
	var leaderless, reads model.Values
	for _, a := range s.Arms {
		add := func(to *model.Values, sample stat.Sample, bounded bool) {
			if ms := model.Median(sample); ms != nil {
				text := model.MarkIf(bounded || a.OutageDisturbed(kind)) + format.TimeMs(*ms)
				*to = append(*to, model.Value{Label: format.Arm(a.Label), X: *ms, Text: text})
			}
		}

		add(&leaderless, leaderlessOf(a, kind), false)
		sample, sparse := a.ReadOutages(kind)
		add(&reads, sample, sparse)
	}

	if len(leaderless) == len(s.Arms) {
		return []page.Number{s.Number("Median time without a leader", leaderless)}
	}
	return []page.Number{s.Number("Median read outage", reads)}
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

	if i := slices.IndexFunc(s.Arms, model.Hints); i >= 0 && len(s.Kinds) > 0 {
		hints := layout.Caveat{Rank: layout.RankScope, Topic: layout.TopicHints, Text: hintsCaution}
		if slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return a.System() != s.Arms[i].System() && !a.Baseline() }) {
			hints.Rank = layout.RankUnfair
			hints.Detail = "The other libraries have no such setting. They wait for their election timeout."
			if s.Default(s.Arms[i]) == nil {
				hints.Detail += " This result does not measure raftmark without hints."
			}
		}
		all = append(all, hints)
	}
	return all
}

func (s *Trials) control() string {
	if gaps := s.medians(faultkind.NoOp); len(gaps) > 0 {
		return "Without a fault, the same measurement gives " + gaps.Range() + "."
	}
	return ""
}

// timeoutShare describes the share of the outage time that is spent waiting for the election timeout. It covers only
// the fault kinds that involve this wait. It omits arms with disconnect hints, where a closed connection or port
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
			if all > 0 && electionBounds(kind) && !kindOf(kind).Disk && !model.Hints(a) && !a.OutageCoarse(kind, .5) {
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
	if slices.ContainsFunc(s.Arms, model.Hints) {
		text += " without hints"
	}
	return text + "."
}
