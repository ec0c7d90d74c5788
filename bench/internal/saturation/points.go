package saturation

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
)

// shareAttemptsMax is the maximum number of attempts at each fraction of the knee (the highest sustained rate). Only
// invalid attempts are repeated.
const shareAttemptsMax = 2

// excusedMax is the time that a run may spend on attempts and parts of attempts that the host disturbed, and that the
// search ignores.
const excusedMax = 15 * time.Second

// teardownMax is the wait after a run with confirmations. Freeing its gigabytes of memory and files can stall a virtual
// machine's disk for several seconds.
const teardownMax = 5 * time.Second

// A confirmation is far from the knee if it missed with p50 above, or held with p99 below, this fraction of the limit.
const farP50, farP99 = 0.5, 0.45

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
	for {
		number, attempt, more := r.rates.next()
		if !more || (r.late() && r.rates.low >= 0) {
			break
		}
		if r.rates.low >= 0 && r.highestFitting(number, o.Hold, shortSpaceShare) < number {
			r.rates.bound = result.BoundRange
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

// learn records the outcome of a short attempt. If confirmations follow, short attempts only choose their first rate.
// The rate then increases until operations fail or even the median exceeds the limit: one stall can raise p99 at any
// rate, and confirmations would need minutes to climb from there.
func (r *search) learn(p *heldPoint) {
	missed := p.outcome == result.OutcomeMissed
	switch {
	case r.Scenario.Saturation.Confirm == 0 || p.outcome == result.OutcomeInvalid:
		r.rates.learn(p.outcome)
	case missed && p.stats.NotOK() == 0 && r.ofSLO(p.stats.ResponseUs.P50) <= 1 && r.rates.skip():
		p.telemetry = nil
		return
	case missed && p.attempt == 1 && r.rates.bound == result.BoundRange && r.rates.skipped <= r.rates.low:
		r.rates.learn(p.outcome) // retry: the previous rate was held, so this may be one long stall
	default:
		r.rates.decide(p.outcome)
	}
	r.keepTelemetry(p)
}

// confirm moves the knee to the highest rate that the cluster sustains for the duration saturation.confirm. An invalid
// attempt is repeated once, or for as long as it is excused.
//
// Note: all attempts use the cluster of the short search. Latency tends to rise as the state grows, so an empty
// cluster may overstate the rate. Deleting the previous cluster can also stall a virtual machine.
func (r *search) confirm(ctx context.Context) (settled bool, err error) {
	o := r.Scenario.Saturation
	if o.Confirm == 0 || r.rates.low < 0 {
		return true, nil
	}
	r.burst = new(rateOf(o, r.rates.low))
	r.Progress.Note("%s was held for %s; finding the rate that lasts %s", scenario.Rate(*r.burst), o.Hold, o.Confirm)
	r.rates.beginConfirmation()

	for attempt, invalid := 1, 0; !r.confirmed && r.rates.low >= 0; attempt++ {
		if err := r.rest(ctx); err != nil {
			return false, err
		}
		if !r.fitConfirmation() {
			r.confirmed = r.rates.settle()
			break
		}

		p := &heldPoint{
			phase:   result.SaturationSearch,
			share:   -1,
			rate:    rateOf(o, r.rates.low),
			number:  r.rates.low,
			attempt: attempt,
			confirm: true,
		}

		if settled, err := r.attempt(ctx, p, o.Confirm); err != nil || !settled {
			r.confirmed = r.DiskFull() && r.rates.settle()
			return false, err
		}
		if p.outcome == result.OutcomeHeld {
			*r.burst = max(*r.burst, p.rate)
		}
		if p.outcome == result.OutcomeInvalid && !r.excuse(p) {
			invalid++
		}

		late := r.late()
		busy := p.outcome == result.OutcomeInvalid && len(p.disturbed) > 0 && !r.mayExcuse() // a repeat would be too
		if p.outcome == result.OutcomeInvalid && invalid <= 1 && !late && !busy {
			continue
		}

		attempt = 0
		invalid = 0
		r.confirmed = r.rates.confirm(p.outcome, r.longStep(p))
		if late || busy {
			halving := int(math.Ceil(float64(strideOf(o)) / math.Log2(o.Growth)))
			r.rates.lower(p.number - halving)
		}
		r.confirmed = r.confirmed || (late && r.rates.settle())
	}

	return true, nil
}

// longStep reports whether the next confirmation skips a rate of the grid. With a time limit, every miss does: short
// steps would spend the time above the knee, and grow the state, so that the search ends far below it.
func (r *search) longStep(p *heldPoint) bool {
	if p.outcome == result.OutcomeMissed {
		return r.Scenario.Saturation.TimeMax > 0 || r.ofSLO(p.stats.ResponseUs.P50) > farP50
	}
	return p.outcome == result.OutcomeHeld && r.ofSLO(p.stats.ResponseUs.P99) < farP99
}

// late reports whether saturation.time_max has passed.
func (r *search) late() bool {
	limit := time.Duration(r.Scenario.Saturation.TimeMax)
	return limit > 0 && r.Clock.Now()-r.began >= limit
}

// ofSLO returns a latency as a fraction of the p99 limit. The result is negative if the latency is unknown.
func (r *search) ofSLO(us *float64) float64 {
	return observe.OrAbsent(us) / float64(time.Duration(r.Scenario.Saturation.SLOP99).Microseconds())
}

// excuse reports whether the search ignores a finished attempt, and repeats it. A few seconds of interference would
// otherwise end the search, or lower the rate several times, because a disturbed attempt ends early.
func (r *search) excuse(p *heldPoint) bool {
	if !r.mayExcuse() || p.outcome != result.OutcomeInvalid || len(p.disturbed) == 0 {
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
		last := r.Host.Last(0)
		return last == nil || (last[0].From > from && last[0].AtRest())
	})
	return err
}
