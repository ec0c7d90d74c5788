package plot

import (
	"fmt"
	"math"
	"strconv"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// spaceTime holds the layout of a diagram while it is drawn.
type spaceTime struct {
	*SpaceTime
	s      *drawing.Sheet
	places *places
	left   vg.Length // left edge of the first lane
	lane   vg.Length // width of a lane
	listed bool      // marks are numbered, and their labels are listed below
	small  draw.TextStyle
}

const lanesTop = vg.Length(22)

func composeSpaceTime(s *drawing.Sheet, d *SpaceTime) {
	g := &spaceTime{SpaceTime: d, s: s, places: d.places(), small: drawing.Text(drawing.Ink, drawing.TextSize-2, false)}
	g.small.YAlign = draw.YCenter
	lanes := len(d.Nodes)
	if d.HasClients {
		lanes++
	}

	g.left = 74
	if d.Scale == TimeByRow {
		g.left = 330
	}
	g.lane = (s.Width - 2*drawing.Margin - g.left) / vg.Length(max(1, lanes))
	for _, m := range d.Marks {
		if m.Node != 0 || m.Clients {
			g.listed = g.listed || g.small.Width(m.Text)+24 > g.lane
		}
	}

	logs := newLogColumn(d.Logs)
	s.Width += logs.width() // to the right of the lanes
	s.Key(g.roleKey()...)
	if key := g.messageKey(); len(key) > 0 {
		s.Key(key...)
	}
	if d.Scale == TimeByEvent {
		s.Label("milliseconds after the fault took effect, downward; gaps between events are compressed")
	} else if d.Scale == TimeLinear {
		s.Label("simulated milliseconds, downward")
	}

	logs.key(s)
	logs.panel(s, "Logs at the start", d.From)
	s.Gap(4)
	s.Custom(lanesTop+vg.Length(g.places.height())+10, func(c draw.Canvas) {
		g.draw(c)
		logs.drawChanges(&c, g)
	})
	logs.panel(s, "Logs at the end", d.To)

	if g.listed {
		g.list()
	}
}

func (g *spaceTime) roleKey() []drawing.Style {
	var key []drawing.Style
	terms := g.terms()
	for i, t := range terms {
		if i == 6 {
			key = append(key, drawing.Style{Label: "later terms reuse the colors", Tint: drawing.Muted, Box: true, Alpha: .3})
			break
		}
		key = append(key, drawing.Style{Label: "term " + strconv.FormatUint(t, 10), Tint: termTint(t), Box: true})
	}

	has := map[string]bool{}
	for _, r := range g.Roles {
		has[r.Role] = true
	}

	for _, r := range []struct{ role, label string }{
		{RoleLeader, "leader"}, {RoleCandidate, "candidate"}, {RolePreCandidate, "pre-candidate"},
		{RoleFollower, "follower"}, {RoleDown, "down"},
	} {
		if has[r.role] {
			key = append(key, drawing.Style{Label: r.label, Tint: drawing.Ink, Glyph: roleGlyph(r.role)})
		}
	}
	return key
}

func (g *spaceTime) messageKey() []drawing.Style {
	var key []drawing.Style
	has := map[MessageFamily]bool{}
	reply := false
	reject := false
	lost := false
	for _, m := range g.Messages {
		has[m.Family] = true
		reply = reply || m.Reply
		reject = reject || m.Reject
		lost = lost || m.Lost
	}

	for _, f := range []struct {
		family MessageFamily
		label  string
	}{
		{FamilyAppend, "entries"}, {FamilyVote, "vote"}, {FamilyHeartbeat, "heartbeat"}, {FamilySnapshot, "snapshot"},
		{FamilyOther, "other"},
	} {
		if has[f.family] {
			width, dash := familyLook(f.family)
			key = append(key, drawing.Style{Label: f.label, Tint: drawing.Ink, Dash: dash, Width: width})
		}
	}

	if reply {
		key = append(key, drawing.Style{Label: "reply (paler)", Tint: drawing.Ink, Alpha: .5})
	}
	if reject {
		key = append(key, drawing.Style{Label: "rejection", Tint: drawing.Danger, Glyph: draw.RingGlyph{}})
	}
	if lost {
		key = append(key, drawing.Style{Label: "lost", Tint: drawing.Danger, Glyph: draw.CrossGlyph{}})
	}
	return key
}

func familyLook(f MessageFamily) (width vg.Length, dash []vg.Length) {
	switch f {
	case FamilyVote:
		return 1.5, []vg.Length{6, 3}
	case FamilyHeartbeat:
		return .75, []vg.Length{1.5, 2.5}
	case FamilySnapshot:
		return 2.5, nil
	case FamilyOther:
		return 1, []vg.Length{8, 3, 2, 3}
	default:
		return 1.25, nil
	}
}

// roleBar returns the width and opacity of a role's bar, and whether it is only outlined.
func roleBar(role string) (width vg.Length, alpha float64, line bool) {
	switch role {
	case RoleLeader:
		return 13, 1, false
	case RoleCandidate:
		return 9, .7, false
	case RolePreCandidate:
		return 9, .9, true
	default:
		return 5, .55, false
	}
}

// roleGlyph draws a role's bar in the legend.
type roleGlyph string

// DrawGlyph implements draw.GlyphDrawer.
func (r roleGlyph) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	if string(r) == RoleDown {
		c.StrokeLine2(drawing.Rule.Line(1, 2, 3), at.X-10, at.Y, at.X+10, at.Y)
		return
	}
	width, alpha, outlined := roleBar(string(r))
	box := drawing.Around(at.X, at.Y, 10, width/2)
	if outlined {
		c.StrokeLines(drawing.Muted.Line(1.25), drawing.Corners(box))
		return
	}
	c.FillPolygon(drawing.Muted.Alpha(alpha), drawing.Corners(box))
}

