package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/label"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// reasonsMax is the number of invalidity reasons that the overview quotes for each of its experiments (parts).
const reasonsMax = 2

// excerpt returns the summary of the part's report. If the part is valid, amend is called to adjust the summary.
func (p Part) excerpt(amend func(*page.Document)) page.Excerpt {
	e := page.Excerpt{Link: page.Link{Href: p.Href, Text: "Report of " + p.Name}}
	if p.Study == nil {
		e.Stamp, e.Reasons = "NO RESULT", []string{p.Missing}
		return e
	}
	d := p.Report.Document
	if !p.valid() {
		e.Stamp, e.Reasons = d.Stamp, d.Reasons
		if more := len(d.Reasons) - reasonsMax; more > 1 {
			e.Reasons = append(d.Reasons[:reasonsMax:reasonsMax], "The part's report has more reasons, and advice.")
		}
		e.Reasons = slices.Concat(e.Reasons, layout.StealCaution(p.Study))
		return e
	}
	e.Title = p.Sentence(model.Under(p.Arms, cmp.Or(p.Chapter.Title, "nothing was measured")))
	shared := layout.HostCautions(p.Study) // the overview lists these cautions once for all parts
	e.Cautions = slices.DeleteFunc(slices.Clone(d.Cautions), func(c string) bool { return slices.Contains(shared, c) })
	if p.count(finding.NotSettled) > 0 {
		e.Cautions = append(e.Cautions, "The cluster did not settle after a fault, so the remaining trials were skipped.")
	}
	e.Overloaded, e.Trust = d.Overloaded, []string{p.setup()}
	amend(&e.Document)
	return e
}

// count returns the number of the part's findings that have the given code.
func (p Part) count(code result.FindingCode) (n int) {
	for _, f := range p.Summary.Findings {
		if f.Code == code {
			n++
		}
	}
	return n
}

// setup describes where the load enters the cluster, the load itself, and the number of runs.
func (p Part) setup() string {
	where, load := "Through the client port", p.Chapter.Load
	if slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return len(a.Closed) > 0 }) {
		where = "At the Raft core, not through the client port"
		load = strings.Replace(load, "; headline numbers at", ",", 1) + ", one process" +
			layout.Settings(p.Study, "machine", ", %s state machine") +
			layout.Settings(p.Study, "closed.duration", ", %s per load")
	}
	runs := "%s runs"
	if p.Setting("runs") == "1" {
		runs = "%s run"
	}
	return where + ": " + strings.Join(format.Distinct(layout.Settings(p.Study, "transport", "%s"), load,
		layout.Settings(p.Study, "runs", runs)), ", ")
}

// speed adds the saturation chart and the rates just below and above each arm's knee.
func (p Part) speed(d *page.Document) {
	d.First = p.brief()
	d.Numbers = slices.DeleteFunc(slices.Clone(p.Chapter.Numbers), func(n page.Number) bool { return n.Value == "" })
}

// batching charts the four on/off combinations of batching and pipelining, with one panel for each value of the other
// axes. The title describes the last panel.
func (p Part) batching(d *page.Document) {
	d.Title = p.Report.Title
	panels := p.switches()
	if len(panels) == 0 {
		if chart, ok := layout.Figure(p.Report.Document, "rates"); ok {
			d.First = []page.Block{chart}
		}
		return
	}
	last, text := panels[len(panels)-1], func(b plot.Bar) string { // rounded like the bar's label
		unit := math.Pow(10, max(0, math.Floor(math.Log10(max(b.Value, 1)))-2))
		return format.Grouped(int64(math.Round(b.Value/unit) * unit))
	}
	d.Title = fmt.Sprintf("%s, Raft commits %s ops/s with neither, %s with pipelining, %s with batching and %s with both",
		last.Title, text(last.Bars[0]), text(last.Bars[1]), text(last.Bars[2]), text(last.Bars[3]))
	d.First = []page.Block{page.Figure{
		Figure: plot.Bars("rates", "Throughput with and without batching and pipelining", "ops/s", panels),
		Caption: "A bar is the median over runs, and a dot is one run. Each panel has its own scale. Without batching, a " +
			"message carries one entry. Without pipelining, one message is in flight per follower.",
	}}
}

