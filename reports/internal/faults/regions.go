package faults

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// ListsRegions reports whether the arms differ in nothing but their lost region. They are then no alternatives.
func (s *Trials) ListsRegions() bool {
	arms := s.Stored().Arms
	differsOtherwise := func(a *model.Arm) bool {
		return !slices.Equal(analysis.DifferingAxes(arms[0].Name, a.Name), []string{"lost_region"})
	}
	return len(arms) > 1 && !slices.ContainsFunc(arms[1:], differsOtherwise)
}

// regionsTitle names the region whose loss has the longest mean outage, or returns "".
func (s *Trials) regionsTitle() (title string) {
	var outages []result.Value
	for _, a := range s.Arms {
		outages = append(outages, s.value(a, metric.Outage, faultkind.RegionLoss))
	}

	longest := 0.0
	for i, a := range s.Arms {
		if v := outages[i]; v.Value > longest {
			longest = v.Value
			title = "the " + a.Label + " costs the most" + answer.Qualifier(outages...) + ", an outage of " + format.Stated(v)
		}
	}
	return title
}

// regionNumbers returns the outage of each arm that loses a region, and its latency until the region returns.
func (s *Trials) regionNumbers() (numbers []page.Number) {
	for _, a := range s.Arms {
		meanwhile, ok := s.Results.Arm(a.Name).ValueOrDetail(metric.ResponseP50, faultkind.RegionLoss)
		if !ok {
			continue
		}

		region := a.Settings()["lost_region"]
		if len(s.Arms) > 1 { // the title of a single arm has its outage
			numbers = append(numbers, lookup.Number("Outage without "+region, s.value(a, metric.Outage, faultkind.RegionLoss)))
		}
		numbers = append(numbers, lookup.Number("p50 latency without "+region, meanwhile))
	}
	return numbers
}
