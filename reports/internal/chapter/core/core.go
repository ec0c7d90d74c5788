package core

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/frame"
	"github.com/raftmark/raftmark/reports/internal/settings"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// systemFloor is the value of an arm's system that is no Raft, but what files, syncs and TCP cost: the denominator.
const systemFloor = "floor"

// Report is a closed loop with systems in one process, and what stopping their leaders did.
func Report(s *study.Study) (frame.Report, error) {
	f := faults.Of(s)
	if err := s.EachOp(f.Take); err != nil {
		return frame.Report{}, err
	}
	return frame.New(s, frame.Chapter{
		Opening:  opening(s, f),
		Question: f.Question(),
		Findings: append(f.Verdict(), verdict(s)...),
		Doubts:   floorVerdict(s),
		Headline: append(f.Headline(), headline(s)...),
		Note:     note(s),
		Figures:  append(f.Overview(), settings.Map(s, append(forMap(s), f.Quantities()...))),
		Sections: []page.Section{section(s), f.Section()},
		Threats:  f.Threats(), OddTrials: f.Odd(),
	}), nil
}

// note says how to read the headline: outages, if there are any, and rates, which speak for themselves.
func note(s *study.Study) string {
	if len(s.Kinds) == 0 {
		return ""
	}
	return frame.HeadlineNote(frame.OverTrials)
}

// point says which point of a closed loop is meant.
type point struct{ proposers, payload int }

func section(s *study.Study) page.Section {
	var blocks []page.Block
	for _, text := range floorFindings(s) {
		blocks = append(blocks, page.Finding(text))
	}
	blocks = append(blocks, rateFigure(s), latencyFigure(s), page.Table{Table: floorRatioTable(s)})
	payloads, _ := pointsOf(s)
	for _, payload := range payloads {
		blocks = append(blocks, page.Table{Table: fullTable(s, payload)})
	}
	blocks = append(blocks, page.Table{Table: openTable(s)}, page.Table{Table: openWorkTable(s)})
	section := page.Section{ID: "closed", Title: "Closed loop", Blocks: frame.Present(blocks)}
	if len(section.Blocks) > 0 {
		section.Blocks = append([]page.Block{page.Paragraph("Each client sends its next command when the last one is " +
			"applied. The rate adapts to the system, so these are service times: they do not show what a user would wait " +
			"when requests come at their own times.")}, section.Blocks...)
	}
	return section
}

// Is says whether the result is of closed loops.
func Is(s *study.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *study.Arm) bool { return len(a.Closed) > 0 })
}

// pointsOf returns the sizes of the closed loops as they come, and all points by size and number of proposers.
func pointsOf(s *study.Study) (payloads []int, points []point) {
	seen := map[point]bool{}
	sizes := map[int]bool{}
	for _, a := range s.Arms {
		for _, p := range a.Closed {
			if at := (point{p.Proposers, p.PayloadBytes}); !seen[at] {
				seen[at] = true
				points = append(points, at)
			}
			if !sizes[p.PayloadBytes] {
				sizes[p.PayloadBytes] = true
				payloads = append(payloads, p.PayloadBytes)
			}
		}
	}
	slices.SortFunc(points, func(a, b point) int {
		return cmp.Or(cmp.Compare(slices.Index(payloads, a.payload), slices.Index(payloads, b.payload)),
			cmp.Compare(a.proposers, b.proposers))
	})
	return payloads, points
}

// byRun returns what the runs of an arm measured at a point; an entry is nil where a run did not come to it.
func byRun(a *study.Arm, at point) []*result.ClosedPoint {
	runs := a.ClosedRuns
	if len(runs) == 0 { // a result from before they were kept by run
		runs = [][]result.ClosedPoint{a.Closed}
	}
	found := make([]*result.ClosedPoint, len(runs))
	for i, run := range runs {
		for j := range run {
			if p := &run[j]; p.Proposers == at.proposers && p.PayloadBytes == at.payload {
				found[i] = p
			}
		}
	}
	return found
}

// linesOf makes a line of each arm over the numbers of proposers: the median over runs, and its range.
func linesOf(s *study.Study, payload int, of func(*result.ClosedPoint) float64) []plot.SystemLine {
	_, points := pointsOf(s)
	var lines []plot.SystemLine
	for _, a := range s.Arms {
		line := plot.SystemLine{Label: a.Label, Bound: a.System() == systemFloor}
		for _, at := range points {
			if at.payload != payload {
				continue
			}
			var values []float64
			for _, p := range byRun(a, at) {
				if p != nil && of(p) > 0 {
					values = append(values, of(p))
				}
			}
			sample := stat.Sorted(values)
			pt := plot.PanelPoint{X: float64(at.proposers), Y: math.NaN(), Low: math.NaN(), High: math.NaN()}
			if n := len(sample); n > 0 {
				pt.Y, pt.Low, pt.High = sample.OrderStatistic(.5), sample[0], sample[n-1]
			}
			line.Points = append(line.Points, pt)
		}
		lines = append(lines, line)
	}
	return lines
}

// draws says whether there is something to draw: a line needs two points.
func draws(s *study.Study) bool {
	payloads, points := pointsOf(s)
	return len(points) > len(payloads)
}

func runsText(s *study.Study) string {
	runs := 0
	for _, a := range s.Arms {
		runs = max(runs, len(a.ClosedRuns))
	}
	if runs <= 1 {
		return "1 run"
	}
	return fmt.Sprintf("median of %d runs, bars from the lowest to the highest", runs)
}

