package plot

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// SpaceLog is the state of a server's log starting at time At. The log is compacted up to index First. The remaining
// entries are run-length encoded: run i has term Terms[i] and ends at index Ends[i].
type SpaceLog struct {
	Node          uint64
	At            float64
	First, Commit uint64
	Terms, Ends   []uint64
}

func (l *SpaceLog) last() uint64 {
	if len(l.Ends) == 0 {
		return l.First
	}
	return l.Ends[len(l.Ends)-1]
}

// text describes the log for the data file, as in "compacted to 2; term 1 to 3; term 4 to 5; commit 3".
func (l *SpaceLog) text() (text string) {
	if l.First > 0 {
		text = fmt.Sprintf("compacted to %d; ", l.First)
	}
	for i, term := range l.Terms {
		text += fmt.Sprintf("term %d to %d; ", term, l.Ends[i])
	}
	return fmt.Sprintf("%scommit %d", text, l.Commit)
}

// rowPlaces computes the vertical layout for TimeByRow. A script step gets one row, or one row per log if the step
// changes several logs.
func (d *SpaceTime) rowPlaces() *places {
	p := &places{[]float64{d.From}, []float64{0}}
	extra := 0.0
	reach := func(t float64) {
		p.times, p.units = append(p.times, t), append(p.units, (t-d.From+extra)*rowHeight)
	}
	changed := map[float64]float64{}
	for _, l := range d.Logs {
		changed[l.At]++
	}

	for _, r := range d.Rows {
		if changed[r.At] > 1 {
			reach(r.At)
			extra += changed[r.At] - 1
			reach(r.At + .5)
		}
	}

	reach(max(d.To, d.From+1))
	return p
}

const (
	logLabelWidth   = vg.Length(26)
	logWidthMax     = vg.Length(480)
	logCellMax      = vg.Length(18)
	logCellLabelled = vg.Length(12) // minimum width of an entry; below it, each term gets one box
	logCellHeight   = vg.Length(14)

	committedAlpha, uncommittedAlpha = .6, .16
)

// logColumn draws each log as a row of entries, aligned by log index. It draws nothing if all logs are empty.
type logColumn struct {
	logs []SpaceLog
	last uint64    // the highest index
	cell vg.Length // the width of an entry
}

func newLogColumn(logs []SpaceLog) *logColumn {
	col := &logColumn{logs: logs}
	for i := range logs {
		col.last = max(col.last, logs[i].last())
	}
	col.cell = min(logCellMax, logWidthMax/vg.Length(max(1, col.last)))
	return col
}

func (col *logColumn) width() vg.Length {
	if col.last == 0 {
		return 0
	}
	return logLabelWidth + col.cell*vg.Length(max(col.last, 3)) + 4
}

func (col *logColumn) key(s *drawing.Sheet) {
	if col.last == 0 {
		return
	}
	key := []drawing.Style{
		{Label: "log entry, labeled with its term", Tint: drawing.Muted, Box: true, Alpha: uncommittedAlpha},
		{Label: "known to be committed, up to the black bar", Tint: drawing.Muted, Box: true, Alpha: committedAlpha},
	}
	if slices.ContainsFunc(col.logs, func(l SpaceLog) bool { return l.First > 0 }) {
		key = append(key, drawing.Style{Label: "compacted", Tint: drawing.Muted, Width: 3})
	}
	s.Key(key...)
}

