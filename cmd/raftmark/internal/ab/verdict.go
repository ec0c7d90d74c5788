package ab

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/valid"
)

// FailedShareMax is the maximum fraction of failed operations in any cluster for a comparison to pass.
const FailedShareMax = 0.01

// Limits specifies the maximum tolerated regressions. A limit of 0.1 allows a metric to be worse by a factor of 1.1.
type Limits struct {
	// All is the limit for metrics that are not in Named. It does not lower the wider limits of ResponseP99 and Stalls.
	All float64
	// Named holds per-metric limits, which override All. A metric listed here must pass for the comparison to pass.
	Named map[string]float64
	// Ignored metrics are reported, but do not affect the outcome.
	Ignored []string
}

// Validate returns all validation errors.
func (l Limits) Validate() error {
	var errs valid.Errors
	required := false
	for _, m := range metrics() {
		_, must, _ := l.of(m)
		required = required || must
	}

	for name := range l.Named {
		valid.OneOf(&errs, "--max-regression", name, MetricNames()...)
		errs.Check(!slices.Contains(l.Ignored, name), "--ignore: %s also has a limit of its own", name)
	}

	for _, name := range l.Ignored {
		valid.OneOf(&errs, "--ignore", name, MetricNames()...)
	}
	errs.Check(required, "--ignore: no required metric is left; name one with --max-regression METRIC=LIMIT")
	return errs.Err()
}

// of returns the limit of m, and whether m must pass or is ignored. A metric that is not mentioned itself inherits
// from its closed-loop counterpart: TotalThroughput everything, and a response time an ignore or a wider limit.
func (l Limits) of(m gated) (limit float64, required, ignored bool) {
	name := m.Name
	if _, named := l.Named[name]; name == metric.TotalThroughput && !named && !slices.Contains(l.Ignored, name) {
		name = metric.Throughput
	}
	limit, named := l.Named[name]
	if !named {
		service := map[string]string{metric.ResponseP50: metric.ServiceP50, metric.ResponseP99: metric.ServiceP99}[name]
		limit = max(l.All, m.AB.LimitMin, l.Named[service])
		ignored = slices.Contains(l.Ignored, name) || slices.Contains(l.Ignored, service)
	}
	byDefault := name == metric.Throughput || name == metric.ServiceP50 || name == metric.ResponseP99
	return limit, !ignored && (named || byDefault), ignored
}

// Outcome is the result of a comparison or of one metric.
type Outcome string

// The outcomes. Only the first four apply to a whole comparison.
const (
	Invalid      Outcome = "invalid"
	Pass                 = Outcome(stats.GatePass)
	Regression           = Outcome(stats.GateRegression)
	Inconclusive         = Outcome(stats.GateInconclusive)
	Suspected            = Outcome(stats.GateSuspected)
	Ignored      Outcome = "ignored"
	NotAvailable Outcome = "not available"
)

// Verdict is the result of a comparison, based on every [Block] measured so far.
type Verdict struct {
	Outcome Outcome `json:"outcome"`
	Blocks  int     `json:"blocks"`
	// FailedShare is the fraction of failed operations in each arm: base, control and new.
	FailedShare [arms]float64 `json:"failed_share"`
	Metrics     []Row         `json:"metrics"`
	Observed    Observation   `json:"observed,omitzero"`

	final bool // the comparison needs no further blocks
}

// Row is the result for one metric.
type Row struct {
	Name           string  `json:"name"`
	Unit           string  `json:"unit"`
	Concurrent     bool    `json:"concurrent"`
	Load           string  `json:"load,omitempty"` // as in metric.AB
	HigherIsBetter bool    `json:"higher_is_better"`
	Required       bool    `json:"required"`
	Limit          float64 `json:"limit"`
	Outcome        Outcome `json:"outcome"`
	// Base and New are the medians over all blocks for the baseline and candidate builds. For Stalls, they are means.
	Base float64 `json:"base"`
	New  float64 `json:"new"`
	// Ratio is the paired estimate of New / Base. Low and High bound its 95% confidence interval. Both are 0 if there are
	// too few blocks, and for Stalls.
	Ratio float64 `json:"ratio,omitempty"`
	Low   float64 `json:"low,omitempty"`
	High  float64 `json:"high,omitempty"`
	// WholeRatio is set if Ratio omits pauses of the host. It includes them.
	WholeRatio float64 `json:"whole_ratio,omitempty"`
	// PassWithheld is set if the metric passes only without those pauses.
	PassWithheld bool `json:"pass_withheld,omitempty"`
	// Noise is the typical relative difference between the two clusters of the baseline build in one block.
	Noise float64 `json:"noise"`
	// Detectable is the smallest regression that this run could have reported, in the same unit as Limit. It is 0 if no
	// regression was detectable.
	Detectable float64 `json:"detectable,omitempty"`
}

// Worst returns the largest regression within the confidence interval, in the same unit as Limit. Low and High must be
// set.
func (r Row) Worst() float64 {
	if r.HigherIsBetter {
		return 1/r.Low - 1
	}
	return r.High - 1
}

// Blocking reports whether the metric keeps the comparison from passing.
func (r Row) Blocking() bool {
	return r.Outcome == Regression || r.Outcome == Suspected || (r.Required && r.Outcome != Pass)
}

// Decide applies the limits to the blocks measured so far. It may be called after every block.
//
// A regression in any metric fails the comparison. The comparison passes if all required metrics pass and no other
// metric has a suspected regression. A noisy optional metric therefore cannot make every comparison inconclusive.
// A pass is not final while Stalls is inconclusive.
func Decide(blocks []Block, limits Limits) Verdict { return decide(blocks, limits, false) }