// x returns the horizontal position of a node's bar, or false if the node has no lane.
func (g *spaceTime) x(c *draw.Canvas, node uint64) (vg.Length, bool) {
	for i, n := range g.Nodes {
		if n == node {
			return c.Min.X + g.left + g.lane*vg.Length(i) + 10, true
		}
	}
	return 0, false
}

func (g *spaceTime) clientsX(c *draw.Canvas) vg.Length {
	return c.Min.X + g.left + g.lane*vg.Length(len(g.Nodes)) + 10
}

func (g *spaceTime) y(c *draw.Canvas, t float64) vg.Length {
	return c.Max.Y - lanesTop - vg.Length(g.places.of(t))
}

func (g *spaceTime) draw(c draw.Canvas) {
	g.drawTimes(&c)
	head := drawing.Text(drawing.Ink, drawing.TextSize, true)
	head.XAlign = draw.XCenter
	if g.lane > 60 {
		head.XAlign = draw.XLeft
	}

	for _, n := range g.Nodes {
		x, _ := g.x(&c, n)
		name := "n" + strconv.FormatUint(n, 10)
		c.FillText(head, vg.Point{X: x - 6, Y: c.Max.Y}, name)
	}

	for _, r := range g.Roles {
		g.drawRole(&c, r)
	}
	if g.HasClients {
		c.FillText(head, vg.Point{X: g.clientsX(&c) - 6, Y: c.Max.Y}, "client responses")
		g.drawAnswers(&c)
	}

	for _, m := range g.Messages {
		g.drawMessage(&c, m)
	}
	g.drawMarks(&c)
}

// drawTimes draws the timestamps, or the rows of a script, in the left margin, each with a grid line.
func (g *spaceTime) drawTimes(c *draw.Canvas) {
	style := drawing.Text(drawing.Muted, drawing.TextSize-2, false)
	style.YAlign = draw.YCenter
	across := func(t float64, style draw.LineStyle) {
		c.StrokeLine2(style, c.Min.X+g.left-6, g.y(c, t), c.Max.X, g.y(c, t))
	}
	switch g.Scale {
	case TimeByRow:
		for _, r := range g.Rows {
			look, at := style, vg.Point{X: c.Min.X, Y: g.y(c, r.At)}
			indent := vg.Length(14)
			if r.Command {
				look = drawing.Text(drawing.Ink, drawing.TextSize-2, true)
				look.YAlign = draw.YCenter
				indent = 0
			}
			across(r.At, drawing.Faint.Line(.5))
			at.X += indent
			c.FillText(look, at, shorten(r.Text, look, g.left-14-indent))
		}

	case TimeByEvent:
		for _, t := range g.places.times {
			across(t, drawing.Faint.Line(.5))
			style.XAlign = draw.XRight
			c.FillText(style, vg.Point{X: c.Min.X + g.left - 12, Y: g.y(c, t)}, milliseconds(t))
		}

	default:
		for _, tick := range drawing.LinearTicks(max(4, int(g.places.height()/70)), drawing.Decimal)(g.From, g.To) {
			if tick.Label == "" || tick.Value < g.From || tick.Value > g.To {
				continue
			}
			across(tick.Value, drawing.Faint.Line(.75))
			style.XAlign = draw.XRight
			c.FillText(style, vg.Point{X: c.Min.X + g.left - 12, Y: g.y(c, tick.Value)}, tick.Label)
		}
	}
}

