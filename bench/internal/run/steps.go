package run

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// recordSteps summarizes each load step of a run, and all steps of each rate. It assigns operations by intended start.
func (a *record) recordSteps(m *Measurement) {
	if m.SteadyTo == 0 {
		return
	}

	steps := m.Scenario.Load.Steps
	spans := m.steps()
	for i := range spans {
		a.Steps = append(a.Steps, m.pooledSteps(i+1, spans[i:i+1]))
	}

	for _, rate := range steps.Rates() {
		hasRate := func(s scenario.Span) bool { return s.Rate == rate }
		if first := slices.IndexFunc(spans, hasRate); first >= 0 {
			own := slices.DeleteFunc(slices.Clone(spans), func(s scenario.Span) bool { return !hasRate(s) })
			a.Rates = append(a.Rates, m.pooledSteps(first+1, own))
		}
	}
}

// steps returns the load's steps, whose times count from the start of the generator's window.
func (m *Measurement) steps() []scenario.Span {
	return m.Scenario.Load.Steps.Within(min(m.window.To-m.window.From, time.Duration(m.Scenario.Steady)))
}

// pooledSteps summarizes steps that have the same rate.
func (m *Measurement) pooledSteps(number int, spans []scenario.Span) result.SteadyStep {
	periods := make([]observe.Period, len(spans))
	for i, span := range spans {
		periods[i], _ = m.Period(m.window.From+span.From, m.window.From+span.To)
	}

	sums := observe.Pool(periods...).Sums()
	return result.SteadyStep{
		Run:             m.Number,
		Step:            number,
		RatePerS:        spans[0].Rate,
		OfferedPerS:     sums.OfferedPerS,
		AchievedPerS:    sums.AchievedPerS,
		ResponseUs:      sums.ResponseUs,
		NotOK:           sums.Failed + sums.Unknown + sums.Shed,
		ReadResponseUs:  sums.ReadResponseUs,
		WriteResponseUs: sums.WriteResponseUs,
		WithoutCPUWait:  sums.WithoutCPUWait,
	}
}
