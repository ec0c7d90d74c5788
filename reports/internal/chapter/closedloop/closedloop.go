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
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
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

// peakKey identifies the highest throughput of each run. The result's table has it if only the clients vary.
func peakKey() analysis.Key { return analysis.Key{Name: metric.Throughput, At: analysis.BestLevel} }

// loops holds the closed-loop measurements of a result.
type loops struct {
	*model.Study
	points [][]point // grouped by payload size, then sorted by number of clients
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

func measured(a *model.Arm, at point) bool {
	return slices.ContainsFunc(a.Closed, func(p result.ClosedPoint) bool { return pointOf(p) == at })
}

// value returns an arm's value of a metric at a load level. Its number is 0 if it is unknown.
func (l *loops) value(a *model.Arm, at point, name string) result.Value {
	if !measured(a, at) {
		return result.Value{}
	}
	return lookup.Value(l.Study, a, at.key(name))
}

// key returns the key of a metric at a load level in the result's table.
func (l *loops) key(at point, name string) analysis.Key {
	i := slices.IndexFunc(l.Arms, func(a *model.Arm) bool { return measured(a, at) })
	return lookup.Key(l.Study, l.Arms[i], at.key(name))
}

// rivals returns the arms that compete. The baseline (the log without Raft) does not. Disconnect hints speed up
// failover but do not affect closed-loop results, so a system that was measured with and without them appears once.
func (l *loops) rivals() []*model.Arm {
	return slices.DeleteFunc(slices.Clone(l.Arms), func(a *model.Arm) bool { return a.Baseline() || l.isHintedTwin(a) })
}

func (l *loops) hasPeak() bool {
	return slices.ContainsFunc(l.Arms, func(a *model.Arm) bool { return lookup.Value(l.Study, a, peakKey()).Value > 0 })
}

// latency returns the quantile to show in the summary: p99, or p50 if some arm has too few operations for a p99. Such
// arms tend to be the slowest, so omitting them would be misleading.
func (l *loops) latency(at point) (quantile, name string) {
	for _, a := range l.rivals() {
		if l.value(a, at, metric.ServiceP50).Value > 0 && l.value(a, at, metric.ServiceP99).Value == 0 {
			return "p50", metric.ServiceP50
		}
	}
	return "p99", metric.ServiceP99
}

func (l *loops) isHintedTwin(a *model.Arm) bool {
	return a.Plain() != a.Label && l.WithoutHints(a) != nil
}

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
		for _, a := range l.rivals() {
			if rate := l.value(a, at, metric.Throughput).Value; rate > highest {
				best = at
				highest = rate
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
		Load:     "closed loop; the busiest load has " + l.name(at),
		Metrics:  l.metrics(at, f.Metrics()),
		Sections: []page.Section{l.section(), f.Section()},
		Tables:   append(l.headline(), f.Headline()),
		Method: append([]string{"Each client of a closed loop proposes its next command when the previous one is applied. " +
			"Latencies are therefore service times, and omit the queueing that an open loop would show."}, f.Method()...),
	}

	if len(s.Arms) == 1 {
		c.Opening = l.opening(s.Arms[0], at)
		c.Numbers = append(c.Numbers, stops.Numbers...)
		if stops.Title != "" {
			c.Lead = append(c.Lead, format.Titled(stops.Title)+".")
		}
	}
	c.Caveats = append(stops.Caveats, layout.CaveatsOf(layout.RankUnfair, l.otherWinners(at)...)...)
	c.Charts = slices.Concat([]page.Block{l.bars(), l.latencyThroughput()}, stops.Charts)

	if l.clientPort() {
		l.describeClientPort(&c)
	}
	return c, nil
}

// metrics returns the keys by which arms are compared: the peak or the throughput at the busiest load, the outages, the
// latencies at that load, and then the throughput at every load.
func (l *loops) metrics(busiest point, outages []analysis.Key) []analysis.Key {
	keys := []analysis.Key{l.key(busiest, metric.Throughput)}
	if l.hasPeak() {
		keys[0] = peakKey()
	}

	keys = append(keys, outages...)
	keys = append(keys, l.key(busiest, metric.ServiceP50), l.key(busiest, metric.ServiceP99))
	for _, at := range slices.Concat(l.points...) {
		if key := l.key(at, metric.Throughput); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// opening returns the title and the key numbers of a single arm. The title may be quoted out of context, so it states
// the load.
func (l *loops) opening(a *model.Arm, at point) (o layout.Opening) {
	name := "Throughput"
	rate := l.value(a, at, metric.Throughput)
	load := l.name(at)
	if l.hasPeak() {
		name = "Peak throughput"
		rate = lookup.Value(l.Study, a, peakKey())
		load = "at its peak, " + at.size()
	}

	if rate.Value > 0 {
		o.Title = fmt.Sprintf("in a closed loop, the cluster %s %s (%s)", l.verb(), format.Stated(rate), load)
	}
	for _, points := range l.points[1:] {
		other := l.busiest(points)
		if text := lookup.Stated(l.value(a, other, metric.Throughput)); text != "" {
			o.Lead = append(o.Lead, fmt.Sprintf("With %s, it %s %s.", l.name(other), l.verb(), text))
		}
	}

	quantile, latency := l.latency(at)
	o.Numbers = []page.Number{
		lookup.Number(name, rate),
		lookup.Number(quantile+" service time ("+l.name(at)+")", l.value(a, at, latency)),
	}
	o.Numbers = append(o.Numbers,
		steady.RegionNumbers(l.Study, a, at.key(metric.ServiceP50), "p50 service time from %s")...)
	return o
}

// otherWinners returns a caution if the system with the highest throughput at the busiest load does not have it at
// every load. The first screen shows only one load, which must not flatter that system.
func (l *loops) otherWinners(busiest point) []string {
	rivals := l.rivals()
	if len(format.DistinctOf(rivals, (*model.Arm).System)) < 2 {
		return nil
	}

	winner := func(at point) *model.Arm {
		return slices.MaxFunc(rivals, func(a, b *model.Arm) int {
			return cmp.Compare(l.value(a, at, metric.Throughput).Value, l.value(b, at, metric.Throughput).Value)
		})
	}

	first := winner(busiest)
	all := slices.Concat(l.points...)
	lost := slices.DeleteFunc(slices.Clone(all), func(at point) bool {
		return !measured(first, at) || winner(at).System() == first.System()
	})
	if len(lost) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("At %d of %d loads, another system has a higher throughput than %s, such as %s with %s.",
		len(lost), len(all), format.Arm(first.Plain()), format.Arm(winner(lost[0]).Plain()), l.name(lost[0]))}
}
