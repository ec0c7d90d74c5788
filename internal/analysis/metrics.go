package analysis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Names of the main metrics in reports.
const (
	Throughput  = metric.Throughput
	ResponseP50 = metric.ResponseP50
	ResponseP99 = metric.ResponseP99
	TailMean    = metric.TailMean
	ServiceP50  = metric.ServiceP50
	ServiceP99  = metric.ServiceP99
	Outage      = metric.Outage
	Leaderless  = metric.Leaderless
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

// HigherIsBetter reports whether higher values of the metric are better.
func (k Key) HigherIsBetter() bool { return k.Definition().HigherIsBetter }

// Metric holds the values of one metric for one arm. Durations are in microseconds; other values keep their stored
// unit.
type Metric struct {
	Key
	stats.Group
	// Missing counts the runs or trials without a value. Omitting them may bias the remaining values.
	Missing int
}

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
	sliced := arm.Config["interleave"] == "slices"
	return stats.Stopping{Fixed: sliced}, sliced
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

// Metrics returns all comparable metrics of an arm. They have rounds only if [Stopping] says that it is paired.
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
		if m.Stopping, paired = Stopping(r, arm); !paired {
			m.Rounds = nil
		}
		m.Final = r.Summary.Sequential != nil && slices.Contains(r.Summary.Sequential.Final, arm.Name)
		tail := m.Name == TailMean || m.Name == ResponseP99 || m.Definition().PartOf == ResponseP99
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

func stallDiscarded(f result.Finding) bool { return f.Code == finding.StallDiscarded }

// LongRunOperations is the minimum number of measured operations of a long run. A shorter run on a new cluster can miss
// a stall that comes every 10,000 entries, such as a snapshot.
const LongRunOperations = 12_000

// longRounds returns those of the rounds in which the arm's steady phase was long.
func longRounds(arm *result.Arm, rounds []int) []int {
	runs := SteadyRuns(arm)
	return slices.DeleteFunc(slices.Clone(rounds), func(round int) bool {
		return runs[round-1].ResponseUs.N < LongRunOperations
	})
}

// keptUpMin is the minimum fraction of the offered rate that a run must achieve to count as keeping up.
const keptUpMin = 0.99

// SteadyRuns returns the steady phase of each run. An arm with a single run stores only its total.
func SteadyRuns(arm *result.Arm) []result.SteadyRun {
	if s := arm.Steady; s != nil && len(arm.SteadyRuns) == 0 {
		return []result.SteadyRun{{
			AchievedPerS: s.AchievedPerS, ResponseUs: s.ResponseUs, Inflated: s.Inflated, TailMeanUs: s.TailMeanUs,
			ReadResponseUs: s.ReadResponseUs, WriteResponseUs: s.WriteResponseUs,
			CommittedPerS: s.CommittedPerS,
		}}
	}
	return arm.SteadyRuns
}

func (ms *metrics) addSteady(r *result.Result, arm *result.Arm) {
	if arm.Steady == nil {
		return
	}
	runs := SteadyRuns(arm)
	// Compare throughput only if some arm was overloaded. Otherwise it just equals the offered rate.
	limited, overloaded, abandoned, byRun := false, false, false, map[int]finding.Values{}
	for _, f := range r.Summary.Findings {
		limited = limited || f.Severity == result.SeverityOverload
		if f.Severity == result.SeverityOverload && f.Arm == arm.Name {
			overloaded, abandoned = true, abandoned || f.Values[finding.Abandoned] == true
			if f.Values[finding.WaitedP50] != nil {
				byRun[f.Run] = f.Values
			}
		}
	}
	// Among many rounds, some have send lag in their tail. Omitting those would select rounds by their latency, so they
	// stay unless they are the majority.
	inflated := slices.DeleteFunc(slices.Clone(runs), func(run result.SteadyRun) bool { return run.Inflated == "" })
	tolerated := r.Summary.Sequential != nil && 2*len(inflated) <= len(runs)
	for i, run := range runs {
		if ms.round = i + 1; tolerated {
			run.Inflated = ""
		}
		if _, late := Committed(arm.Steady); limited && late && committedMore(run.CommittedPerS, run.AchievedPerS) {
			m := ms.add(Throughput, "", run.CommittedPerS)
			m.LowerBound = m.LowerBound || !OnlyWrites(arm)
		} else if limited { // only a lower bound if the run kept up, or if timed-out operations were not counted
			m, keptUp := ms.add(Throughput, "", run.AchievedPerS), run.AchievedPerS >= keptUpMin*run.OfferedPerS
			m.LowerBound = m.LowerBound || !overloaded || abandoned || keptUp && run.OfferedPerS > 0
		}
		known := func(response *float64, name string) float64 { // caps censored values at the time actually waited
			if waited, ok := byRun[max(1, run.Run)][name].(float64); ok && waited > 0 {
				return min(orZero(response), waited)
			}
			return orZero(response)
		}
		if finding.Inflates(run.Inflated, "p99") && !overloaded { // an inflated p99 is only an upper bound
			run.ResponseUs.P99, run.TailMeanUs = nil, 0
		}
		if run.Inflated == "p50" && !overloaded {
			run.ResponseUs.P50 = nil
		}
		ms.add(ResponseP50, "", known(run.ResponseUs.P50, finding.WaitedP50)).LowerBound = overloaded
		ms.add(ResponseP99, "", known(run.ResponseUs.P99, finding.WaitedP99)).LowerBound = overloaded
		ms.add(TailMean, "", run.TailMeanUs).LowerBound = overloaded
		ms.addParts(&run, overloaded, byRun[max(1, run.Run)] != nil)
	}
	for _, f := range metric.Steady.Fields() {
		if !f.Secondary || f.Name == TailMean || f.PartOf != "" {
			continue // added above, with corrections
		}
		for i := range arm.SteadyRuns {
			ms.round = i + 1
			ms.addField(f, "", &arm.SteadyRuns[i])
		}
		if len(arm.SteadyRuns) == 0 {
			ms.addField(f, "", arm.Steady)
		}
	}
}

// addParts adds the response times of the reads and of the writes. A censored run has none: it records failed
// operations at their timeout, and the time actually waited is not stored by operation.
func (ms *metrics) addParts(run *result.SteadyRun, overloaded, censored bool) {
	for _, f := range metric.Steady.Fields() {
		if f.PartOf == "" {
			continue
		}
		v, _ := f.Value(run)
		if censored || !overloaded && finding.Inflates(run.Inflated, strings.TrimPrefix(f.Name, f.Family()+".")) {
			v = 0
		}
		ms.add(f.Name, "", v).LowerBound = overloaded
	}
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
		m := ms.add(Throughput, Knee, orZero(run.KneePerS))
		m.Step = arm.Saturation.Step
		m.LowerBound = m.LowerBound || run.Bound != result.BoundSystem
	}
}

