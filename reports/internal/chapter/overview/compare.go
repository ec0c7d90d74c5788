package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// contrast is one metric of a comparing overview, for one side and the first.
type contrast struct {
	stats.Comparison
	key       analysis.Key
	label     string
	side      string
	base, own string // see Part.quoted
	unranked  string // why the ratio says nothing about the systems, if so
}

// contrasts compares each later arm of a part with its first, in the given metrics that all of them have.
func (p Part) contrasts(labels map[string]string, names ...string) (all []contrast) {
	if !p.valid() || p.Arms[0] != p.Stored().Arms[0] { // the first side is invalid, so nothing has a base
		return nil
	}

	first := p.Arms[0]
	for _, a := range p.Arms[1:] {
		for _, metricName := range names {
			if c, ok := p.armRatio(metricName, first, a); ok {
				all = append(all, contrast{
					Comparison: c,
					key:        keyOf(a, metricName),
					label:      labels[metricName],
					side:       name(a),
					base:       p.quoted(first, metricName),
					own:        p.quoted(a, metricName),
					unranked:   p.unranked(metricName, c, first, a),
				})
			}
		}
	}

	return all
}

// keyOf returns an arm's key of a metric: at its peak, or after a leader kill.
func keyOf(a *model.Arm, name string) analysis.Key {
	key := analysis.Key{Name: name}
	if len(a.Closed) > 0 {
		key = analysis.AtPeak(&a.Arm, name)
	} else if name == metric.Outage {
		key.At = faultkind.LeaderKill
	}
	return key
}

// quoted formats an arm's number for a metric, and marks a bound.
func (p Part) quoted(a *model.Arm, name string) string {
	for _, m := range analysis.AbsoluteMetrics(p.Result, &a.Arm) {
		if m.Key != keyOf(a, name) {
			continue
		}

		text := format.Time
		if unit := m.Definition().Unit; unit == metric.PerSecond {
			text = format.Ops
		} else if unit == metric.Bytes {
			text = format.Bytes
		}

		bound := ""
		if m.LowerBound || (m.Disturbed && m.HigherIsBetter()) {
			bound = "≥ "
		} else if m.Disturbed || m.Coarse() {
			bound = "≤ "
		}
		return bound + text(m.Quoted(&a.Arm))
	}

	return "–"
}

// unranked says why the ratio c of arm b to arm a must not rank them, or returns "".
func (p Part) unranked(name string, c stats.Comparison, a, b *model.Arm) string {
	winner := a
	loser := b
	if (c.Ratio > 1) == keyOf(a, name).HigherIsBetter() {
		winner, loser = loser, winner
	}

	closedLoop := len(a.Closed) > 0
	limited := slices.ContainsFunc(p.Summary.FindingsOf(loser.Name), func(f result.Finding) bool {
		return f.Code == finding.DriverLimit || f.Code == finding.GeneratorLimit
	})

	switch {
	case name == metric.Outage && !p.sameTimeouts(a, b):
		return "the election timeouts differ or are unknown"
	case name == metric.Outage && loser.OutageCoarse(faultkind.LeaderKill, .5):
		return "the load is too sparse to resolve the longer outage"
	case (name == metric.CommitP50 || name == metric.CommitP99) && (a.Overloaded || b.Overloaded):
		return "it omits the backlog of an overloaded side"
	case name == metric.PeakMemory && (!fillsCaches(a) || !fillsCaches(b)):
		return "the load stored too little data to fill the caches"
	case (name == metric.ServiceP50 || name == metric.ServiceP99) && keyOf(a, name).At != keyOf(b, name).At:
		return "the peaks have different numbers of clients"
	case closedLoop && limited && name != metric.CPU:
		return "the client may be the limit"
	case closedLoop && p.SystemOf(a).Name != p.SystemOf(b).Name && p.Unflushed(winner):
		return "the runs were too short to include a flush"
	}
	return ""
}

