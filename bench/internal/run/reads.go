package run

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/preload"
	"github.com/raftmark/raftmark/internal/finding"
)

func (a *record) recordReads(m *Measurement) {
	a.Reads.Hits += m.reads.Hits
	a.Reads.Misses += m.reads.Misses
	a.CAS.Swapped += m.cas.Swapped
	a.CAS.Unswapped += m.cas.Unswapped
	a.Reads.AutomaticPreload = scenario.Preloads(m.Scenario) && !m.Scenario.Load.Preload
}

// judgeReads reports if many reads found no value.
func (a *record) judgeReads() []result.Finding {
	if !scenario.ExpectsHits(a.Scenario) {
		return nil
	}
	evicted := slices.ContainsFunc(a.Findings, func(f result.Finding) bool { return f.Code == finding.ServerEvicted })
	return preload.JudgeReads(a.Reads.Hits, a.Reads.Misses, !a.Scenario.Load.Preload && !evicted)
}
