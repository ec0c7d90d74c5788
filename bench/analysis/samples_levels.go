package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// closed lists each load level of a closed loop.
func (l *lister) closed() {
	omitsDisturbed := len(l.arm.QuotableClosedRuns()) < len(l.arm.ClosedRuns)
	for i, run := range closedRuns(l.arm) {
		for j := range run {
			level := ClosedPoint(run[j])
			for _, f := range metric.Closed.Fields() {
				s := l.series(f.Name, level)
				s.Compared = true
				s.Thresholds = result.AnyThreshold
				s.Samples = append(s.Samples, ofRun(i+1, l.readClosed(f, &run[j]), omitsDisturbed && run[0].Disturbed))
			}
		}
	}

	for i := range l.whole.Closed {
		median := &l.whole.Closed[i]
		quiet := &result.ClosedPoint{}
		if i < len(l.quiet.Closed) {
			quiet = &l.quiet.Closed[i]
		}

		for _, f := range metric.Closed.Fields() {
			s := l.series(f.Name, ClosedPoint(*median))
			s.Summary = result.Sample{Whole: l.readClosed(f, median), Undisturbed: l.readClosed(f, quiet)}
			s.Disturbed = quiet.Disturbed
			s.Entry = result.Entry{Name: closedEntry(*median) + f.CI, Unit: f.Unit, N: median.N}
		}
	}
}

// readClosed returns a metric of a load level. If the client may be the limit, the system can do better.
func (l *lister) readClosed(f metric.Field, p *result.ClosedPoint) result.Reading {
	ofLevel := func(limit result.Finding) bool { return concernsLevel(limit, ClosedPoint(*p)) }
	queues := l.has(finding.LoadLimited, ofLevel) || l.driverLimits(p.PerS)
	switch {
	case f.HigherIsBetter && (queues || l.has(finding.GeneratorLimit, ofLevel)):
		return read(f, p).AtLeast(result.ByClient)
	case isLatency(f.Metric) && queues:
		return read(f, p).AtMost(result.ByClient)
	default:
		return read(f, p)
	}
}

// closedEntry returns the prefix of a closed loop's names in the CI files.
func closedEntry(p result.ClosedPoint) string {
	return fmt.Sprintf("%d proposers, %d B / ", p.Proposers, p.PayloadBytes)
}

// peak lists the highest throughput of each run, if the levels differ only in their clients. A level that is chosen
// from all runs gives all of them the same luck, which their spread does not show. A choice within each run keeps them
// independent.
func (l *lister) peak() {
	levels := l.arm.Closed
	otherPayload := func(p result.ClosedPoint) bool { return p.PayloadBytes != levels[0].PayloadBytes }
	if !HasLevels(l.r) || len(levels) == 0 || slices.ContainsFunc(levels, otherPayload) {
		return
	}

	peak := l.series(metric.Throughput, BestLevel)
	peak.Compared = true
	for i, run := range closedRuns(l.arm) {
		x := ofRun(i+1, result.Exactly(Peak(&result.Arm{Closed: run}).PerS), false)
		for _, p := range run {
			level := l.series(metric.Throughput, ClosedPoint(p))
			own := level.Samples[slices.IndexFunc(level.Samples, func(y result.Sample) bool { return y.Run == x.Run })]
			if own.Whole.Bound() == result.AtLeast { // that level may be the true peak
				x = ofRun(x.Run, x.Whole.AtLeast(own.Whole.Cause), false)
			}
			x.Disturbed = own.Disturbed
			peak.Disturbed = peak.Disturbed || level.Disturbed
		}
		peak.Samples = append(peak.Samples, x)
	}
}

// open lists the latencies at each rate of an open loop that follows a closed one.
func (l *lister) open() {
	clientPort := l.arm.Config["capacity"] != nil
	for i := range l.arm.Open {
		median := &l.arm.Open[i]
		for _, f := range metric.Open.Family("response") {
			s := l.series(f.Name, OpenRate(l.arm, i))
			s.Compared = true
			s.Supplement = clientPort || i > 0
			s.ToleratesLag = true
			s.Entry = result.Entry{
				Name: fmt.Sprintf("open loop, %.0f op/s / %s", median.OfferedPerS, f.CI),
				Unit: f.Unit,
				N:    int64(median.N),
			}

			s.Summary = alone(l.readOpen(f, median, clientPort))
			s.Summary.Disturbed = median.Disturbed
			l.addOpenRuns(s, f, i, clientPort)
		}
	}
}

