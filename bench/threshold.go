package bench

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// Threshold is a condition that every arm of a result must meet. "outage.p95<800ms" applies to every kind of fault
// except control trials, and "outage.p95[power-loss]<3s" only to the named fault. "throughput>1000/s" applies to every
// load level.
type Threshold struct {
	Text string

	name  analysis.Selector
	above bool    // true for ">", false for "<"
	limit float64 // in the unit of the metric

	file string // of the scenario that lists it, or ""
	line int
}

var thresholdForm = regexp.MustCompile(`^([^<>]+?)\s*([<>])\s*(\S+)$`)

// ErrNotMeasured indicates that no arm measured the metric of a threshold.
var ErrNotMeasured = errors.New("it is not measured")

// ParseThreshold parses a metric name, < or >, and a duration, rate, size, share or number.
// An unknown metric name is an error, because such a threshold could never fail.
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

	if strings.HasPrefix(parts[3], "=") {
		return fmt.Errorf("%s= is not supported: write %[1]s", parts[2])
	}

	t.name, err = analysis.ParseSelector(parts[1])
	if err != nil {
		return err
	}
	if !strings.Contains(parts[1], "=") { // the value of a load point can have a unit
		t.Text = strings.ToLower(parts[1]) + t.Text[len(parts[1]):]
	}

	t.above = parts[2] == ">"
	if t.LimitsErrors() {
		return t.parseErrorLimit(parts[3])
	}

	m := t.name.Definition()
	switch at := t.name.At; {
	case at == "":
	case t.name.OfFault() && !slices.Contains(thresholdKinds(), at):
		return fmt.Errorf("[%s] must be a kind of fault: one of %s", at, strings.Join(thresholdKinds(), ", "))
	case !m.In(metric.Closed, metric.Knee, metric.Fault):
		return fmt.Errorf("%s is measured in the steady phase only: remove [%s]", t.name.Metric, at)
	case !t.name.OfFault() && at != analysis.Knee && !strings.Contains(at, "="):
		return fmt.Errorf("[%s] must be a load point, such as [proposers=64] or [knee]", at)
	}

	t.limit, err = parseLimit(parts[3], m.Unit)
	return err
}

// parseLimit parses a positive value, and returns it in the given unit.
func parseLimit(text string, unit metric.Unit) (float64, error) {
	limit, ok := quantity.Number(text)
	want := "a number above 0, such as 2.5"
	if unit == metric.PerSecond {
		limit, ok = quantity.PerSecond(text)
		want = "a rate above 0, such as 1000/s"
	} else if unit == metric.Bytes {
		n, whole := quantity.Bytes(text)
		limit = float64(n)
		ok = whole
		want = "a size above 0, such as 512MiB"
	} else if unit.IsTime() {
		d, parsed := quantity.Duration(text)
		limit = float64(d) / (float64(time.Second) / unit.InSecond())
		ok = parsed
		want = "a duration above 0, such as 800ms"
	}

	if !ok || limit <= 0 {
		return 0, fmt.Errorf("%s must be %s", text, want)
	}
	return limit, nil
}

// thresholdKinds are the kinds of faults that a threshold can name.
func thresholdKinds() []string { return append(faultkind.Names(), faultkind.LeaderStop) }

// Held is the outcome of checking a threshold against an arm.
type Held string

// The outcomes of a threshold. HeldUnknown means that the sample is inconclusive, or that the metric was not measured.
const (
	HeldYes     Held = "held"
	HeldNo      Held = "failed"
	HeldUnknown Held = "cannot resolve"
)

func (h Held) word() string {
	return map[Held]string{HeldYes: "passed", HeldNo: "failed", HeldUnknown: "inconclusive"}[h]
}

