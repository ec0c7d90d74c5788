package closedloop

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Is reports whether the result contains closed-loop measurements.
func Is(s *model.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return len(a.Closed) > 0 })
}

// point is one load level of a closed-loop benchmark: a payload size and a number of clients.
type point struct{ clients, payload, batch int }

func pointOf(p result.ClosedPoint) point { return point{p.Proposers, p.PayloadBytes, p.Batch} }

func (at point) size() string {
	if at.batch > 1 {
		return fmt.Sprintf("%s in batches of %d", format.Size(at.payload), at.batch)
	}
	return format.Size(at.payload)
}

func (at point) String() string {
	_, noun, _ := strings.Cut(format.Plural(at.clients, "client"), " ")
	return format.Grouped(int64(at.clients)) + " " + noun + ", " + at.size()
}

func (at point) key(metric string) analysis.Key {
	p := result.ClosedPoint{Proposers: at.clients, PayloadBytes: at.payload, Batch: at.batch}
	return analysis.Key{Name: metric, At: analysis.ClosedPoint(p)}
}

// quantity extracts a metric from the measurement of a load level. It returns 0 if the metric is unknown.
type quantity func(result.ClosedPoint) float64

func throughput(p result.ClosedPoint) float64 { return p.PerS }
func p50(p result.ClosedPoint) float64        { return p.P50Us }
func p99(p result.ClosedPoint) float64        { return *cmp.Or(p.P99Us, new(0.0)) }

// runs returns the per-run values of a metric at a load level, skipping runs where it is unknown.
func runs(a *model.Arm, at point, of quantity) (values []float64) {
	all := a.QuotableClosedRuns()
	if len(all) == 0 { // older results have no per-run data
		all = [][]result.ClosedPoint{a.Closed}
	}
	for _, p := range slices.Concat(all...) {
		if pointOf(p) == at && of(p) > 0 {
			values = append(values, of(p))
		}
	}
	return values
}

// median returns the median over the runs that the tables and exports have, or nil if it is unknown.
func median(a *model.Arm, at point, of quantity) *float64 {
	for _, p := range a.Closed {
		if pointOf(p) == at && of(p) > 0 {
			return new(of(p))
		}
	}
	return nil
}

// chartPoint returns a point at x with the median and the range of the runs.
func chartPoint(x float64, a *model.Arm, at point, of quantity) plot.PanelPoint {
	y := median(a, at, of)
	if y == nil {
		return effects.Point(x, nil)
	}

	p := effects.Point(x, runs(a, at, of))
	p.Y = *y
	return p
}

// boundMark returns the mark of a value that a busy host made a bound: a lower one of the throughput, and an upper one
// of a time. It returns "" for any other value.
func boundMark(a *model.Arm, at point, of quantity) string {
	switch {
	case !slices.ContainsFunc(a.Closed, func(p result.ClosedPoint) bool { return pointOf(p) == at && p.Disturbed }):
		return ""
	case of(result.ClosedPoint{PerS: 1}) > 0:
		return "≥\u00a0"
	}
	return "≤\u00a0"
}

// marked adds the [boundMark] to a cell.
func marked(cell table.Cell, a *model.Arm, at point, of quantity) table.Cell {
	if !cell.Blank {
		cell.Text = boundMark(a, at, of) + cell.Text
	}
	return cell
}

// loops holds the closed-loop measurements of a result.
type loops struct {
	*model.Study
	effects *effects.Effects
	points  [][]point // grouped by payload size, then sorted by number of clients
}

func newLoops(s *model.Study) *loops {
	l := &loops{Study: s}
	for _, a := range s.Arms {
		for _, p := range a.Closed {
			at := pointOf(p)
			i := slices.IndexFunc(l.points, func(group []point) bool { return group[0].size() == at.size() })
			if i < 0 {
				l.points = append(l.points, []point{at})
			} else if !slices.Contains(l.points[i], at) {
				l.points[i] = append(l.points[i], at)
				slices.SortFunc(l.points[i], func(a, b point) int { return a.clients - b.clients })
			}
		}
	}
	return l
}

// medians returns each arm's median over runs, excluding the baseline (the log without Raft). Disconnect hints speed up
// failover but do not affect closed-loop results, so a system that was measured with and without them appears only
// once.
func (l *loops) medians(at point, of quantity, text func(float64) string) (all model.Values) {
	for _, a := range l.Arms {
		if x := median(a, at, of); x != nil && !a.Baseline() && !l.isHintedTwin(a) {
			all = append(all, model.Value{Label: format.Arm(a.Plain()), X: *x, Text: boundMark(a, at, of) + text(*x)})
		}
	}
	return all
}

// latency returns the quantile to show in the summary: p99, or p50 if some arm has too few operations for a p99. Such
// arms tend to be the slowest, so omitting them would be misleading.
func (l *loops) latency(at point) (name string, of quantity) {
	if len(l.medians(at, p99, format.Time)) < len(l.medians(at, p50, format.Time)) {
		return "p50", p50
	}
	return "p99", p99
}

func (l *loops) isHintedTwin(a *model.Arm) bool { return a.Plain() != a.Label && l.Default(a) != nil }

// name describes a load level. If closed.saturate is set, the number of clients is an upper limit.
func (l *loops) name(at point) string {
	if l.Any("closed.saturate", "true") {
		return "up to " + at.String()
	}
	return at.String()
}

