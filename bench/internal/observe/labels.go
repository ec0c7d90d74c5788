package observe

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// Label says where an operation was due.
type Label struct {
	Phase string
	Step  int // from 1; 0 outside the steps
}

// Window is a span of time whose operations a value of the summary covers. It sets the parts of their label that are
// not zero. Windows that set the same part must not overlap.
type Window struct {
	hostwatch.Span
	Label
}

// Labels divides the whole time of a run by label. The parts are sorted, and each ends where the next one begins.
type Labels []labeled

type labeled struct {
	from time.Duration
	Label
}

// NewLabels puts windows on top of the phases. The steady phase and the phases of the windows are only valid within a
// window, and are [PhaseUnmeasured] elsewhere. A label therefore selects exactly the operations of a summary's value.
func NewLabels(phases *PhaseLog, windows []Window) Labels {
	measured := map[string]bool{PhaseSteady: true}
	var ofPhase, ofStep []Window
	var edges []time.Duration
	for _, s := range phases.spans {
		edges = append(edges, s.from)
	}
	byStart := func(x, y Window) int { return cmp.Compare(x.From, y.From) }
	for _, w := range slices.SortedFunc(slices.Values(windows), byStart) {
		edges = append(edges, w.From, w.To)
		if w.Phase != "" {
			ofPhase, measured[w.Phase] = append(ofPhase, w), true
		}
		if w.Step != 0 {
			ofStep = append(ofStep, w)
		}
	}

	slices.Sort(edges)
	labels := Labels{{from: -loadgen.Forever, Label: Label{Phase: PhaseStart}}}
	for _, at := range edges {
		outside := phases.at(at)
		if measured[outside] {
			outside = PhaseUnmeasured
		}
		l := Label{Phase: cmp.Or(labelIn(ofPhase, at).Phase, outside), Step: labelIn(ofStep, at).Step}
		if l != labels[len(labels)-1].Label {
			labels = append(labels, labeled{at, l})
		}
	}
	return labels
}

// labelIn returns the label of the window that contains a time, or the zero value.
func labelIn(sorted []Window, at time.Duration) Label {
	next := sort.Search(len(sorted), func(i int) bool { return sorted[i].From > at })
	if next == 0 || at >= sorted[next-1].To {
		return Label{}
	}
	return sorted[next-1].Label
}

// since drops the parts that have ended at the given time. The first remaining one contains that time.
func (l Labels) since(at time.Duration) Labels {
	for len(l) > 1 && l[1].from <= at {
		l = l[1:]
	}
	return l
}
