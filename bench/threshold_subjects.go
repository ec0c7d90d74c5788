package bench

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// steadyPhase names the subject of an arm's fault-free time.
const steadyPhase = "steady phase"

// subject is one measurement that a threshold applies to.
type subject struct {
	name  string
	point string // the fault kind or load level, or "" for the steady phase and its runs
	q     result.Quantiles
	part  bool // a subset of another subject; ignored if its sample is too small
	// disturbed is set if a busy host made the values worse than the true ones.
	disturbed bool
	unstored  bool // see Threshold.withUnstored

	lag      result.Quantiles // send lag, which may inflate p99.9 and the maximum
	inflated string           // the lowest quantile that is an upper bound
	// loadLimited is set if the cause of inflated is that the load saturated its own host or link.
	loadLimited bool

	noFailover *result.NoFailover // set if a trial had no failover, so the outage is a lower bound
	trials     int
	lowerBound bool             // see result.FaultSummary.OutageLowerBound
	low        result.Quantiles // see result.FaultSummary.OutageLowMs

	runs    stats.Group // per-run values, for a scalar metric such as throughput
	missing bool        // at least one run did not measure the metric
}

func (s subject) judged(held Held, format string, args ...any) judgement {
	return judgement{subject: s.name, held: held, detail: fmt.Sprintf(format, args...)}
}

// subjects returns the measurements of an arm that match the threshold. It includes each run's response times in
// addition to the pooled distribution, because pooling can hide a bad run.
func (t Threshold) subjects(arm result.Arm) (all []subject) {
	if t.name.Definition().PerRun() {
		return t.perRun(&arm)
	}

	t.name.Metric = analysis.Undivided(&arm, t.name.Metric)
	for _, f := range arm.Faults {
		q, _ := t.quantiles(metric.Fault, &f)
		expected := t.name.Metric == metric.Outage ||
			(faultkind.ElectionFollows(f.Kind) && (!t.name.Definition().Optional || f.NoFailover != nil))
		if t.namesFault(f.Kind) && (q.N > 0 || expected) {
			all = append(all, subject{
				name:       f.Kind,
				point:      f.Kind,
				q:          q,
				noFailover: f.NoFailover,
				trials:     f.Trials,
				disturbed:  f.Disturbed,
				lowerBound: f.OutageLowerBound && t.name.Metric == metric.Outage,
				low:        f.LowerBounds(t.name.Metric),
			})
		}
	}

	for _, p := range arm.Closed {
		if at := analysis.ClosedPoint(p); t.name.Definition().In(metric.Closed) && t.name.Includes(at) {
			all = append(all, subject{name: at, point: at, q: t.closedQuantiles(&p), disturbed: p.Disturbed})
		}
	}

	if arm.Steady == nil || t.name.At != "" {
		return all
	}

	add := func(name string, record any, inflated string, part bool) {
		q, ok := t.quantiles(metric.Steady, record)
		s := subject{name: name, q: q, part: part, disturbed: arm.Steady.Disturbed}
		ofKind := t.name.Definition().PartOf != ""
		if t.name.Metric == "response" || ofKind { // no other metric includes the send lag
			s.inflated = inflated
			s.lag = arm.Steady.SendLagUs
		}
		if arm.Steady.LoadLimited && (t.name.Metric == "service" || s.inflated == "p50") {
			s.inflated = "p50"
			s.loadLimited = true
		}
		if ok && (!ofKind || q.N > 0) {
			all = append(all, s)
		}
	}
	add(steadyPhase, arm.Steady, arm.Steady.Inflated, false)
	for _, run := range arm.SteadyRuns {
		add(fmt.Sprintf("run %d", run.Run), &run, run.Inflated, true)
	}

	return all
}

// quantiles returns the distribution of the threshold's metric in a record, if the record has it.
func (t Threshold) quantiles(source metric.Source, record any) (result.Quantiles, bool) {
	for _, f := range source.Family(t.name.Metric) {
		if q, ok := f.Pointer(record).(*result.Quantiles); ok {
			return *q, true
		}
	}
	return result.Quantiles{}, false
}

// closedQuantiles returns the sample size of a closed-loop measurement and, if it was recorded, the threshold's
// statistic.
func (t Threshold) closedQuantiles(p *result.ClosedPoint) result.Quantiles {
	q := result.Quantiles{N: int(p.N)}
	for _, f := range metric.Closed.Family(t.name.Metric) {
		if v, ok := f.Value(p); ok && p.N > 0 && f.Name == t.name.Metric+"."+t.name.Statistic {
			*t.statistic(&q) = &v
		}
	}
	return q
}

// statistic returns the field of q that the threshold names.
func (t Threshold) statistic(q *result.Quantiles) **float64 {
	return map[string]**float64{
		"min":  &q.Min,
		"p50":  &q.P50,
		"p90":  &q.P90,
		"p95":  &q.P95,
		"p99":  &q.P99,
		"p999": &q.P999,
		"max":  &q.Max,
	}[t.name.Statistic]
}

