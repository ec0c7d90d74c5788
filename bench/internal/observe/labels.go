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
// not zero. If several windows set the same part, the one that began last counts.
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
	var ofPhase, ofStep sweep
	var edges []time.Duration
	for _, s := range phases.spans {
		edges = append(edges, s.from)
	}
	byStart := func(x, y Window) int { return cmp.Compare(x.From, y.From) }
	for _, w := range slices.SortedFunc(slices.Values(windows), byStart) {
		edges = append(edges, w.From, w.To)
		if w.Phase != "" {
			ofPhase.ahead, measured[w.Phase] = append(ofPhase.ahead, w), true
		}
		if w.Step != 0 {
			ofStep.ahead = append(ofStep.ahead, w)
		}
	}

	slices.Sort(edges)
	labels := Labels{{from: -loadgen.Forever, Phase: PhaseStart}}
	for _, at := range edges {
		outside := phases.at(at)
		if measured[outside] {
			outside = PhaseUnmeasured
		}
		l := Label{Phase: cmp.Or(ofPhase.labelAt(at).Phase, outside), Step: ofStep.labelAt(at).Step}
		if l != labels[len(labels)-1].Label {
			labels = append(labels, labeled{at, l})
		}
	}
	return labels
}

// sweep passes over windows in the order of their start.
type sweep struct{ begun, ahead []Window }

// labelAt returns the label of the last window that contains a time, or the zero value. The times must not decrease.
func (s *sweep) labelAt(at time.Duration) Label {
	for len(s.ahead) > 0 && s.ahead[0].From <= at {
		s.begun, s.ahead = append(s.begun, s.ahead[0]), s.ahead[1:]
	}
	for ; len(s.begun) > 0; s.begun = s.begun[:len(s.begun)-1] {
		if last := s.begun[len(s.begun)-1]; at < last.To {
			return last.Label
		}
	}
	return Label{}
}

// since drops the parts that have ended at the given time. The first remaining one contains that time.
func (l Labels) since(at time.Duration) Labels {
	for len(l) > 1 && l[1].from <= at {
		l = l[1:]
	}
	return l
}

// stepAt returns the step that contains a time, or 0.
func (l Labels) stepAt(at time.Duration) int {
	next := sort.Search(len(l), func(i int) bool { return l[i].from > at })
	if next == 0 {
		return 0
	}
	return l[next-1].Step
}
