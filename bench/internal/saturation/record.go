package saturation

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// armSums accumulates the searches of an arm.
type armSums struct {
	Rows []result.SaturationRow
	Runs []result.SaturationRun

	WholeShares []result.SaturationRow // the attempts at fractions of the knee, over all of their time
	SharesOmit  bool                   // one of them omitted disturbed time

	Connections connpool.Usage // at the knee
}

// Record adds the search of a run to the arm.
func (r *search) Record(_ *run.Measurement, a *experiment.Arm) (notes run.Notes) {
	if r.rates == nil {
		return notes // the search never started
	}

	o := r.Scenario.Saturation
	sums := r.kind.sums[a]
	attempts := r.attempts()
	firstRow := len(sums.Rows)
	for i, p := range attempts {
		notes.Windows = append(notes.Windows, observe.Window{
			From: p.from, To: p.to,
			Phase: p.phase, Step: i + 1,
		})

		row := rowOf(a, r.Number, p)
		if p.confirm {
			row.ConfirmS = time.Duration(o.Confirm).Seconds()
		}
		sums.Rows = append(sums.Rows, row)
		if p.phase == result.SaturationShare {
			sums.WholeShares = append(sums.WholeShares, rowOf(a, r.Number, p.whole()))
			sums.SharesOmit = sums.SharesOmit || p.wholeStats != nil
		}
	}

	run := result.SaturationRun{Run: r.Number, Bound: r.rates.bound, BurstPerS: r.burst}
	unconfirmed := o.Confirm > 0 && !r.confirmed && r.rates.low >= 0 // the run ended early
	if knee, ok := r.rates.knee(); ok && !unconfirmed {
		rate := rateOf(o, knee)
		run.KneePerS = &rate
		run.Cause = r.boundCause(knee)
		run.FlatToPerS = flatTo(sums.Rows[firstRow:], rate, float64(o.SLOP99)/1e3, o.Confirm > 0)
		notes.Findings = append(notes.Findings, r.limits(knee)...)
		run.WholePerS = new(wholeKnee(attempts, o, rate))
		for _, p := range attempts {
			if p.number == knee && p.outcome == result.OutcomeHeld {
				sums.Connections.Add(p.stats.Connections)
			}
		}
	}

	var why []result.Finding
	if high := r.rates.high; high <= topOf(o) && !unconfirmed {
		rate := rateOf(o, high)
		why = whyNotHeld(attempts, high, run.Bound)
		run.NextPerS, run.Why = &rate, observe.Messages(why)
	}
	if run.KneePerS == nil {
		notes.Findings = append(notes.Findings, noKnee(run, why))
		notes.Findings = append(notes.Findings, r.loadLimit()...)
	}

	sums.Runs = append(sums.Runs, run)
	notes.Findings = append(notes.Findings, pipeliningLimit(r.Number, attempts)...)
	notes.Findings = append(notes.Findings, shareFaults(r.Number, attempts)...)
	notes.Findings = append(notes.Findings, inflation(r.Number, attempts)...)
	if run.KneePerS != nil && o.Confirm == 0 {
		r.Progress.Note("%s was held for %s", scenario.Rate(*run.KneePerS), o.Hold)
	}
	return notes
}

// pipeliningLimit warns if the search ended where the client begins to pipeline on fewer connections. A server that
// executes a connection's requests one at a time becomes slower there.
func pipeliningLimit(run int, points []*heldPoint) []result.Finding {
	var held, missed *heldPoint
	for _, p := range points {
		if p.outcome == result.OutcomeHeld && (held == nil || p.rate > held.rate) {
			held = p
		}
	}
	for _, p := range points {
		if held != nil && p.rate > held.rate && (missed == nil || p.rate < missed.rate) {
			missed = p
		}
	}

	if missed == nil || held.rate > connpool.SpreadRateMax || missed.rate <= connpool.SpreadRateMax ||
		missed.stats.Connections.Max >= held.stats.Connections.Max {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.GeneratorLimit, run, finding.Values{
		finding.At:     "at " + scenario.Rate(missed.rate).String(),
		finding.Detail: "it pipelines from that rate on; try --conns per-client",
	})}
}

// inflation returns the send lag warnings for the attempts whose latency is reported.
func inflation(run int, points []*heldPoint) (warnings []result.Finding) {
	for i, p := range points {
		if i == 0 || p.confirm || p.phase == result.SaturationShare {
			at := finding.Values{finding.At: "at " + scenario.Rate(p.rate).String()}
			warnings = append(warnings, observe.In(run, at, p.inflated...)...)
		}
	}
	return warnings
}

