package analysis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// stepDuration names the time that a step of an operational scenario took.
const stepDuration = "duration"

// tracker names the numbers of an arm that the CI files track.
type tracker struct {
	row *result.TableArm
	// stored is the arm's summary. whole and quiet are that with and without the disturbed time.
	stored, whole, quiet *result.Arm
}

// track gives the values of an arm their entries in the CI files. A number that is not among them becomes a detail.
func track(r *result.Result, arm *result.Arm, row *result.TableArm) {
	t := tracker{row: row, stored: arm, whole: new(arm.Whole()), quiet: new(arm.Undisturbed())}
	t.steady()
	t.rates()
	t.closed()
	t.open()
	t.saturation()
	t.exchange(rowsOf(r, arm.Name))
	t.steps()
	t.faults()
	t.withoutRegion()
	t.errorRates(r.Trials)
}

// add tracks the arm's value of the metric and point of v. If the arm has none, it tracks v, provided that v is known.
// It omits a secondary metric whose value is 0, because CI actions compare values by ratio.
func (t tracker) add(name string, unit metric.Unit, n int, v result.Value, known bool) {
	v.Entry = result.Entry{Name: name, Unit: unit, N: int64(n)}
	same := func(own result.Value) bool { return own.Metric == v.Metric && own.Point == v.Point }
	if i := slices.IndexFunc(t.row.Values, same); i >= 0 {
		t.row.Values[i].Entry = v.Entry
	} else if known && (v.Value > 0 || !v.Definition().Secondary) {
		t.row.Details = append(t.row.Details, v)
	}
}

func (t tracker) steady() {
	s := t.whole.Steady
	for _, f := range metric.Steady.Fields() {
		if s == nil || f.CI == "" {
			continue
		}

		n := operations(f, s, s.ResponseUs)
		if n == 0 { // an earlier release stored only the runs over all of the time
			for _, run := range t.whole.SteadyRuns {
				n += operations(f, &run, run.ResponseUs)
			}
		}
		size, known := f.Value(s)
		t.add(f.CI, f.Unit, n, pooled(Key{Name: f.Name}, size, len(SteadyRuns(t.whole))), known && !f.Timed())
	}

	// A stall in one of many runs barely moves their geometric mean, so a CI action needs the pooled p99 too. Under
	// overload, that is only the clients' timeout.
	runs := len(SteadyRuns(t.whole))
	if runs > 1 && s != nil && s.ResponseUs.P99 != nil && t.row.Status != result.StatusOverloaded {
		v := pooled(Key{metric.ResponseP99, "all operations"}, *s.ResponseUs.P99, runs)
		v = withHost(v, orZero(t.quiet.Steady.ResponseUs.P99), t.quiet.Steady.Disturbed)
		t.add("response p99 of all operations", metric.Micros, s.ResponseUs.N, v, true)
	}
}

// operations returns the sample size of a field of a record whose operations have the given response times.
func operations(f metric.Field, record any, responses result.Quantiles) int {
	if q, ok := f.Pointer(record).(*result.Quantiles); ok {
		return q.N
	}
	return responses.N
}

// rates tracks the response times at each rate of a load with steps.
func (t tracker) rates() {
	for _, rate := range StepRates(t.stored) {
		n := 0
		for i := range t.stored.SteadyRates {
			if p := &t.stored.SteadyRates[i]; p.RatePerS == rate {
				n += p.ResponseUs.N
			}
		}
		for _, f := range metric.Steady.Family("response") {
			t.add(fmt.Sprintf("steps of %g op/s / %s", rate, f.CI), f.Unit, n, pooled(Key{f.Name, AtRate(rate)}, 0, 0), false)
		}
	}
}

func (t tracker) closed() {
	for i, p := range t.whole.Closed {
		var quiet result.ClosedPoint
		if i < len(t.quiet.Closed) {
			quiet = t.quiet.Closed[i]
		}

		for _, f := range metric.Closed.Fields() {
			median, known := f.Value(&p)
			undisturbed, _ := f.Value(&quiet)
			v := pooled(Key{f.Name, ClosedPoint(p)}, median, max(1, len(t.whole.ClosedRuns)))
			t.add(closedEntry(p)+f.CI, f.Unit, int(p.N),
				withHost(v, undisturbed, quiet.Disturbed), known && (p.N > 0 || f.Name == metric.Throughput))
		}
	}
}