func (ms *metrics) addFaults(r *result.Result, arm *result.Arm) {
	for _, f := range arm.Faults {
		if f.Kind == result.KindNoOp {
			continue
		}
		ms.round = 0
		for i := range r.Trials {
			t := &r.Trials[i]
			if t.Arm != arm.Name || t.Kind != f.Kind {
				continue
			}
			ms.round++
			for _, field := range metric.Fault.Fields() {
				switch _, measured := field.Value(t); {
				case field.Optional && !measured:
				case t.NoFailoverMs <= 0:
					ms.addField(field, f.Kind, t)
				case field.Name == Outage:
					ms.add(Outage, f.Kind, usPerMs*t.NoFailoverMs).LowerBound = true
				default: // no failover: the stored value includes the time that the benchmark waited
					ms.add(field.Name, f.Kind, 0)
				}
			}
		}
	}
	for _, f := range r.Summary.FindingsOf(arm.Name) {
		kind, _ := f.Values["kind"].(string)
		if m := ms.byKey[Key{Outage, kind}]; m != nil && f.Code == finding.OutageCorrectedBound {
			m.LowerBound = true
		}
	}
}

func (ms *metrics) addExchange(r *result.Result, arm *result.Arm) {
	for i := range r.Exchange {
		row := &r.Exchange[i]
		if row.Arm != arm.Name || row.Disturbed() || row.Mode != result.ModeEcho && row.Mode != result.ModeStream {
			continue
		}
		at := ExchangePoint(row.Mode, row.SizeBytes, row.InFlight)
		ms.round = min(max(0, row.Run), len(r.Exchange)) // bounded, because it becomes an index
		if row.InFlight > 1 {
			ms.add(Throughput, at, row.PerS)
		} else {
			ms.add(ServiceP50, at, row.P50Us)
		}
	}
}

// ExchangePoint returns the [Key.At] value for a load level of a transport benchmark.
func ExchangePoint(mode string, sizeBytes, inFlight int) string {
	return fmt.Sprintf("mode=%s,payload=%dB,in_flight=%d", mode, sizeBytes, inFlight)
}
