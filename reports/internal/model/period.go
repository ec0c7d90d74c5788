package model

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/series"
)

// SteadyPeriod names the time that the steady-state numbers of an experiment with faults cover. A long run has much
// more time without faults than its steady phase.
func (s *Study) SteadyPeriod() string {
	var lengths []string
	long := false
	for _, a := range s.Arms {
		for _, w := range a.Calm {
			lengths = append(lengths, Length(w.To-w.From))
		}
		if runs := int64(len(a.Calm)); runs > 0 {
			long = long || a.Spans[len(a.Spans)-1].To/runs >= series.LongRun.Microseconds()
		}
	}

	switch {
	case !long:
		return "without faults"
	case len(slices.Compact(lengths)) > 1:
		return "before the faults"
	}
	return "in the first " + lengths[0]
}

// Length formats the length of a run.
func Length(us int64) string {
	switch d := time.Duration(us) * time.Microsecond; {
	case d < 2*time.Minute:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 3*time.Hour:
		return fmt.Sprintf("%.0f min", d.Minutes())
	default:
		return fmt.Sprintf("%.1f h", d.Hours())
	}
}
