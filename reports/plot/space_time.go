package plot

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// TimeScale selects how a space-time diagram maps time to height.
type TimeScale uint8

// Values of TimeScale.
const (
	// TimeLinear draws time to scale.
	TimeLinear TimeScale = iota
	// TimeByEvent gives each event its own labeled position and compresses the time between events, so that both a 5 ms
	// election and the half second after it are visible.
	TimeByEvent
	// TimeByRow gives each step of a test script its own row, because scripts have no timestamps.
	TimeByRow
)

// SpaceTime holds the activity of a cluster's servers between From and To, which are milliseconds or row numbers.
type SpaceTime struct {
	Name, Title, Alt string
	Scale            TimeScale
	Nodes            []uint64
	From, To         float64
	Roles            []RoleSpan
	Messages         []SpaceMessage
	Marks            []SpaceMark
	// Answers holds the responses to clients. HasClients is set if client operations were recorded.
	Answers    []SpaceAnswer
	HasClients bool
	Rows       []SpaceRow // used only with TimeByRow
	Logs       []SpaceLog // used only with TimeByRow; in chronological order, with the initial logs before From
}

// The roles of a server.
const (
	RoleFollower     = "follower"
	RolePreCandidate = "pre-candidate"
	RoleCandidate    = "candidate"
	RoleLeader       = "leader"
	RoleDown         = "down"
)

// RoleSpan is an interval in which a server had one role. Term is 0 if it is not known.
type RoleSpan struct {
	Node     uint64
	From, To float64
	Role     string
	Term     uint64
}

// SpaceMessage is a message with its send and arrival times. If Lost is set, its arrow does not reach the receiver.
// Ended is NaN if the message is still in flight at the end of the diagram.
type SpaceMessage struct {
	From, To      uint64
	Sent, Ended   float64
	Kind          string
	Family        MessageFamily
	Term          uint64
	Reply, Reject bool
	Copy, Lost    bool
}

// MessageFamily is the purpose of a message.
type MessageFamily uint8

// Values of MessageFamily.
const (
	FamilyAppend MessageFamily = iota
	FamilyVote
	FamilyHeartbeat
	FamilySnapshot
	FamilyOther
)

// MarkKind selects the style of a mark.
type MarkKind uint8

// The kinds of marks.
const (
	MarkEvent MarkKind = iota
	MarkFault
	MarkHeal
	MarkElected
	MarkCommit
	MarkAnswer
)

// SpaceMark is a labeled event. If Node is 0, the event belongs to the benchmark, or to the clients if Clients is set.
type SpaceMark struct {
	Node    uint64
	Clients bool // draw the mark in the clients' lane
	At      float64
	Kind    MarkKind
	Text    string
}

// SpaceAnswer is a completed operation.
type SpaceAnswer struct {
	At float64
	OK bool
}

// SpaceRow describes one row of a TimeByRow diagram: a script command or one of its effects.
type SpaceRow struct {
	At      float64
	Text    string
	Command bool
}

// SpaceTimeDiagram draws one vertical line per server, with time running downward.
func SpaceTimeDiagram(d SpaceTime) Figure {
	return d.data().Figure(d.Name, d.Title, func(s *drawing.Sheet) { composeSpaceTime(s, &d) })
}

func (d *SpaceTime) describe() string {
	var b strings.Builder
	b.WriteString(d.Alt)
	for i, m := range d.Marks {
		if i == describedMax {
			fmt.Fprintf(&b, " And %d more.", len(d.Marks)-describedMax)
			break
		}
		who := "n" + strconv.FormatUint(m.Node, 10)
		switch {
		case m.Clients:
			who = "clients"
		case m.Node == 0:
			who = "all"
		}
		fmt.Fprintf(&b, " %s, %s: %s.", d.instant(m.At), who, m.Text)
	}

	return b.String()
}

// describedMax is the maximum number of marks in the alternative text.
const describedMax = 25

func (d *SpaceTime) instant(at float64) string {
	if d.Scale == TimeByRow {
		return "step " + strconv.FormatFloat(at, 'f', 0, 64)
	}
	return milliseconds(at)
}

// milliseconds formats a timestamp in milliseconds.
func milliseconds(ms float64) string {
	digits := 1
	if math.Abs(ms) >= 10_000 {
		digits = 0
	}
	return strings.TrimSuffix(strconv.FormatFloat(ms, 'f', digits, 64), ".0") + " ms"
}