// panel adds the state of every server's log at the given time. It adds nothing if all logs are empty.
func (col *logColumn) panel(s *drawing.Sheet, title string, at float64) {
	latest := map[uint64]*SpaceLog{}
	for i := range col.logs {
		if l := &col.logs[i]; l.At <= at {
			latest[l.Node] = l
		}
	}

	if !slices.ContainsFunc(slices.Collect(maps.Values(latest)), func(l *SpaceLog) bool { return l.last() > 0 }) {
		return
	}

	s.Gap(6)
	s.Text("series", title, drawing.Text(drawing.Ink, drawing.TextSize, true), 2)
	s.Custom(rowHeight*vg.Length(len(latest)+1)+10, func(c draw.Canvas) {
		at := vg.Point{X: c.Min.X, Y: c.Max.Y - rowHeight/2.0}
		col.drawIndexes(&c, at)
		for _, node := range slices.Sorted(maps.Keys(latest)) {
			at.Y -= rowHeight
			col.drawLog(&c, latest[node], at)
		}
	})
}

// drawChanges draws each log at the step that changed it.
func (col *logColumn) drawChanges(c *draw.Canvas, g *spaceTime) {
	if col.last == 0 {
		return
	}

	at := vg.Point{X: c.Max.X - col.width(), Y: c.Max.Y - rowHeight/2.0}
	col.drawIndexes(c, at)
	for i := range col.logs {
		l := &col.logs[i]
		at.Y -= rowHeight
		if i == 0 || l.At != col.logs[i-1].At {
			at.Y = g.y(c, l.At)
		}
		if l.At > g.From {
			col.drawLog(c, l, at)
		}
	}
}

func centred(t drawing.Tint, size vg.Length) draw.TextStyle {
	style := drawing.Text(t, size, false)
	style.XAlign = draw.XCenter
	style.YAlign = draw.YCenter
	return style
}

func (col *logColumn) drawIndexes(c *draw.Canvas, at vg.Point) {
	style := centred(drawing.Muted, drawing.TextSize-3)
	step := uint64(1)
	c.FillText(style, vg.Point{X: at.X + logLabelWidth/2 - 1, Y: at.Y}, "index")
	for col.cell*vg.Length(step) < style.Width(strconv.FormatUint(col.last, 10))+3 {
		step *= 10
	}
	for i := step; i <= col.last; i += step {
		x := at.X + logLabelWidth + col.cell*(vg.Length(i)-.5)
		c.FillText(style, vg.Point{X: x, Y: at.Y}, strconv.FormatUint(i, 10))
	}
}

// drawLog draws one log. The given position is the centre of the row's left edge.
func (col *logColumn) drawLog(c *draw.Canvas, l *SpaceLog, at vg.Point) {
	after := func(index uint64) vg.Length { return at.X + logLabelWidth + col.cell*vg.Length(index) }
	style := centred(drawing.Ink, drawing.TextSize-2)
	top := at.Y + logCellHeight/2
	bottom := at.Y - logCellHeight/2
	c.FillText(style, vg.Point{X: at.X + logLabelWidth/2, Y: at.Y}, "n"+strconv.FormatUint(l.Node, 10))

	if l.First > 0 {
		c.StrokeLine2(drawing.Muted.Line(3), after(0), at.Y, after(l.First), at.Y)
	}

	from := l.First
	for i, term := range l.Terms {
		for from < l.Ends[i] {
			to := l.Ends[i]
			alpha := uncommittedAlpha
			if from < l.Commit {
				to = min(to, l.Commit)
				alpha = committedAlpha
			}
			if col.cell >= logCellLabelled {
				to = from + 1
			}

			box := drawing.Corners(vg.Rectangle{Min: vg.Point{X: after(from), Y: bottom}, Max: vg.Point{X: after(to), Y: top}})
			c.FillPolygon(termTint(term).Alpha(alpha), box)
			c.StrokeLines(termTint(term).Line(.75), box)
			if label := strconv.FormatUint(term, 10); style.Width(label) <= after(to)-after(from) {
				c.FillText(style, vg.Point{X: (after(from) + after(to)) / 2, Y: at.Y}, label)
			}
			from = to
		}
	}

	if commit := min(l.Commit, l.last()); commit > 0 {
		c.StrokeLine2(drawing.Ink.Line(2.5), after(commit), bottom-1, after(commit), top+1)
	}
}
