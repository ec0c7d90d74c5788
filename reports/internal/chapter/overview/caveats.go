package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// sharedCaveats returns the caveats that the overview states once for all valid parts.
func sharedCaveats(parts []Part) layout.Caveats {
	var quoted []*model.Study
	var scope string
	replaced := 0
	for _, p := range parts {
		if !p.valid() {
			continue
		}

		quoted = append(quoted, p.Study)
		replaced += p.count(finding.MeasuredAgain)
		if p.deployment { // its times are mostly round trips, and so are meant to be read as they are
			scope = "The network is emulated, and all nodes share this host's CPUs and disk"
		}
		if trust := p.Report.Trust; scope == "" && len(trust) > 0 { // the last entry states how far the results generalize
			scope = format.Titled(trust[len(trust)-1])
		}
	}

	all := slices.Concat(sidesOf(parts).SharedCaveats(), layout.HostCaveats(quoted...),
		layout.CaveatsOf(layout.RankScope, scope))
	if replaced > 0 {
		all = append(all, layout.Caveat{
			Rank:   layout.RankScope,
			Code:   finding.MeasuredAgain,
			Text:   "The benchmark replaced " + format.Plural(replaced, "measurement") + " that the host disturbed.",
			Detail: "Each scenario's report lists its own under Validity.",
		})
	}
	return all
}

// partCaveats returns the caveats of all parts. They name their part, because they do not appear next to its numbers.
func partCaveats(parts []Part) (all layout.Caveats) {
	for _, p := range parts {
		all = append(all, p.caveats().In(p.Name)...)
	}
	return all
}

// caveats returns what qualifies the numbers that the overview quotes from a part, or why it quotes none. It omits the
// caveats that all parts share.
func (p Part) caveats() layout.Caveats {
	switch {
	case p.Study == nil:
		return nil
	case !p.valid():
		return p.failure()
	}

	all := p.Report.Caveats.Without(slices.Concat(layout.HostCaveats(p.Study), layout.SidesOf(p.Study).SharedCaveats())...)
	switch {
	case p.Name == overview.Batching:
		return all.Where(func(c layout.Caveat) bool { return !missedRate(c.Code) })
	case p.Name == overview.Loaded: // the chapter's caveat distinguishes a brief recovery from none
		return all.Where(func(c layout.Caveat) bool { return c.Code != finding.NotRecovered })
	case p.Name == overview.Capacity && !p.searchIsHeadline: // its answer says so, and the caveat stays with the headline
		return all.Where(func(c layout.Caveat) bool { return c.Topic != layout.TopicState })
	case p.Name == overview.RegionLoss: // an outage without an election is often too short to resolve, and has its mark
		return p.aboutOutages(all.Where(func(c layout.Caveat) bool { return c.Code != finding.OutageCoarse }))
	case p.Name == overview.Standard && !p.hasLatency:
		return p.aboutOutages(all)
	}
	return all
}

// failure returns the first reason why a part is invalid or unsafe, and what its safety checks could not verify.
func (p Part) failure() layout.Caveats {
	rank := layout.RankFailure
	if p.Report.Stamp == page.StampUnsafe {
		rank = layout.RankSafety
	}

	reason := p.Report.Stamp
	if reasons := p.Report.Reasons; len(reasons) > 0 {
		reason += ": " + reasons[0]
	}
	return append(layout.Sentences(rank, reason), p.safety()...)
}

// safety returns the caveats about the part's safety checks.
func (p Part) safety() layout.Caveats {
	return p.Report.Caveats.Where(func(c layout.Caveat) bool { return c.Rank == layout.RankSafety })
}

// missedRate reports whether a finding says that an arm missed the fixed rate. That outcome is expected of some
// combinations of batching and pipelining, and their chart shows it.
func missedRate(code result.FindingCode) bool {
	kind := finding.Of(string(code))
	return code != "" && (kind.Symptom || result.Severity(kind.Severity) == result.SeverityOverload)
}

// aboutOutages keeps the caveats that apply to a part of which the overview quotes no latency. Readers would apply the
// others to the latencies of another part.
func (p Part) aboutOutages(all layout.Caveats) (kept layout.Caveats) {
	for _, c := range all {
		switch {
		case c.Rank == layout.RankTail || c.Topic == layout.TopicLatency:
		case p.explainsHints() && c.Topic == layout.TopicHints: // the answer explains the hints
			kept = append(kept, layout.CaveatsOf(c.Rank, c.Detail)...)
		default:
			kept = append(kept, c)
		}
	}
	return kept
}

// accompanies reports whether a caveat also appears next to the part's numbers. Of the caveats that only repeat a
// finding, those do that concern safety, or say what limited the throughput or the trials.
func accompanies(c layout.Caveat) bool {
	return len(layout.Caveats{c}.Stated()) > 0 ||
		slices.Contains([]layout.Rank{layout.RankSafety, layout.RankFailure, layout.RankBound}, c.Rank)
}
