package analysis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// Key identifies a metric within an arm (a benchmark configuration).
type Key struct {
	Name string
	At   string // the fault kind or load level, if the metric has one
}

// Definition returns the metric's row in the table of metrics.
func (k Key) Definition() metric.Metric { return metric.Named(k.Name) }

// Part reports whether the metric covers only the reads or only the writes.
func (k Key) Part() bool { return k.Definition().PartOf != "" }

// Secondary reports whether the metric only helps to explain other metrics. The leaderless time does, because it is
// part of the outage.
func (k Key) Secondary() bool { return k.Definition().Secondary || k.Name == metric.Leaderless }

// HigherIsBetter reports whether higher values of the metric are better.
func (k Key) HigherIsBetter() bool { return k.Definition().HigherIsBetter }

// Metric holds the values of one metric for one arm. Durations are in microseconds; other values keep their stored
// unit.
type Metric struct {
	Key
	stats.Group
	// Missing counts the runs or trials without a value. Omitting them may bias the remaining values.
	Missing int
	// Disturbed is set by [AbsoluteMetrics] and [UndisturbedMetrics] if a busy host makes the values only bounds.
	Disturbed bool

	runs []int   // the numbers of the runs, if some are omitted
	upTo float64 // see result.Value.UpTo
}

// Coarse reports whether the load was too sparse to resolve an outage, whose values are then upper bounds.
func (m Metric) Coarse() bool { return m.Slack > 0 }

// metrics collects metrics in the order in which they are first added.
type metrics struct {
	all   []*Metric
	byKey map[Key]*Metric
	round int // the run or trial whose values are being added
}

func (ms *metrics) add(name, at string, value float64) *Metric {
	key := Key{name, at}
	m := ms.byKey[key]
	if m == nil {
		m = &Metric{Key: key}
		ms.byKey[key], ms.all = m, append(ms.all, m)
	}
	if value > 0 {
		m.Values, m.Rounds = append(m.Values, value), append(m.Rounds, ms.round)
	} else {
		m.Missing++
	}
	return m
}

// addField adds the value of field f in record.
func (ms *metrics) addField(f metric.Field, at string, record any) *Metric {
	v, _ := f.Value(record)
	if f.Unit == metric.Millis {
		v *= usPerMs
	}
	return ms.add(f.Name, at, v)
}

const usPerMs = 1000

func orZero(v *float64) float64 {
	if v == nil {
		return 0
	}
	return *v
}

// Stopping returns what ended the rounds of an arm. paired is false if its runs are not compared by round.
func Stopping(r *result.Result, arm *result.Arm) (st stats.Stopping, paired bool) {
	if s := r.Summary.Sequential; s != nil {
		return stats.Stopping{Precision: s.Precision, Extensions: s.Extensions}, true
	}
	paired = arm.Config["interleave"] == "slices" || arm.Config["interleave"] == "rounds"
	return stats.Stopping{Fixed: paired}, paired
}

// NextToIdleClusters reports whether any round of a result took turns in slices while the waiting clusters kept
// running, which changes its absolute numbers. The scenario's key interleave does not tell, because it is only a
// request.
func NextToIdleClusters(r *result.Result) bool {
	return slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool {
		return f.Code == finding.InSlices && f.Values[finding.Paused] != true
	})
}

// Method describes how the arms of a result are compared in pairs. It returns "" if they are not.
func Method(r *result.Result) string {
	for i := range r.Summary.Arms {
		if st, paired := Stopping(r, &r.Summary.Arms[i]); paired {
			return st.Method()
		}
	}
	return ""
}

// Metrics returns all comparable metrics of an arm, for comparisons within its result. They cover disturbed time too,
// because a disturbance reaches all arms. They have rounds only if [Stopping] says that the arm is paired.
func Metrics(r *result.Result, arm *result.Arm) []Metric {
	ms := metrics{byKey: map[Key]*Metric{}}
	ms.addClosed(arm)
	ms.addKnee(arm)
	ms.addSteady(r, arm)
	ms.addFaults(r, arm)
	ms.addExchange(r, arm)

	var all []Metric
	for _, m := range ms.all {
		var paired bool
		m.Stopping, paired = Stopping(r, arm)
		if !paired {
			m.Rounds = nil
		}

		m.Final = r.Summary.Sequential != nil && slices.Contains(r.Summary.Sequential.Final, arm.Name)
		tail := m.Definition().Tail
		if tail && m.At == "" && arm.Steady != nil {
			m.Stalls = arm.Steady.Stalls
		}
		if tail && m.At == "" && (m.Stopping.Fixed || m.Stopping.Precision > 0) {
			m.NeedsLong, m.Long = true, longRounds(arm, m.Rounds)
			if slices.ContainsFunc(r.Summary.FindingsOf(arm.Name), stallDiscarded) {
				m.Long = nil // no run can rule out a stall that was seen
			}
		}
		if len(m.Values) > 0 {
			all = append(all, *m)
		}
	}

	return all
}