// sameTimeouts reports false if two arms are different systems whose election timeouts are not known to be equal.
func (p Part) sameTimeouts(a, b *model.Arm) bool {
	timeout := p.ElectionTimeoutOf(a)
	return p.SystemOf(a).Name == p.SystemOf(b).Name || (timeout != "" && timeout == p.ElectionTimeoutOf(b))
}

// terms returns the qualification that follows the baseline in the title of a comparison of systems.
func (p Part) terms() string {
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
	if len(differing) == 0 {
		return ""
	}

	return " (the " + format.Listed(differing) + " differ)"
}

// allContrasts returns the metrics of a comparing overview, most important first.
func allContrasts(named map[string]Part, ofSystems bool) []contrast {
	light := named[overview.Latency]
	labels := map[string]string{
		metric.CommitP50:    "median commit latency",
		metric.ResponseP50:  "median response time",
		metric.SlowestOf100: "tail latency",
		metric.PeakMemory:   "memory use",
		metric.Throughput:   "peak throughput",
		metric.CPU:          "CPU time per write",
		metric.Outage:       "outage after a leader kill",
		metric.ServiceP50:   "median latency at the peak",
		metric.ServiceP99:   "p99 latency at the peak",
		metric.CommitP99:    "p99 commit latency",
	}

	if light.valid() && !slices.ContainsFunc(light.Arms, fillsCaches) {
		labels[metric.PeakMemory] = "initial memory"
	}

	tail := light.contrasts(labels, metric.SlowestOf100)
	for _, c := range light.contrasts(labels, metric.CommitP99) { // if the client's tail is only a bound
		if !slices.ContainsFunc(tail, func(other contrast) bool { return other.side == c.side }) {
			tail = append(tail, c)
		}
	}

	atPeak := []string{metric.Throughput, metric.CPU}
	if ofSystems {
		atPeak = append(atPeak, metric.ServiceP50, metric.ServiceP99)
	}

	return slices.Concat(
		light.contrasts(labels, metric.CommitP50, metric.ResponseP50), tail,
		named[overview.Capacity].contrasts(labels, atPeak...),
		light.contrasts(labels, metric.PeakMemory), named[overview.Standard].contrasts(labels, metric.Outage))
}

// compare returns the title and the first answer of a comparing overview.
func compare(named map[string]Part, ofSystems bool) (title string, summary page.Excerpt) {
	all := allContrasts(named, ofSystems)
	if len(all) == 0 {
		summary.Title = "No part has valid results for two sides."
		return "The sides could not be compared", summary
	}

	var measured Part
	var missing []string
	for _, part := range [][2]string{
		{overview.Standard, "the outage"}, {overview.Capacity, "the throughput"}, {overview.Latency, "the latency"},
	} {
		p := named[part[0]]
		if p.valid() {
			measured = p
		}
		if !p.complete() && p.Name != "" && !p.Pending {
			missing = append(missing, part[1])
		}
	}

	conclude := verdict
	if ofSystems {
		conclude = measuredDifferences
	}

	sides := measured.Stored().Arms
	base := name(sides[0])
	var phrases, verdicts []string
	var panels []plot.RatioPanel
	for _, a := range sides[1:] {
		own := slices.DeleteFunc(slices.Clone(all), func(c contrast) bool { return c.side != name(a) })
		if len(own) == 0 {
			continue
		}

		phrases = append(phrases, name(a)+" "+differences(own))
		verdicts = append(verdicts, conclude(base, name(a), own))
		panel := plot.RatioPanel{Title: name(a) + " ÷ " + base}
		for _, c := range own {
			panel.Rows = append(panel.Rows, plot.RatioRow{
				Label:          c.label,
				Ratio:          c.Ratio,
				Low:            c.Low,
				High:           c.High,
				HigherIsBetter: c.key.HigherIsBetter(),
				Neutral:        c.unranked != "" || !c.Differs(),
			})
		}

		panels = append(panels, panel)
		summary.First = append(summary.First, page.Table{Table: contrastTable(base, name(a), own)})
	}

	summary.Title = strings.Join(verdicts, " ")
	light := named[overview.Latency]
	summary.Lead = strings.Join(slices.Concat(light.traffic(), light.inconclusiveP99(all), unrankedReasons(all)), " ")
	summary.First = slices.Insert(summary.First, 0, page.Block(page.Figure{
		Figure:  plot.Ratios("sides", "Ratios with 95% confidence intervals (log scale)", panels, 1),
		Caption: "The sides were measured in turns. Green is better, and orange is worse.",
	}))

	title = "compared with " + base + measured.terms() + ", " + strings.Join(phrases, "; ")
	if len(missing) > 0 {
		title += "; " + format.Listed(missing) + " could not be compared"
		if len(sides) > 2 {
			title += " for all sides"
		}
	}
	return measured.sentence(title), summary
}

