package bench

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// Threshold is a condition that every arm of a result must meet. "outage.p95<800ms" applies to every kind of fault
// except the control, and "outage.p95[power-loss]<3s" to one. "throughput>1000/s" applies to every load point.
type Threshold struct {
	Text string

	name  analysis.Selector
	above bool    // the value must be above the limit, and otherwise below it
	limit float64 // milliseconds, or operations per second
}

var thresholdForm = regexp.MustCompile(`^([^<>]+?)\s*([<>])\s*(\S+)$`)

// ErrNotMeasured is wrapped by the error for a threshold on a metric that no arm has.
var ErrNotMeasured = errors.New("it was never measured")

// ParseThreshold parses a metric name, < or >, and a duration or rate. A misspelled name is an error, because such a
// gate could never fail.
func ParseThreshold(text string) (Threshold, error) {
	t := Threshold{Text: strings.TrimSpace(text)}
	if err := t.parse(); err != nil {
		return Threshold{}, fmt.Errorf("threshold %q: %w", text, err)
	}
	return t, nil
}

func (t *Threshold) parse() (err error) {
	parts := thresholdForm.FindStringSubmatch(t.Text)
	if parts == nil {
		return errors.New("must be like response.p99<5ms, outage.p95[power-loss]<3s or throughput>1000/s")
	}
	if t.name, err = analysis.ParseSelector(parts[1]); err != nil {
		return err
	}
	t.above = parts[2] == ">"
	switch at := t.name.At; {
	case at == "":
	case t.name.OfFault() && !slices.Contains(thresholdKinds(), at):
		return fmt.Errorf("[%s] must be a kind of fault: one of %s", at, strings.Join(thresholdKinds(), ", "))
	case t.name.Metric == "response":
		return fmt.Errorf("response is measured in the steady phase only: remove [%s]", at)
	case !t.name.OfFault() && at != analysis.Knee && !strings.Contains(at, "="):
		return fmt.Errorf("[%s] must be a load point, such as [proposers=64] or [knee]", at)
	}
	if t.name.Metric == analysis.Throughput {
		var ok bool
		if t.limit, ok = quantity.PerSecond(parts[3]); !ok || t.limit <= 0 {
			return fmt.Errorf("%s must be a rate above 0, such as 1000/s", parts[3])
		}
		return nil
	}
	limit, err := time.ParseDuration(parts[3])
	if err != nil || limit <= 0 {
		return fmt.Errorf("%s must be a duration above 0, such as 800ms", parts[3])
	}
	t.limit = float64(limit) / float64(time.Millisecond)
	return nil
}

// thresholdKinds are the kinds of faults that a threshold can name.
func thresholdKinds() []string { return append(fault.Kinds(), result.KindLeaderStop) }

// Held is the outcome of a threshold for an arm.
type Held string

// The outcomes. HeldUnknown means that the sample cannot decide the threshold, or that the metric was not measured.
const (
	HeldYes     Held = "held"
	HeldNo      Held = "failed"
	HeldUnknown Held = "cannot resolve"
)

func (h Held) word() string {
	return map[Held]string{HeldYes: "passed", HeldNo: "failed", HeldUnknown: "inconclusive"}[h]
}

// Check applies the threshold to everything that it names in an arm. It returns the worst outcome, and a line that
// lists the values with that outcome.
func (t Threshold) Check(arm result.Arm) (Held, string) {
	subjects := t.subjects(arm)
	if len(subjects) == 0 {
		return HeldUnknown, fmt.Sprintf("%s: %s: inconclusive, %v in this arm", arm.Name, t.Text, ErrNotMeasured)
	}
	worst, sentences := HeldYes, []string{}
	for _, s := range subjects {
		held, sentence := t.judge(s)
		if held != worst && (worst == HeldYes || held == HeldNo) {
			worst, sentences = held, nil
		}
		if held == worst && sentence != "" {
			sentences = append(sentences, sentence)
		}
	}
	return worst, fmt.Sprintf("%s: %s: %s", arm.Name, t.Text, strings.Join(sentences, "; "))
}

// CheckAll returns the outcome and line of Check for each arm. The error wraps ErrNotMeasured if no arm has the metric.
func (t Threshold) CheckAll(arms []result.Arm) (answers []Held, sentences []string, err error) {
	measured := false
	for _, arm := range arms {
		held, sentence := t.Check(arm)
		answers, sentences = append(answers, held), append(sentences, sentence)
		measured = measured || len(t.subjects(arm)) > 0
	}
	if !measured {
		return nil, nil, t.notMeasured()
	}
	return answers, sentences, nil
}

func (t Threshold) notMeasured() error {
	what := "a steady phase"
	switch {
	case t.name.OfFault() && t.name.At != "":
		what = "the fault " + t.name.At
	case t.name.OfFault():
		what = "a fault"
	case t.name.At != "":
		what = t.name.Metric + " at " + t.name.At
	}
	if t.name.Metric == analysis.Leaderless {
		what += " for which the leaderless time is measured"
	}
	return fmt.Errorf("threshold %q: %w: there is no arm with %s", t.Text, ErrNotMeasured, what)
}

