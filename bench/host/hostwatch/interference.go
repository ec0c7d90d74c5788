package hostwatch

import (
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Margin is added to both ends of a disturbance. It can begin or end in a sample that does not count as busy, and its
// backlog takes time to drain.
const Margin = 200 * time.Millisecond

// Interference is the evidence about the host during a measurement.
type Interference struct {
	// Foreign is the time in which other processes were busy, or the host was paused for long. Absolute numbers exclude
	// it.
	Foreign Spans
	// Suspect adds disk stalls and heavy steal. The system under test can cause those, so its latencies include them.
	Suspect Spans
	// Others is the mean fraction of the CPUs that other processes used, on the host where it is highest.
	Others float64
}

// Interference returns the disturbed time of the window, with its margins.
func (w Window) Interference() Interference {
	widen := func(spans []Span) Spans {
		for i, s := range spans {
			spans[i] = Span{s.From - Margin, s.To + Margin}
		}
		return Merge(spans)
	}
	n := Interference{Foreign: widen(slices.Concat(w.Busy(), w.longPauses())), Suspect: widen(w.Stalls())}
	for _, own := range w.byHost() {
		if u := own.Usage(); u != nil {
			n.Others = max(n.Others, u.OthersPercent/100)
		}
	}
	return n
}

// Foreign returns the findings about other processes and long pauses of the host.
func (w Window) Foreign() []result.Finding {
	return w.onEachHost(func(w Window) []result.Finding { return slices.Concat(w.busy(), w.paused(math.Inf(1))) })
}

// Convert returns the interference on another clock. at must not decrease.
func (n Interference) Convert(at func(time.Duration) time.Duration) Interference {
	convert := func(spans Spans) Spans {
		var converted []Span
		for _, s := range spans {
			converted = append(converted, Span{at(s.From), at(s.To)})
		}
		return Merge(converted)
	}
	return Interference{Foreign: convert(n.Foreign), Suspect: convert(n.Suspect), Others: n.Others}
}

// Enough reports whether the undisturbed part of a measurement suffices for an absolute number.
func Enough(undisturbed, length time.Duration) bool {
	return undisturbed.Seconds() >= finding.UndisturbedMin*length.Seconds()
}