// addOpenRuns adds the runs at one rate. It omits those without a latency or with a late generator, and adds none
// unless most runs remain.
func (l *lister) addOpenRuns(s *result.Series, f metric.Field, rate int, clientPort bool) {
	runs := l.arm.OpenRuns
	if len(runs) == 0 {
		runs = [][]result.OpenPoint{l.arm.Open}
	}

	undisturbed := 0
	anyBehind := false // even a run that was too far behind to have a latency makes their mean a lower bound
	for i, points := range runs {
		if rate >= len(points) {
			continue
		}

		p := heldFor(f, points[rate], clientPort)
		behind := fellBehind(p, clientPort)
		anyBehind = anyBehind || behind
		if !p.Valid() && !behind { // the omitted run may have been the slowest
			s.Flattered = string(finding.GeneratorLate)
		}
		if r := l.readOpen(f, p, clientPort); r.Known() && (p.Valid() || behind) {
			s.Samples = append(s.Samples, ofRun(i+1, r, p.Disturbed))
			if !p.Disturbed {
				undisturbed++
			}
		}
	}

	if 2*len(s.Samples) <= len(runs) {
		s.Samples = nil
		return
	}
	s.Disturbed = float64(undisturbed) < finding.UndisturbedMin*float64(len(s.Samples))
	for i, x := range s.Samples { // an upper bound leaves no value, so the table then quotes the median run
		if anyBehind {
			s.Samples[i] = ofRun(x.Run, x.Whole.AtLeast(result.ByOverload), x.Disturbed)
		}
	}
}

// heldFor returns a run in one process as valid for a metric, if its only flaw is send lag in higher percentiles.
func heldFor(f metric.Field, p result.OpenPoint, clientPort bool) *result.OpenPoint {
	_, statistic, _ := strings.Cut(f.Name, ".")
	if !clientPort && p.Inflated != "" && !finding.Inflates(p.Inflated, statistic) {
		p.Held = p.Runs
	}
	return &p
}

// fellBehind reports whether the system did not carry the rate of an open loop. In one process, a late generator makes
// a run invalid too.
func fellBehind(p *result.OpenPoint, clientPort bool) bool {
	return !p.Valid() && (clientPort || p.NotOK > 0 || p.AchievedPerS < keptUpMin*p.OfferedPerS)
}

func (l *lister) readOpen(f metric.Field, p *result.OpenPoint, clientPort bool) result.Reading {
	_, statistic, _ := strings.Cut(f.Name, ".")
	saturated := p.Disturbed && l.has(finding.LoadLimited, func(limit result.Finding) bool {
		return limit.Values[finding.OpenRate] == p.OfferedPerS
	})
	switch r := read(f, p); {
	case fellBehind(p, clientPort):
		return r.AtLeast(result.ByOverload)
	case saturated || l.driverLimits(p.OfferedPerS):
		return r.AtMost(result.ByClient)
	case !p.Valid() || finding.Inflates(p.Inflated, statistic):
		return r.AtMost(result.BySendLag)
	default:
		return r
	}
}

// saturation lists the knee, and the latencies at fractions of it. Those are medians, because a result does not store
// their runs over all of the time.
func (l *lister) saturation() {
	search := l.arm.Saturation
	if search == nil {
		return
	}

	knee := l.series(metric.Throughput, Knee)
	knee.Compared = true
	knee.Thresholds = result.AnyThreshold
	knee.Method.Step = search.Step
	knee.Entry = result.Entry{Name: "highest rate", Unit: metric.PerSecond}
	knee.Summary = alone(result.Exactly(search.MaxPerS))
	if search.LowerBound {
		knee.Summary = alone(knee.Summary.Whole.AtLeast(result.BySearchEnd))
	}
	for i := range search.Runs {
		knee.Samples = append(knee.Samples, result.Sample{
			Run:         i + 1,
			Whole:       l.readKnee(&l.whole.Saturation.Runs[i]),
			Undisturbed: l.readKnee(&search.Runs[i]),
		})
	}

	for _, whole := range l.whole.Saturation.Shares {
		var quiet result.SaturationShares
		sameShare := func(q result.SaturationShares) bool { return q.Share == whole.Share }
		if i := slices.IndexFunc(search.Shares, sameShare); i >= 0 {
			quiet = search.Shares[i]
		}

		share := strconv.FormatFloat(whole.Share, 'f', -1, 64)
		for _, f := range metric.Share.Fields() {
			if m := mediansOf(whole)[f.Name]; m.Median != nil {
				s := l.series(f.Name, "share="+share)
				s.Summary.Whole = result.Exactly(*m.Median)
				s.Summary.Undisturbed = readOptional(mediansOf(quiet)[f.Name].Median, f.Unit)
				if l.driverLimits(whole.Share * search.MaxPerS) {
					s.Summary.Whole = s.Summary.Whole.AtMost(result.ByClient)
				}
				s.Entry = result.Entry{Name: share + " of the highest rate / " + f.CI, Unit: f.Unit, N: int64(m.N)}
			}
		}
	}
}