// CheckResult applies the threshold to all matching measurements of each arm. It returns each arm's worst outcome, and
// a message that lists the values with that outcome. A measurement passes only on all of its time, and fails only on
// the time that the host did not disturb. The error wraps ErrNotMeasured if no arm measured the metric.
func (t Threshold) CheckResult(r *result.Result) (answers []Held, sentences []string, err error) {
	table := analysis.Tabulate(r)
	measured := false
	for i, arm := range r.Summary.Arms {
		var judgements []judgement
		if t.LimitsErrors() {
			judgements = t.judgeErrors(analysis.ErrorRates(&arm, r.Trials))
		} else {
			judgements = t.withValues(t.judgements(arm), &arm, table.Arms[i])
		}
		held, sentence := worstOf(judgements)
		answers = append(answers, held)
		sentences = append(sentences, fmt.Sprintf("%s: %s: %s", arm.Name, t.Text, sentence))
		measured = measured || len(judgements) > 0
	}
	if !measured {
		return answers, sentences, t.notMeasured()
	}
	return answers, sentences, nil
}

// worstOf returns the worst outcome, and the judgements that have it.
func worstOf(judgements []judgement) (Held, string) {
	if len(judgements) == 0 {
		return HeldUnknown, fmt.Sprintf("inconclusive, %v in this arm", ErrNotMeasured)
	}

	worst := HeldYes
	var sentences []string
	for _, j := range judgements {
		if j.held != worst && (worst == HeldYes || j.held == HeldNo) {
			worst = j.held
			sentences = nil
		}
		if j.held == worst {
			sentences = append(sentences, j.String())
		}
	}
	return worst, strings.Join(sentences, "; ")
}

func (t Threshold) notMeasured() error {
	what := "a steady phase in an open loop"
	switch {
	case t.name.At != "" && (t.name.OfFault() || slices.Contains(thresholdKinds(), t.name.At)):
		what = "the fault " + t.name.At
	case t.name.OfFault():
		what = "a fault"
	case t.name.At != "":
		what = t.name.Metric + " at " + t.name.At
	case t.LimitsErrors():
		what = "a steady phase, or a closed loop through the client port"
	case !t.name.Definition().In(metric.Steady):
		what = "a closed loop"
	}

	if t.name.Metric == metric.Leaderless {
		what += " for which the leaderless time is measured"
	} else if t.name.Metric == metric.ReadOutage {
		what += " under a load of reads and writes"
	} else if t.name.Definition().PartOf != "" {
		what += " under a load with " + partNouns[t.name.Metric]
	}
	return fmt.Errorf("threshold %q: %w: there is no arm with %s", t.Text, ErrNotMeasured, what)
}

func (t Threshold) namesFault(kind string) bool {
	return t.name.OfFault() && (t.name.At == kind || (t.name.At == "" && kind != faultkind.NoOp))
}

// plannedTrials returns the trials per run of each kind of fault that the threshold names.
func (t Threshold) plannedTrials(s Scenario) map[string]int {
	trials := map[string]int{}
	always := t.name.Metric != metric.Leaderless
	for _, p := range s.Faults {
		if t.namesFault(p.Kind) && (always || (!faultkind.Survived(p.Kind) && !faultkind.IsMixed(p.Kind))) {
			trials[p.Kind] += p.Trials
		}
	}
	if t.name.Metric == metric.Outage && s.Stops != nil && t.namesFault(faultkind.LeaderStop) {
		trials[faultkind.LeaderStop] = s.Stops.Trials
	}
	return trials
}

// armsOf returns the arms of a scenario, or the scenario itself if it has an error, which Run reports.
func armsOf(s Scenario) []scenario.Arm {
	arms, err := scenario.Arms(s)
	if err != nil {
		return []scenario.Arm{{Scenario: s}}
	}
	return arms
}

// partNouns names the operations that a family of metrics is restricted to.
var partNouns = map[string]string{"read_response": "reads", "write_response": "writes"}

// share returns the fraction of an arm's operations that the metric covers.
func (t Threshold) share(arm Scenario) float64 {
	switch reads := arm.Load.ReadShare; {
	case t.name.Definition().PartOf == "":
		return 1
	case partNouns[t.name.Metric] == "reads":
		return reads
	default:
		return 1 - reads
	}
}

// Metric returns the name of the metric that the threshold limits, without a statistic or a load level.
func (t Threshold) Metric() string { return t.name.Metric }

// Point returns the fault kind or the load level that the threshold selects, or "".
func (t Threshold) Point() string { return t.name.At }

