package trials

import (
	"slices"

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
	if err := operations.fromIntervals(); err != nil {
		return layout.Chapter{}, err
	}

	o := f.Opening()
	if o.Title == "" {
		o = steady.Opening(s)
		o.Charts = append(o.Charts, operations.figure(), steady.MaximumTimeline(s))
	} else {
		if finding := steady.Finding(s); finding != "" {
			o.Lead = append(o.Lead, format.Titled(s.SteadyPeriod())+", "+finding+".")
		}
		name := "p99"
		of := model.P99
		if len(s.Latencies(of)) == 0 { // the runs are too short for a p99
			name = "p50"
			of = model.P50
		}
		o.Numbers = append(o.Numbers, s.Number(name+" "+s.SteadyPeriod(), s.Latencies(of)))
		o.Caveats = append(o.Caveats, layout.CaveatsOf(layout.RankTail, steady.Unsteady(s)...)...)
		o.Charts = append(slices.Insert(o.Charts, min(1, len(o.Charts)), steady.MaximumTimeline(s)), operations.figure())
	}

	details, err := steady.Section(s)
	return layout.Chapter{
		Opening:  o,
		Question: "What is the latency of a commit, and what does a fault cost?",
		Load:     steady.Load(s, ""),
		Metrics:  append(f.Metrics(), steady.Metrics()...),
		Tables:   []*table.Table{f.Headline(), steady.Headline(s), steady.OperationHeadline(s)},
		Sections: []page.Section{f.Section(), details, stages.Section(s)},
		Method:   append(steady.Method(), f.Method()...),
	}, err
}