// shorten truncates text to the given width, with an ellipsis.
func shorten(text string, style draw.TextStyle, width vg.Length) string {
	if style.Width(text) <= width {
		return text
	}
	runes := []rune(text)
	for len(runes) > 0 && style.Width(string(runes)+"…") > width {
		runes = runes[:len(runes)-1]
	}
	return string(runes) + "…"
}

func (g *spaceTime) drawRole(c *draw.Canvas, r RoleSpan) {
	x, ok := g.x(c, r.Node)
	from := max(r.From, g.From)
	to := min(r.To, g.To)
	if !ok || to < from {
		return
	}

	top := g.y(c, from)
	bottom := g.y(c, to)
	if r.Role == RoleDown {
		c.StrokeLine2(drawing.Rule.Line(1, 2, 3), x, bottom, x, top)
		return
	}

	width, alpha, outlined := roleBar(r.Role)
	box := vg.Rectangle{Min: vg.Point{X: x - width/2, Y: bottom}, Max: vg.Point{X: x + width/2, Y: top}}
	if outlined {
		style := termTint(r.Term).Line(1.25)
		c.StrokeLines(style, drawing.Corners(box))
		return
	}
	c.FillPolygon(termTint(r.Term).Alpha(alpha), drawing.Corners(box))
}

// drawAnswers draws the responses to clients as ticks one unit high, so that an outage appears as a gap.
func (g *spaceTime) drawAnswers(c *draw.Canvas) {
	x := g.clientsX(c)
	c.StrokeLine2(drawing.Faint.Line(1), x, g.y(c, g.To), x, g.y(c, g.From))
	for _, ok := range []bool{true, false} {
		seen := map[int]bool{}
		look := drawing.Green
		at := x
		if !ok {
			look = drawing.Danger
			at = x + 5
		}

		for _, a := range g.Answers {
			unit := int(math.Round(g.places.of(a.At)))
			if a.OK != ok || a.At < g.From || a.At > g.To || seen[unit] {
				continue
			}
			seen[unit] = true
			y := c.Max.Y - lanesTop - vg.Length(unit)
			c.StrokeLine2(look.Line(1), at-4, y, at+4, y)
		}
	}
}

func (g *spaceTime) drawMessage(c *draw.Canvas, m SpaceMessage) {
	x0, from := g.x(c, m.From)
	x1, to := g.x(c, m.To)
	if !from || !to {
		return
	}

	end := m.Ended
	if math.IsNaN(end) {
		end = g.To
	}

	width, dash := familyLook(m.Family)
	style := termTint(m.Term).Line(width, dash...)
	if m.Reply {
		style.Color = termTint(m.Term).Alpha(.6)
	}

	side := vg.Length(7)
	if x1 < x0 {
		side = -side
	}

	a := vg.Point{X: x0 + side, Y: g.y(c, m.Sent)}
	b := vg.Point{X: x1 - side, Y: g.y(c, end)}
	if g.Scale != TimeByRow && m.Sent < g.From { // sent before the diagram starts
		part := (g.From - m.Sent) / (end - m.Sent)
		a = vg.Point{X: a.X + (b.X-a.X)*vg.Length(part), Y: g.y(c, g.From)}
	}
	if m.Lost || math.IsNaN(m.Ended) {
		b = vg.Point{X: a.X + (b.X-a.X)*.45, Y: a.Y + (b.Y-a.Y)*.45}
	}

	c.StrokeLine2(style, a.X, a.Y, b.X, b.Y)
	switch {
	case m.Lost:
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: drawing.Danger.Light(), Radius: 3.5, Shape: draw.CrossGlyph{}}, b)
	case !math.IsNaN(m.Ended):
		g.arrow(c, a, b, style)
		if m.Reject {
			at := vg.Point{X: b.X - side*1.4, Y: b.Y + (a.Y-b.Y)*side*1.4/(b.X-a.X)}
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: drawing.Danger.Light(), Radius: 3, Shape: draw.RingGlyph{}}, at)
		}
	}
}

