package layout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/witness"
)

// witnesses returns the evidence of each unsafe arm, for the page and for the console.
func witnesses(s *model.Study) (blocks []page.Block, texts []string) {
	for _, a := range s.Arms {
		w := a.Safety.Witness
		if w == nil || len(w.Ops) == 0 {
			continue
		}

		name, title := "witness-"+format.Slug(a.Name)+a.Suffix, fmt.Sprintf("Witness from run %d", w.Run)
		if len(s.Arms) > 1 {
			title += " of " + a.Label
		}
		title += ": " + witness.Claim(w)

		lines := witness.Lines(w)
		texts = append(texts, title+"\n  "+strings.Join(lines, "\n  "))
		if w.Kind == result.WitnessPipeline { // the commands overlap, so a chart of their times shows nothing
			blocks = append(blocks, page.Paragraph(title+"."), page.Code(strings.Join(lines, "\n")))
			continue
		}

		data := drawing.NewData(strings.Join(lines, ". ")+".", "event", "sent_us", "done_us")
		rows := witnessRows(w, data)
		figure := data.Figure(name, title, rows.Draw)
		figure.Interactive = witness.Porcupine(w)
		blocks = append(blocks, page.Figure{
			Figure:  figure,
			Caption: "Each bar runs from a request to its reply. Value #N was written by operation N.",
			How: "An operation takes effect at one instant of its bar. An unconfirmed write may take effect at any " +
				"time after it was sent, or never. The operations that are not shown cannot explain these replies.",
		})

		if figure.Interactive != nil {
			blocks = append(blocks, page.Links{{
				Href: figuresDir + "/" + name + ".html",
				Text: "Explore the possible orders",
				Note: "Porcupine's view",
			}})
		}
	}

	return blocks, texts
}

// witnessRows draws one row per operation and fault. The axis shows only the order of the events, because operations
// that take a millisecond can be a minute apart.
func witnessRows(w *result.Witness, data *drawing.Data) drawing.Rows {
	type event struct {
		label    string
		from, to int64
		style    drawing.Style
	}

	var events []event
	for _, op := range w.Ops {
		style := drawing.Style{Label: "write", Tint: drawing.Blue, Box: true}
		switch {
		case op.Outcome == "unknown":
			style = drawing.Style{Label: "unconfirmed write", Tint: drawing.Sky, Box: true}
		case op.Kind == "get" || op.Kind == "final" || op.Kind == "cas-refused":
			style = drawing.Style{Label: "read", Tint: drawing.Vermilion, Box: true}
		}
		events = append(events, event{witness.Op(w, op), op.SentUs, op.DoneUs, style})
	}

	for _, f := range w.Faults {
		events = append(events,
			event{witness.Fault(f), f.FromUs, f.ToUs, drawing.Style{Label: "fault", Tint: drawing.Rule, Box: true}})
	}

	slices.SortStableFunc(events, func(a, b event) int { return int(a.from - b.from) })
	var times []int64
	for _, e := range events {
		times = append(times, e.from, e.to)
	}

	times = slices.Compact(slices.Sorted(slices.Values(times)))
	at := func(us int64) float64 { i, _ := slices.BinarySearch(times, us); return float64(i) }
	rows := drawing.Rows{
		X:       drawing.Axis{Max: float64(max(1, len(times)-1)), Hidden: true, NoGrid: true},
		Panels:  []drawing.RowPanel{{Title: "Order of events, not to scale"}},
		Lane:    14,
		Gap:     10,
		Above:   true,
		Striped: true,
	}

	for _, e := range events {
		lane := drawing.Lane{}
		lane.AddRange(e.style, at(e.from), at(e.to))
		rows.Panels[0].Rows = append(rows.Panels[0].Rows, drawing.Row{
			Label: e.label,
			Lanes: []drawing.Lane{lane, {Text: witness.Interval(e.from, e.to), Tint: drawing.Muted}},
		})
		data.Row(e.label, e.from, e.to)
	}
	return rows
}
