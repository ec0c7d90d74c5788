package advise

import (
	"context"
	"errors"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/election"
)

// Estimate is a value with its 95% confidence interval.
type Estimate struct{ Value, Low, High float64 }

const (
	day = 24 * time.Hour
	z95 = 1.96
	// Each incident class is simulated in batches, until its confidence interval is narrow or eventsMax is reached.
	eventsBatch = 100
	eventsMax   = 4000
	// rateMax is the number of spurious elections per day above which only a lower bound is reported.
	rateMax = 1000
	// lossesMax is the maximum number of consecutive losses of one packet that is simulated. At LossMax, the probability
	// of longer loss bursts on both follower links is below 1e-14 per heartbeat.
	lossesMax = 6
)

// class is a kind of incident and its daily rate.
type class struct {
	election.Incident
	perDay float64
}

func (o Options) model() election.Model {
	n := o.Network
	return election.Model{
		Name:      "advice",
		OneWayMin: (n.RoundTrip - n.Jitter) / 2,
		OneWayMax: (n.RoundTrip + n.Jitter) / 2,
		SyncMin:   o.Sync / 2,
		SyncMax:   o.Sync * 3 / 2,
	}
}

// classes returns the incidents that can depose a leader: pauses of the leader, and overlapping packet losses on the
// links to both followers. retransmit is the first retransmission delay, which doubles after each further loss.
func (o Options) classes(t election.Timeouts, retransmit time.Duration) []class {
	var all []class
	base := election.Incident{Model: o.model(), Timeouts: t}
	for _, pause := range o.Pauses.Classes {
		c := class{base, float64(day) / float64(pause.Every)}
		c.Pause = pause.Length
		all = append(all, c)
	}

	loss, rounds := o.Network.Loss, float64(day)/float64(t.Heartbeat())
	// chance is the probability that a heartbeat or its reply is lost exactly k times.
	chance := func(k int) float64 { return 2 * math.Pow(loss, float64(k)) * (1 - loss) }
	for long := 1; loss > 0 && long <= lossesMax; long++ {
		for brief := 1; brief <= long; brief++ {
			c := class{Incident: base}
			c.Stalls = [2]time.Duration{retransmit * (1<<long - 1), retransmit * (1<<brief - 1)}
			c.perDay = rounds * chance(long) * chance(brief) * float64(c.Offsets())
			if brief < long {
				c.perDay *= 2 // either follower can have the longer stall
			}
			all = append(all, c)
		}
	}

	return slices.DeleteFunc(all, class.Harmless)
}

// spurious estimates the number of spurious elections per day by stratified sampling. Each class contributes its rate
// times the fraction of its simulated events that depose the leader. The bounds are summed too, which makes the
// interval conservative. If the rate exceeds the limit, the function stops early and returns a lower bound.
func spurious(ctx context.Context, classes []class, limit float64) (total Estimate, events int, err error) {
	for _, c := range classes {
		if total.Low > limit {
			total.High = math.Inf(1)
			break
		}

		share := Estimate{High: 1}
		// A very rare class is not simulated. Its entire rate is added to the upper bound instead.
		for n, hits, slack := 0, 0, max(total.Value/100, 1e-3); n < eventsMax && c.perDay*(share.High-share.Low) > slack; {
			deposed, err := simulate(ctx, n, eventsBatch, c.Deposes)
			if err != nil {
				return total, events, err
			}
			n += eventsBatch
			events += eventsBatch
			hits += len(slices.DeleteFunc(deposed, func(d bool) bool { return !d }))
			share = wilson(hits, n)
			if total.Low+c.perDay*share.Low > limit {
				break
			}
			slack = max((total.Value+c.perDay*share.Value)/4, 0.02)
		}

		total.Value += c.perDay * share.Value
		total.Low += c.perDay * share.Low
		total.High += c.perDay * share.High
	}

	return total, events, nil
}

// wilson returns a proportion with its Wilson score interval.
func wilson(hits, n int) Estimate {
	k := float64(hits)
	total := float64(n)
	center, half := k+z95*z95/2, z95*math.Sqrt(k*(total-k)/total+z95*z95/4)
	e := Estimate{Value: k / total, Low: (center - half) / (total + z95*z95), High: (center + half) / (total + z95*z95)}
	if hits == 0 {
		e.Low = 0
	}
	return e
}

// outages simulates crashes, and returns the median and the p95 of the time to the next commit, in seconds.
func (o Options) outages(
	ctx context.Context, t election.Timeouts, retransmit time.Duration,
) (p50, p95 Estimate, err error) {
	var loss election.Disturbance
	if o.Network.Loss > 0 {
		loss.LossOneIn = int(min(math.Round(1/o.Network.Loss), math.MaxInt32))
		loss.LossDelay = retransmit
	}

	times, err := simulate(ctx, 0, o.Trials, func(seed uint64) (float64, error) {
		trial, err := election.Failover(o.model(), t, loss, seed)
		if trial.Commit < 0 { // no commit occurred: sort this trial after all others
			return math.Inf(1), err
		}
		return trial.Commit.Seconds(), err
	})
	if err != nil {
		return p50, p95, err
	}

	slices.Sort(times)
	return quantile(times, 0.5), quantile(times, 0.95), nil
}

// quantile returns a quantile of sorted values, with the interval from the normal approximation of its rank.
func quantile(sorted []float64, q float64) Estimate {
	n := float64(len(sorted))
	at := func(rank float64) float64 { return sorted[int(max(0, min(rank, n-1)))] }
	half := z95 * math.Sqrt(n*q*(1-q))
	return Estimate{Value: at(n * q), Low: at(n*q - half - 1), High: at(n*q + half + 1)}
}

// simulate runs n events in parallel. Each event is seeded with its sequence number plus the given offset, so that all
// candidate timeouts are tested against the same events.
func simulate[T any](ctx context.Context, first, n int, event func(seed uint64) (T, error)) ([]T, error) {
	results, errs := make([]T, n), make([]error, runtime.GOMAXPROCS(0))
	var workers sync.WaitGroup
	for w := range errs {
		workers.Go(func() {
			for i := w; i < n && errs[w] == nil && ctx.Err() == nil; i += len(errs) {
				results[i], errs[w] = event(uint64(first + i + 1))
			}
		})
	}
	workers.Wait()
	return results, errors.Join(append(errs, context.Cause(ctx))...)
}