// arrow draws an arrowhead at b.
func (g *spaceTime) arrow(c *draw.Canvas, a, b vg.Point, style draw.LineStyle) {
	length := math.Hypot(float64(b.X-a.X), float64(b.Y-a.Y))
	if length == 0 {
		return
	}
	dx := vg.Length(float64(b.X-a.X) / length)
	dy := vg.Length(float64(b.Y-a.Y) / length)
	c.FillPolygon(style.Color, []vg.Point{
		b, {X: b.X - 7*dx - 2.8*dy, Y: b.Y - 7*dy + 2.8*dx}, {X: b.X - 7*dx + 2.8*dy, Y: b.Y - 7*dy - 2.8*dx},
	})
}

// drawMarks draws the marks and their labels. It shifts labels down so that they do not overlap within a lane.
func (g *spaceTime) drawMarks(c *draw.Canvas) {
	taken := map[vg.Length]vg.Length{}
	step := g.small.Font.Size * 1.2
	for i, m := range g.Marks {
		y := g.y(c, m.At)
		x, ok := g.x(c, m.Node)
		switch {
		case m.Clients:
			x = g.clientsX(c)
		case !ok: // not specific to a node: draw a line across all lanes
			x = c.Min.X + g.left
			c.StrokeLine2(drawing.Danger.Line(1, 5, 3), x-6, y, c.Max.X, y)
		}

		look, shape := markLook(m.Kind)
		if ok || m.Clients {
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: look.Light(), Radius: 4.5, Shape: shape}, vg.Point{X: x, Y: y})
		}

		style := g.small
		words := m.Text
		style.Color = look.Light()
		if m.Kind == MarkEvent {
			style.Color = drawing.Ink.Light()
		}
		if g.listed {
			words = strconv.Itoa(i + 1)
		}

		at := vg.Point{X: x + 12, Y: y}
		if !ok && !m.Clients {
			at = vg.Point{X: x, Y: y + step/2 + 1}
		}
		if low, is := taken[x]; is && at.Y > low-step {
			at.Y = low - step
			c.StrokeLine2(drawing.Rule.Line(.5), x+5, y, at.X-1, at.Y)
		}

		taken[x] = at.Y
		if len(g.Messages) > 0 {
			c.FillPolygon(drawing.Ground.Alpha(.8), drawing.Corners(vg.Rectangle{
				Min: vg.Point{X: at.X - 1, Y: at.Y - step/2},
				Max: vg.Point{X: at.X + style.Width(words) + 1, Y: at.Y + step/2},
			}))
		}
		c.FillText(style, at, words)
	}
}

func markLook(k MarkKind) (drawing.Tint, draw.GlyphDrawer) {
	switch k {
	case MarkFault:
		return drawing.Danger, draw.CrossGlyph{}
	case MarkHeal:
		return drawing.Green, draw.PlusGlyph{}
	case MarkElected:
		return drawing.Ink, draw.PyramidGlyph{}
	case MarkCommit:
		return drawing.Ink, draw.BoxGlyph{}
	case MarkAnswer:
		return drawing.Green, draw.CircleGlyph{}
	default:
		return drawing.Muted, draw.RingGlyph{}
	}
}

// list writes the labels that do not fit into the lanes.
func (g *spaceTime) list() {
	style := drawing.Text(drawing.Ink, drawing.TextSize-1, false)
	for i, m := range g.Marks {
		who := "n" + strconv.FormatUint(m.Node, 10) + ": "
		if m.Node == 0 {
			who = ""
		}
		g.s.Text("unit", fmt.Sprintf("%d  %s  %s%s", i+1, g.instant(m.At), who, m.Text), style, 0)
	}
}
