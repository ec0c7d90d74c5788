package versus

import (
	"cmp"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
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

// seriesOf returns the selected series of an arm that measured anything. A series of bounds stays, so that no limit
// passes without it.
func (c *Comparison) seriesOf(r *result.Result, arm *result.Arm, selected selection) []*result.Series {
	all := slices.Clone(c.tableOf(r).Arm(arm.Name).Series)
	return selected(arm, slices.DeleteFunc(all, func(s *result.Series) bool {
		measured := func(x result.Sample) bool { return x.Whole.Value > 0 || s.Unit == metric.Fraction }
		return !s.Compared || !slices.ContainsFunc(s.Samples, measured)
	}))
}

// newRow returns the row of a metric, with the values that it shows.
func (c *Comparison) newRow(base, fresh *result.Result, p pair, k analysis.Key, series gate.Pair) Row {
	row := Row{
		New:          filepath.Base(fresh.Dir),
		Arm:          p.fresh.Name,
		Floor:        math.NaN(),
		Key:          k,
		pair:         series,
		whole:        series.Whole(),
		undisturbed:  series.Undisturbed(),
		status:       c.tableOf(fresh).Arm(p.fresh.Name).Status,
		runs:         min(runsOf(p.base), runsOf(p.fresh)),
		incomparable: whyIncomparable(base, fresh, p, k),
	}

	if row.status.Quotable() {
		row.to = series.New.Value
	}
	if status := c.tableOf(base).Arm(p.base.Name).Status; status.Quotable() {
		row.from = series.Base.Value
	} else if row.status != result.StatusUnsafe {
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
	if k.At == analysis.FixedRate && base != fresh && p.base.Open[0].OfferedPerS != p.fresh.Open[0].OfferedPerS {
		return "the open loops had different rates"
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

// compared returns the values of a row as a ratio takes them. ok is false if they cannot be divided.
func (r *Row) compared() (from, to result.Value, ok bool) {
	from, hasFrom := analysis.Compared(r.pair.Base)
	to, hasTo := analysis.Compared(r.pair.New)
	if !r.pair.Interleaved { // different results share no rounds, and may differ in length
		from.Sample.Rounds, to.Sample.Rounds = nil, nil
		from.Sample.Stalls, to.Sample.Stalls = 0, 0
	}
	return from, to, hasFrom && hasTo && r.status.Quotable() && r.incomparable == "" && analysis.HaveRatio(from, to)
}

// decide sets the ratio, the interval and the outcome of a row.
func (c *Comparison) decide(r *Row) {
	switch from, to, hasRatio := r.compared(); {
	case r.identical && r.status.Quotable():
		r.Comparison = stats.Comparison{Ratio: 1, Low: 1, High: 1, Outcome: stats.Equivalent}
	case !hasRatio:
		r.Comparison = stats.Comparison{Ratio: math.NaN(), High: math.Inf(1), Outcome: stats.Inconclusive}
	case c.interleaved:
		r.Comparison = c.withinResult(r, from, to)
	default:
		c.decideBetweenResults(r, from, to)
	}
}

// confirm sets the outcome that the title counts for each row. The title covers all ratios, and corrects for them.
func (c *Comparison) confirm() {
	for i := range c.Rows {
		if !math.IsNaN(c.Rows[i].Ratio) {
			c.ratios++
		}
	}

	for i := range c.Rows {
		r := &c.Rows[i]
		r.Claimed = r.Outcome
		if r.Differs() && !r.byFactor {
			rule := c.rule(r)
			rule.Comparisons = c.ratios
			from, to, _ := r.compared()
			r.Claimed = r.Claim(analysis.Quotient(rule, from, to))
		}
	}
}

// withinResult returns the ratio that the result's table has for a row. The table has none for arms that differ in
// several axes, which get the quotient of their values.
func (c *Comparison) withinResult(r *Row, from, to result.Value) stats.Comparison {
	ratio, ok := c.tableOf(c.within).Ratio(r.from.Metric, r.from.At, c.Base, r.Arm)
	found := analysis.Comparison(ratio.Estimate)
	if !ok || r.from.Metric != r.to.Metric {
		found = analysis.Quotient(c.rule(r), from, to)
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
		decided = analysis.Quotient(stats.Rule{Margin: c.options.Threshold}, from, to)
	case found.Low <= edge && found.High >= 1/edge:
	case (found.Low > edge) == r.Key.HigherIsBetter():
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
func (c *Comparison) decideBetweenResults(r *Row, from, to result.Value) {
	rule := c.rule(r)
	rule.Noise = c.options.Threshold
	r.Comparison = analysis.Quotient(rule, from, to)

	outcome := r.Outcome
	diverges := r.from.UndisturbedDiffers() || r.to.UndisturbedDiffers()
	quiet := r.undisturbed
	rule.HigherIsBetter = r.Key.HigherIsBetter()
	r.busy = diverges && rule.Compare(quiet.Base.Group, quiet.New.Group).Outcome != outcome
	switch gross := quiet.Gross(max(rule.Noise, r.drift)); {
	case r.busy, quiet.New.Disturbed && outcome != stats.Better, quiet.Base.Disturbed && outcome != stats.Worse:
		r.Outcome = stats.Inconclusive
		r.MoreRuns = 0
	case outcome == stats.Inconclusive && gross != stats.Inconclusive && !diverges:
		r.Outcome = gross
		r.MoreRuns = 0
		r.byFactor = true
	case analysis.LeftOpenByCPUWait(r.Comparison, from, to):
		r.Comparison = stats.Comparison{Ratio: r.Ratio, Low: r.Low, High: r.High, Outcome: result.NotRanked}
		r.unranked = analysis.CPUWaitReason
	}
}