// change describes a significant difference, such as "12% lower tail latency".
func (c contrast) change() string {
	switch {
	case math.IsInf(c.High, 1) && c.Low > 1: // a value is only a bound, so the ratio is no estimate
		return fmt.Sprintf("at least %.0f%% higher %s", math.Floor(100*(c.Low-1)), c.label)
	case c.Low == 0 && c.High < 1:
		return fmt.Sprintf("at least %.0f%% lower %s", math.Floor(100*(1-c.High)), c.label)
	case c.Ratio >= 2:
		return fmt.Sprintf("%.1f times the %s", c.Ratio, c.label)
	case c.Ratio > 1:
		return fmt.Sprintf("%.0f%% higher %s", 100*(c.Ratio-1), c.label)
	}
	return fmt.Sprintf("%.0f%% lower %s", math.Min(99, 100*(1-c.Ratio)), c.label)
}

// withOutcome returns the contrasts that have an outcome under equal conditions.
func withOutcome(all []contrast, outcome stats.Outcome) []contrast {
	return slices.DeleteFunc(slices.Clone(all), func(c contrast) bool {
		return cmp.Or(c.Outcome, stats.Inconclusive) != outcome || c.unranked != ""
	})
}

// differences names what is better and what is worse on one side. It keeps the first two of each, and omits the
// response time if the commit latency says the same.
func differences(all []contrast) string {
	var lists []string
	for _, outcome := range []stats.Outcome{stats.Better, stats.Worse} {
		var changes []string
		found := withOutcome(all, outcome)
		main := slices.DeleteFunc(slices.Clone(found), func(c contrast) bool {
			median := found[0].key.Name == metric.CommitP50 || found[0].key.Name == metric.ResponseP50
			tail := c.key.Name == metric.SlowestOf100 || c.key.Name == metric.CommitP99
			return (tail && median && len(found) > 2) ||
				(c.key.Name == metric.ResponseP50 && found[0].key.Name == metric.CommitP50)
		})
		for _, c := range main[:min(2, len(main))] {
			changes = append(changes, c.change())
		}
		if len(changes) > 0 {
			lists = append(lists, format.Listed(changes))
		}
	}

	if len(lists) == 0 && slices.ContainsFunc(all, func(c contrast) bool { return c.Differs() }) {
		return "shows no significant difference in the ranked metrics"
	}
	if len(lists) == 0 {
		return "shows no significant difference"
	}
	return "has " + strings.Join(lists, ", but ")
}

// verdict names the metrics in which each side is better.
func verdict(base, side string, all []contrast) string {
	in := func(outcome stats.Outcome) string {
		var labels []string
		for _, c := range withOutcome(all, outcome) {
			labels = append(labels, c.label)
		}
		return format.Listed(labels)
	}
	better := in(stats.Better)
	worse := in(stats.Worse)
	switch {
	case better != "" && worse != "":
		return fmt.Sprintf("Choose %s for %s. Choose %s for %s.", side, better, base, worse)
	case better != "":
		return fmt.Sprintf("Choose %s over %s for %s.", side, base, better)
	case worse != "":
		return fmt.Sprintf("Choose %s over %s for %s.", base, side, worse)
	}

	return fmt.Sprintf("Neither %s nor %s is shown to be better.", base, side)
}

