package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/stat"
)

// ServerOptions names the servers and configurations in a [ServerWaits] chart. Rows refer to them by index.
type ServerOptions struct {
	Name, Title string
	Servers     []string // in display order, from top to bottom
	Versions    []string // server versions, shown only in the large panel
	Settings    []string
}

// ServerPanel holds the outages for one fault kind.
type ServerPanel struct {
	Kind, Title string
	Rows        []ServerRow
}

// ServerRow holds the trials of one combination of server and configuration.
type ServerRow struct {
	Server, Settings int
	Ms               stat.Sample
	// Endless is the number of censored outages, which lasted at least as long as the fault. These outages are the last
	// values in Ms.
	Endless int
	Lost    int64 // lost acknowledged writes
	Void    bool  // the measurement is invalid
}

// ServerWaits plots outages on a shared time scale, with a dot per trial and a row per server and configuration. The
// first fault kind gets a full-width panel with labeled medians. The other kinds appear below it in small panels.
func ServerWaits(o ServerOptions, panels []ServerPanel) Figure {
	d := drawing.NewData("Outages: one dot per trial, one row per system. ",
		"fault", "server", "settings", "trial_by_length", "wait_ms", "ended", "valid")
	var all []float64
	var key []drawing.Style
	for i, settings := range o.Settings {
		key = append(key, settingsStyle(i).With(settings))
	}

	key = append(key, drawing.Median("median"))
	for _, p := range panels {
		var parts []string
		for _, r := range p.Rows {
			for i, ms := range r.Ms {
				d.Row(p.Kind, o.Servers[r.Server], o.Settings[r.Settings], i+1, ms, i < len(r.Ms)-r.Endless, !r.Void)
			}
			all = append(all, r.Ms...)
			if len(r.Ms) > 0 {
				parts = append(parts, o.Servers[r.Server]+", "+o.Settings[r.Settings]+" "+r.middle())
			}
			if r.Void {
				key = append(key, drawing.Style{Label: "not valid", Tint: drawing.Muted, Glyph: draw.RingGlyph{}})
			}
			if r.Endless > 0 {
				key = append(key,
					drawing.Style{Label: "until the fault ended, or longer", Tint: drawing.Muted, Glyph: drawing.Rightward{}})
			}
		}

		d.Sayf("%s: %s. ", p.Title, strings.Join(parts, "; "))
	}

	x := drawing.Axis{Unit: drawing.Milliseconds, Log: true, Ends: drawing.Steps}.Fit(all...)
	large := drawing.Rows{X: x, Key: key, Striped: true, Lane: 16, Gap: 11}
	small := drawing.Rows{X: x, Small: true, Striped: true, Lane: 12, Gap: 8}
	for i, p := range panels {
		if i == 0 {
			large.Panels = []drawing.RowPanel{{Title: p.Title + countOf(p), Rows: o.rows(p, true)}}
		} else {
			small.Panels = append(small.Panels, drawing.RowPanel{Title: p.Title, Rows: o.rows(p, false)})
		}
	}

	return d.Figure(o.Name, o.Title, func(s *drawing.Sheet) {
		large.Draw(s)
		if len(panels) > 1 {
			s.Gap(8)
			s.Heading("Other faults"+countOf(panels[1:]...), drawing.Ink)
			small.Draw(s)
		}
	})
}

// middle formats the median outage, as a lower bound if at least half of the outages are censored.
func (r ServerRow) middle() string {
	text := format.ShortDuration(1e3 * r.Ms.OrderStatistic(.5))
	if 2*r.Endless >= len(r.Ms) {
		text = "> " + text
	}
	return text
}

// countOf returns a title suffix with the number of trials per row.
func countOf(panels ...ServerPanel) string {
	least := math.MaxInt
	most := 0
	for _, p := range panels {
		for _, r := range p.Rows {
			if n := len(r.Ms); n > 0 {
				least = min(least, n)
				most = max(most, n)
			}
		}
	}

	switch {
	case most == 0:
		return ""
	case least < most:
		return fmt.Sprintf(" (%d to %d trials each)", least, most)
	case most == 1:
		return " (one trial each)"
	default:
		return fmt.Sprintf(" (%d trials each)", most)
	}
}

// settingsStyle returns the marker style for configuration i. It avoids squares, because HTML output merges overlapping
// squares, which hides how many there are.
func settingsStyle(i int) drawing.Style {
	style := dot(drawing.SeriesTint(i), 4, .75)
	if i > 0 {
		style.Glyph = drawing.Lozenge{}
	}
	return style
}

// rows returns one row per server, with one lane per configuration.
func (o ServerOptions) rows(p ServerPanel, large bool) []drawing.Row {
	rows := make([]drawing.Row, len(o.Servers))
	bySettings := func(a, b ServerRow) int { return cmp.Compare(a.Settings, b.Settings) }
	for _, r := range slices.SortedStableFunc(slices.Values(p.Rows), bySettings) {
		if len(r.Ms) > 0 {
			rows[r.Server].Lanes = append(rows[r.Server].Lanes, r.lane(large))
		}
	}

	for i := range rows {
		rows[i].Label = o.Servers[i]
		if i < len(o.Versions) {
			rows[i].Note = o.Versions[i]
		}
		if len(rows[i].Lanes) == 0 {
			rows[i].Lanes = []drawing.Lane{{Text: "not measured", Tint: drawing.Muted}}
		}
	}
	return rows
}

// lane returns a lane with the row's trials and their median. Its label shows the number of lost writes and, in the
// large panel, the median.
func (r ServerRow) lane(large bool) (lane drawing.Lane) {
	ended := settingsStyle(r.Settings)
	if !large {
		ended.Radius = 2.8
	}

	endless := ended
	n := max(0, len(r.Ms)-r.Endless)
	endless.Glyph = (drawing.Rightward{})
	if r.Void {
		ended.Glyph = draw.RingGlyph{}
		ended.Alpha = 1
	}

	lane.Add(ended, r.Ms[:n]...)
	lane.Add(endless, r.Ms[n:]...)
	var words []string
	if !r.Void {
		lane.Add(drawing.Median(""), r.Ms.OrderStatistic(.5))
		if large {
			words = append(words, r.middle())
		}
	}
	if r.Lost > 0 {
		words = append(words, fmt.Sprintf("%d lost", r.Lost))
		lane.Tint = drawing.Danger
	}

	lane.Text = strings.Join(words, ", ")
	return lane
}
