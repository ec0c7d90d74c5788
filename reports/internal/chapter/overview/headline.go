package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// headline compares the transports on the first screen.
type headline struct {
	transports                []string
	light, capacity, standard Part
	// The latencies are those of the commits. If no write was traced, they are the response times.
	latency, p50 string
	quantiles    func(*model.Arm) result.Quantiles
}

// newHeadline returns nil unless the latency or the peak was measured for several transports.
func newHeadline(named map[string]Part) *headline {
	h := &headline{
		light:     named[overview.Latency],
		capacity:  named[overview.Capacity],
		standard:  named[overview.Standard],
		latency:   "commit",
		p50:       metric.CommitP50,
		quantiles: commit,
	}

	h.transports = format.Distinct(slices.Concat(h.light.transports(), h.capacity.transports())...)
	if len(h.transports) < 2 {
		return nil
	}

	if h.light.valid() && !slices.ContainsFunc(h.light.Arms, func(a *model.Arm) bool { return commit(a).P50 != nil }) {
		h.latency = "response"
		h.p50 = metric.ResponseP50
		h.quantiles = func(a *model.Arm) result.Quantiles { return a.Steady.ResponseUs }
	}
	return h
}

// column is one metric of the table of the transports.
type column struct {
	name, caption string
	brief         string // the caption in the compact summary
	part          Part
	cell          func(*model.Arm) table.Cell
	compared      string // the metric whose ratios the table shows, if any
}

// columns returns the columns whose parts compare transports, or have no result.
func (h *headline) columns() []column {
	var latency string
	if h.light.valid() {
		latency = "latency at " + format.Offered(h.light.Arms[0].Rate())
	}

	outage := "outage after a leader kill"
	if h.standard.valid() {
		if _, brief := h.standard.outageDifference(h.standard.plain()); brief != "" {
			outage += " (" + brief + ")"
		}
	}

	return slices.DeleteFunc([]column{
		{name: h.latency + " p50", caption: latency, brief: latency, part: h.light, cell: h.quantile("p50"), compared: h.p50},
		{name: h.latency + " p99", part: h.light, cell: h.quantile("p99")},
		{
			name:     "peak ops/s",
			caption:  "peak with " + h.capacity.peakClients() + " in a closed loop",
			brief:    "peak with " + h.capacity.peakClients(),
			part:     h.capacity,
			cell:     peakCell,
			compared: metric.Throughput,
		},
		{name: "outage", caption: "median " + outage, brief: outage, part: h.standard, cell: outageCell},
	}, func(c column) bool { return c.part.Name == "" || (c.part.Study != nil && c.part.transports() == nil) })
}

// quantile returns a function that formats the p50 or the p99 of an arm.
func (h *headline) quantile(statistic string) func(*model.Arm) table.Cell {
	return func(a *model.Arm) table.Cell {
		if a.Steady == nil {
			return format.Missing()
		}

		us := h.quantiles(a).P50
		if statistic == "p99" {
			us = h.quantiles(a).P99
		}
		return latencyCell(a, h.latency == "commit", statistic, us)
	}
}

func peakCell(a *model.Arm) table.Cell {
	best := peakOf(a)
	switch {
	case len(best.runs) == 0:
		return format.Missing()
	case best.disturbed:
		return table.Of("≥ " + best.rate())
	}
	return table.Of(best.rate())
}

func outageCell(a *model.Arm) table.Cell {
	ms := model.Median(a.Outages(faultkind.LeaderKill))
	switch {
	case len(a.Censored[faultkind.LeaderKill]) > 0:
		return table.Cell{Text: "no failover", Tone: table.Bad}
	case ms == nil:
		return format.Missing()
	case a.OutageBounded(faultkind.LeaderKill, .5):
		return table.Of("≤ " + format.TimeMs(*ms))
	}
	return table.Of(format.TimeMs(*ms))
}

// of returns the column's cell for a transport.
func (c column) of(name string) table.Cell {
	switch a := c.part.arm(name); {
	case a != nil:
		return c.cell(a)
	case c.part.Pending:
		return format.Absent("pending")
	case c.part.Study == nil:
		return format.Absent("no result")
	case slices.Contains(c.part.transports(), name):
		return table.Cell{Text: "invalid", Tone: table.Bad}
	}
	return format.Absent("not measured")
}