// Conclude is like [Decide], but uses narrower intervals. It may be called only once, when the budget is exhausted.
func Conclude(blocks []Block, limits Limits) Verdict { return decide(blocks, limits, true) }

func decide(blocks []Block, limits Limits, last bool) Verdict {
	all := metrics()
	samples := make([][]sample, len(all))
	comparisons := 0
	for i, m := range all {
		samples[i] = m.samples(blocks)
		if _, _, ignored := limits.of(m); len(samples[i]) > 0 && !ignored {
			comparisons++
		}
	}

	v := Verdict{Outcome: Pass, Blocks: len(blocks), FailedShare: failedShares(blocks), Observed: observe(blocks)}
	observing := false
	whole := withPauses(blocks)
	for i, m := range all {
		row := newRow(m, blocks, samples[i], limits, comparisons, last)
		row.checkWhole(newRow(m, whole, m.samples(whole), limits, comparisons, last))
		v.Metrics = append(v.Metrics, row)
		if row.Outcome == Regression {
			v.Outcome = Regression
		} else if row.Blocking() && v.Outcome == Pass {
			v.Outcome = Inconclusive
		}
		v.final = v.final || (row.Required && row.Outcome == NotAvailable)
		observing = observing || (m.Name == metric.Stalls && row.Outcome == Inconclusive)
	}

	v.final = v.final || last || v.Outcome == Regression || (v.Outcome == Pass && !observing)
	if v.Outcome != Regression && slices.Max(v.FailedShare[:]) > FailedShareMax {
		v.Outcome = Invalid
	}
	return v
}

// Final reports whether a comparison stops at this verdict.
func (v Verdict) Final() bool { return v.final }

func newRow(m gated, blocks []Block, samples []sample, limits Limits, comparisons int, last bool) Row {
	limit, required, ignored := limits.of(m)
	row := Row{
		Name:           m.Name,
		Unit:           m.AB.Unit,
		Concurrent:     m.AB.Concurrent,
		Load:           m.AB.Load,
		HigherIsBetter: m.HigherIsBetter,
		Required:       required,
		Limit:          limit,
		Outcome:        NotAvailable,
	}

	if len(samples) == 0 {
		return row
	}

	var sequence stats.Sequence
	row.Base, row.New, sequence = summarize(samples)
	if last {
		sequence = sequence.LastLook()
	}

	outcome, detectable := sequence.Gate(math.Log1p(row.Limit), comparisons)
	row.Outcome, row.Ratio, row.Noise = Outcome(outcome), math.Exp(m.sign()*sequence.Mean), math.Expm1(sequence.Noise)
	if d := math.Expm1(detectable); !math.IsInf(d, 0) {
		row.Detectable = d
	}

	low, high := sequence.Interval()
	if a, b := math.Exp(m.sign()*low), math.Exp(m.sign()*high); !math.IsInf(a+b, 0) {
		row.Low = min(a, b)
		row.High = max(a, b)
	}
	if m.Name == metric.Stalls {
		row.Outcome = gateStalls(&row, m, blocks, comparisons)
	}
	if ignored {
		row.Outcome = Ignored
	}

	return row
}

// summarize returns the medians of both builds and the confidence sequence of their difference.
func summarize(samples []sample) (base, candidate float64, _ stats.Sequence) {
	var bases, candidates []float64
	var paired []stats.Block
	for _, s := range samples {
		bases, candidates, paired = append(bases, s.base), append(candidates, s.new), append(paired, s.paired)
	}
	return median(bases), median(candidates), stats.NewSequence(paired)
}

func median(values []float64) float64 { return stats.Median(slices.Sorted(slices.Values(values))) }

func failedShares(blocks []Block) (shares [arms]float64) {
	for arm := range arms {
		var all, failures int
		for i := range blocks {
			for _, p := range blocks[i].phases() {
				ok, failed := p.operations(arm)
				all = all + ok + failed
				failures += failed
			}
		}
		shares[arm] = float64(failures) / float64(max(1, all))
	}
	return shares
}

// StageChange compares one stage of commit latency under a single client. Stages do not affect the outcome.
type StageChange struct {
	Name     string  `json:"name"`
	BaseUs   float64 `json:"base_us"`
	NewUs    float64 `json:"new_us"`
	ChangeUs float64 `json:"change_us"`
	// Significant means that the 95% interval of the change excludes 0, without correction for the number of stages.
	Significant bool `json:"significant"`
}

// CompareStages returns the stages that both builds report, with the largest increase first.
func CompareStages(blocks []Block) (changes []StageChange) {
	samples := map[string][]sample{}
	for i := range blocks {
		values := map[string][]float64{}
		for _, totals := range blocks[i].Serial.Totals {
			for _, s := range totals.Stages {
				values[s.Name] = append(values[s.Name], s.Us)
			}
		}
		for name, v := range values {
			if len(v) == int(arms) {
				paired := stats.NewBlock(v[Base:Base+1], v[Control:Control+1], v[New:])
				samples[name] = append(samples[name], sample{paired: paired, base: (v[Base] + v[Control]) / 2, new: v[New]})
			}
		}
	}

	for name, of := range samples {
		base, candidate, sequence := summarize(of)
		low, high := sequence.Interval()
		changes = append(changes, StageChange{name, base, candidate, sequence.Mean, low > 0 || high < 0})
	}

	slices.SortFunc(changes, func(a, b StageChange) int {
		return cmp.Or(cmp.Compare(b.ChangeUs, a.ChangeUs), cmp.Compare(a.Name, b.Name))
	})
	return changes
}
