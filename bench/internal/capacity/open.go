package capacity

import (
	"context"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// carriedShareMin is the share of the offered operations that a cluster must answer within the measured time. It is
	// below that of a steady phase, because one stall at the end of a short window already delays a few percent.
	carriedShareMin = 0.95
	// A cluster that has fallen behind is not offered more than hopelessFactor times its highest throughput. That would
	// only time its queue.
	hopelessFactor = 1.5
)

// openRate is the open loop of one run at one rate.
type openRate struct {
	result.OpenPoint
	measured hostwatch.Span // empty if the rate was not offered
}

// measureRates offers each rate of the scenario's open loop. The arms of a round in slices take one turn per rate,
// because short slices would empty the queue that a high rate builds.
func (r *levels) measureRates(ctx context.Context, work *background) error {
	rates := r.Scenario.Open.Rates
	for i, rate := range rates {
		r.Progress.Phase("open loop, "+rate.String(), i+1, len(rates))
		complete, err := r.Participant().TakeOneTurn(r.Pausable(), func() error { return r.offer(ctx, rate, work) })
		if !complete {
			return err
		}
	}
	return nil
}

// offer measures one rate, and waits for the background work that it leaves, which would slow the next turn down.
func (r *levels) offer(ctx context.Context, rate scenario.Rate, work *background) error {
	if highest, hopeless := r.hopeless(rate); hopeless {
		why := fmt.Sprintf("not offered, because the cluster fell behind and served at most %.0f/s", highest)
		r.rates = append(r.rates, openRate{OfferedPerS: float64(rate), Runs: 1, Why: why})
		return nil
	}

	stats, err := r.ContinueInOpenLoop(ctx, rate)
	if err != nil {
		return fmt.Errorf("open loop of %s: %w", rate, err)
	}

	point := openPoint(rate, stats)
	point.Inflated = observe.Inflated(r.Host.Check(stats))
	measured := hostwatch.Span{From: stats.From, To: stats.To}
	r.noteLoadLimit(&point, r.LoadLimit(measured))

	r.rates = append(r.rates, openRate{point, measured})
	if r.Scenario.AllOps {
		r.addWindows(observe.PhaseOpen, len(r.rates), measured)
	}
	if work != nil {
		work.afterTurn()
	}
	return nil
}

// noteLoadLimit reports the findings that a rate saturated the load's own host or link, and makes its point a bound.
func (r *levels) noteLoadLimit(p *result.OpenPoint, limits []result.Finding) {
	for _, f := range limits {
		f.Values[finding.At] = "at " + scenario.Rate(p.OfferedPerS).String()
		f.Values[finding.OpenRate] = p.OfferedPerS
		r.AddFindings(f)

		p.Disturbed = true
		if p.Held == 0 {
			p.Why = fmt.Sprintf("the load saturated its own host or network link at %.0f/s", p.AchievedPerS)
		}
	}
}

// hopeless reports whether a rate is far above the highest throughput of a run that has already fallen behind.
func (r *levels) hopeless(rate scenario.Rate) (highest float64, hopeless bool) {
	for _, p := range r.points {
		highest = max(highest, p.PerS)
	}
	for _, p := range r.rates {
		highest = max(highest, p.AchievedPerS)
	}

	fellBehind := slices.ContainsFunc(r.rates, func(p openRate) bool { return p.Held == 0 })
	return highest, fellBehind && float64(rate) > hopelessFactor*highest
}

// openPoint summarizes one rate. A rate that the cluster does not carry is a result, and not a failed measurement.
func openPoint(rate scenario.Rate, stats loadgen.Stats) result.OpenPoint {
	p := observe.OpenPoint(stats)
	p.OfferedPerS = float64(rate) // random arrivals would give each run its own rate

	switch {
	case p.NotOK > 0:
		p.Why = fmt.Sprintf("%d of %d operations were not acknowledged", p.NotOK, stats.Offered)
	case stats.AchievedPerS < carriedShareMin*stats.OfferedPerS:
		p.Why = fmt.Sprintf("the cluster served only %.0f/s", stats.AchievedPerS)
	default:
		p.Held = 1
	}
	return p
}

// recordRates returns the points of the run's open loop. The host's samples are complete only after the run.
func (r *levels) recordRates(host *hostwatch.Meter, arm *experiment.Arm) (points []result.OpenPoint) {
	for _, p := range r.rates {
		if p.measured.Length() > 0 {
			p.Disturbed = p.Disturbed || len(host.Between(p.measured.From-hostwatch.Margin, p.measured.To).Foreign()) > 0
		}
		points = append(points, p.OpenPoint)

		if r.kind.Pairs == nil && p.Held == 0 {
			r.kind.Note(arm, "open loop, %s: %s", scenario.Rate(p.OfferedPerS), p.Why)
		}
	}
	return points
}
