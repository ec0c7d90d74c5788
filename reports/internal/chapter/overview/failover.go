package overview

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

func outageKey() analysis.Key { return analysis.Key{Name: metric.Outage, At: faultkind.LeaderKill} }

// outage describes the outage under a light load, after a crash and after a pause of the leader.
func (p Part) outage() content {
	c := content{metrics: []analysis.Key{outageKey()}, load: p.offered()}
	c.rows = []row{{p, outageKey(), "leader-kill outage", "Failures " + c.load + "."}}
	c.charts = []page.Block{bars{
		id:    "outages",
		title: "Outage after a leader kill",
		axis:  "outage",
		caption: "The outage is the longest time between two acknowledged writes. Without disconnect hints, it varies " +
			"with the random election timeout.",
		key: outageKey(),
	}.of(p)}

	if slices.Contains(p.Kinds, faultkind.LeaderPause) {
		silent := analysis.Key{Name: metric.Outage, At: faultkind.LeaderPause}
		c.metrics = append(c.metrics, silent)
		c.rows = append(c.rows, row{p, silent, "leader-pause outage", "A paused leader falls silent."})
	}
	if p.explainsHints() {
		c.lead = "With the setting `disconnect_hints`, a follower that sees its leader crash does not wait for the " +
			"election timeout. A host that fails silently gives no hint."
	}
	if places := format.DistinctOf(p.Arms, p.newLeaders); len(places) == 1 {
		c.lead = sentences(c.lead, "The new leader is in "+places[0]+".")
	}
	c.lead = sentences(c.lead, p.clientErrors())
	if p.drawsKill {
		c.charts = append(c.charts, p.aroundFault()...)
	}
	return c
}

// explainsHints reports whether the part has outages with disconnect hints, and outages that wait for the election
// timeout.
func (p Part) explainsHints() bool {
	lacksHints := func(a *model.Arm) bool { return !model.Hints(a) }
	return slices.ContainsFunc(p.Arms, model.Hints) &&
		(slices.ContainsFunc(p.Arms, lacksHints) || slices.Contains(p.Kinds, faultkind.LeaderPause))
}

// mainFault returns the kind of fault whose course the part shows: a leader kill, unless it has only pauses.
func (p Part) mainFault() string {
	if slices.Contains(p.Kinds, faultkind.LeaderPause) && !slices.Contains(p.Kinds, faultkind.LeaderKill) {
		return faultkind.LeaderPause
	}
	return faultkind.LeaderKill
}

// faultNoun returns "kill" or "pause".
func faultNoun(kind string) string { return strings.TrimPrefix(kind, "leader-") }

// loadedOutage describes a leader failure under a heavy load. If a trial did not recover, a caveat says so.
func (p Part) loadedOutage() content {
	key := analysis.Key{Name: metric.Outage, At: p.mainFault()}
	c := content{metrics: []analysis.Key{key}, load: p.offered(), charts: p.aroundFault()}
	note := "Heavy load " + c.load
	if key.At == faultkind.LeaderPause {
		note += ", with a paused leader"
	}
	c.rows = []row{{p, key, "outage, heavy load", note + "."}}

	times := each(p.Arms, func(a *model.Arm) string {
		if r := faults.RecoveryOf(p.Study, a, key.At); r.Trials > 0 && r.Unrecovered == 0 {
			return format.Duration(r.Us)
		}
		return ""
	})
	if times != "" {
		c.lead = "The median recovery time is " + times + "."
	}
	return c
}
