package versus

import (
	"cmp"
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// tableOf returns the table of a result.
func (c *Comparison) tableOf(r *result.Result) *result.Table {
	if c.tables[r] == nil {
		c.tables[r] = analysis.Tabulate(r)
	}
	return c.tables[r]
}

// valueOf returns the value that a result's table has for a metric of an arm. It is zero if the arm is not quotable,
// or if some of its runs lack the metric.
func (c *Comparison) valueOf(r *result.Result, arm *result.Arm, m analysis.Metric) result.Value {
	own := c.tableOf(r).Arm(arm.Name)
	if !own.Status.Quotable() {
		return result.Value{}
	}

	keys := []analysis.Key{m.Key, {Name: analysis.Undivided(arm, m.Name), At: m.At}}
	if m.At == analysis.BestLevel { // a single level is its own peak
		keys = append(keys, analysis.AtPeak(arm, m.Name))
	}
	if len(arm.OpenRuns) > 0 && m.At == "" { // see fixedRate
		keys = append(keys, analysis.Key{Name: m.Name, At: analysis.FixedRate})
	}

	for _, k := range keys {
		for _, v := range own.Values {
			level, _, _ := strings.Cut(v.Point, ",batch=") // see byLoad
			if v.Metric == k.Name && (v.Point == k.At || level == k.At) {
				return v
			}
		}
	}
	return result.Value{}
}

// addPeak adds the highest throughput of two closed loops. A limit covers their levels instead.
func (c *Comparison) addPeak(base, fresh *result.Result, p pair) {
	if !analysis.HasLevels(base) || !analysis.HasLevels(fresh) {
		return
	}

	peak := analysis.Metric{Key: analysis.Key{Name: metric.Throughput, At: analysis.BestLevel}}
	row := c.newRow(base, fresh, p, peak, peak)
	if row.from.At == analysis.BestLevel && row.to.At == analysis.BestLevel {
		row.base = peak
		row.fresh = peak
		if !c.interleaved {
			row.allowForDrift(0, 0)
		}
		c.Rows = append(c.Rows, row)
	}
}

// newRow returns the row of a metric, with the values that it shows.
func (c *Comparison) newRow(base, fresh *result.Result, p pair, was, now analysis.Metric) Row {
	row := Row{
		New:          filepath.Base(fresh.Dir),
		Arm:          p.fresh.Name,
		Metric:       rowName(was.Key),
		Floor:        math.NaN(),
		from:         c.valueOf(base, p.base, was),
		to:           c.valueOf(fresh, p.fresh, now),
		status:       c.tableOf(fresh).Arm(p.fresh.Name).Status,
		runs:         min(runsOf(p.base), runsOf(p.fresh)),
		incomparable: whyIncomparable(base, fresh, p, was.Key),
		part:         p.partOf(was.Key),
	}
	if status := c.tableOf(base).Arm(p.base.Name).Status; !status.Quotable() && row.status != result.StatusUnsafe {
		row.status = status
	}
	return row
}

// whyIncomparable returns why a metric of two arms has no ratio although their conditions are the same, or "".
func whyIncomparable(base, fresh *result.Result, p pair, k analysis.Key) string {
	if _, mixed := analysis.ModeledLoss(*p.base, *p.fresh); mixed {
		return "TCP's loss is modeled"
	}
	if k.OfFault() && pacedApart(base.Manifest.Hosts, fresh.Manifest.Hosts, p) {
		return "the round trips led to different election timeouts; set election in the scenario"
	}
	return ""
}

// pacedApart reports whether the election timeouts of two arms differ because they follow from the round trips between
// the hosts. Equal round trips can be rounded to different steps, and 0.5.0 neither rounded nor stored them.
func pacedApart(was, now []result.Host, p pair) bool {
	if len(was) == 0 || len(now) == 0 || result.Pace(was) == result.Pace(now) {
		return false
	}

	timeoutOf := func(hosts []result.Host, arm *result.Arm) (timeout time.Duration, derived bool) {
		settings := model.Settings(arm.Config)
		timeout, _ = time.ParseDuration(settings["election.min"])
		trips, _ := strconv.Atoi(settings["election.round_trips"])
		return timeout, timeout == time.Duration(cmp.Or(trips, result.ElectionRoundTrips))*result.Pace(hosts)
	}
	before, wasDerived := timeoutOf(was, p.base)
	after, isDerived := timeoutOf(now, p.fresh)
	return before != after && (wasDerived || isDerived)
}

// hasRatio reports whether the values of a row can be divided.
func (r *Row) hasRatio() bool {
	return r.from.Value > 0 && r.to.Value > 0 && !r.from.Pooled && !r.to.Pooled && r.incomparable == "" &&
		(!r.from.Sample.LowerBound || !r.to.Sample.LowerBound)
}

// decide sets the ratio, the interval and the outcome of a row.
func (c *Comparison) decide(r *Row) {
	switch {
	case r.identical && r.status.Quotable():
		r.shown = stats.Comparison{Ratio: 1, Low: 1, High: 1, Outcome: stats.Equivalent}
	case !r.hasRatio():
		r.shown = stats.Comparison{Ratio: math.NaN(), High: math.Inf(1), Outcome: stats.Inconclusive}
	case c.interleaved:
		r.shown = c.withinResult(r)
	default:
		c.decideBetweenResults(r)
	}

	r.Ratio, r.Low, r.High = ends(r.shown, r.base.HigherIsBetter())
	r.Verdict = verdictOf(r.shown.Outcome)
	if r.shown.MoreRuns > 0 {
		r.Needed = min(len(r.from.Sample.Values), len(r.to.Sample.Values)) + r.shown.MoreRuns
	}
}

// withinResult returns the ratio that the result's table has for a row. The table has none for arms that differ in
// several axes, which get the quotient of their values.
func (c *Comparison) withinResult(r *Row) stats.Comparison {
	ratio, ok := c.tableOf(c.within).Ratio(r.from.Metric, r.from.At, c.Base, r.Arm)
	found := analysis.Comparison(ratio.Estimate)
	if !ok || r.from.Metric != r.to.Metric {
		found = analysis.Quotient(c.rule(r), r.from, r.to)
	}
	r.unranked = ratio.Unranked
	if c.options.Threshold == 0 || r.unranked != "" {
		return found
	}

	// Another margin changes the outcome, but not the interval.
	edge := 1 + c.options.Threshold
	decided := stats.Comparison{Outcome: stats.Inconclusive}
	switch {
	case found.Low >= 1/edge && found.High <= edge: // stalls may still prevent equivalence
		decided = analysis.Quotient(stats.Rule{Margin: c.options.Threshold}, r.from, r.to)
	case found.Low <= edge && found.High >= 1/edge:
	case (found.Low > edge) == r.base.HigherIsBetter():
		decided.Outcome = stats.Better
	default:
		decided.Outcome = stats.Worse
	}

	decided.Ratio = found.Ratio
	decided.Low = found.Low
	decided.High = found.High
	return decided
}

// decideBetweenResults divides the values of two results. A busy host affects only one of them, so it must not be the
// possible cause of an outcome.
func (c *Comparison) decideBetweenResults(r *Row) {
	unpaired := func(v result.Value) result.Value { // different results share no rounds, and may differ in length
		v.Sample.Rounds = nil
		v.Sample.Stalls = 0
		return v
	}

	rule := c.rule(r)
	rule.Noise = c.options.Threshold
	r.shown = analysis.Quotient(rule, unpaired(r.from), unpaired(r.to))

	outcome := r.shown.Outcome
	diverges := r.from.UndisturbedDiffers() || r.to.UndisturbedDiffers()
	r.busy = diverges && rule.Compare(r.groups()).Outcome != outcome
	switch gross := r.gross(rule.Noise); {
	case r.busy, r.fresh.Disturbed && outcome != stats.Better, r.base.Disturbed && outcome != stats.Worse:
		r.shown.Outcome = stats.Inconclusive
		r.shown.MoreRuns = 0
	case outcome == stats.Inconclusive && gross != Inconclusive && !diverges:
		r.shown.Outcome = stats.Outcome(gross)
		r.shown.MoreRuns = 0
		r.byFactor = true
	}
}