// noKnee returns the finding for a run that sustained no rate. Its severity is overload, unless the search failed for
// another reason.
func noKnee(run result.SaturationRun, why []result.Finding) result.Finding {
	if run.NextPerS == nil {
		return result.NewFinding(finding.SearchStopped, run.Run, nil)
	}
	f := result.NewFinding(finding.FirstRateMissed, run.Run,
		finding.Values{"rate": scenario.Rate(*run.NextPerS), finding.Detail: run.Why})
	if run.Bound == result.BoundGenerator {
		f.Severity = result.SeverityInvalid
		if len(why) == 0 || ofBusyHost(why) {
			f.Values[finding.Noisy] = true
		}
	}
	for _, reason := range why {
		if reason.Code == finding.TooFewOperations || reason.Values[finding.Refused] == true {
			f.Severity = result.SeverityInvalid
		}
	}
	return f
}

// whyNotHeld returns the reasons why the rate with the given grid index was not sustained. It uses the last attempt
// whose outcome corresponds to the parameter bound.
func whyNotHeld(points []*heldPoint, number int, bound string) (why []result.Finding) {
	outcome := result.OutcomeMissed
	if bound == result.BoundGenerator {
		outcome = result.OutcomeInvalid
	}
	for _, p := range points {
		if p.number == number && p.outcome == outcome {
			why = p.why
		}
	}
	return why
}

// shareFaults checks the last attempt at each fraction of the knee (the highest sustained rate) against the validity
// conditions of a steady phase. At these rates, a p99 above the SLO does not invalidate the result.
func shareFaults(run int, points []*heldPoint) (faults []result.Finding) {
	last := lastAttempts(points)
	for _, share := range slices.Sorted(maps.Keys(last)) {
		p := last[share]
		reasons := p.why
		own := p.over(math.MaxInt64)
		switch {
		case p.outcome != result.OutcomeInvalid:
			reasons = own
		case len(p.disturbed) > 0 && len(validity.OnBusyHost(own)) == 0:
			reasons = p.loadLimit()
			if ofBusyHost(p.disturbed) {
				reasons = append(reasons, result.NewFinding(finding.OnlyBounds, 0, finding.Values{"what": "latency"}))
			}
		}
		at := finding.Values{finding.At: fmt.Sprintf("at %.0f%% of the knee", 100*share)}
		faults = append(faults, observe.In(run, at, reasons...)...)
	}

	return faults
}

// lastAttempts returns the last finished attempt at each fraction of the knee.
func lastAttempts(points []*heldPoint) map[float64]*heldPoint {
	last := map[float64]*heldPoint{}
	for _, p := range points {
		if p.phase == result.SaturationShare && p.outcome != "" {
			last[p.share] = p
		}
	}
	return last
}

func rowOf(a *experiment.Arm, run int, p *heldPoint) result.SaturationRow {
	s := &p.stats
	or := observe.OrAbsent
	return result.SaturationRow{
		Arm:          a.Name,
		Run:          run,
		Phase:        p.phase,
		Share:        p.share,
		Attempt:      p.attempt,
		RatePerS:     p.rate,
		OfferedPerS:  s.OfferedPerS,
		AchievedPerS: s.AchievedPerS,
		FromUs:       a.Clock.Us(p.from),
		ToUs:         a.Clock.Us(p.to),
		N:            int64(s.ResponseUs.N),
		P50Us:        or(s.ResponseUs.P50),
		P90Us:        or(s.ResponseUs.P90),
		P99Us:        or(s.ResponseUs.P99),
		P999Us:       or(s.ResponseUs.P999),
		MaxUs:        or(s.ResponseUs.Max),
		ServiceP50Us: or(s.ServiceUs.P50),
		ServiceP99Us: or(s.ServiceUs.P99),
		SendLagP99Us: or(s.SendLagUs.P99),
		Late:         s.Late,
		OK:           s.OK,
		Failed:       s.Failed,
		Unknown:      s.Unknown,
		Shed:         s.Shed,
		ReadP50Us:    or(s.ReadResponseUs.P50),
		ReadP99Us:    or(s.ReadResponseUs.P99),
		WriteP50Us:   or(s.WriteResponseUs.P50),
		WriteP99Us:   or(s.WriteResponseUs.P99),
		BacklogFrom:  backlogAt(p.ops, p.from),
		BacklogTo:    backlogAt(p.ops, p.to),
		Outcome:      p.outcome,
		Why:          observe.Messages(p.why),
	}
}