// Possible returns an error that wraps ErrNotMeasured if no arm of the scenario will measure the metric.
func (t Threshold) Possible(s Scenario) error {
	err := t.notMeasured()
	if t.measuredBy(s) {
		err = t.observableIn(s)
	}
	if err == nil {
		return nil
	}
	return t.located(fmt.Errorf("scenario %s: %w", s.Name, err))
}

// observableIn returns an error if the metric needs access to the nodes that no arm has.
func (t Threshold) observableIn(s Scenario) error {
	var observes func(Scenario) bool
	var needs string
	switch t.name.Metric {
	case metric.Named(metric.CommitP50).Family():
		observes = func(arm Scenario) bool { return !scenario.Foreign(arm) }
		needs = "raftmark's own nodes, without --system or --targets"
	case metric.PeakMemory, metric.DiskUse:
		observes = scenario.MeasuresUsage
		needs = "nodes that the benchmark starts on this host, or with --system"
	default:
		return nil
	}

	if slices.ContainsFunc(armsOf(s), func(a scenario.Arm) bool { return observes(a.Scenario) }) {
		return nil
	}
	return fmt.Errorf("threshold %q: %w: it needs %s", t.Text, ErrNotMeasured, needs)
}

func (t Threshold) measuredBy(s Scenario) bool {
	if s.Safety != nil || !slices.ContainsFunc(armsOf(s), func(a scenario.Arm) bool { return t.share(a.Scenario) > 0 }) {
		return false
	}
	if t.LimitsErrors() {
		return t.errorsPossible(s)
	}

	m := t.name.Definition()
	closed := slices.ContainsFunc(metric.Closed.Fields(), func(f metric.Field) bool {
		return t.name.Matches(analysis.Key{Name: f.Name, At: t.name.At})
	})
	return len(t.plannedTrials(s)) > 0 || (m.In(metric.Steady) && t.name.At == "" && scenario.HasSteady(s)) ||
		(closed && (s.Closed != nil || (s.Capacity != nil && m.Name != metric.Allocations)) &&
			t.name.At != analysis.Knee) ||
		(m.In(metric.Knee) && s.Saturation != nil && t.name.Includes(analysis.Knee))
}

// Decidable returns an error if an arm of the scenario will have too few trials or operations to estimate the
// threshold's quantile, so that the threshold can never pass. The error states the required sample size.
func (t Threshold) Decidable(s Scenario) error {
	if t.LimitsErrors() {
		return t.errorsDecidable(s)
	}

	q, ok := map[string]float64{"p50": .5, "p90": .9, "p95": .95, "p99": .99, "p999": .999}[t.name.Statistic]
	if !ok {
		return nil
	}

	needed := stats.MinSample(q)
	runs := max(1, s.Runs)
	refuse := func(n int, what, fix string) error {
		return fmt.Errorf("threshold %q cannot be decided: %s needs %d %s per arm, and scenario %s has %d; %s, or raise "+
			"--runs", t.Text, t.name.Statistic, needed, what, s.Name, n, fix)
	}
	for _, arm := range armsOf(s) {
		a := arm.Scenario
		trials := t.plannedTrials(a)
		for _, kind := range thresholdKinds() {
			if n, ok := trials[kind]; ok && n*runs < needed {
				key := "--trials"
				if kind == faultkind.LeaderStop {
					key = "stops.trials"
				}
				return refuse(n*runs, "trials of "+kind, fmt.Sprintf("set %s to %d", key, (needed+runs-1)/runs))
			}
		}

		n := float64(runs) * t.share(a) * steadyOperations(a)
		if !t.name.OfFault() && scenario.HasSteady(a) && a.Course == nil && t.share(a) > 0 && n < float64(needed) {
			return refuse(int(n), cmp.Or(partNouns[t.name.Metric], "operations"), "raise --duration or --rate")
		}
	}

	return nil
}

// steadyOperations returns the number of operations that are due in the steady phase of one run.
func steadyOperations(arm Scenario) float64 {
	return loadgen.Options{
		Rate:     float64(arm.Load.Rate),
		RampTo:   float64(arm.Load.RampTo),
		Schedule: loadgen.ScheduleKind(arm.Load.Schedule),
		Steps:    arm.Load.Steps,
		Repeat:   true,
		Duration: time.Duration(arm.Steady),
	}.Operations()
}