// table has a row for each transport, and one for the ratios of each pair.
func (h *headline) table() *table.Table {
	columns := h.columns()
	names := []string{"transport"}
	var captions []string
	for _, c := range columns {
		names = append(names, c.name)
		if c.part.valid() && c.caption != "" {
			captions = append(captions, format.Titled(c.caption)+".")
		}
	}

	t := format.Table(strings.Join(captions, " "), 1, names...)
	for _, name := range h.transports {
		cells := []table.Cell{table.Of(format.Words(name))}
		for _, c := range columns {
			cells = append(cells, c.of(name))
		}
		t.Add(cells...)
	}

	for _, x := range chain(h.transports) {
		cells := []table.Cell{table.Of(x.String())}
		found := false
		for _, c := range columns {
			cell := table.Cell{Blank: true}
			if c.compared != "" {
				if ratio, ok := c.part.ratio(c.compared, x); ok {
					cell = table.Of(strings.Replace(unbroken(ratio.Brief()), noBreak, " ", 1))
					found = true
				}
			}
			cells = append(cells, cell)
		}
		if found {
			t.Add(cells...)
		}
	}

	return t
}

// quotientsDiffer reports whether a ratio is over 5% from the quotient of the numbers above it.
func (h *headline) quotientsDiffer() bool {
	const factorMax = 1.05

	differs := func(p Part, name string, x pair, median func(*model.Arm) *float64) bool {
		c, ok := p.ratio(name, x)
		if !ok {
			return false
		}

		base := median(p.arm(x.base))
		side := median(p.arm(x.side))
		return base != nil && side != nil && math.Abs(math.Log(*side / *base / c.Ratio)) > math.Log(factorMax)
	}

	return slices.ContainsFunc(chain(h.transports), func(x pair) bool {
		return differs(h.light, h.p50, x, func(a *model.Arm) *float64 { return h.quantiles(a).P50 }) ||
			differs(h.capacity, metric.Throughput, x, func(a *model.Arm) *float64 { return model.Median(peakOf(a).runs) })
	})
}

// noBreak is a space at which a narrow screen must not wrap a cell.
const noBreak = "\u00a0"

func unbroken(text string) string { return strings.ReplaceAll(text, " ", noBreak) }

// correction says for which comparisons the intervals of the table are corrected, in full and in brief.
func (h *headline) correction() (full, brief string) {
	full = "The 95% confidence intervals are corrected within each part."
	brief = "Ratios have 95% confidence intervals."
	for _, p := range []Part{h.light, h.capacity} {
		switch {
		case p.Study == nil:
		case p.Summary.Families != nil && h.p50 != metric.CommitP50:
			full = "No write was traced, so the table has response times. Their ratios belong to the second family, and " +
				"those of the peak to the headline family. Each family has its own joint 95% confidence intervals."
		case p.Summary.Families != nil:
			brief = "Ratios: headline family, joint 95% intervals."
			full = fmt.Sprintf("Headline family: %s, chosen before the run, with joint 95%% confidence intervals. "+
				"All other ratios form a second family.", format.Plural(p.Summary.Families.Headline, "ratio"))
		case p.Summary.Sequential != nil:
			full = "The 95% confidence intervals are corrected for the comparisons that each part's budget had to " +
				"decide."
		}
	}
	return full, brief
}

// note explains the ratios of the table.
func (h *headline) note() string {
	correction, _ := h.correction()
	sentences := []string{correction}
	if h.quotientsDiffer() {
		sentences = append(sentences, "A ratio averages the rounds, so it can differ from that of the medians.")
	}
	return strings.Join(append(sentences, h.omissions()...), " ")
}

// briefNote replaces the caption and the note of the table in the compact summary.
func (h *headline) briefNote() string {
	var sentences []string
	for _, c := range h.columns() {
		if c.part.valid() && c.brief != "" {
			sentences = append(sentences, format.Titled(c.brief)+".")
		}
	}

	_, correction := h.correction()
	return strings.Join(slices.Concat(sentences, []string{correction}, h.omissions()), " ")
}

// omissions names the medians that differ without the disturbed time. They omit that time, but their ratios do not.
func (h *headline) omissions() (sentences []string) {
	for _, name := range h.transports {
		if a := h.light.arm(name); a != nil && a.Steady != nil {
			whole := a.Whole().Steady
			wholeUs := cmp.Or(whole.CommitUs.P50, whole.ResponseUs.P50)
			if text := model.WithDisturbed(h.quantiles(a).P50, wholeUs); text != "" {
				sentences = append(sentences, "The p50 of "+format.Words(name)+" covers only the undisturbed time"+text+".")
			}
		}
	}
	return sentences
}