// perRun returns the per-run values at each load level. Unlike analysis.Metrics, it includes a throughput of 0, and the
// throughput of an open loop that sustained its offered rate.
func (t Threshold) perRun(arm *result.Arm) (all []subject) {
	add := func(name string, source metric.Source, record any, lowerBound, disturbed bool) {
		fields := source.Family(t.name.Metric)
		if len(fields) == 0 || !t.name.Includes(name) {
			return
		}

		i := slices.IndexFunc(all, func(s subject) bool { return s.name == name })
		if i < 0 {
			i = len(all)
			all = append(all, subject{name: name})
			if source != metric.Steady {
				all[i].point = name
			}
		}

		v, _ := fields[0].Value(record)
		s := &all[i]
		s.runs.Values = append(s.runs.Values, v)
		s.runs.LowerBound = s.runs.LowerBound || lowerBound
		s.disturbed = s.disturbed || disturbed
		s.missing = s.missing || (v == 0 && !fields[0].HigherIsBetter) // 0 means "not measured" if lower is better
	}

	bound := arm.Steady != nil && (arm.Steady.Disturbed || t.hostExplainsRate(arm.Steady))
	for _, run := range arm.SteadyRuns {
		add(steadyPhase, metric.Steady, &run, false, bound || run.Disturbed)
	}

	if arm.Steady != nil && len(arm.SteadyRuns) == 0 {
		add(steadyPhase, metric.Steady, arm.Steady, false, bound)
	}

	for _, p := range analysis.ClosedPoints(arm) {
		add(analysis.ClosedPoint(p), metric.Closed, &p, false, p.Disturbed)
	}
	if arm.Saturation != nil {
		for _, run := range arm.Saturation.Runs { // a run that sustained no rate has a lower bound of 0
			open := run.Bound != result.BoundSystem || run.KneePerS == nil || run.FlatToPerS >= t.limit
			add(analysis.Knee, metric.Knee, &run, open, false)
		}
	}
	return all
}

// judgeRuns applies the threshold to per-run values. If they fall on both sides of the limit, it uses the statistical
// test of [stats.Rule].
func (t Threshold) judgeRuns(s subject) judgement {
	if s.missing {
		return s.judged(HeldUnknown, ", a run has no value")
	}

	low := slices.Min(s.runs.Values)
	high := slices.Max(s.runs.Values)
	rule := stats.Rule{HigherIsBetter: t.above}
	c := rule.Regression(stats.Group{Values: []float64{t.limit, t.limit}}, s.runs, 0)
	held := map[stats.Outcome]Held{stats.Equivalent: HeldYes, stats.Worse: HeldNo}[c.Outcome]
	if over := low > t.limit; over || (!s.runs.LowerBound && (high < t.limit || low == high)) {
		held = HeldNo
		if (t.above && over) || (!t.above && high < t.limit) {
			held = HeldYes
		}
	}

	text := ""
	if held == "" {
		held = HeldUnknown
		text = strings.TrimPrefix(rule.Describe(c, "run"), string(c.Outcome)) + ","
	}

	text += " with "
	if s.runs.LowerBound {
		text += "at least "
	}
	if low != high {
		text += strings.TrimSuffix(t.format(low), "/s") + " to "
	}
	return s.judged(held, "%s%s", text, t.format(high))
}

// format formats a value of the threshold's metric in the syntax of a limit.
func (t Threshold) format(v float64) string {
	switch m := t.name.Definition(); {
	case m.Unit == metric.PerSecond:
		return fmt.Sprintf("%.0f/s", v)
	case m.Unit == metric.Bytes:
		return fmt.Sprintf("%.1fMiB", v/(1<<20))
	case !m.Unit.IsTime():
		return strconv.FormatFloat(math.Round(v*1e6)/1e6, 'f', -1, 64)
	case m.PerRun():
		return time.Duration(v * float64(time.Second) / m.Unit.InSecond()).Round(100 * time.Nanosecond).String()
	default: // to a microsecond
		return strconv.FormatFloat(math.Round(v*1e6/m.Unit.InSecond())/1e3, 'f', -1, 64) + "ms"
	}
}

// judge applies the threshold to one subject.
func (t Threshold) judge(s subject) judgement {
	if s.unstored {
		return s.judged(HeldUnknown, ", the result has no value")
	}
	if len(s.runs.Values) > 0 {
		return t.judgeRuns(s)
	}

	if n := s.noFailover; n != nil {
		// Trials without a failover give a lower bound for the outage and the leaderless time only. That bound applies to the
		// maximum, or to every statistic if no trial had a failover.
		held := HeldUnknown
		bounded := t.name.Metric == metric.Outage || t.name.Metric == metric.Leaderless
		decided := bounded && n.WithinMs >= t.limit && (t.name.Statistic == "max" || n.Trials == s.trials)
		if decided && t.above {
			held = HeldYes
		} else if decided {
			held = HeldNo
		}
		return s.judged(held, ", %s in %d of %d trials", n, n.Trials, s.trials)
	}

	value := *t.statistic(&s.q)
	if value == nil {
		if s.part {
			return judgement{}
		}
		return s.judged(HeldUnknown, ", the sample is too small (n = %d)", s.q.N)
	}

	held, v := HeldNo, *value
	lag := map[string]*float64{"p999": s.lag.P999, "max": s.lag.Max}[t.name.Statistic]
	explained := lag != nil && finding.Material(*lag, v) && v-*lag < t.limit
	if v >= t.limit && (explained || finding.Inflates(s.inflated, t.name.Statistic)) {
		cause := "send lag or a late network lab"
		if s.loadLimited {
			cause = "the load's saturated host or network link"
		}
		return s.judged(HeldUnknown, ", %s makes %s an upper bound", cause, t.format(v))
	}
	if s.lowerBound && (v < t.limit || (t.above && v == t.limit)) {
		return s.judged(HeldUnknown, ", %s is only a lower bound", t.format(v))
	}
	if low := *t.statistic(&s.low); outage.CoarseStatistic(low, value) && *low < t.limit && t.limit <= v {
		return s.judged(HeldUnknown, ", the load is too sparse: it lies between %s and %s", t.format(*low), t.format(v))
	}
	if (t.above && v > t.limit) || (!t.above && v < t.limit) {
		held = HeldYes
	}

	return s.judged(held, " with %s", t.format(v))
}