// backlogAt counts the operations that were scheduled before t and completed at t or later.
func backlogAt(ops observe.Ops, t time.Duration) (n int64) {
	for range ops.InFlight(t, t) {
		n++
	}
	return n
}

// summary summarizes all runs, and returns the findings that invalidate them.
func (s *armSums) summary(o *scenario.Saturation) (*result.Saturation, []result.Finding) {
	if len(s.Rows) == 0 {
		return nil, []result.Finding{result.NewFinding(finding.NothingMeasured, 0, nil)}
	}

	sum := &result.Saturation{
		SLOP99Us: float64(o.SLOP99) / 1e3,
		Step:     rateOf(o, topOf(o)) / rateOf(o, max(0, topOf(o)-1)),
		Runs:     s.Runs,
		ConfirmS: time.Duration(o.Confirm).Seconds(),
		Points:   s.points(),
		Shares:   sharesOf(s.Rows, o),
	}

	if o.Confirm > 0 {
		sum.Method = result.MethodDescent
	}
	if s.SharesOmit {
		sum.WholeShares = sharesOf(s.WholeShares, o)
	}

	var knees []float64
	for _, run := range s.Runs {
		if run.KneePerS != nil {
			knees = append(knees, *run.KneePerS)
			sum.Step = max(sum.Step, *cmp.Or(run.NextPerS, run.KneePerS) / *run.KneePerS)
			sum.LowerBound = sum.LowerBound || run.Bound != result.BoundSystem
		}
	}

	sum.Knee = observe.MedianOf(knees)
	if sum.Knee.Median != nil {
		sum.MaxPerS = *sum.Knee.Median
	}
	return sum, nil
}

// points summarizes the search by rate.
func (s *armSums) points() []result.SaturationPoint {
	byRate := map[float64][]*result.SaturationRow{}
	for i := range s.Rows {
		if row := &s.Rows[i]; row.Phase == result.SaturationSearch && row.ConfirmS == 0 {
			byRate[row.RatePerS] = append(byRate[row.RatePerS], row)
		}
	}

	points := []result.SaturationPoint{}
	for _, rate := range slices.Sorted(maps.Keys(byRate)) {
		p := result.SaturationPoint{OfferedPerS: rate}
		runs := map[int]bool{}
		var achieved, p50, p99 []float64
		for _, row := range byRate[rate] {
			runs[row.Run] = true
			switch row.Outcome {
			case result.OutcomeHeld:
				p.Held++
			case result.OutcomeMissed:
				p.Missed++
			case result.OutcomeInvalid:
				p.Invalid++
				continue
			}
			achieved = append(achieved, row.AchievedPerS)
			if row.P50Us >= 0 {
				p50 = append(p50, row.P50Us)
				p99 = append(p99, p99OrMax(row))
			}
		}

		p.Runs = len(runs)
		p.P50OverUs, p.P99OverUs = observe.MedianOf(p50), observe.MedianOf(p99)
		p.AchievedPerS = observe.OrZero(observe.MedianOf(achieved))
		p.P50Us, p.P99Us = observe.OrZero(p.P50OverUs), observe.OrZero(p.P99OverUs)
		points = append(points, p)
	}

	return points
}

// p99OrMax returns the p99 of an attempt, or the maximum, its upper bound, if the attempt had too few operations.
func p99OrMax(row *result.SaturationRow) float64 {
	if row.P99Us < 0 {
		return row.MaxUs
	}
	return row.P99Us
}

// sharesOf summarizes each fraction of the knee, using the last attempt of each run.
func sharesOf(rows []result.SaturationRow, o *scenario.Saturation) []result.SaturationShares {
	shares := []result.SaturationShares{}
	for _, share := range slices.Sorted(slices.Values(o.Shares)) {
		last := map[int]*result.SaturationRow{}
		for i := range rows {
			if row := &rows[i]; row.Phase == result.SaturationShare && row.Share == share {
				last[row.Run] = row
			}
		}

		if len(last) == 0 {
			continue
		}

		sum := result.SaturationShares{Share: share}
		for median, of := range sum.OverRuns() {
			var values []float64
			for _, row := range last {
				if v := of(row); v >= 0 {
					values = append(values, v)
				}
			}
			*median = observe.MedianOf(values)
		}

		for _, row := range last {
			sum.MaxUs = max(sum.MaxUs, row.MaxUs)
		}
		shares = append(shares, sum)
	}

	return shares
}
