package trials

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/stages"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Chapter builds the report content for the steady state and for the impact of each fault kind.
func Chapter(s *model.Study) (layout.Chapter, error) {
	f := faults.Of(s)
	operations := newSpectrum(s)
	if err := s.EachOp(f.Take, operations.take); err != nil {
		return layout.Chapter{}, err
	}

	o := f.Opening()
	if len(s.Arms) == 1 {
		addSteadyState(s, &o)
		p50 := analysis.Key{Name: metric.ResponseP50}
		o.Numbers = append(o.Numbers, steady.RegionNumbers(s, s.Arms[0], p50, "p50 latency from %s")...)
	}
	o.Caveats = append(o.Caveats, layout.CaveatsOf(layout.RankTail, steady.Unsteady(s)...)...)

	if len(o.Charts) == 0 {
		o.Charts = []page.Block{operations.figure(), steady.MaximumTimeline(s)}
	} else { // selecting a trial in the first chart zooms the timeline
		o.Charts = append(slices.Insert(o.Charts, 1, steady.MaximumTimeline(s)), operations.figure())
	}

	metrics := append(f.Metrics(), steady.Metrics(s)...)
	if f.ListsRegions() {
		metrics = nil
	}

	details, err := steady.Section(s)
	return layout.Chapter{
		Opening:  o,
		Question: "What is the latency of a commit, and what does a fault cost?",
		Load:     steady.Load(s, ""),
		Metrics:  metrics,
		Tables: []*table.Table{
			f.Headline(), steady.Headline(s), steady.RateHeadline(s), steady.OperationHeadline(s), steady.RegionHeadline(s),
		},
		Sections: []page.Section{f.Section(), details, stages.Section(s)},
		Method:   append(steady.Method(), f.Method()...),
	}, err
}

// addSteadyState adds the steady state of a single arm to the opening of its faults, which may be empty.
func addSteadyState(s *model.Study, o *layout.Opening) {
	finding := steady.Finding(s, s.Arms[0])
	numbers := steady.Numbers(s, s.Arms[0])
	if o.Title == "" {
		o.Title = finding
		o.Numbers = numbers
		return
	}

	if finding != "" {
		o.Lead = append(o.Lead, format.Titled(s.SteadyPeriod())+", "+finding+".")
	}
	for _, n := range slices.Backward(numbers) { // the p99, unless the runs are too short for it
		if n.Value != "" {
			n.Name += " " + s.SteadyPeriod()
			o.Numbers = append(o.Numbers, n)
			return
		}
	}
}
