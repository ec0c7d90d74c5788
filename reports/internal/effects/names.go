package effects

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
)

// metricName returns the name of a metric for use in a sentence.
func metricName(key analysis.Key) string {
	switch {
	case key.At == analysis.AllPoints:
		return metricName(analysis.Key{Name: key.Name}) + " across all loads"
	case key.OfFault():
		return "the " + key.At + " " + key.Definition().Label
	case key.At == analysis.BestLevel:
		return "peak throughput"
	case key.At == analysis.Knee:
		return "maximum throughput"
	default:
		return key.Definition().Label
	}
}

// atLoad reports whether a metric belongs to one load level.
func atLoad(key analysis.Key) bool { return strings.Contains(key.At, "=") }

// metricLabel returns the name of a metric with its load level.
func (e *Effects) metricLabel(key analysis.Key) string {
	name := strings.TrimPrefix(metricName(key), "the ")
	if !atLoad(key) {
		return name
	}
	return name + " (" + e.loadLabel(key) + ")"
}

// loadLabel names a load level, such as "64 clients, 1 KiB".
func (e *Effects) loadLabel(key analysis.Key) string {
	names, parts := analysis.Axes(key.At)
	for i, name := range names {
		switch n, _ := strconv.Atoi(strings.TrimSuffix(parts[i], "B")); name {
		case "proposers":
			parts[i] = format.Plural(n, "client")
			if e.s.Any("closed.saturate", "true") {
				parts[i] = "up to " + parts[i]
			}
		case "payload":
			parts[i] = format.Size(n)
		case "batch":
			parts[i] = "batches of " + parts[i]
		case "in_flight":
			parts[i] += " in flight"
		}
	}

	return strings.Join(parts, ", ")
}

// axisName returns the name of an axis for use in a sentence.
func axisName(axis string) string {
	names := map[string]string{"rtt": "round trip", "machine": "state machine", "nodes": "cluster size"}
	return cmp.Or(names[axis], label.Axis(strings.TrimPrefix(axis, "raft.")))
}

// feature returns the name of the feature that an axis value disables, or "". A limit of 1 disables batching or
// pipelining.
func feature(axis, value string) string {
	switch {
	case isOff(value):
		return axisName(axis)
	case value != "1":
		return ""
	default:
		limits := map[string]string{"message_entries_max": "batching", "inflight_messages_max": "pipelining"}
		return limits[strings.TrimPrefix(axis, "raft.")]
	}
}

// with formats one value of an axis as a condition, such as "without batching", "with QUIC", "with cluster size 5".
func with(axis, value string) string {
	switch {
	case feature(axis, value) != "":
		return "without " + feature(axis, value)
	case value == "on" || value == "true":
		return "with " + axisName(axis)
	case axis == "transport":
		return "with " + format.Words(value)
	case analysis.Impairs(axis) && magnitude(value) == 0:
		return "with no added " + axisName(axis)
	default:
		return "with " + axisName(axis) + " " + valueName(axis, value)
	}
}

// valueName returns a value of an axis as the labels of the arms spell it.
func valueName(axis, value string) string {
	if axis == "stack" {
		return format.Stack(value)
	}
	return value
}

// subject names the change as the subject of a sentence.
func (c change) subject() string {
	switch name := feature(c.Axis, c.From); {
	case strings.HasSuffix(name, "ing"):
		return name
	case name != "":
		return "enabling " + name
	case c.Axis == "leader": // a node's number is a name, not a quantity
		return fmt.Sprintf("moving the leader from node %s to node %s", c.From, c.To)
	case numeric(c.From, c.To):
		return fmt.Sprintf("increasing %s from %s to %s", axisName(c.Axis), c.From, c.To)
	case c.Axis == "transport":
		return format.Words("switching from " + c.From + " to " + c.To)
	default:
		return fmt.Sprintf("switching the %s from %s to %s", axisName(c.Axis), valueName(c.Axis, c.From),
			valueName(c.Axis, c.To))
	}
}

// choice names the axis as the subject of a sentence that does not state the direction of the effect.
func (c change) choice() string {
	switch {
	case c.levels == 2 && c.Axis == "transport":
		return format.Words(c.From + " or " + c.To)
	case c.levels == 2 || feature(c.Axis, c.From) != "":
		return c.subject()
	default:
		return "the choice of " + axisName(c.Axis)
	}
}

// label names the change in a table or a chart.
func (c change) label() string {
	if c.Axis == "transport" {
		return format.Words(c.From + " → " + c.To)
	}
	if c.hinted {
		return fmt.Sprintf("%s → %s (raftmark with hints)", c.From, c.To)
	}
	return fmt.Sprintf("%s %s → %s", axisName(c.Axis), valueName(c.Axis, c.From), valueName(c.Axis, c.To))
}

func (c change) unit() string {
	if c.key.OfFault() {
		return "trial"
	}
	return "run"
}

// outcome describes the statistical conclusion for an estimate, such as "inconclusive".
func (c change) outcome(e result.Estimate) string {
	switch {
	case differs(e):
		return e.Outcome
	case stats.Outcome(e.Outcome) == stats.Equivalent:
		return fmt.Sprintf("equivalent within %.0f%%", 100*stats.DefaultMargin)
	case e.NeedsLongRun:
		return "inconclusive (" + stats.NeedsLongRun + ")"
	case e.StallsDiffer:
		return "inconclusive (" + stats.StallsDiffer + ")"
	case e.MoreRuns >= stats.MoreRunsMax:
		return fmt.Sprintf("inconclusive (over %d more %ss needed)", stats.MoreRunsMax, c.unit())
	case e.MoreRuns > 0:
		return "inconclusive (about " + format.Plural(e.MoreRuns, "more "+c.unit()) + " needed)"
	default:
		return "inconclusive"
	}
}
