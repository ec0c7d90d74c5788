package spacetime

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/reports/plot"
)

// scriptRowsMax is the maximum number of rows in a script's diagram. A longer diagram would be unreadable.
const scriptRowsMax = 400

// Script returns the diagram of a script, with one row per step.
func Script(name string, record chronicle.Record) plot.SpaceTime {
	unit := func(t time.Duration) float64 { return float64(t) }
	d := plot.SpaceTime{Name: "space-time-" + name, Scale: plot.TimeByRow, From: .4}
	cut := ""
	if len(record.Rows) > scriptRowsMax {
		record.Rows = record.Rows[:scriptRowsMax]
		record.End = record.Rows[scriptRowsMax-1].At
		cut = fmt.Sprintf(", the first %d rows", scriptRowsMax)
	}

	d.To = unit(record.End) + .6
	d.Title = fmt.Sprintf("Space-time diagram of the script %s, one row per step%s", name, cut)
	d.Alt = "Each server is a vertical line: color shows the term, width the role. Arrows are messages. " +
		"Each change of a log is a row of entries, labeled with their terms."
	for _, r := range record.Rows {
		d.Rows = append(d.Rows, plot.SpaceRow{At: unit(r.At), Text: r.Text, Command: r.Command})
	}

	for _, l := range record.Logs {
		if l.At > record.End {
			break
		}
		drawn := plot.SpaceLog{Node: uint64(l.Node), At: unit(l.At), First: uint64(l.First), Commit: uint64(l.Commit)}
		for _, end := range l.TermEnds {
			drawn.Terms, drawn.Ends = append(drawn.Terms, uint64(end.Term)), append(drawn.Ends, uint64(end.Index))
		}
		d.Logs = append(d.Logs, drawn)
	}

	fill(&d, record, unit)
	return d
}

// Part selects the part of a simulated run to draw.
type Part struct {
	Seed uint64
	// From and To bound the time range. If both are 0, the range covers the longest failover that is short enough to draw.
	// If only To is 0, the range is one second long.
	From, To time.Duration
	// MessagesMax is the maximum number of messages to draw. If there are more, entire message types are omitted, starting
	// with heartbeats.
	MessagesMax int
}

// Seed returns the diagram of a part of a simulated run.
func Seed(record chronicle.Record, p Part) (plot.SpaceTime, error) {
	unit := func(t time.Duration) float64 { return float64(t) / float64(time.Millisecond) }
	from := p.From
	to := p.To
	what := "selected range"
	if from == 0 && to == 0 {
		var ok bool
		if from, to, ok = longestFailover(record); ok {
			what = fmt.Sprintf("longest failover below %v", failoverMax)
		} else {
			what = "first second"
			to = time.Second
		}
	}

	if to == 0 {
		to = from + time.Second
	}

	to = min(to, record.End)
	if from >= to {
		return plot.SpaceTime{}, fmt.Errorf("the run ends at %v", record.End)
	}

	d := plot.SpaceTime{
		Name:       fmt.Sprintf("space-time-seed-%d", p.Seed),
		From:       unit(from),
		To:         unit(to),
		HasClients: true,
	}
	fill(&d, record, unit)

	left := thinMessages(&d, p.MessagesMax)
	d.Title = fmt.Sprintf("Space-time diagram of simulation seed %d: %s, %v to %v%s", p.Seed, what,
		from.Round(time.Millisecond), to.Round(time.Millisecond), left)
	d.Alt = "Each server is a vertical line: color shows the term, width the role. Arrows are messages, from " +
		"departure to arrival."
	return d, nil
}

// longestFailover returns the longest period without a leader that is shorter than failoverMax and ends with a
// different leader. The range is padded on both sides.
func longestFailover(record chronicle.Record) (from, to time.Duration, ok bool) {
	leading := map[raft.NodeID]bool{}
	last := raft.None
	since := time.Duration(0)
	most := time.Duration(0)
	for _, s := range record.Steps {
		before := len(leading)
		switch s.Kind {
		case chronicle.StepRole, chronicle.StepUp:
			delete(leading, s.Node)
			if s.Role == raft.Leader {
				leading[s.Node] = true
			}
		case chronicle.StepDown:
			delete(leading, s.Node)
		default:
		}

		switch {
		case before > 0 && len(leading) == 0:
			since = s.At
			last = s.Node
		case before == 0 && len(leading) > 0:
			if took := s.At - since; last != raft.None && last != s.Node && took > most && took < failoverMax {
				most = took
				ok = true
				margin := max(most/10, 10*time.Millisecond)
				from = max(0, since-margin)
				to = s.At + margin
			}
		}
	}

	return from, to, ok
}

// failoverMax excludes long leaderless periods, whose diagrams would be unreadable.
const failoverMax = 600 * time.Millisecond

// thinMessages removes entire message types until the limit is met, and returns a note that lists the removed types.
func thinMessages(d *plot.SpaceTime, most int) string {
	var left []string
	for _, f := range []struct {
		family plot.MessageFamily
		name   string
	}{
		{plot.FamilyHeartbeat, "heartbeats"}, {plot.FamilyOther, "read messages"},
		{plot.FamilyAppend, "messages with entries"}, {plot.FamilySnapshot, "snapshot chunks"},
	} {
		if len(d.Messages) <= most {
			break
		}
		before := len(d.Messages)
		d.Messages = slices.DeleteFunc(d.Messages, func(m plot.SpaceMessage) bool { return m.Family == f.family })
		if gone := before - len(d.Messages); gone > 0 {
			left = append(left, fmt.Sprintf("%d %s", gone, f.name))
		}
	}

	if len(left) == 0 {
		return ""
	}
	return "; omitted: " + strings.Join(left, ", ")
}
