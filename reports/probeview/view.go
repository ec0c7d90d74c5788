package probeview

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// PageFile is the name of the page that Write creates.
const PageFile = "index.html"

const scope = "Only the links between the nodes are delayed, so the client's own round trip is not counted."

// Headline returns a one-line summary of a write's critical path.
func Headline(p *proberecord.Probe) string {
	var waits []string
	add := func(c *proberecord.Count, noun string) {
		if c == nil {
			return
		}
		switch n, ok := c.Whole(); {
		case !c.Linear():
			waits = append(waits, fmt.Sprintf("a number of %ss that depends on the delay", noun))
		case !ok:
			waits = append(waits, fmt.Sprintf("%.1f to %.1f %ss", max(0, c.Low), max(0, c.High), noun))
		default:
			waits = append(waits, format.Plural(n, noun))
		}
	}
	add(p.Write().Count(proberecord.Fsyncs), "fsync")
	add(p.Write().Count(proberecord.RoundTrips), "round trip")
	return fmt.Sprintf("%s: a %s waits for %s", p.Label(), p.Write().Name(), strings.Join(waits, " and "))
}

// Paths returns a table of the fsync and round-trip counts of each operation.
func Paths(p *proberecord.Probe) *table.Table {
	t := format.Table("Waits in series, with 95% confidence intervals", 1, "operation", "fsyncs", "round trips")
	for _, path := range p.Paths {
		t.Add(table.Of(path.Name()), cell(&path, proberecord.Fsyncs), cell(&path, proberecord.RoundTrips))
	}
	return t
}

func cell(path *proberecord.Path, of proberecord.Delayed) table.Cell {
	switch c := path.Count(of); {
	case path.Status != proberecord.Served:
		return format.Absent(string(path.Status))
	case c == nil:
		return format.Absent("not measured")
	default:
		return table.Of(interval(c.Estimate))
	}
}

func interval(e proberecord.Estimate) string {
	return fmt.Sprintf("%.2f [%.2f, %.2f]", e.Value, e.Low, e.High)
}

func writesPerFsync(l *proberecord.Load) string {
	if e := l.WritesPerFsync; e != nil {
		return fmt.Sprintf("%.1f [%.1f, %.1f]", e.Value, e.Low, e.High)
	}
	var sum proberecord.Window
	for _, w := range l.Windows {
		sum.Writes += w.Writes
		sum.Fsyncs += w.Fsyncs
	}
	return fmt.Sprintf("%d writes, %d fsyncs", sum.Writes, sum.Fsyncs)
}

// Facts returns the results for the leader's disk, group commit and power loss, and the system's documented guarantee.
func Facts(p *proberecord.Probe) (facts []page.Fact) {
	add := func(name, format string, args ...any) {
		facts = append(facts, page.Fact{Name: name, Value: fmt.Sprintf(format, args...)})
	}
	if p.LeaderDisk != "" {
		add("Waits for the leader's disk", "%s. Fsyncs in series if only the leader's disk is slow: %s; if only the "+
			"followers' disks are: %s.", p.LeaderDisk, cell(p.Write(), proberecord.LeaderFsyncs).Text,
			cell(p.Write(), proberecord.FollowerFsyncs).Text)
	}
	if l := p.Load; l != nil {
		add("Writes per fsync", "%s at the leader, with %d clients and fsyncs of %g ms.", writesPerFsync(l), l.Clients,
			float64(l.DelayUs)/1000)
	}

	switch loss := p.PowerLoss; {
	case loss == nil:
	case loss.Lost > 0:
		add("Power loss of all nodes", "%d of %d acknowledged writes were LOST.", loss.Lost, loss.Checked)
	case loss.Checked < loss.Acknowledged:
		add("Power loss of all nodes", "inconclusive: only %d of %d acknowledged writes could be checked.", loss.Checked,
			loss.Acknowledged)
	default:
		add("Power loss of all nodes", "all %d acknowledged writes survived, in one trial.", loss.Checked)
	}

	if p.Promise != "" {
		add("Documented promise", "%s.", p.Promise)
	}
	return facts
}

