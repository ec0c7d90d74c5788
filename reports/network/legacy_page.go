package network

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
)

// legacyDocument is the page of a study of a release up to dd7037bf.
func (s *Study) legacyDocument() page.Document {
	measured := s.cells[0].Manifest.Started.UTC().Format("January 2006")
	d := page.Document{
		Title:       s.Title(),
		Kicker:      "raftmark · TCP compared with QUIC between the nodes of a Raft cluster · " + measured,
		Lead:        s.details(),
		Stamp:       s.Stamp,
		Reasons:     s.Reasons,
		VectorsOnly: true,
	}

	extent := []string{
		format.Plural(len(s.cells), "network"), format.Plural(s.runsMin(), "run") + " of each stack, interleaved",
	}
	if s.paired() {
		extent[1] = "at least " + format.Plural(s.runsMin(), "paired round") + " each"
	}

	a := axesOf(s.of(s.payload))
	if missing := len(a.rtts)*len(a.losses) - len(s.of(s.payload)); missing > 0 {
		extent = append(extent, fmt.Sprintf("%d not measured yet", missing))
	}

	numbers := []page.Block{page.Table{Table: s.table()}}
	for _, payload := range s.others() {
		numbers = append(numbers, s.mapFigure(fmt.Sprintf("%s-%dB", mapName, payload), payload))
	}

	d.Sections = []page.Section{
		{ID: "ratios", Title: "Ratios to " + words(s.plainTCP()), Blocks: layout.Tables(s.ratiosToTCP())},
		{ID: "numbers", Title: "All measurements", Blocks: numbers},
	}
	var invalid page.List
	for _, c := range s.cells {
		if c.stamp != "" {
			invalid.Items = append(invalid.Items, s.called(c)+": "+c.why())
		}
	}

	if len(invalid.Items) == 0 {
		d.Trust = extent
	} else {
		d.First = []page.Block{page.Paragraph(strings.Join(extent, "; ") + ". Invalid networks are hatched.")}
		d.Sections = append(d.Sections, page.Section{ID: "void", Title: "Invalid networks", Blocks: []page.Block{invalid}})
	}

	d.First, d.Sections = append(d.First, s.mapFigure(mapName, s.payload)), append(d.Sections, s.method())
	return d
}

// details counts the outcomes, and describes the setup of the main comparison and the excluded networks.
func (s *Study) details() string {
	f := s.compare(quicStack, s.payload)
	text := ""
	if s.recommendation() != "" {
		text = f.title() + ". "
	}
	if s.paired() && s.Stamp == "" {
		text += "The tail mean is the mean of the slowest 1%. " + s.medians().title() + ". "
	}

	text += fmt.Sprintf("Inconclusive does not mean equal. The reference is %s, writes have %s, and the build is %s.",
		words(s.plainTCP()), format.Size(int(s.payload)), format.Listed(s.builds()))
	text += " A heavier load can need another stack: `raftmark study` measures that."
	var invalid []string
	for _, c := range s.cells {
		if c.stamp != "" {
			invalid = append(invalid, s.called(c))
		}
	}

	if s.runsMin() < 3 && s.paired() {
		text += " A network has fewer than three rounds: repeat the study with a larger `--budget`."
	} else if s.runsMin() < 3 {
		text += " There are fewer than three runs per stack: repeat the study with a higher `--runs`."
	}

	for _, payload := range s.others() {
		text += " With writes of " + format.Size(int(payload)) + ": " + s.compare(quicStack, payload).title() + "."
	}
	if len(invalid) > 0 {
		text += fmt.Sprintf(" Invalid, and left out of all comparisons: %d of the %s measured (%s).", len(invalid),
			format.Plural(len(s.cells), "network"), strings.Join(invalid, "; "))
	}
	return text
}

// runsMin returns the minimum number of runs of the reference stack over all valid networks.
func (s *Study) runsMin() (n int) {
	for _, c := range s.validCells() {
		if st := c.stack(s.plainTCP()); st != nil && (n == 0 || len(st.SteadyRuns) < n) {
			n = max(1, len(st.SteadyRuns))
		}
	}
	return n
}

// method returns the method section of a page of ratios.
func (s *Study) method() page.Section {
	first := s.cells[0].Study
	rule := "the p99 of each run, or its p95 if runs have too few writes for a p99. " + stats.Method
	correction := "The correction covers the networks of one stack and payload, not all stacks and payloads together."
	if s.paired() {
		rule = "the mean latency of the slowest 1% of each run. " + analysis.Method(first.Result)
		correction = "The correction covers the comparisons within one network, not all networks together."
	}

	items := []string{
		"All stacks of a network are measured in interleaved order, each on a fresh cluster." + s.load(),
		"Each stack is compared with " + words(s.plainTCP()) + " in the same network, by " + rule,
		correction,
		"A stack is overloaded if any of its runs fell behind the offered rate. Its latencies are then lower bounds, " +
			"so it can be worse than another stack, but not better or equivalent.",
	}

	if !s.paired() {
		items = append(items,
			"The leader's process is killed, so its kernel still resets connections. A lost host is silent.")
	}
	return s.methodSection(items...)
}