// switches returns the throughput for each on/off combination of batching and pipelining. It returns nil if a
// customized scenario does not have exactly these combinations.
func (p Part) switches() (panels []plot.BarPanel) {
	names := []string{"neither", "pipelining", "batching", "both"}
	for _, a := range p.Arms {
		var others []string
		axes, values := analysis.Axes(a.Name)
		row := 0
		for i, axis := range axes {
			switch value := values[i]; {
			case axis == "rtt" && len(a.Injected()) == 0:
				others = append(others, "on loopback")
			case axis == "rtt":
				others = append(others, "with "+format.Listed(a.Injected()))
			case axis != "batching" && axis != "pipelining":
				others = append(others, "with "+label.Axis(axis)+" "+value)
			case value == "on" || value == "true":
				row += slices.Index(names, axis)
			}
		}
		if len(axes)-len(others) != 2 || len(a.Closed) != 1 {
			return nil
		}
		title := format.Titled(cmp.Or(strings.Join(others, ", "), "in one process"))
		i := slices.IndexFunc(panels, func(p plot.BarPanel) bool { return p.Title == title })
		if i < 0 {
			i, panels = len(panels), append(panels, plot.BarPanel{Title: title, Bars: make([]plot.Bar, len(names))})
		}
		bar := plot.Bar{Label: names[row], Value: a.Closed[0].PerS}
		for _, run := range slices.Concat(a.ClosedRuns...) {
			bar.Runs = append(bar.Runs, run.PerS)
			bar.Value = *model.Median(bar.Runs)
		}
		panels[i].Bars[row] = bar
	}
	if len(p.Arms) != len(names)*len(panels) {
		return nil
	}
	return panels
}

// outage describes the outage under light load and how much of it is spent waiting for the election timeout.
func (p Part) outage(d *page.Document) {
	if all := p.outages(); len(all) > 0 && p.Arms[0].Steady != nil {
		d.Title = "At " + format.Offered(p.Arms[0].Rate()) + ", the median outage is " + p.Range(all)
	}
	if len(p.Chapter.Lead) > 0 {
		d.Lead = p.Chapter.Lead[0]
	}
}

func (p Part) outages() model.Values {
	return p.Values(func(a *model.Arm) *float64 { return model.Median(a.Outages(result.KindLeaderKill)) },
		func(ms float64) string { return format.Time(1e3 * ms) })
}

// recovery describes a leader kill under load, with one column per arm. search is the saturation search from which the
// offered rate was derived.
func (p Part) recovery(d *page.Document, search Part) {
	t, slowest := format.Table("Medians over trials; unknown outcomes are totals.", 1, "after the kill"), faults.Recovery{}
	for _, name := range []string{
		"trials", "outage", "peak latency", "recovery time", "peak backlog", "dip over 1 s", "unknown outcomes",
	} {
		t.Add(table.Of(name))
	}
	var transports []string
	var arm *model.Arm
	for _, a := range p.Arms {
		r := faults.RecoveryOf(p.Study, a, result.KindLeaderKill)
		if r.Trials == 0 || a.Steady == nil {
			continue
		}
		if r.Us >= slowest.Us {
			slowest, arm = r, a
		}
		took := "none"
		if !math.IsInf(r.Us, 1) {
			took = format.Time(r.Us)
		}
		t.Columns = append(t.Columns, table.Column{Name: format.Arm(a.Label)})
		transports = append(transports, a.Settings()["transport"])
		for i, text := range []string{
			fmt.Sprint(r.Trials), format.Time(1e3 * *model.Median(a.Outages(result.KindLeaderKill))), format.Time(r.PeakUs),
			took,
			r.BacklogText(), fmt.Sprintf("%.0f%%", 100*r.Dip1s), format.Grouped(r.Unknown),
		} {
			t.Rows[i] = append(t.Rows[i], table.Of(text))
		}
	}
	if arm == nil { // keep the original title, which reports that no failover happened
		return
	}
	rate := "At " + format.Offered(arm.Rate())
	if search.valid() {
		if perS, lowerBound := overview.Maximum(search.Summary, transports...); perS > 0 {
			name := map[bool]string{false: "sustained rate", true: "highest measured rate"}[lowerBound]
			if len(transports) > 1 {
				name = "lower " + name
			}
			rate += fmt.Sprintf(" (%.0f%% of the %s)", 5*math.Round(20*arm.Rate()/perS), name)
		}
	}
	d.Title = rate + ", " + cmp.Or(slowest.Failure(), "the median outage is "+p.outages().Range()+
		", and the median recovery time is "+format.Time(slowest.Us)+map[bool]string{true: " or less"}[len(transports) > 1])
	if len(transports) > 1 {
		t.Caption += " The election timeout is random, so a few trials do not rank the transports."
	}
	d.First = p.brief(page.Table{Table: t})
	d.Cautions = slices.DeleteFunc(d.Cautions, func(c string) bool { // already in the title
		return c == format.Titled(slowest.Failure())+"."
	})
}