func rateFigure(s *study.Study) page.Block {
	if !draws(s) {
		return nil
	}
	payloads, _ := pointsOf(s)
	var panels []plot.SystemPanel
	for _, payload := range payloads {
		panels = append(panels, plot.SystemPanel{
			Title: fmt.Sprintf("commands of %s", show.Size(payload)),
			Lines: linesOf(s, payload, func(p *result.ClosedPoint) float64 { return p.PerS }),
		})
	}
	return page.Figure{
		Figure: plot.Concurrency(plot.PanelOptions{
			Name: "closed-throughput", Title: "Throughput against clients (closed loop, log-log)",
			Alt:    "Lines of the operations a second of each system against the number of clients.",
			XLabel: "clients", YLabel: "operations a second, " + runsText(s),
			Y: plot.UnitCount, Columns: 2,
		}, panels),
		Caption: "Commands that were applied in a second, by the number of clients, each with one command under way. The " +
			"panels share both scales." + floorWords(s),
		How: "Higher is better. Steps of one decade are equal, so that a constant distance between two lines is a constant " +
			"factor.",
		Not: "What a user would wait at a rate of his own: see the open loop. Nor what the systems do on a machine each.",
	}
}

func latencyFigure(s *study.Study) page.Block {
	if !draws(s) {
		return nil
	}
	payloads, _ := pointsOf(s)
	var panels []plot.SystemPanel
	for _, payload := range payloads {
		panels = append(panels,
			plot.SystemPanel{Title: "p50, " + show.Size(payload),
				Lines: linesOf(s, payload, func(p *result.ClosedPoint) float64 { return p.P50Us })},
			plot.SystemPanel{Title: "p99, " + show.Size(payload),
				Lines: linesOf(s, payload, func(p *result.ClosedPoint) float64 {
					if p.P99Us == nil {
						return 0 // too few commands
					}
					return *p.P99Us
				})})
	}
	return page.Figure{
		Figure: plot.Concurrency(plot.PanelOptions{
			Name: "closed-latency", Title: "Service time against clients (closed loop, log-log)",
			Alt:    "Lines of the median and the 99th percentile of each system against the number of clients.",
			XLabel: "clients", YLabel: "p50 and p99 of a command, " + runsText(s),
			Y: plot.UnitMicroseconds, Columns: 2,
		}, panels),
		Caption: "How long a command took from its proposal until it was applied, of single commands of a run. The panels " +
			"share both scales." + floorWords(s),
		How: "Lower is better. A p99 that is missing has fewer than " + table.Count(int64(stat.MinSample(.99))) +
			" commands.",
		Not: "Response times: in a closed loop a slow command holds its client back, and what was not asked is not slow.",
	}
}

// floorWords explain the dashed line; "" without one.
func floorWords(s *study.Study) string {
	for _, a := range s.Arms {
		if a.System() == systemFloor && len(a.Closed) > 0 {
			return " Dashed: the floor, a replicated log with nothing but files, syncs and TCP."
		}
	}
	return ""
}

// verdict says what the arms reached in a closed loop, the floor apart, and how long a command took there.
func verdict(s *study.Study) []string {
	var rates, times []study.Told
	floor, loads := "", map[point]bool{}
	for _, a := range s.Arms {
		best := result.ClosedPoint{}
		for _, p := range a.Closed {
			if p.PerS > best.PerS {
				best = p
			}
		}
		switch {
		case best.PerS == 0:
		case a.System() == systemFloor:
			floor = "; the floor allows " + show.Rate(best.PerS)
		default:
			rates = append(rates, study.Told{Who: a.Label, Value: best.PerS, Text: show.Rate(best.PerS)})
			times = append(times, study.Told{Who: a.Label, Value: best.P50Us, Text: table.Duration(best.P50Us)})
			loads[point{best.Proposers, best.PayloadBytes}] = true
		}
	}
	if len(rates) == 0 {
		return nil
	}
	with := "with the best payload and number of clients of each"
	if len(loads) == 1 {
		at := slices.Collect(maps.Keys(loads))[0]
		with = "with " + clientsText(at.proposers) + " and " + show.Size(at.payload) + " writes"
	}
	return []string{
		fmt.Sprintf("In a closed loop %s the throughput was %s%s.", with, s.Tell(rates), floor),
		fmt.Sprintf("The median service time there was %s.", s.Tell(times)),
	}
}

// forMap are those of a map of two settings: what the loop with the most proposers did.
func forMap(s *study.Study) []settings.Quantity {
	_, points := pointsOf(s)
	if len(points) == 0 {
		return nil
	}
	at := points[len(points)-1]
	name := fmt.Sprintf("%d clients of %s", at.proposers, show.Size(at.payload))
	return []settings.Quantity{
		{Title: "operations a second, " + name, Unit: plot.UnitCount, Of: func(a *study.Arm) []float64 {
			return valuesOf(a, at, func(p *result.ClosedPoint) float64 { return p.PerS })
		}},
		{Title: "service time p50, " + name, Unit: plot.UnitMicroseconds, Of: func(a *study.Arm) []float64 {
			return valuesOf(a, at, func(p *result.ClosedPoint) float64 { return p.P50Us })
		}},
	}
}

// valuesOf returns a quantity at a point for each run that came to it.
func valuesOf(a *study.Arm, at point, of func(*result.ClosedPoint) float64) []float64 {
	var values []float64
	for _, p := range byRun(a, at) {
		if p != nil && p.N > 0 {
			values = append(values, of(p))
		}
	}
	return values
}
