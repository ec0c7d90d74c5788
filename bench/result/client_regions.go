package result

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// ClientShare is a region of the clients. A scenario file has it as an entry of a mapping.
type ClientShare struct {
	Name string `json:"region" yaml:"-"`
	// Share is the region's part of the operations of an open loop, and of the clients of a closed loop.
	Share float64 `json:"share" yaml:"-"`
}

// RegionLatencies holds the latencies of the clients in one region. They are stored only if there are several.
type RegionLatencies struct {
	Name string `json:"region"`
	// The fields are as in Steady. In a closed loop, they are service times.
	ResponseUs      Quantiles `json:"response_us"`
	ReadResponseUs  Quantiles `json:"read_response_us,omitzero"`
	WriteResponseUs Quantiles `json:"write_response_us,omitzero"`
}

// From returns a copy of the arm with the latencies of one region's clients: the response times of its steady phases
// and of its lasting faults, and the service times of its closed loops. All other numbers still cover all clients. The
// copy shares memory with a.
func (a *Arm) From(region string) Arm {
	from := *a
	from.Steady = a.Steady.from(region)

	from.SteadyRuns = slices.Clone(a.SteadyRuns)
	for i := range from.SteadyRuns {
		run := &from.SteadyRuns[i]
		metric.CopyLatencies(run, latenciesOf(run.Regions, region))
		run.Whole = run.Whole.from(region)
		run.WithoutCPUWait = run.WithoutCPUWait.from(region)
	}

	from.Faults = slices.Clone(a.Faults)
	for i := range from.Faults {
		from.Faults[i].Under = a.Faults[i].Under.from(region)
	}

	from.ClosedRuns = nil
	for _, run := range a.ClosedRuns {
		from.ClosedRuns = append(from.ClosedRuns, levelsFrom(run, region))
	}
	from.Closed = ClosedMedians(from.ClosedRuns)
	return from
}

// latenciesOf returns the latencies of a region, which are empty if it has none.
func latenciesOf(all []RegionLatencies, region string) *RegionLatencies {
	if i := slices.IndexFunc(all, func(l RegionLatencies) bool { return l.Name == region }); i >= 0 {
		return &all[i]
	}
	return &RegionLatencies{}
}

func (s *Steady) from(region string) *Steady {
	if s == nil {
		return nil
	}

	from := *s
	metric.CopyLatencies(&from, latenciesOf(s.Regions, region))
	from.Whole = s.Whole.from(region)
	from.WithoutCPUWait = s.WithoutCPUWait.from(region)
	return &from
}

func (l *RunLatencies) from(region string) *RunLatencies {
	if l == nil {
		return nil
	}

	from := *l
	metric.CopyLatencies(&from, latenciesOf(l.Regions, region))
	return &from
}

func levelsFrom(run []ClosedPoint, region string) []ClosedPoint {
	levels := slices.Clone(run)
	for i := range levels {
		p := &levels[i]
		service := latenciesOf(p.Regions, region).ResponseUs
		p.N = int64(service.N)
		p.P50Us, _ = service.At(.5)
		p.P99Us = service.P99
	}
	return levels
}