// unrankedReasons returns a sentence for each reason why metrics do not rank a side.
func unrankedReasons(all []contrast) []string {
	return format.DistinctOf(all, func(c contrast) string {
		if c.unranked == "" {
			return ""
		}

		var labels []string
		for _, other := range all {
			if other.side == c.side && other.unranked == c.unranked {
				labels = append(labels, other.label)
			}
		}
		verb := map[bool]string{false: " is", true: " are"}[len(labels) > 1]
		return "The " + format.Listed(labels) + verb + " not ranked for " + c.side + ", because " + c.unranked + "."
	})
}

// inconclusiveP99 returns a sentence for each side whose tail latency differs while its p99 is inconclusive. Readers
// would otherwise take the tail for the p99.
func (p Part) inconclusiveP99(all []contrast) (sentences []string) {
	for _, p99 := range p.contrasts(nil, metric.ResponseP99) {
		tailDiffers := slices.ContainsFunc(all, func(c contrast) bool {
			return c.side == p99.side && c.key.Name == metric.SlowestOf100 && c.Differs()
		})
		if tailDiffers && cmp.Or(p99.Outcome, stats.Inconclusive) == stats.Inconclusive {
			sentences = append(sentences, fmt.Sprintf("The tail latency is not the p99, whose ratio for %s is "+
				"inconclusive: %s.", p99.side, p99.Brief()))
		}
	}
	return sentences
}

// traffic returns a sentence for each side that sends many more or fewer bytes than the first. A result stores only the
// sum of its runs, so there is no interval.
func (p Part) traffic() (sentences []string) {
	const factorMin = 1.25
	if !p.valid() || p.Arms[0].Wire == nil {
		return nil
	}

	first := p.Arms[0]
	for _, a := range p.Arms[1:] {
		if a.Wire == nil || a.Rate() != first.Rate() {
			continue
		}
		if max(a.Wire.Bytes, first.Wire.Bytes) > factorMin*min(a.Wire.Bytes, first.Wire.Bytes) {
			sentences = append(sentences, fmt.Sprintf("At %s, the nodes send %s %s and %s %s per commit, without TCP, UDP "+
				"and IP headers.", format.Offered(a.Rate()), format.Bytes(a.Wire.Bytes), over(a),
				format.Bytes(first.Wire.Bytes), over(first)))
		}
	}

	return sentences
}

// contrastTable has one column for the outcome and the ratio, which can wrap on a narrow screen.
func contrastTable(base, side string, all []contrast) *table.Table {
	t := format.Table("The ratios compare runs, with 95% confidence intervals that are corrected within each part. "+
		"Equivalent means that the whole interval is within 10%, and inconclusive does not mean equal.",
		1, "", base, side, side+" is")
	t.Columns[3].Text = true
	for _, c := range all {
		outcome := table.Of(string(cmp.Or(c.Outcome, stats.Inconclusive)))
		switch {
		case c.unranked != "":
			outcome.Text = "not ranked"
		case c.Outcome == stats.Better:
			outcome.Tone = table.Good
		case c.Outcome == stats.Worse:
			outcome.Tone = table.Bad
		}
		outcome.Text += ": " + strings.ReplaceAll(c.Brief(), ", ", ",\u00a0")
		switch c.key.Name {
		case metric.SlowestOf100:
			t.Caption += " The tail is the slowest of each 100 operations."
		case metric.CPU:
			t.Caption += " The CPU time is that of all nodes at the peak."
		case metric.PeakMemory:
			t.Caption += " The memory is a node's maximum under the light load."
		case metric.Outage:
			t.Caption += " The outages are medians, and their ratio compares the geometric means of the kills."
		}
		t.Add(table.Of(c.label), table.Of(c.base), table.Of(c.own), outcome)
	}

	return t
}
