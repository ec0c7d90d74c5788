package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/chart"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
)

// medianOutage returns the median outage of an arm after a leader kill, or "" if it has none.
func medianOutage(a *model.Arm) string {
	if ms := model.Median(a.Outages(result.KindLeaderKill)); ms != nil {
		return atMost(slices.ContainsFunc(a.Faults, func(f result.FaultSummary) bool {
			return f.Kind == result.KindLeaderKill && f.Disturbed
		}), format.TimeMs(*ms))
	}
	return ""
}

// outage describes the outage under a light load, with and without disconnect hints.
func (p Part) outage(d *page.Excerpt) {
	plain := slices.DeleteFunc(slices.Clone(p.Arms), model.Hints)
	hinted := slices.DeleteFunc(slices.Clone(p.Arms), func(a *model.Arm) bool { return !model.Hints(a) })
	if len(plain) == 0 {
		plain = hinted
		hinted = nil
	}

	// This answer quotes no latency, and readers would apply these cautions to the latencies of another part.
	aboutLatency := slices.Concat(d.TailCautions, steady.Unsteady(p.Study), layout.SidesOf(p.Study).LatencyCautions())
	d.Cautions = slices.DeleteFunc(d.Cautions, func(c string) bool { return slices.Contains(aboutLatency, c) })

	difference, brief := p.outageDifference(plain)
	if outages := each(plain, medianOutage); outages != "" && p.Arms[0].Steady != nil {
		d.Title = p.sentence("at " + format.Offered(p.Arms[0].Rate()) + ", the median outage after a leader kill is " +
			outages)
		d.Key = p.key("median outage after a leader kill"+brief, plain, medianOutage)
	}

	if outages := each(hinted, medianOutage); outages != "" {
		d.Lead = "With the setting `disconnect_hints`, a follower that sees its leader crash does not wait for the " +
			"election timeout. The outage is then " + outages + ". A host that fails silently gives no hint."
		for i, text := range d.Cautions {
			d.Cautions[i] = strings.TrimSpace(strings.Replace(text, faults.HintsCaution, "", 1))
		}
		d.Cautions = format.Distinct(d.Cautions...)
	} else if len(p.Chapter.Lead) > 0 {
		d.Lead = p.Chapter.Lead[0]
	}

	d.Lead = strings.TrimSpace(difference + " " + d.Lead)
	d.First = []page.Block{p.outages(slices.Concat(plain, hinted))}
}

// outageDifference says whether the outages of two arms differ. brief qualifies two numbers that do not rank them.
func (p Part) outageDifference(arms []*model.Arm) (sentence, brief string) {
	if len(arms) != 2 {
		return "", ""
	}

	key := analysis.Key{Name: analysis.Outage, At: result.KindLeaderKill}
	c, ok := analysis.Ratios(p.Result, arms[0].Name, arms[1].Name)(key)
	verdict, brief := "These kills do not show a difference", " (no significant difference)"
	switch {
	case !ok:
		return "", ""
	case !p.sameTimeouts(arms[0], arms[1]):
		return "The outage follows the election timeout, which is " + each(arms, func(a *model.Arm) string {
			return cmp.Or(p.ElectionTimeoutOf(a), "not stated")
		}) + ".", " (the election timeouts differ or are unknown)"
	case c.Differs():
		verdict = "The difference is significant"
		brief = ""
	case c.Outcome == stats.Equivalent:
		verdict = "They are equivalent within 10%"
		brief = " (equivalent within 10%)"
	}

	kills := len(arms[0].Outages(result.KindLeaderKill)) + len(arms[1].Outages(result.KindLeaderKill))
	return fmt.Sprintf("%s: the ratio of the geometric means, %s ÷ %s, is %s, from %s in total.", verdict,
		name(arms[1]), name(arms[0]), c.Brief(), format.Plural(kills, "kill")), brief
}

// outages draws the outage of each trial.
func (p Part) outages(arms []*model.Arm) page.Block {
	d := chart.NewData("The median outage of each arm, and a dot per trial. ", "arm", "outage_ms")
	var panel chart.RowPanel
	for i, a := range arms {
		sample := a.Outages(result.KindLeaderKill)
		tint := chart.ArmTint(i, name(a))
		if len(sample) == 0 {
			continue
		}
		var lane chart.Lane
		lane.AddRange(chart.Style{Tint: tint, Box: true, Alpha: .4}, 0, 1e3**model.Median(sample))
		for _, ms := range sample {
			d.Row(a.Name, ms)
			lane.Add(chart.Style{Tint: tint, Glyph: draw.CircleGlyph{}, Radius: 2.5}, 1e3*ms)
		}
		d.Sayf("%s: %s. ", name(a), medianOutage(a))
		panel.Rows = append(panel.Rows, chart.Row{Label: name(a), Value: medianOutage(a), Lanes: []chart.Lane{lane}})
	}

	rows := chart.Rows{
		X:      chart.Axis{Label: "outage: median, and a dot per kill", Unit: chart.Microseconds, Pad: .25, Count: 4},
		Panels: []chart.RowPanel{panel},
		Lane:   18,
		Gap:    10,
	}

	return page.Figure{
		Figure: d.Figure("outages", "Outage after a leader kill", rows.Draw),
		Caption: "The outage is the longest time between two acknowledged writes. It varies with the random election " +
			"timeout.",
	}
}

// recovery describes a leader kill under a heavy load. search is the saturation search from which the offered rate was
// derived.
func (p Part) recovery(d *page.Excerpt, search Part) {
	var slowest faults.Recovery
	var transports []string
	var arm *model.Arm
	outages := each(p.Arms, func(a *model.Arm) string {
		r := faults.RecoveryOf(p.Study, a, result.KindLeaderKill)
		if r.Trials == 0 || a.Steady == nil {
			return ""
		}
		transports = append(transports, transport(a))
		if r.Us >= slowest.Us {
			slowest = r
			arm = a
		}
		return medianOutage(a)
	})

	if arm == nil { // keep the original title, which reports that no failover happened
		return
	}

	rate := "At " + format.Offered(arm.Rate())
	if search.valid() {
		if perS, lowerBound := overview.Maximum(search.Summary, transports...); perS > 0 {
			of := map[bool]string{false: "sustained rate", true: "highest measured rate"}[lowerBound]
			if len(transports) > 1 {
				of = "lower " + of
			}
			rate += fmt.Sprintf(" (%.0f%% of the %s)", 5*math.Round(20*arm.Rate()/perS), of)
		}
	}

	d.Title = rate + ", " + cmp.Or(slowest.Failure(), "the median outage is "+outages+
		", and the median recovery time is "+format.Time(slowest.Us)+map[bool]string{true: " or less"}[len(transports) > 1])
	if slowest.Failure() == "" {
		d.Key = p.key("median outage at "+format.Offered(arm.Rate()), p.Arms, medianOutage)
	}

	d.Cautions = slices.DeleteFunc(d.Cautions, func(c string) bool { // already in the title
		return c == format.Titled(slowest.Failure())+"."
	})
}