// busiest returns the load level with the highest throughput in any arm.
func (l *loops) busiest(points []point) point {
	best := points[0]
	highest := 0.0
	for _, at := range points {
		for _, v := range l.medians(at, throughput, format.Ops) {
			if v.X > highest {
				best = at
				highest = v.X
			}
		}
	}
	return best
}

// Chapter builds the report content for closed loops, and for the open loops and failover trials that follow them in
// one process.
func Chapter(s *model.Study) (layout.Chapter, error) {
	l := newLoops(s)
	f := faults.Of(s)
	if err := s.EachOp(f.Take); err != nil {
		return layout.Chapter{}, err
	}

	at := l.busiest(l.points[0])
	stops := f.Opening()
	c := layout.Chapter{
		Question: "How many commands per second does the cluster commit?",
		Load:     "closed loop; headline numbers at " + l.name(at),
		Tables:   append(l.headline(), f.Headline()),
		Method: append([]string{"Each client of a closed loop proposes its next command when the previous one is applied. " +
			"Latencies are therefore service times, and omit the queueing that an open loop would show."}, f.Method()...),
	}

	c.Metrics = append([]analysis.Key{
		at.key(metric.Throughput), {Name: metric.Throughput, At: analysis.AllPoints},
		at.key(metric.ServiceP50), at.key(metric.ServiceP99),
	}, f.Metrics()...)
	c.Metrics = append(c.Metrics, l.clientPortMetrics(at)...)
	if analysis.ComparesPeaksByRun(s.Result) { // the headline ratio, in place of the mean over the levels
		c.Metrics = slices.DeleteFunc(c.Metrics, func(k analysis.Key) bool { return k.At == analysis.AllPoints })
		c.Metrics = slices.Insert(c.Metrics, 0, analysis.Key{Name: metric.Throughput, At: analysis.BestLevel})
	}
	l.effects = effects.Of(s, c.Metrics)
	c.Sections = []page.Section{l.section(), f.Section()}
	c.Title = l.title(at)
	if stops.Title != "" {
		c.Lead = []string{format.Titled(stops.Title) + "."}
	}

	for _, points := range l.points[1:] {
		other := l.busiest(points)
		if ranking := l.ranking(other); ranking != "" {
			c.Lead = slices.Insert(c.Lead, 0, fmt.Sprintf("With %s commands, %s.", other.size(), ranking))
		}
	}

	name, latency := l.latency(at)
	c.Numbers = append([]page.Number{
		s.Number("Throughput", l.medians(at, throughput, format.Ops)),
		s.Number(name+" service time", l.medians(at, latency, format.Time)),
	}, stops.Numbers...)
	c.Caveats = stops.Caveats
	c.Charts = slices.Concat([]page.Block{l.bars(), l.latencyThroughput()}, stops.Charts)

	if l.clientPort() {
		l.describeClientPort(&c)
	}
	return c, nil
}

func (l *loops) comparesSystems() bool {
	var systems []string
	for _, a := range l.Arms {
		if !a.Baseline() {
			systems = append(systems, a.System())
		}
	}
	return len(format.Distinct(systems...)) > 1
}

func descending(all model.Values) model.Values {
	return slices.SortedStableFunc(slices.Values(all), func(a, b model.Value) int { return cmp.Compare(b.X, a.X) })
}

// ranking describes the throughput at a load level. It names the two fastest systems if several are compared, and
// otherwise gives the range over all arms.
func (l *loops) ranking(at point) string {
	all := descending(l.medians(at, throughput, format.Ops))
	switch {
	case len(all) == 0:
		return ""
	case len(all) > 1 && l.comparesSystems():
		text := fmt.Sprintf("%s %s %s and %s %s", all[0].Label, l.verb(), all[0].Text, all[1].Label, all[1].Text)
		arm := func(v model.Value) *model.Arm {
			return l.Arms[slices.IndexFunc(l.Arms, func(a *model.Arm) bool { return format.Arm(a.Plain()) == v.Label })]
		}
		if !l.effects.Separates(at.key(metric.Throughput), arm(all[0]), arm(all[1])) {
			text += ", but the difference is inconclusive"
		}
		return text
	default:
		return "the cluster " + l.verb() + " " + all.Range()
	}
}

// title returns the headline. The headline may be quoted out of context, so it states the load level and the range over
// all load levels.
func (l *loops) title(at point) string {
	ranking := l.ranking(at)
	notes := []string{l.name(at)}
	if ranking == "" {
		return ""
	}

	first := descending(l.medians(at, throughput, format.Ops))[0].Label
	var ratios []float64
	for _, other := range slices.Concat(l.points...) {
		all := descending(l.medians(other, throughput, format.Ops))
		own := slices.IndexFunc(all, func(v model.Value) bool { return v.Label == first })
		if rival := slices.IndexFunc(all, func(v model.Value) bool { return v.Label != first }); own >= 0 && rival >= 0 {
			ratios = append(ratios, all[own].X/all[rival].X)
		}
	}

	if l.clientPort() {
		notes[0] = "closed loop, " + notes[0]
	}
	if len(ratios) > 1 && l.comparesSystems() {
		notes = append(notes, fmt.Sprintf("medians %.2f to %.2f times the best other system across %d loads",
			slices.Min(ratios), slices.Max(ratios), len(ratios)))
	}
	if skewed := l.skewed(); len(skewed) > 0 {
		notes = append(notes, "slow outliers limit "+format.Named(skewed, "measurement"))
	}

	return ranking + " (" + strings.Join(notes, "; ") + ")"
}