// terms returns the sorted, distinct Raft terms of the role spans and messages. It ignores log entries, which are
// labeled with their terms directly.
func (d *SpaceTime) terms() []uint64 {
	var all []uint64
	for _, r := range d.Roles {
		all = append(all, r.Term)
	}
	for _, m := range d.Messages {
		all = append(all, m.Term)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	return slices.DeleteFunc(all, func(t uint64) bool { return t == 0 })
}

// termTint returns the color of a term. Consecutive terms have different colors.
func termTint(term uint64) drawing.Tint {
	if term == 0 {
		return drawing.Rule
	}
	return drawing.SeriesTint(int(term - 1))
}

// Heights in a diagram, in sheet units.
const (
	rowHeight      = 17
	linearMin      = 320
	linearMax      = 1500
	linearPerEvent = 15
	eventGap       = 17
	eventGapPerLog = 9 // added per doubling of the time between two events, starting at 1 ms
)

// places maps timestamps to vertical offsets from the top of the diagram.
type places struct{ times, units []float64 }

func (p *places) of(t float64) float64 {
	i, _ := slices.BinarySearch(p.times, t)
	switch {
	case i <= 0:
		return p.units[0]
	case i >= len(p.times):
		return p.units[len(p.units)-1]
	}
	t0 := p.times[i-1]
	t1 := p.times[i]
	return p.units[i-1] + (p.units[i]-p.units[i-1])*(t-t0)/(t1-t0)
}

func (p *places) height() float64 { return p.units[len(p.units)-1] }

// places computes the vertical layout for the diagram's time scale.
func (d *SpaceTime) places() *places {
	switch d.Scale {
	case TimeByRow:
		return d.rowPlaces()
	case TimeByEvent:
		return d.eventPlaces()
	default:
		high := min(max(linearMin, linearPerEvent*float64(len(d.Marks)+len(d.Messages)/2)), linearMax)
		return &places{[]float64{d.From, d.To}, []float64{0, high}}
	}
}

func (d *SpaceTime) eventPlaces() *places {
	times := []float64{d.From}
	for _, m := range d.Marks {
		times = append(times, m.At)
	}

	slices.Sort(times)
	p := &places{}
	for _, t := range append(times, d.To) {
		last := len(p.times) - 1
		switch {
		case t < d.From || t > d.To:
		case last < 0:
			p.times, p.units = append(p.times, t), append(p.units, 0)
		case t-p.times[last] > 1e-9:
			gap := eventGap + eventGapPerLog*math.Log2(1+t-p.times[last])
			p.times, p.units = append(p.times, t), append(p.units, p.units[last]+gap)
		}
	}

	if len(p.times) == 1 {
		p.times, p.units = append(p.times, d.From+1), append(p.units, linearMin)
	}
	return p
}

// data returns the CSV rows and the alternative text.
func (d *SpaceTime) data() *drawing.Data {
	data := drawing.NewData(d.describe(), "what", "node", "peer", "from", "to", "kind", "term", "text", "unit")
	unit := "ms"
	if d.Scale == TimeByRow {
		unit = "row"
	}
	row := func(cells ...any) { data.Row(append(cells, unit)...) }

	for _, r := range d.Roles {
		row("role", r.Node, "", r.From, r.To, r.Role, r.Term, "")
	}

	for _, m := range d.Messages {
		var notes []string
		for _, n := range []struct {
			is   bool
			name string
		}{{m.Reject, "rejected"}, {m.Copy, "a copy"}, {m.Lost, "lost"}} {
			if n.is {
				notes = append(notes, n.name)
			}
		}
		row("message", m.From, m.To, m.Sent, drawing.NumberOrNone(m.Ended), m.Kind, m.Term, strings.Join(notes, ", "))
	}

	for _, m := range d.Marks {
		row("mark", m.Node, "", m.At, "", "", "", m.Text)
	}
	for _, r := range d.Rows {
		row("row", "", "", r.At, "", "", "", r.Text)
	}

	for _, l := range d.Logs {
		row("log", l.Node, "", l.At, "", "", "", l.text())
	}
	for _, a := range d.Answers {
		row("answer", "", "", a.At, "", map[bool]string{true: "ok", false: "not ok"}[a.OK], "", "")
	}
	return data
}
