package run

import (
	"slices"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// CountReads adds what the reads and the compare-and-sets of a measurement found.
func (r *Run) CountReads(s loadgen.Stats) {
	r.reads.Hits += s.Hits
	r.reads.Misses += s.Misses
	r.cas.Swapped += s.Swapped
	r.cas.Unswapped += s.Unswapped
}

func (a *record) recordReads(r *Run) {
	if r.SteadyTo > r.SteadyFrom {
		r.CountReads(r.steady())
	}

	a.reads.Hits += r.reads.Hits
	a.reads.Misses += r.reads.Misses
	a.cas.Swapped += r.cas.Swapped
	a.cas.Unswapped += r.cas.Unswapped
	a.reads.AutomaticPreload = scenario.Preloads(r.Scenario) && !r.Scenario.Load.Preload
}

// judgeReads warns if many reads found no value.
func (a *record) judgeReads() []result.Finding {
	evicted := slices.ContainsFunc(a.Findings, func(f result.Finding) bool { return f.Code == finding.ServerEvicted })
	values, many := finding.Misses(a.reads.Hits, a.reads.Misses, !a.Scenario.Load.Preload && !evicted)
	if !many || !scenario.ExpectsHits(a.Scenario) {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.ReadsMissed, 0, values)}
}
