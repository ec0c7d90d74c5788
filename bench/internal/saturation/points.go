package saturation

import (
	"context"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
)

// shareAttemptsMax is the maximum number of attempts at each fraction of the knee (the highest sustained rate). Only
// invalid attempts are repeated.
const shareAttemptsMax = 2

// excusedMax is the time that a run may spend on attempts and parts of attempts that the host disturbed, and that the
// search ignores.
const excusedMax = 15 * time.Second

// teardownMax is the wait after a run with a descent. Freeing its gigabytes of memory and files can stall a virtual
// machine's disk for several seconds.
const teardownMax = 5 * time.Second

// saturate searches for the knee, and then measures latency at fractions of the knee in a seeded random order.
func (r *search) saturate(ctx context.Context) error {
	o := r.Scenario.Saturation
	if err := await.Pause(ctx, r.kind.teardown); err != nil {
		return err
	}
	r.kind.teardown = min(time.Duration(o.Confirm), teardownMax)

	if err := r.preload(ctx); err != nil {
		return err
	}

	r.rates, r.began = newRateSearch(o), r.Clock.Now()
	r.rates.start = r.fittingStart()
	for {
		number, attempt, more := r.rates.next()
		// With a time limit, the descent takes the place of the bisection.
		bracketed := o.TimeMax > 0 && r.rates.bound != result.BoundRange
		if !more || ((bracketed || r.late()) && r.rates.low >= 0) {
			break
		}
		if r.rates.low >= 0 && r.highestFitting(number, -1, o.Hold, shortSpaceShare) < number {
			r.rates.bound = result.BoundRange
			r.cause = result.CauseDisk
			break
		}

		p := &heldPoint{phase: result.SaturationSearch, share: -1, rate: rateOf(o, number), number: number, attempt: attempt}
		if settled, err := r.attempt(ctx, p, o.Hold); err != nil || !settled {
			return err
		}
		if r.excuse(p) {
			continue
		}
		r.learn(p)
	}

	if settled, err := r.confirm(ctx); err != nil || !settled {
		return err
	}

	knee, ok := r.rates.knee()
	if !ok {
		return nil // Record reports the missing knee
	}

	shares := slices.Clone(o.Shares)
	r.Random.Shuffle(len(shares), func(i, j int) { shares[i], shares[j] = shares[j], shares[i] })
	for _, share := range shares {
		for attempt := 1; attempt <= shareAttemptsMax; attempt++ {
			p := &heldPoint{
				phase:   result.SaturationShare,
				share:   share,
				rate:    share * rateOf(o, knee),
				number:  -1,
				attempt: attempt,
			}
			if settled, err := r.attempt(ctx, p, o.ShareHold); err != nil || !settled {
				return err
			}
			if p.outcome != result.OutcomeInvalid {
				break
			}
		}
	}

	return nil
}

// learn records the outcome of a short attempt. If a descent follows, short attempts only choose its first rate. The
// rate then increases until operations fail or even the median exceeds the limit: one stall can raise p99 at any rate,
// and a descent cannot rise from there.
func (r *search) learn(p *heldPoint) {
	o := r.Scenario.Saturation
	climbing := r.rates.bound == result.BoundRange
	switch {
	case o.Confirm == 0:
		r.rates.learn(p.outcome)
	case p.outcome != result.OutcomeHeld && p.stats.NotOK() == 0 && r.ofSLO(p.stats.ResponseUs.P50) <= 1 && r.rates.skip():
		p.telemetry = nil
		return
	case o.TimeMax > 0 && r.rates.low >= 0 && p.stats.AchievedPerS > rateOf(o, r.rates.low):
		r.rates.decide(p.outcome) // the cluster was working, so this was no stall
	case p.outcome == result.OutcomeInvalid:
		r.rates.learn(p.outcome)
	case p.outcome == result.OutcomeMissed && p.attempt == 1 && climbing && r.rates.skipped <= r.rates.low:
		r.rates.learn(p.outcome) // retry: the previous rate was held, so this may be one long stall
	default:
		r.rates.decide(p.outcome)
	}
	r.keepTelemetry(p)
}

// late reports whether saturation.time_max has passed.
func (r *search) late() bool { return r.overdue() > 0 }

// overdue returns the time since saturation.time_max passed, or 0.
func (r *search) overdue() time.Duration {
	limit := time.Duration(r.Scenario.Saturation.TimeMax)
	if limit == 0 {
		return 0
	}
	return max(0, r.Clock.Now()-r.began-limit)
}

// ofSLO returns a latency as a fraction of the p99 limit. The result is negative if the latency is unknown.
func (r *search) ofSLO(us *float64) float64 {
	return observe.OrAbsent(us) / float64(time.Duration(r.Scenario.Saturation.SLOP99).Microseconds())
}

// excuse reports whether the search ignores a finished attempt, and repeats it. A few seconds of interference would
// otherwise end the search.
func (r *search) excuse(p *heldPoint) bool {
	if !r.mayExcuse() || p.cause() != result.CauseHost {
		return false
	}
	r.excused += time.Duration(r.Scenario.Saturation.Warmup) + p.to - p.from + scenario.SaturationPause
	p.telemetry = nil
	return true
}

// mayExcuse reports whether the search may still omit disturbed time. After that, a rate must last in spite of the
// interference, and a miss makes the knee a lower bound.
func (r *search) mayExcuse() bool { return r.Repeatable && r.excused < excusedMax }

// rest waits until the nodes have finished the flushes and compactions left over from an overloaded attempt. That
// background work would make the next attempt fail.
func (r *search) rest(ctx context.Context) error {
	const restMax = 2 * time.Second
	from := r.Clock.Now() - scenario.SaturationPause
	_, err := await.Until(ctx, restMax, func() bool {
		return !slices.ContainsFunc(r.Host.Latest(), func(s hostwatch.Sample) bool { return s.From <= from || !s.AtRest() })
	})
	return err
}