func (l *lister) readKnee(run *result.SaturationRun) result.Reading {
	knee := readOptional(run.KneePerS, metric.PerSecond)
	switch {
	case run.Bound != result.BoundSystem && run.Cause == result.CauseHost:
		return knee.AtLeast(result.ByBusyHost)
	case run.Bound != result.BoundSystem:
		return knee.AtLeast(result.BySearchEnd)
	case l.driverLimits(cmp.Or(orZero(run.NextPerS), knee.Value)):
		return knee.AtLeast(result.ByClient)
	case run.FlatToPerS > 0 && knee.Known():
		knee.High = max(knee.Value, run.FlatToPerS)
		knee.Cause = result.ByFlatCurve
	}
	return knee
}

func mediansOf(s result.SaturationShares) map[string]result.Median {
	return map[string]result.Median{
		metric.ResponseP50:      s.P50Us,
		metric.ResponseP99:      s.P99Us,
		metric.ReadResponseP50:  s.ReadP50Us,
		metric.ReadResponseP99:  s.ReadP99Us,
		metric.WriteResponseP50: s.WriteP50Us,
		metric.WriteResponseP99: s.WriteP99Us,
	}
}

// exchange lists the load levels, heartbeats and connections of a transport benchmark.
func (l *lister) exchange() {
	var rows []result.ExchangeRow
	for i := range l.r.Exchange {
		if row := &l.r.Exchange[i]; row.Arm == l.arm.Name {
			rows = append(rows, *row)
			l.addExchangeRow(row)
		}
	}

	quiet := l.arm.Exchange
	if quiet == nil {
		return
	}
	add := func(entry string, k Key, n int, whole, undisturbed *float64) {
		s := l.series(k.Name, k.At)
		s.Entry = result.Entry{Name: entry, Unit: metric.Micros, N: int64(n)}
		s.Summary = result.Sample{Whole: readOptional(whole, s.Unit), Undisturbed: readOptional(undisturbed, s.Unit)}
		if orZero(whole) != orZero(undisturbed) { // see result.Exchange.Whole
			s.Summary.Whole = s.Summary.Whole.AtMost(result.ByBusyHost)
		}
	}

	whole := quiet.Whole(rows)
	for i, h := range quiet.Heartbeats {
		add("heartbeat, "+h.Beside+" / round trip p99", Key{metric.ServiceP99, "mode=heartbeat,beside=" + h.Beside},
			h.RoundTripUs.N, whole.Heartbeats[i].RoundTripUs.P99, h.RoundTripUs.P99)
	}
	for i, c := range quiet.Connections {
		add("connect, "+c.How+" / p50", Key{metric.ServiceP50, "mode=connect,how=" + c.How},
			c.TookUs.N, whole.Connections[i].TookUs.P50, c.TookUs.P50)
	}
}

func (l *lister) addExchangeRow(row *result.ExchangeRow) {
	if row.Mode != result.ModeEcho && row.Mode != result.ModeStream {
		return
	}

	compared := metric.Throughput
	if row.InFlight <= 1 {
		compared = metric.ServiceP50
	}
	run := min(max(0, row.Run), len(l.r.Exchange)) // bounded, because it becomes an index
	for _, f := range metric.Exchange.Fields() {
		r := read(f, row)
		if f.CI == "" || (r.Value == 0 && f.Name != compared) {
			continue
		}

		s := l.series(f.Name, ExchangePoint(row.Mode, row.SizeBytes, row.InFlight))
		s.Compared = f.Name == compared
		s.Samples = append(s.Samples, ofRun(run, r, row.Disturbed()))
		s.Entry.Name = fmt.Sprintf("%s, %d B, %d in flight / %s", row.Mode, row.SizeBytes, row.InFlight, f.CI)
		s.Entry.Unit = f.Unit
		s.Entry.N++
	}
}
