package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// facts names the build, and what the absolute numbers depend on most. It omits what the parts did not record.
func facts(parts []Part) []page.Fact {
	measured := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.Study == nil })
	if len(measured) == 0 {
		return nil
	}

	first := measured[0]
	build := page.Fact{Name: "commit", Value: format.Listed(model.Commits(&first.Manifest, 8, " with local changes"))}
	if build.Value == "" {
		build = page.Fact{Name: "raftmark", Value: first.Manifest.Version}
	}

	all := []page.Fact{
		{Name: "nodes", Value: first.Setting("nodes")},
		{Name: "values", Value: cmp.Or(first.Setting("load.sizes"), first.Setting("load.payload"))},
		{Name: "steps", Value: strings.ReplaceAll(first.Setting("load.steps"), ",", ", ")},
		build,
	}
	if !first.OfService() { // its hosts are unknown
		all = append(all, page.Fact{Name: "CPU", Value: first.processors()}, page.Fact{Name: "fsync", Value: first.fsync()})
	}

	timed := first
	if i := slices.IndexFunc(measured, func(p Part) bool { return len(p.Kinds) > 0 }); i >= 0 {
		timed = measured[i]
	}
	all = append(all, page.Fact{Name: "election timeout", Value: timed.electionTimeouts()})
	return slices.DeleteFunc(all, func(f page.Fact) bool { return f.Value == "" })
}

// processors names the CPU model of the nodes' hosts.
func (p Part) processors() string {
	describe := func(e result.Environment) string {
		if e.CPUModel == "" || e.CPUs == 0 {
			return e.CPUModel
		}
		return e.CPUModel + " (" + format.Plural(e.CPUs, "CPU") + ")"
	}

	if len(p.Hosts.All) == 0 {
		return describe(p.Manifest.Environment)
	}
	return format.Listed(format.DistinctOf(p.Hosts.All, func(h result.Host) string { return describe(h.Environment) }))
}

// fsync returns the calibrated time of one fsync, and any delay that was added to it.
func (p Part) fsync() string {
	var text string
	switch us := p.Summary.Calibration.FsyncUs; {
	case us.P50 != nil:
		text = format.Time(*us.P50) + " (p50)"
	case us.Min != nil: // too slow for enough samples
		text = "at least " + format.Time(*us.Min)
	default:
		return ""
	}

	if delay := p.Setting("sync_delay"); delay != "" {
		text += ", plus an injected " + delay
	}
	return text
}

// electionTimeouts returns the election timeout of the arms, with their names if it differs.
func (p Part) electionTimeouts() string {
	of := func(a *model.Arm) string {
		settings := a.Settings()
		if p.Foreign() || settings["election.min"] == "" {
			return analysis.ElectionTimeoutOf(&p.Manifest, &a.Arm)
		}
		return strings.ReplaceAll(settings["election.min"]+" to "+settings["election.max"], "ms", " ms")
	}

	if len(p.Arms) > 0 && !slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return of(a) != of(p.Arms[0]) }) {
		return of(p.Arms[0])
	}
	return each(p.Arms, of)
}

// lostWrites sums the counts of all measurements that check their writes.
func lostWrites(parts []Part) []page.Number {
	var measured []*model.Study
	for _, p := range parts {
		if p.Study != nil {
			measured = append(measured, p.Stored())
		}
	}

	if lost := layout.LostWrites(measured...); lost.Value != "" {
		return []page.Number{lost}
	}
	return nil
}
