package observe

import (
	"cmp"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// intervalWidth is the full resolution of intervals.hlog (see R7 in docs/contributing/rules.md). It is
// long enough to yield a latency distribution at a few hundred operations per second, and short enough to isolate an
// outage.
const intervalWidth = 250 * time.Millisecond

// intervals aggregates operations by the interval of their intended start, their label and their class.
type intervals struct {
	out    *result.IntervalsWriter
	arm    Clock
	res    Resolution
	labels Labels        // since the latest operation or interval
	to     time.Duration // the end of the current interval
	groups []*group      // the labels in the current interval, by their start
}

// group holds the operations of one label in the current interval.
type group struct {
	Label
	from, to time.Duration // from the label's first start in the interval to its last end
	classes  []class       // sorted; each gets a line, even if it is empty, for as long as the label continues
}

// class holds the response times of one outcome and kind of operation.
type class struct {
	outcome   loadgen.Outcome
	kind      loadgen.OpKind
	responses *hdrhistogram.PackedHistogram
}

// WriteIntervals writes a run's response time histograms. No histogram has operations of two labels.
func WriteIntervals(out *result.IntervalsWriter, arm Clock, ops Ops, r Resolution, labels Labels) error {
	i := intervals{out: out, arm: arm, res: r, labels: labels, to: r.from}
	i.next()

	var current *group
	for e := range ops.All() {
		for e.Intended >= i.to {
			if err := i.flush(); err != nil {
				return err
			}
			i.next()
			current = nil
		}

		if rest := i.labels.since(e.Intended); current == nil || len(rest) < len(i.labels) {
			i.labels = rest
			current = groupOf(i.groups, rest[0].Label)
		}
		current.add(e)
	}
	return i.flush()
}

// next starts the next interval, with a group for each label in it.
func (i *intervals) next() {
	from, earlier := i.to, i.groups
	i.to = i.res.end(from, intervalWidth)
	i.labels = i.labels.since(from)
	i.groups = nil
	for n, part := range i.labels {
		if part.from >= i.to {
			break
		}

		g := groupOf(i.groups, part.Label)
		if g == nil {
			g = cmp.Or(groupOf(earlier, part.Label), &group{Label: part.Label})
			g.from = max(from, part.from)
			i.groups = append(i.groups, g)
		}
		g.to = i.to
		if n+1 < len(i.labels) {
			g.to = min(i.to, i.labels[n+1].from)
		}
	}
}

// groupOf returns the group with the given label, or nil.
func groupOf(groups []*group, l Label) *group {
	if i := slices.IndexFunc(groups, func(g *group) bool { return g.Label == l }); i >= 0 {
		return groups[i]
	}
	return nil
}

func (g *group) add(e *loadgen.Entry) {
	at, found := slices.BinarySearchFunc(g.classes, e, func(c class, e *loadgen.Entry) int {
		return cmp.Or(cmp.Compare(c.outcome, e.Outcome), cmp.Compare(c.kind, e.Kind))
	})
	if !found {
		h := hdrhistogram.NewPacked(int64(loadgen.HistogramMin), int64(loadgen.HistogramMax), loadgen.HistogramDigits)
		g.classes = slices.Insert(g.classes, at, class{e.Outcome, e.Kind, h})
	}
	response := min(max(e.Response(), loadgen.HistogramMin), loadgen.HistogramMax)
	_ = g.classes[at].responses.RecordValue(int64(response)) // cannot fail, because response is clamped
}

// flush writes the current interval.
func (i *intervals) flush() error {
	for _, g := range i.groups {
		line := result.Interval{
			Arm:   i.arm.Name,
			Run:   i.arm.Run,
			Phase: g.Phase,
			Step:  g.Step,
			From:  g.from - i.arm.offset,
			To:    g.to - i.arm.offset,
		}
		line.UnixOffset = i.arm.unix(g.from) - line.From

		for _, c := range g.classes {
			line.Outcome, line.Kind, line.Histogram = c.outcome.String(), c.kind.String(), c.responses
			if err := i.out.Write(line); err != nil {
				return err
			}
			c.responses.Reset()
		}
	}
	return nil
}