func (ms *metrics) addClosed(arm *result.Arm) {
	runs := map[string]int{}
	for _, p := range ClosedPoints(arm) {
		at := ClosedPoint(p)
		runs[at]++
		ms.round = runs[at]
		for _, f := range metric.Closed.Fields() {
			ms.addField(f, at, &p)
		}
	}
}

// ClosedPoints returns the closed-loop results of every run at every load level. If per-run data is missing, it returns
// the medians.
func ClosedPoints(arm *result.Arm) []result.ClosedPoint {
	if points := slices.Concat(arm.ClosedRuns...); len(points) > 0 {
		return points
	}
	return arm.Closed
}

// ClosedPoint returns the [Key.At] value for a closed-loop load level.
func ClosedPoint(p result.ClosedPoint) string {
	at := fmt.Sprintf("proposers=%d,payload=%dB", p.Proposers, p.PayloadBytes)
	if p.Batch > 1 {
		at += fmt.Sprintf(",batch=%d", p.Batch)
	}
	return at
}

// Knee is the [Key.At] value for the result of a saturation search.
const Knee = "knee"

func (ms *metrics) addKnee(arm *result.Arm) {
	if arm.Saturation == nil {
		return
	}
	for i, run := range arm.Saturation.Runs {
		ms.round = i + 1
		m := ms.add(metric.Throughput, Knee, orZero(run.KneePerS))
		m.Step = arm.Saturation.Step
		m.LowerBound = m.LowerBound || run.Bound != result.BoundSystem || run.FlatToPerS > 0
		if !arm.Saturation.LowerBound { // a search that something else ended has no upper end
			m.upTo = max(m.upTo, run.FlatToPerS)
		}
	}
}

func (ms *metrics) addFaults(r *result.Result, arm *result.Arm) {
	for _, f := range arm.Faults {
		if f.Kind == faultkind.NoOp {
			continue
		}

		ms.round = 0
		var own []result.Trial
		for i := range r.Trials {
			t := &r.Trials[i]
			if t.Arm != arm.Name || t.Kind != f.Kind {
				continue
			}

			own = append(own, *t)
			ms.round++
			for _, field := range metric.Fault.Fields() {
				switch _, measured := field.Value(t); {
				case field.Optional && !measured:
				case t.NoFailoverMs <= 0:
					ms.addField(field, f.Kind, t)
				case field.Name == metric.Outage:
					ms.add(metric.Outage, f.Kind, usPerMs*t.NoFailoverMs).LowerBound = true
				default: // no failover: the stored value includes the time that the benchmark waited
					ms.add(field.Name, f.Kind, 0)
				}
			}
		}

		for _, field := range metric.Fault.Fields() {
			if m := ms.byKey[Key{field.Name, f.Kind}]; m != nil {
				m.Slack = OutageBounds(own, f.Kind, field.Name).Slack()
			}
		}
	}

	for _, f := range r.Summary.FindingsOf(arm.Name) {
		kind, _ := f.Values["kind"].(string)
		if m := ms.byKey[Key{metric.Outage, kind}]; m != nil && f.Code == finding.OutageCorrectedBound {
			m.LowerBound = true
		}
	}
}

func (ms *metrics) addExchange(r *result.Result, arm *result.Arm) {
	for i := range r.Exchange {
		row := &r.Exchange[i]
		if row.Arm != arm.Name || row.Disturbed() || (row.Mode != result.ModeEcho && row.Mode != result.ModeStream) {
			continue
		}
		at := ExchangePoint(row.Mode, row.SizeBytes, row.InFlight)
		ms.round = min(max(0, row.Run), len(r.Exchange)) // bounded, because it becomes an index
		if row.InFlight > 1 {
			ms.add(metric.Throughput, at, row.PerS)
		} else {
			ms.add(metric.ServiceP50, at, row.P50Us)
		}
	}
}

// ExchangePoint returns the [Key.At] value for a load level of a transport benchmark.
func ExchangePoint(mode string, sizeBytes, inFlight int) string {
	return fmt.Sprintf("mode=%s,payload=%dB,in_flight=%d", mode, sizeBytes, inFlight)
}
