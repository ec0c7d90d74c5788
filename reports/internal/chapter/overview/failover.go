package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// medianOutage returns the median outage of an arm after a leader kill, or "" if it has none.
func medianOutage(a *model.Arm) string {
	if ms := model.Median(a.Outages(faultkind.LeaderKill)); ms != nil {
		return atMost(a.OutageBounded(faultkind.LeaderKill, .5), format.TimeMs(*ms))
	}
	return ""
}

// outage describes the outage under a light load, with and without disconnect hints.
func (p Part) outage(d *page.Excerpt) {
	plain := p.plain()
	hinted := p.hinted()

	difference, brief := p.outageDifference(plain)
	if brief != "" {
		brief = " (" + brief + ")"
	}
	if outages := each(plain, medianOutage); outages != "" && p.Arms[0].Steady != nil {
		d.Title = p.sentence("at " + format.Offered(p.Arms[0].Rate()) + ", the median outage after a leader kill is " +
			outages)
		d.Key = p.key("median outage after a leader kill"+brief, plain, medianOutage)
	}

	if outages := each(hinted, medianOutage); outages != "" {
		d.Lead = "With the setting `disconnect_hints`, a follower that sees its leader crash does not wait for the " +
			"election timeout. The outage is then " + outages + ". A host that fails silently gives no hint."
	} else if len(p.Chapter.Lead) > 0 {
		d.Lead = p.Chapter.Lead[0]
	}

	d.Lead = strings.TrimSpace(difference + " " + d.Lead)
	d.First = []page.Block{p.outages(slices.Concat(plain, hinted))}
}

// hinted returns the arms with disconnect hints, if the part also has arms without them.
func (p Part) hinted() []*model.Arm {
	plain := p.plain()
	return slices.DeleteFunc(slices.Clone(p.Arms), func(a *model.Arm) bool { return slices.Contains(plain, a) })
}

// outageDifference says whether the outage of each arm differs from that of the arm before it. brief qualifies numbers
// that do not rank the arms.
func (p Part) outageDifference(arms []*model.Arm) (sentence, brief string) {
	if len(arms) != 2 && transportsOf(arms) == nil {
		return "", ""
	}

	var ratios, significant []string
	equivalent := true
	kills := len(arms[0].Outages(faultkind.LeaderKill))
	for i, side := range arms[1:] {
		kills += len(side.Outages(faultkind.LeaderKill))
		c, ok := p.armRatio(metric.Outage, arms[i], side)
		if !ok {
			continue
		}
		if !p.sameTimeouts(arms[i], side) {
			return "The outage follows the election timeout, which is " + each(arms, func(a *model.Arm) string {
				return cmp.Or(p.ElectionTimeoutOf(a), "not stated")
			}) + ".", "the election timeouts differ or are unknown"
		}

		ratios = append(ratios, name(side)+" ÷ "+name(arms[i])+" is "+c.Brief())
		equivalent = equivalent && c.Outcome == stats.Equivalent
		if c.Differs() {
			significant = append(significant, name(arms[i])+" and "+name(side))
		}
	}

	verdict := "These kills do not show a difference"
	brief = "no significant difference"
	switch {
	case len(ratios) == 0:
		return "", ""
	case len(significant) == len(arms)-1:
		verdict = "The outages differ significantly"
		brief = ""
	case len(significant) > 0:
		brief = "only " + strings.Join(significant, ", and ") + " differ significantly"
		verdict = format.Titled(brief)
	case equivalent:
		verdict = "They are equivalent within 10%"
		brief = "equivalent within 10%"
	}

	family := ""
	if p.Summary.Families != nil {
		family = " (second family)"
	}
	return fmt.Sprintf("%s: by the geometric means of %s in total, %s%s.", verdict, format.Plural(kills, "kill"),
		format.Listed(ratios), family), brief
}

// outages draws the outage of each trial.
func (p Part) outages(arms []*model.Arm) page.Block {
	d := chart.NewData("The median outage of each arm, and a dot per trial. ", "arm", "outage_ms")
	var panel chart.RowPanel
	for i, a := range arms {
		sample := a.Outages(faultkind.LeaderKill)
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
		r := faults.RecoveryOf(p.Study, a, faultkind.LeaderKill)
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
		if perS, _ := overview.Maximum(search.Summary, transports...); perS > 0 {
			of := "sustained rate"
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