func (t Threshold) namesFault(kind string) bool {
	return t.name.OfFault() && (t.name.At == kind || t.name.At == "" && kind != fault.NoOp)
}

// plannedTrials returns the trials per run of each kind of fault that the threshold names.
func (t Threshold) plannedTrials(s Scenario) map[string]int {
	trials, outage := map[string]int{}, t.name.Metric == analysis.Outage
	for _, p := range s.Faults {
		if t.namesFault(p.Kind) && (outage || !result.Survived(p.Kind) && !result.Mixed(p.Kind)) {
			trials[p.Kind] += p.Trials
		}
	}
	if outage && s.Stops != nil && t.namesFault(result.KindLeaderStop) {
		trials[result.KindLeaderStop] = s.Stops.Trials
	}
	return trials
}

// Possible returns an error that wraps ErrNotMeasured if no arm of a scenario will have the metric.
func (t Threshold) Possible(s Scenario) error {
	throughput := t.name.Metric == analysis.Throughput
	closed := throughput || t.name.Metric == "service" && (t.name.Statistic == "p50" || t.name.Statistic == "p99")
	if len(t.plannedTrials(s)) > 0 || !t.name.OfFault() && t.name.At == "" && scenario.HasSteady(s) ||
		closed && s.Closed != nil && t.name.At != analysis.Knee ||
		throughput && s.Saturation != nil && t.name.Includes(analysis.Knee) {
		return nil
	}
	return fmt.Errorf("scenario %s: %w", s.Name, t.notMeasured())
}

// Decidable returns an error if an arm of a scenario will have too few trials or operations for the threshold's
// quantile, so that the threshold can never pass. The error names the sample that is needed.
func (t Threshold) Decidable(s Scenario) error {
	q, ok := map[string]float64{"p50": .5, "p90": .9, "p95": .95, "p99": .99, "p999": .999}[t.name.Statistic]
	if !ok {
		return nil
	}
	arms, err := scenario.Arms(s)
	if err != nil { // the run reports it
		arms = []scenario.Arm{{Scenario: s}}
	}
	needed, runs := stats.MinSample(q), max(1, s.Runs)
	refuse := func(n int, what, fix string) error {
		return fmt.Errorf("threshold %q cannot be decided: %s needs %d %s per arm, and scenario %s has %d; %s, or raise "+
			"--runs", t.Text, t.name.Statistic, needed, what, s.Name, n, fix)
	}
	for _, arm := range arms {
		a := arm.Scenario
		trials := t.plannedTrials(a)
		for _, kind := range thresholdKinds() {
			if n, ok := trials[kind]; ok && n*runs < needed {
				key := "--trials"
				if kind == result.KindLeaderStop {
					key = "stops.trials"
				}
				return refuse(n*runs, "trials of "+kind, fmt.Sprintf("set %s to %d", key, (needed+runs-1)/runs))
			}
		}
		n := float64(runs) * loadgen.Options{
			Rate: float64(a.Load.Rate), RampTo: float64(a.Load.RampTo), Schedule: loadgen.ScheduleKind(a.Load.Schedule),
			Steps: a.Load.Steps, Duration: time.Duration(a.Steady),
		}.Operations()
		if !t.name.OfFault() && scenario.HasSteady(a) && a.Course == nil && n < float64(needed) {
			return refuse(int(n), "operations", "raise --duration or --rate")
		}
	}
	return nil
}

// subject is one measurement that a threshold applies to.
type subject struct {
	name  string
	q     result.Quantiles
	scale float64 // units of q per millisecond
	part  bool    // a subset of another subject: can fail a threshold; ignored if its sample is too small

	lag      result.Quantiles // the send lag, which may explain the statistics beyond p99
	inflated string           // the lowest quantile that is only an upper bound

	noFailover *result.NoFailover // set if only a lower bound is known
	trials     int

	rates stats.Group // the throughput of each run
}

// subjects returns everything that the threshold names in an arm. Each run's response times are checked in addition to
// the pooled ones, which can hide a bad run.
func (t Threshold) subjects(arm result.Arm) (all []subject) {
	if t.name.Metric == analysis.Throughput {
		return slices.DeleteFunc(throughputs(arm), func(s subject) bool { return !t.name.Includes(s.name) })
	}
	for _, f := range arm.Faults {
		q := f.OutageMs
		if t.name.Metric == analysis.Leaderless {
			q = f.LeaderlessMs
		}
		if t.namesFault(f.Kind) && (q.N > 0 || t.name.Metric == analysis.Outage || result.ElectionFollows(f.Kind)) {
			all = append(all, subject{name: f.Kind, q: q, scale: 1, noFailover: f.NoFailover, trials: f.Trials})
		}
	}
	for _, p := range arm.Closed {
		if at := analysis.ClosedPoint(p); t.name.Metric == "service" && t.name.Includes(at) {
			q := result.Quantiles{N: int(p.N)}
			if p.N > 0 {
				q.P50, q.P99 = &p.P50Us, p.P99Us
			}
			all = append(all, subject{name: at, q: q, scale: 1000})
		}
	}
	if arm.Steady == nil || t.name.OfFault() || t.name.At != "" {
		return all
	}
	if t.name.Metric == "service" {
		return append(all, subject{name: "steady phase", q: arm.Steady.ServiceUs, scale: 1000})
	}
	all = append(all, subject{
		name: "steady phase", q: arm.Steady.ResponseUs, scale: 1000, inflated: arm.Steady.Inflated, lag: arm.Steady.SendLagUs,
	})
	for _, run := range arm.SteadyRuns {
		all = append(all, subject{
			name: fmt.Sprintf("run %d", run.Run), q: run.ResponseUs, scale: 1000, part: true, inflated: run.Inflated,
			lag: arm.Steady.SendLagUs,
		})
	}
	return all
}

