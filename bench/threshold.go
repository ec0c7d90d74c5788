package bench

import (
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
)

// Threshold is a condition that every arm of a result must meet, in all that it names: "outage.p95<800ms" is of every
// kind of fault but the control, "outage.p95[power-loss]<3s" of one.
type Threshold struct {
	Text string

	metric, statistic string
	kind              string // of fault; "" is all
	above             bool   // the value must be above the limit, else below
	limit             float64
}

var thresholdForm = regexp.MustCompile(`^([a-z_]+)\.([a-z0-9]+)(?:\[([^\]]*)\])?\s*([<>])\s*(\S+)$`)

// thresholdMetrics are the metrics and how they are taken; latencies and outages in milliseconds.
var thresholdMetrics = [...]string{"outage", "leaderless", "response", "service"}

var thresholdStatistics = [...]string{"min", "p50", "p90", "p95", "p99", "p999", "max"}

// ErrNotMeasured is of a threshold that nothing can be held to.
var ErrNotMeasured = errors.New("it was never measured")

// ParseThreshold reads a condition: metric.statistic, a kind of fault in brackets or none, < or >, and a duration. A
// misspelt metric is an error, because a gate that cannot fail is worse than none (trap T11).
func ParseThreshold(text string) (Threshold, error) {
	parts := thresholdForm.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return Threshold{}, fmt.Errorf("threshold %q: must be like outage.p95<800ms or outage.p95[power-loss]<3s", text)
	}
	t := Threshold{
		Text: strings.TrimSpace(text), metric: parts[1], statistic: parts[2], kind: parts[3], above: parts[4] == ">",
	}
	if !slices.Contains(thresholdMetrics[:], t.metric) {
		return Threshold{}, fmt.Errorf("threshold %q: metric %q must be one of %s", text, t.metric,
			strings.Join(thresholdMetrics[:], ", "))
	}
	if !slices.Contains(thresholdStatistics[:], t.statistic) {
		return Threshold{}, fmt.Errorf("threshold %q: statistic %q must be one of %s", text, t.statistic,
			strings.Join(thresholdStatistics[:], ", "))
	}
	if strings.Contains(text, "[") && !(t.ofFaults() && slices.Contains(thresholdKinds(), t.kind)) {
		return Threshold{}, fmt.Errorf("threshold %q: [%s] must be a kind of fault, after outage or leaderless: one of %s",
			text, t.kind, strings.Join(thresholdKinds(), ", "))
	}
	limit, err := time.ParseDuration(parts[5])
	if err != nil || limit <= 0 {
		return Threshold{}, fmt.Errorf("threshold %q: %s must be a duration above 0, such as 800ms", text, parts[5])
	}
	t.limit = float64(limit) / float64(time.Millisecond)
	return t, nil
}

// thresholdKinds are the kinds of faults that a threshold can name.
func thresholdKinds() []string { return append(fault.Kinds(), result.KindLeaderStop) }

func (t Threshold) ofFaults() bool { return t.metric == "outage" || t.metric == "leaderless" }

// Held is the answer of a threshold on an arm.
type Held string

// The answers. HeldUnknown is of a sample that is too small, or of a metric that was not measured.
const (
	HeldYes     Held = "held"
	HeldNo      Held = "failed"
	HeldUnknown Held = "cannot resolve"
)

