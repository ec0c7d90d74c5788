package overview

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// ranking returns the metrics that may rank the arms of the part, and the reasons why the others may not. The wait for
// a CPU excludes no metric, because it leaves the larger differences ranked.
func (p Part) ranking(metrics []analysis.Key) (ranked []analysis.Key, reasons []string) {
	for _, key := range metrics {
		own := format.DistinctOf(p.Results.Ratios, func(r result.Ratio) string {
			if r.CPUWait || r.Metric != key.Name || r.At != key.At {
				return ""
			}
			return r.Unranked
		})
		if len(own) == 0 {
			ranked = append(ranked, key)
		}
		reasons = append(reasons, own...)
	}
	return ranked, format.Distinct(reasons...)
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