// throughputs returns the throughput of each run at each load point. Unlike analysis.Metrics it includes zeros, and the
// rate of an open loop that kept up.
func throughputs(arm result.Arm) (all []subject) {
	add := func(name string, perS float64, lowerBound bool) {
		i := slices.IndexFunc(all, func(s subject) bool { return s.name == name })
		if i < 0 {
			i, all = len(all), append(all, subject{name: name})
		}
		rates := &all[i].rates
		rates.Values, rates.LowerBound = append(rates.Values, perS), rates.LowerBound || lowerBound
	}
	for _, run := range arm.SteadyRuns {
		add("steady phase", run.AchievedPerS, false)
	}
	if arm.Steady != nil && len(arm.SteadyRuns) == 0 {
		add("steady phase", arm.Steady.AchievedPerS, false)
	}
	points := slices.Concat(arm.ClosedRuns...)
	if len(points) == 0 {
		points = arm.Closed
	}
	for _, p := range points {
		add(analysis.ClosedPoint(p), p.PerS, false)
	}
	if arm.Saturation != nil {
		for _, run := range arm.Saturation.Runs {
			knee := cmp.Or(run.KneePerS, new(float64)) // without a knee, all that is known is a bound of 0
			add(analysis.Knee, *knee, run.Bound != result.BoundSystem || run.KneePerS == nil)
		}
	}
	return all
}

// judgeRates decides a throughput threshold. If the runs fall on both sides of the limit, the comparison rule decides.
func (t Threshold) judgeRates(s subject) (Held, string) {
	low, high := slices.Min(s.rates.Values), slices.Max(s.rates.Values)
	rule := stats.Rule{HigherIsBetter: t.above}
	c := rule.Regression(stats.Group{Values: []float64{t.limit, t.limit}}, s.rates, 0)
	held := map[stats.Outcome]Held{stats.Equivalent: HeldYes, stats.Worse: HeldNo}[c.Outcome]
	if over := low > t.limit; over || !s.rates.LowerBound && (high < t.limit || low == high) {
		if held = HeldNo; t.above && over || !t.above && high < t.limit {
			held = HeldYes
		}
	}
	text := held.word()
	if held == "" {
		held, text = HeldUnknown, rule.Describe(c, "run")+","
	}
	if text += " with "; s.rates.LowerBound {
		text += "at least "
	}
	if low != high {
		text += fmt.Sprintf("%.0f to ", low)
	}
	return held, fmt.Sprintf("%s: %s%.0f/s", s.name, text, high)
}

// judge applies the threshold to one subject.
func (t Threshold) judge(s subject) (Held, string) {
	if len(s.rates.Values) > 0 {
		return t.judgeRates(s)
	}
	if n := s.noFailover; n != nil {
		// The bound applies to the maximum, and to every statistic if no trial had a failover.
		held := HeldUnknown
		decided := n.WithinMs >= t.limit && (t.name.Statistic == "max" || n.Trials == s.trials)
		if decided && t.above {
			held = HeldYes
		} else if decided {
			held = HeldNo
		}
		return held, fmt.Sprintf("%s: %s, %s in %d of %d trials", s.name, held.word(), n, n.Trials, s.trials)
	}
	value := map[string]*float64{
		"min": s.q.Min, "p50": s.q.P50, "p90": s.q.P90, "p95": s.q.P95, "p99": s.q.P99, "p999": s.q.P999, "max": s.q.Max,
	}[t.name.Statistic]
	if value == nil {
		if s.part {
			return HeldYes, ""
		}
		return HeldUnknown, fmt.Sprintf("%s: inconclusive, the sample is too small (n = %d)", s.name, s.q.N)
	}
	held, ms := HeldNo, *value/s.scale
	lag := map[string]*float64{"p999": s.lag.P999, "max": s.lag.Max}[t.name.Statistic]
	explained := lag != nil && finding.Material(*lag, *value) && (*value-*lag)/s.scale < t.limit
	if ms >= t.limit && (explained || finding.Inflates(s.inflated, t.name.Statistic)) {
		return HeldUnknown, fmt.Sprintf("%s: inconclusive, send lag makes %gms an upper bound", s.name, ms)
	}
	if t.above && ms > t.limit || !t.above && ms < t.limit {
		held = HeldYes
	}
	return held, fmt.Sprintf("%s: %s with %sms", s.name, held.word(), strconv.FormatFloat(ms, 'f', -1, 64))
}
