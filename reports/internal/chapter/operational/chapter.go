package operational

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/stages"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Chapter builds the report content for an operational scenario, such as a membership change under load.
func Chapter(s *model.Study) (layout.Chapter, error) {
	c := newCourses(s)
	if err := s.EachOp(c.take); err != nil {
		return layout.Chapter{}, err
	}

	var others []page.Block
	for _, run := range c.runs()[1:] {
		others = append(others, c.figure(run))
	}

	details, err := steady.Section(s)
	return layout.Chapter{
		Opening:  c.opening(),
		Question: "What do clients see during " + c.runs()[0].Kind + "?",
		Load:     steady.Load(s, ""),
		Metrics:  steady.Metrics(s),
		Tables:   []*table.Table{c.segmentsTable(), c.operationsTable(), c.stepsTable(), c.catchUpTable(), c.restartsTable()},
		Sections: []page.Section{{
			ID:    "course",
			Title: "Each run",
			Blocks: []page.Block{
				layout.Fold("Response time in each segment", page.Table{Table: c.runsTable()}),
				layout.Fold("Reads and writes in each step", layout.Tables(c.stepOperations())...),
				layout.Fold("Charts of the other runs", others...),
				layout.Fold("Latency over the whole experiment", steady.LatencyTimeline(s)),
			},
		}, details, stages.Section(s)},
		Method: append(steady.Method(),
			"The segments before and after are controls, in which nothing is done. The segment during covers all steps. In "+
				"down one node is stopped, and return lasts from its start until it has caught up.",
			"A step is measured from its command to the next one. Its outage is the longest gap between "+
				"acknowledged writes.",
			"A node has caught up when it has applied everything that was committed at the command. The benchmark polls it "+
				"every 10 to 40 ms."),
	}, err
}

// medians returns the median duration of each arm, in microseconds. The callback extracts the durations from the arm's
// runs.
func (s *courses) medians(of func(*courseRun) []float64) model.Values {
	return s.Values(func(a *model.Arm) *float64 {
		var values []float64
		for _, c := range s.runs() {
			if c.arm.Arm == a {
				values = append(values, of(c)...)
			}
		}
		return model.Median(values)
	}, format.Time)
}

func (s *courses) p99(segment string) model.Values {
	return s.medians(func(c *courseRun) []float64 {
		if g := c.segment(segment); g != nil && g.ResponseUs.P99 != nil {
			return []float64{*g.ResponseUs.P99}
		}
		return nil
	})
}

// catchUps returns how long each restarted follower took to catch up, in microseconds.
func catchUps(c *courseRun) (us []float64) {
	if u := c.CatchUp; u != nil && u.CaughtUpUs >= u.StartUs && u.Snapshots > 0 {
		us = append(us, float64(u.CaughtUpUs-u.StartUs))
	}
	for _, r := range c.Restarts {
		us = append(us, float64(r.CaughtUpUs-r.StartUs))
	}
	return us
}

func (s *courses) opening() (o layout.Opening) {
	worst := 0.0
	observed := 0.0 // the lower bound of worst
	control := 0.0
	var failed, unknown, shed int64
	for _, c := range s.runs() {
		for i := range c.Steps {
			if c.Steps[i].Kind != "backlog" {
				worst = max(worst, c.Steps[i].OutageMs)
				observed = max(observed, c.Steps[i].OutageMs-c.Steps[i].OutageIdleMs)
			}
		}
		for i := range c.Segments {
			g := &c.Segments[i]
			failed += g.Failed
			unknown += g.Unknown
			shed += g.Shed
			if g.Control {
				control = max(control, g.GapMs)
			}
		}
	}

	first := s.runs()[0]
	operation := first.Kind
	segment := "during"
	switch first.Kind {
	case courseMembers:
		operation = "membership changes"
	case courseSnapshot:
		operation = "a follower's catch-up by snapshot"
		segment = "return"
	case courseRestart:
		operation = "follower restarts"
	}

	o.Title = "the longest outage during " + operation + " is " + model.IdleMark(worst, worst-observed) +
		format.Time(1e3*worst)
	if control > 0 {
		o.Lead = []string{"In the control periods, the longest gap between acknowledged writes is " +
			format.Time(1e3*control) + "."}
	}
	o.Caveats = unacknowledged(failed, unknown, shed)

	o.Numbers = []page.Number{
		s.Number("p99 before, median of runs", s.p99("before")), s.Number("p99 during, median of runs", s.p99(segment)),
		s.Number("Median time to catch up", s.medians(catchUps)),
	}
	o.Charts = []page.Block{s.figure(first), s.restartsFigure(), s.segmentSpectrum()}
	if len(s.Arms) > 1 { // only the percentiles show all arms
		slices.Reverse(o.Charts)
	}
	return o
}

// unacknowledged returns a caveat that counts the unsuccessful operations of each outcome that occurred.
func unacknowledged(failed, unknown, shed int64) layout.Caveats {
	var counts []string
	add := func(n int64, outcome string) {
		if n > 0 {
			counts = append(counts, format.Grouped(n)+" "+outcome)
		}
	}
	add(failed, "failed")
	add(unknown, "had an unknown outcome")
	add(shed, "shed")

	if len(counts) == 0 {
		return nil
	}
	return layout.Sentences(layout.RankFailure, "Not all operations were acknowledged: "+format.Listed(counts)+".")
}

// figure returns the response time chart of one run.
func (s *courses) figure(c *courseRun) page.Block {
	name := c.Kind
	if len(s.arms) > 1 {
		name = c.arm.Name
	}
	return page.Figure{
		Figure: plot.Course(fmt.Sprintf("course-%s-run-%d", format.Slug(name)+c.arm.Suffix, c.Run),
			"Response time during the scenario (log scale): "+c.label(), c.picture(s)),
		Caption: "Response time by intended start. Solid marks are commands of the benchmark, and dashed marks are events " +
			"of the nodes. The shaded periods are controls.",
	}
}

func (s *courses) segmentSpectrum() page.Block {
	var panels []plot.SpectrumPanel
	for _, a := range s.arms {
		panel := plot.SpectrumPanel{Label: a.Label}
		for _, name := range a.segmentNames() {
			var all model.Latencies
			for _, c := range a.courses {
				if l := c.segments[name]; l != nil {
					all.Merge(l)
				}
			}
			if line := all.Line(name); len(line.Response) > 0 {
				panel.Arms = append(panel.Arms, line)
			}
		}

		if len(panel.Arms) > 0 {
			panels = append(panels, panel)
		}
	}

	return page.Figure{
		Figure:  plot.Spectrum("percentiles", panels),
		Caption: "Response time by percentile for each segment, all runs pooled. A line ends where its sample is too small.",
	}
}

func (s *courses) restartsFigure() page.Block {
	var points []plot.RestartPoint
	for _, c := range s.runs() {
		for _, r := range c.Restarts {
			points = append(points, plot.RestartPoint{
				Arm:       c.arm.Label,
				Entries:   float64(r.Entries),
				AnswersUs: float64(r.AnswersUs - r.StartUs),
				CaughtUs:  float64(r.CaughtUpUs - r.StartUs),
			})
		}
	}

	return page.Figure{
		Figure:  plot.Restarts("restart-time", points),
		Caption: "A dot is one follower that was killed and restarted immediately, under a light load.",
	}
}