func (t tracker) open() {
	for i, p := range t.stored.Open {
		at := OpenRate(t.stored, i)
		for _, f := range metric.Open.Family("response") {
			median, known := f.Value(&p)
			v := withHost(pooled(Key{f.Name, at}, median, max(1, p.Runs)), 0, p.Disturbed)
			if m := openMetric(t.stored, i, f, at, false); len(m.Values) > 0 {
				v = valueOf(m, openMetric(t.stored, i, f, at, true))
			} else if !p.Valid() { // the generator was late
				v.Bound = result.AtMost
			}

			_, statistic, _ := strings.Cut(f.Name, ".")
			if v.Bound == result.Exact && finding.Inflates(p.Inflated, statistic) {
				v.Bound = result.AtMost
			}
			t.add(fmt.Sprintf("open loop, %.0f op/s / %s", p.OfferedPerS, f.CI), f.Unit, p.N, v, known && median > 0)
		}
	}
}

// saturation tracks the knee, and the latencies at fractions of it. Those are medians, because a result does not store
// their runs over all of the time.
func (t tracker) saturation() {
	s := t.stored.Saturation
	if s == nil {
		return
	}
	t.add("highest rate", metric.PerSecond, 0, pooled(Key{metric.Throughput, Knee}, s.MaxPerS, len(s.Runs)), true)

	medians := func(s result.SaturationShares) map[string]result.Median {
		return map[string]result.Median{
			metric.ResponseP50:      s.P50Us,
			metric.ResponseP99:      s.P99Us,
			metric.ReadResponseP50:  s.ReadP50Us,
			metric.ReadResponseP99:  s.ReadP99Us,
			metric.WriteResponseP50: s.WriteP50Us,
			metric.WriteResponseP99: s.WriteP99Us,
		}
	}
	for _, whole := range t.whole.Saturation.Shares {
		var quiet map[string]result.Median
		if i := slices.IndexFunc(s.Shares, func(q result.SaturationShares) bool { return q.Share == whole.Share }); i >= 0 {
			quiet = medians(s.Shares[i])
		}

		share := strconv.FormatFloat(whole.Share, 'f', -1, 64)
		for _, f := range metric.Share.Fields() {
			if m := medians(whole)[f.Name]; m.Median != nil {
				v := withHost(pooled(Key{f.Name, "share=" + share}, *m.Median, m.N), orZero(quiet[f.Name].Median), false)
				t.add(share+" of the highest rate / "+f.CI, f.Unit, m.N, v, true)
			}
		}
	}
}

// rowsOf returns the rows of one arm of a transport benchmark.
func rowsOf(r *result.Result, arm string) (rows []result.ExchangeRow) {
	for i := range r.Exchange {
		if r.Exchange[i].Arm == arm {
			rows = append(rows, r.Exchange[i])
		}
	}
	return rows
}

func (t tracker) exchange(rows []result.ExchangeRow) {
	x := t.stored.Exchange
	if x == nil {
		return
	}

	for i := range x.Cells {
		t.cell(&x.Cells[i], rows)
	}

	quantile := func(name string, k Key, n int, whole, undisturbed *float64) {
		v := pooled(k, orZero(whole), 0)
		if orZero(whole) != orZero(undisturbed) {
			v.Bound = result.AtMost
		}
		t.add(name, metric.Micros, n, withHost(v, orZero(undisturbed), false), whole != nil)
	}
	whole := x.Whole(rows)
	for i, h := range x.Heartbeats {
		quantile("heartbeat, "+h.Beside+" / round trip p99", Key{metric.ServiceP99, "mode=heartbeat,beside=" + h.Beside},
			h.RoundTripUs.N, whole.Heartbeats[i].RoundTripUs.P99, h.RoundTripUs.P99)
	}
	for i, c := range x.Connections {
		quantile("connect, "+c.How+" / p50", Key{metric.ServiceP50, "mode=connect,how=" + c.How},
			c.TookUs.N, whole.Connections[i].TookUs.P50, c.TookUs.P50)
	}
}