// Check applies the threshold to all that it names in an arm: the worst answer, and a sentence about each that has it.
func (t Threshold) Check(arm result.Arm) (Held, string) {
	subjects := t.subjects(arm)
	if len(subjects) == 0 {
		return HeldUnknown, fmt.Sprintf("%s: %s: %s, %v in this arm", arm.Name, t.Text, HeldUnknown, ErrNotMeasured)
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

// CheckAll applies the threshold to all arms: an answer and a sentence for each. It returns an ErrNotMeasured when none
// of them has what it names: a gate that cannot fail is worse than none (trap T11).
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
	if t.ofFaults() {
		what = "a fault"
	}
	if t.kind != "" {
		what = "the fault " + t.kind
	}
	if t.metric == "leaderless" {
		what += " whose time without a leader is taken"
	}
	return fmt.Errorf("threshold %q: %w: there is no arm with %s", t.Text, ErrNotMeasured, what)
}

// Possible returns an ErrNotMeasured when no arm of a scenario will have what the threshold names.
func (t Threshold) Possible(s Scenario) error {
	faults := func(kind string) bool { return t.kind == kind || t.kind == "" && kind != fault.NoOp }
	possible := !t.ofFaults() && scenario.HasSteady(s) ||
		t.metric == "outage" && s.Stops != nil && faults(result.KindLeaderStop) ||
		t.ofFaults() && slices.ContainsFunc(s.Faults, func(p scenario.FaultPlan) bool {
			return faults(p.Kind) && (t.metric == "outage" || !result.Survived(p.Kind) && !result.Mixed(p.Kind))
		})
	if !possible {
		return fmt.Errorf("scenario %s: %w", s.Name, t.notMeasured())
	}
	return nil
}

// subject is one thing that a threshold is held against.
type subject struct {
	name  string
	q     result.Quantiles
	scale float64 // of its unit, to milliseconds
	part  bool    // of another subject: it can break a threshold, and is not missed when it is too small

	noFailover *result.NoFailover // set if only a lower bound is known
	trials     int
}

// subjects returns all that the threshold names in an arm. The steady phases of the runs are held to it one by one,
// too: together they hide a bad one.
func (t Threshold) subjects(arm result.Arm) (all []subject) {
	if t.ofFaults() {
		for _, f := range arm.Faults {
			q := f.OutageMs
			if t.metric == "leaderless" {
				q = f.LeaderlessMs
			}
			named := t.kind == f.Kind || t.kind == "" && f.Kind != fault.NoOp
			if named && (q.N > 0 || t.metric == "outage" || result.ElectionFollows(f.Kind)) {
				all = append(all, subject{name: f.Kind, q: q, scale: 1, noFailover: f.NoFailover, trials: f.Trials})
			}
		}
		return all
	}
	if arm.Steady == nil {
		return nil
	}
	if t.metric == "service" {
		return []subject{{name: "steady phase", q: arm.Steady.ServiceUs, scale: 1000}}
	}
	all = append(all, subject{name: "steady phase", q: arm.Steady.ResponseUs, scale: 1000})
	for _, run := range arm.SteadyRuns {
		all = append(all, subject{name: fmt.Sprintf("run %d", run.Run), q: run.ResponseUs, scale: 1000, part: true})
	}
	return all
}

// judge holds one subject to the threshold.
func (t Threshold) judge(s subject) (Held, string) {
	if n := s.noFailover; n != nil {
		// The bound applies to the maximum, and to every statistic if no trial had a failover.
		held := HeldUnknown
		if decided := n.WithinMs >= t.limit && (t.statistic == "max" || n.Trials == s.trials); decided && t.above {
			held = HeldYes
		} else if decided {
			held = HeldNo
		}
		return held, fmt.Sprintf("%s: %s, %s in %d of %d trials", s.name, held, n, n.Trials, s.trials)
	}
	value := map[string]*float64{
		"min": s.q.Min, "p50": s.q.P50, "p90": s.q.P90, "p95": s.q.P95, "p99": s.q.P99, "p999": s.q.P999, "max": s.q.Max,
	}[t.statistic]
	if value == nil {
		if s.part {
			return HeldYes, ""
		}
		return HeldUnknown, fmt.Sprintf("%s: %s, the sample is too small for it (n = %d)", s.name, HeldUnknown, s.q.N)
	}
	held, ms := HeldNo, *value/s.scale
	if t.above && ms > t.limit || !t.above && ms < t.limit {
		held = HeldYes
	}
	return held, fmt.Sprintf("%s: %s with %sms", s.name, held, strconv.FormatFloat(ms, 'f', -1, 64))
}