// Notes returns the measurement conditions and caveats.
func Notes(p *proberecord.Probe) []string {
	var delays []string
	for _, us := range p.DelaysUs {
		delays = append(delays, fmt.Sprintf("%g ms", float64(us)/1000))
	}

	notes := append([]string{fmt.Sprintf("%d nodes, one request at a time, delays of %s, %d rounds (%d more discarded), "+
		"95%% confidence intervals. %s", p.Nodes, strings.Join(delays, " and "), p.Rounds, p.Discarded, scope)}, p.Notes...)
	for _, path := range p.Paths {
		if path.Status != proberecord.Served {
			notes = append(notes, fmt.Sprintf("A %s %s: %s", path.Name(), notServed(path.Status), path.Reply))
		}
		for _, c := range path.Counts {
			if !c.Linear() {
				notes = append(notes, fmt.Sprintf("The %s of a %s depend on the delay: %s at %s, and %s at %s. A timer or "+
					"background work may be on the path.", strings.ReplaceAll(string(c.Of), "_", " "), path.Name(),
					interval(c.ByDelay[0]), delays[0], interval(c.ByDelay[1]), delays[1]))
			}
		}
	}

	return notes
}

func notServed(s proberecord.Status) string {
	if s == proberecord.Refused {
		return "is refused or redirected"
	}
	return "fails"
}

// Figure returns the critical-path diagram of the probes.
func Figure(probes ...*proberecord.Probe) page.Figure {
	var groups []plot.PathGroup
	for _, p := range probes {
		g := plot.PathGroup{Label: p.Label()}
		if loss := p.PowerLoss; loss != nil && loss.Lost > 0 {
			g.Warning = fmt.Sprintf("lost %d of %d acknowledged writes on power loss", loss.Lost, loss.Checked)
		}

		for _, path := range p.Paths {
			row := plot.PathRow{Label: path.Name()}
			if path.Status != proberecord.Served {
				row.Instead = notServed(path.Status)
			}

			for _, of := range []proberecord.Delayed{proberecord.Fsyncs, proberecord.RoundTrips} {
				if c := path.Count(of); c != nil {
					n, whole := c.Whole()
					row.Waits = append(row.Waits, plot.PathWait{
						Disk:  of == proberecord.Fsyncs,
						Count: c.Value,
						Low:   c.Low,
						High:  c.High,
						Boxes: n,
						Whole: whole,
					})
				}
			}

			g.Rows = append(g.Rows, row)
		}

		groups = append(groups, g)
	}

	return page.Figure{
		Figure:  plot.CriticalPaths(groups),
		Finding: "What a request waits for",
		Caption: "Fsyncs and round trips in series, from the latency that a known delay adds. " + scope,
		How:     "Each solid box is one wait. A pale box is a count whose interval does not settle on one whole number.",
		Not:     "The order of the waits, their duration, and whether an fsync overlaps a round trip.",
	}
}

// Write creates the page and its diagram in dir.
func Write(dir string, p *proberecord.Probe) error {
	figure := Figure(p)
	var facts page.List
	for _, f := range Facts(p) {
		facts.Items = append(facts.Items, f.Name+": "+f.Value)
	}

	d := page.Document{
		Title:       Headline(p),
		Kicker:      "raftmark · probe · " + p.Started.UTC().Format("2 January 2006") + " · " + p.Host,
		Lead:        Notes(p)[0],
		VectorsOnly: true,
		First: []page.Block{figure, page.Table{Table: Paths(p)}, facts, page.List{Items: Notes(p)[1:]},
			page.Links{{Href: proberecord.File, Text: proberecord.File + ": the counts and all samples"}}},
	}

	if err := plot.WriteVectors(filepath.Join(dir, "figures"), []plot.Figure{figure.Figure}); err != nil {
		return err
	}
	return page.Write(dir, PageFile, d)
}
