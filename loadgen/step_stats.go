package loadgen

import "time"

// StepsReportedMax is the maximum number of steps that StepStats tracks. Each takes about 1 MB.
const StepsReportedMax = 32

// StepStats is a Recorder that keeps separate statistics for each step of a ScheduleStep. An operation belongs to the
// step in which it was due, even if it completes in a later one.
type StepStats struct {
	steps []Step
	parts []*Histograms
}

var _ Windowed = (*StepStats)(nil)

// NewStepStats returns an empty recorder for the first StepsReportedMax steps.
func NewStepStats(steps []Step) *StepStats {
	s := &StepStats{steps: steps[:min(len(steps), StepsReportedMax)]}
	for range s.steps {
		s.parts = append(s.parts, NewHistograms())
	}
	return s
}

// SetWindow implements Windowed. The steps run consecutively from the start of the window, and are clipped to its end.
func (s *StepStats) SetWindow(from, to time.Duration) {
	at := from
	for i, step := range s.steps {
		end := Forever
		if at < Forever-step.For {
			end = at + step.For
		}
		s.parts[i].SetWindow(min(at, to), min(end, to))
		at = end
	}
}

// Record implements Recorder.
func (s *StepStats) Record(op *Op) {
	for _, part := range s.parts {
		part.Record(op)
	}
}

// Stats returns the statistics of each step that has started, in order. A step may have no operations.
func (s *StepStats) Stats() []Stats {
	var all []Stats
	for _, part := range s.parts {
		if stats := part.Stats(); stats.To > stats.From {
			all = append(all, stats)
		}
	}
	return all
}
