package site

import (
	"cmp"
	_ "embed" // for the script
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/setup"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

//go:embed side_by_side.js
var sideBySideScript string

const (
	defaultTitle = "raftmark: results"
	checkCommand = "raftmark publish --check ."
)

var titleElement = regexp.MustCompile(`<title>([^<]*)</title>`)

// titleOf returns the title of the index that a site has, or else the default.
func titleOf(site string) string {
	index, _ := os.ReadFile(filepath.Join(site, pageFile)) // a new site has none
	if found := titleElement.FindSubmatch(index); found != nil {
		return html.UnescapeString(string(found[1]))
	}
	return defaultTitle
}

// The index lists this many of the newest results and comparisons. A larger site lists all of them in listFile.
const (
	rowsMax        = 50
	comparisonsMax = 20
)

// writeIndex writes the front page and, if that omits anything, the list of all results.
func (s *pages) writeIndex(compared page.Links, trends []*trend) error {
	all := s.measurements()
	cards, err := s.cards(withCards(all))
	if err != nil {
		return err
	}

	list := filepath.Join(s.stage.root, listFile)
	whole := s.lists(all, len(s.entries), lastLinks(compared, len(compared)))
	d := s.index(all, cards, trends)
	switch long := len(s.entries) > rowsMax || len(s.comparisons) > comparisonsMax; {
	case long && s.unlessForeign(listFile, "the index lists all results") != "":
		// The index is written last, because its style sheet has the rules of both pages.
		listed := page.Document{Title: "All results", Kicker: s.title, Index: ".", Sections: whole}
		err = page.Write(s.stage.root, listFile, listed)
		d.Next = slices.Insert(d.Next, len(d.Next)-len(cards), page.Block(page.Links{{
			Href: listFile, Text: "All results", Note: "this page shows only the newest",
		}}))
		d.Sections = slices.Concat(s.lists(nil, rowsMax, lastLinks(compared, comparisonsMax)), d.Sections)
	case outdir.Generated(list):
		err = os.Remove(list)
		fallthrough
	default:
		d.Sections = slices.Concat(whole, d.Sections)
	}
	if err != nil {
		return err
	}
	return writeDocument(s.stage.root, s.unlessForeign(markdownFile, "the index has no Markdown version"), "", d)
}

// lists returns a table of the newest n results, links to the overviews if some have no card, and the comparisons.
func (s *pages) lists(all []measurement, n int, comparisons []page.Block) []page.Section {
	scenarios := map[string]int{}
	for _, e := range s.entries {
		scenarios[e.scenario()]++
	}

	t := format.Table("Outcome and origin of each result. A valid measurement can fail its thresholds.", 8,
		"result", "started (UTC)", "thresholds", "measurement", "safety", "durability", "host", "raftmark commit")
	for _, e := range s.entries[:min(n, len(s.entries))] {
		t.Add(e.row(scenarios)...)
	}
	sections := []page.Section{
		{ID: "results", Title: "All results", Blocks: []page.Block{page.Table{Table: t}, page.Script(sideBySideScript)}},
	}
	if n < len(s.entries) {
		sections[0].Title = "Newest results"
	}

	var overviews page.Links
	for _, m := range all {
		if m.isOverview {
			overviews = append(overviews, page.Link{Href: m.page(), Text: m.kicker(), Note: m.Title})
		}
	}
	if len(overviews) > overviewCardsMax {
		folded := page.Details{Summary: format.Plural(len(overviews), "overview"), Blocks: []page.Block{overviews}}
		sections = slices.Insert(sections, 0, page.Section{ID: "overviews", Title: "Overviews", Blocks: []page.Block{folded}})
	}
	if len(comparisons) > 0 {
		sections = append(sections, page.Section{ID: "comparisons", Title: "Comparisons", Blocks: comparisons})
	}
	return sections
}

// index returns the front page without its lists.
func (s *pages) index(all []measurement, cards []page.Block, trends []*trend) page.Document {
	d := page.Document{Title: s.title, Kicker: s.count()}
	s.leadWithGates(&d, all)
	d.Next = append(d.Next, s.trendsState(trends)...)

	const advice = "Each headline links to its report, which lists all conditions. Numbers from different hosts, " +
		"scenarios or durability classes are not comparable."
	if d.Lead == "" {
		d.Lead = advice
	} else {
		d.Next = append(d.Next, page.Paragraph(advice))
	}
	d.Next = append(d.Next, cards...)

	d.Sections = append(d.Sections, page.Section{
		ID:    "check",
		Title: "Verify the files",
		Blocks: []page.Block{
			page.Paragraph("Run either command in the directory that `raftmark publish` wrote. Both detect changed files. " +
				"The second also opens every result."),
			page.Code("sha256sum --check --quiet " + checksumsFile + "\n" + checkCommand),
		},
	})
	return d
}

// count returns a line with the number of results that have each outcome of their thresholds, and each status.
func (s *pages) count() string {
	tally := func(name string, cell func(*entry) table.Cell) string {
		counts := map[string]int{}
		for _, e := range s.entries {
			if c := cell(e); !c.Blank {
				counts[c.Text]++
			}
		}

		var parts []string
		for _, text := range slices.Sorted(maps.Keys(counts)) {
			parts = append(parts, format.Grouped(int64(counts[text]))+" "+text)
		}
		if len(parts) == 0 {
			return "no " + name
		}
		return name + ": " + strings.Join(parts, ", ")
	}

	return strings.Join([]string{
		format.Plural(len(s.entries), "result"),
		tally("thresholds", (*entry).thresholds),
		tally("measurements", (*entry).validity),
	}, " · ")
}

// timestamped matches the default name of a result's directory.
var timestamped = regexp.MustCompile(`^\d{8}T\d{6}Z-(.+)$`)

// scenario returns the name of the experiment. It prefers the directory's name, which is often more specific.
func (e *entry) scenario() string {
	if parts := timestamped.FindStringSubmatch(e.name); parts != nil {
		return parts[1]
	}
	return cmp.Or(e.Result.Scenario, e.name)
}

// page returns the path of the report, relative to the index.
func (e *entry) page() string { return e.name + "/" + result.ReportDir + "/" + pageFile }

// row returns the result's row in the index. The row shows the directory's name if several results share the scenario.
func (e *entry) row(scenarios map[string]int) []table.Cell {
	name := e.scenario()
	if scenarios[name] > 1 {
		name = e.name
	}
	f := e.Result
	return []table.Cell{
		{Text: name, Href: e.page()}, table.Of(f.Started.Format("2006-01-02 15:04")), e.thresholds(), e.validity(),
		table.Cell(f.Safety), table.Cell(f.Durability), table.Of(shortHost.Replace(hostOf(&f.Host))), table.Cell(f.Commit),
	}
}

var shortHost = strings.NewReplacer("(R)", "", "(TM)", "", " Processor", "", " CPU", "")

func (e *entry) validity() table.Cell { return statusCell(e.Result.Status) }

// statusCell says whether a measurement is valid. It avoids "ok" and green, which would suggest that limits were met.
func statusCell(status result.Status) table.Cell {
	if status == result.StatusOK {
		return table.Of("valid")
	}
	return table.Cell{Text: string(status), Tone: table.Bad}
}

func commitCell(r *result.Result) table.Cell {
	commits := model.Commits(&r.Manifest, 12, ", modified")
	if len(commits) == 0 {
		return format.Absent("not recorded")
	}
	return table.Of(format.Listed(commits))
}

func safetyCell(r *result.Result) table.Cell {
	var acked, checkable, lost int64
	found := ""
	for i := range r.Summary.Arms {
		safety := r.Summary.Arms[i].Safety
		acked += safety.Acked
		checkable += safety.Checkable
		lost += safety.Lost

		switch {
		case safety.Linearizable == result.SafetyViolation:
			return table.Cell{Text: "NOT LINEARIZABLE", Tone: table.Bad}
		case safety.PipelineOrder == result.SafetyViolation:
			return table.Cell{Text: "PIPELINE REORDERED", Tone: table.Bad}
		case safety.Logs == result.SafetyViolation:
			return table.Cell{Text: "LOGS DIFFER", Tone: table.Bad}
		case safety.Logs == result.SafetyUnknown:
			found = ", logs not decided"
		case len(layout.SafetyGaps(&r.Summary, r.Summary.Arms[i].Name)) > 0:
			found = ", check incomplete"
		case found == "" && safety.Acked > 0 && safety.Linearizable != result.SafetyOK:
			found = ", linearizability not decided"
		}
	}

	switch {
	case lost > 0:
		return table.Cell{Text: format.Grouped(lost) + " LOST", Tone: table.Bad}
	case acked == 0 && len(r.Exchange) > 0:
		return format.Absent("no writes")
	case acked == 0:
		return format.Absent("not checked" + found)
	default:
		return format.BadIf(found != "", "0 lost of "+layout.Checked(checkable, acked)+found)
	}
}

// durabilityCell lists the durability classes of the arms, and the outcome of the storage check if the storage may not
// be stable.
func durabilityCell(r *result.Result) table.Cell {
	var classes []string
	for i := range r.Summary.Arms {
		if class := string(r.Summary.Arms[i].Durability); class != "" && !slices.Contains(classes, class) {
			classes = append(classes, class)
		}
	}

	if len(classes) == 0 && len(r.Exchange) > 0 {
		return format.Absent("no writes")
	}
	if len(classes) == 0 {
		return format.Absent("unknown")
	}

	slices.Sort(classes)
	text := strings.Join(classes, ", ")
	if !r.Summary.Calibration.Storage.Stable() {
		text += ", " + r.Summary.Calibration.Storage.Verdict
	}
	return format.BadIf(text != string(result.DurabilityFsync), text)
}

// hostOf describes the host of a result.
func hostOf(h *setup.Host) string {
	e := h.Environment
	on := h.Nodes()
	if len(on.All) > 0 { // the local host only runs the load generator
		e = on.All[0].Environment
	}
	text := fmt.Sprintf("%d × %s, %s/%s, %s", e.CPUs, cmp.Or(e.CPUModel, "unknown processor"), e.OS, e.Arch,
		cmp.Or(e.Filesystem, "unknown file system"))
	if on.Several() {
		text = fmt.Sprintf("%d hosts, the first %s", on.Machines, text)
	}
	return text
}
