package overview

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// unranked says why a metric must not rank two arms, or returns "".
func (p Part) unranked(key analysis.Key, a, b *model.Arm) string {
	ratio, ok := p.Results.Ratio(key.Name, key.At, a.Name, b.Name)
	if !ok {
		return ""
	}

	winner := a
	loser := b
	if (ratio.Ratio > 1) == key.HigherIsBetter() {
		winner, loser = loser, winner
	}

	closedLoop := len(a.Closed) > 0
	limited := slices.ContainsFunc(p.Summary.FindingsOf(loser.Name), func(f result.Finding) bool {
		return f.Code == finding.DriverLimit || f.Code == finding.GeneratorLimit
	})

	switch {
	case key.Name == metric.Outage && !p.sameTimeouts(a, b):
		return "the election timeouts differ or are unknown"
	case key.Name == metric.Outage && loser.OutageCoarse(faultkind.LeaderKill, .5):
		return "the load is too sparse to resolve the longer outage"
	case key.Name == metric.PeakMemory && (!fillsCaches(a) || !fillsCaches(b)):
		return "the load stored too little data to fill the caches"
	case closedLoop && limited && key.Name != metric.CPU:
		return "the client may be the limit"
	case closedLoop && p.SystemOf(a).Name != p.SystemOf(b).Name && p.Unflushed(winner):
		return "the runs were too short to include a flush"
	}
	return ""
}

// ranking returns the metrics that may rank all arms of the part, and the reasons why the others may not.
func (p Part) ranking(metrics []analysis.Key) (ranked []analysis.Key, reasons []string) {
	for _, key := range metrics {
		var own []string
		for i, a := range p.Arms {
			own = append(own, format.DistinctOf(p.Arms[:i], func(b *model.Arm) string { return p.unranked(key, a, b) })...)
		}
		if len(own) == 0 {
			ranked = append(ranked, key)
		}
		reasons = append(reasons, own...)
	}
	return ranked, format.Distinct(reasons...)
}

// sameTimeouts reports false if two arms are different systems whose election timeouts are not known to be equal.
func (p Part) sameTimeouts(a, b *model.Arm) bool {
	timeout := p.ElectionTimeoutOf(a)
	return p.SystemOf(a).Name == p.SystemOf(b).Name || (timeout != "" && timeout == p.ElectionTimeoutOf(b))
}

// fillsCaches reports whether a run of the arm stored more data than a node used memory. Otherwise the caches may still
// have been growing, and the memory use shows only what a node allocates at its start. This test needs no knowledge of
// the system's caches.
func fillsCaches(a *model.Arm) bool {
	return a.Steady != nil && a.StoredBytes() > 0 && a.StoredBytes() >= a.Steady.PeakMemoryBytes
}

// encryption says if the ratios of two arms include the cost of encryption.
func (p Part) encryption(a, b *model.Arm) string {
	plain := transport(a)
	encrypted := transport(b)
	if transportkind.Named(plain).Encrypted {
		plain, encrypted = encrypted, plain
	}
	if p.Foreign() || transportkind.Named(plain).Encrypted == transportkind.Named(encrypted).Encrypted {
		return ""
	}
	return format.Words(encrypted + " is encrypted and " + plain + " is not.")
}

// sidesOf returns the arms of the valid parts, if they belong to different systems.
func sidesOf(parts []Part) layout.Sides {
	var valid []*model.Study
	for _, p := range parts {
		if p.valid() {
			valid = append(valid, p.Study)
		}
	}
	return layout.SidesOf(valid...)
}

// addSystemTerms qualifies the title of a comparison of systems. The title itself says how they differ if it has room,
// because a card omits the lead.
func (r *Report) addSystemTerms(parts []Part) {
	if len(sidesOf(parts)) == 0 {
		return
	}

	p := parts[slices.IndexFunc(parts, Part.valid)]
	var features, promises, drivers []string
	for _, s := range p.Manifest.Systems {
		features = append(features, s.Features)
		promises = append(promises, cmp.Or(s.Promise, s.Name))
		drivers = append(drivers, s.Driver)
	}

	var differing []string
	if len(format.Distinct(features...)) > 1 {
		differing = append(differing, "features")
	}
	if len(format.Distinct(promises...)) > 1 {
		differing = append(differing, "guarantees")
	}
	if len(format.Distinct(drivers...)) > 1 {
		differing = append(differing, "client protocols")
	}

	where := "one host"
	if p.Hosts.Several() {
		where = "these hosts"
	}
	scope := "These numbers describe one load on " + where + ", and do not say which system to use."
	if len(differing) > 0 {
		terms := format.Listed(differing) + " differ"
		if title := r.Title + "; the " + terms; page.FitsTitle(title) {
			r.Title = title
		} else {
			scope = "The " + terms + ". " + scope
		}
	}
	r.Lead = sentences(r.Lead, scope)
}