// cell tracks one load level of a transport benchmark.
func (t tracker) cell(c *result.ExchangeCell, rows []result.ExchangeRow) {
	at := ExchangePoint(c.Mode, c.SizeBytes, c.InFlight)
	for _, f := range metric.Exchange.Fields() {
		whole := Metric{Key: Key{f.Name, at}}
		var quiet Metric
		for i := range rows {
			row := &rows[i]
			if f.CI == "" || row.Mode != c.Mode || row.SizeBytes != c.SizeBytes || row.InFlight != c.InFlight {
				continue
			}
			if v, _ := f.Value(row); v > 0 {
				whole.Values = append(whole.Values, v)
				whole.runs = append(whole.runs, row.Run)
				if !row.Disturbed() {
					quiet.Values = append(quiet.Values, v)
				}
			}
		}

		if len(whole.Values) > 0 {
			quiet.Disturbed = len(quiet.Values) == 0
			t.add(fmt.Sprintf("%s, %d B, %d in flight / %s", c.Mode, c.SizeBytes, c.InFlight, f.CI), f.Unit,
				len(whole.Values), valueOf(whole, quiet), true)
		}
	}
}

// steps tracks the duration and the metrics of each step of an operational scenario.
func (t tracker) steps() {
	for _, s := range result.StepsOf(t.stored) {
		add := func(name, entry string, unit metric.Unit, of func(*result.Step) (float64, bool)) {
			var us []float64
			var outages outage.Sample
			for _, step := range s.Runs {
				if v, ok := of(step); ok {
					us = append(us, v*metric.Micros.InSecond()/unit.InSecond())
					outages.Add(step.OutageMs, step.OutageIdleMs)
				}
			}
			if len(us) == 0 {
				return
			}

			m := Metric{Key: Key{name, "step=" + s.Name}, Group: stats.Group{Values: us}}
			v := pooled(m.Key, stats.Median(slices.Sorted(slices.Values(us))), len(us))
			if slices.Min(us) > 0 { // otherwise the geometric mean would be 0
				if name == metric.Outage {
					m.Slack = outages.Slack()
				}
				v = valueOf(m, Metric{})
			}
			v.Unit = metric.Micros
			t.add("step "+s.Name+" / "+entry, unit, len(us), v, true)
		}

		add(stepDuration, stepDuration, metric.Micros, func(s *result.Step) (float64, bool) { return s.TookUs(), true })
		for _, f := range metric.Step.Fields() {
			add(f.Name, f.CI, f.Unit, func(s *result.Step) (float64, bool) { return f.Value(s) })
		}
	}
}

// faults tracks the typical trial of each fault, and the p95 of its trials.
func (t tracker) faults() {
	for i := range t.stored.Faults {
		whole := &t.stored.Faults[i]
		quiet := &t.quiet.Faults[i]
		for _, f := range metric.Fault.Fields() {
			q := *f.Pointer(whole).(*result.Quantiles)
			undisturbed := *f.Pointer(quiet).(*result.Quantiles)
			low := whole.LowerBounds(f.Name)
			scale := unitOf(Key{Name: f.Name}).InSecond() / f.Unit.InSecond()

			add := func(name, statistic string, value, undisturbed, low *float64) {
				v := pooled(Key{f.Name, whole.Kind}, scale*orZero(value), q.N)
				if outage.CoarseStatistic(low, value) {
					v.Bound = result.AtMost
					v.Sample.Slack = *value / max(0, *low)
				}
				v = withHost(v, scale*orZero(undisturbed), quiet.Disturbed)
				v.Metric = name
				t.add(whole.Kind+" / "+f.CI+" "+statistic, f.Unit, q.N, v, value != nil && (*value > 0 || !f.Secondary))
			}
			t.add(whole.Kind+" / "+f.CI, f.Unit, q.N, pooled(Key{f.Name, whole.Kind}, 0, q.N), false)
			add(f.Name+".p50", "p50", q.P50, undisturbed.P50, low.P50)
			add(f.Name+".p95", "p95", q.P95, undisturbed.P95, low.P95)
		}
	}
}

// withoutRegion tracks the response times while a region was lost. They pool the operations of all trials.
func (t tracker) withoutRegion() {
	for i := range t.stored.Faults {
		fault := &t.stored.Faults[i]
		if !faultkind.TraitsOf(fault.Kind).Region || fault.Under == nil || fault.NoFailover != nil {
			continue
		}

		for _, f := range slices.Concat(metric.Steady.Family("response"), metric.Steady.Family("write_response")) {
			us, known := f.Value(fault.Under)
			v := withHost(pooled(Key{f.Name, fault.Kind}, us, fault.Trials), 0, fault.Disturbed)
			t.add(fault.Kind+" / "+f.CI, f.Unit, operations(f, fault.Under, fault.Under.ResponseUs), v, known)
		}
	}
}
