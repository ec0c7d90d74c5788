package loadgen

import (
	"runtime"
	"time"

	"github.com/raftmark/raftmark/internal/invariant"
)

// sleepMax limits each sleep, so that the pacer notices promptly when the generator is stopped.
const sleepMax = 20 * time.Millisecond

// overrun is how long the open loop keeps sending overdue operations after the measured phase ends. Any that remain
// after that are shed.
const overrun = time.Second

// Preparer is a [Target] that needs time to prepare a request, which would otherwise count as latency.
type Preparer interface {
	// SubmitLead returns how long before Op.Intended the target accepts an operation. It neither sends nor completes
	// the operation before that time.
	SubmitLead() time.Duration
}

// leadGapMin is the minimum gap in the schedule after which a [Preparer] gets an operation early. It busy-waits for the
// time that it does not need, which at higher rates would take CPU time from a cluster on the same host.
const leadGapMin = 500 * time.Microsecond

// runOpen paces the warm-up and the measured phase on a dedicated OS thread. It returns at the end of the
// schedule, while that thread goes on to send the backlog.
func (g *Generator) runOpen(start time.Duration) {
	finished := make(chan struct{})
	g.pacing.Go(func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		sleepUntil, release := g.sleeper(g.clock)
		defer release()

		p := pacer{g: g, sleepUntil: sleepUntil, batch: batch{g: g}, gap: time.Millisecond}
		arrivals := g.opts
		arrivals.Seed += g.seq.Load() // a continued load does not repeat its arrivals
		p.schedule = NewSchedule(arrivals, start)
		p.schedule.Warm(start)

		// Warm up at the initial rate.
		from := start + g.opts.Warmup
		p.run(from, true)

		// Restart the schedule, so that the measured phase inherits no overdue operations.
		g.watch.begin()
		from = max(from, g.clock.Now())
		if g.opts.Warmup == 0 {
			from = start
		}
		p.schedule.Reanchor(from)
		to := g.measuredEnd(from)
		g.setWindow(from, to)

		// Send the load of the measured phase.
		p.run(to, false)
		close(finished)

		p.emptyBacklog(nil)
	})

	<-finished
}

// SetRate makes an open loop continue at a constant rate, in operations per second, which must be positive. It applies
// after the operation that the generator is waiting for, and keeps the spacing. It is safe for concurrent use, and has
// no effect on a closed loop.
func (g *Generator) SetRate(perS float64) {
	invariant.Check(perS > 0, "a rate is positive")
	g.newRate.Store(&perS)
}

// pacer sends the operations of a schedule when they are due.
type pacer struct {
	g          *Generator
	schedule   *Schedule
	sleepUntil func(time.Duration)
	batch      batch
	backlog    []heldWrite   // oldest first
	now        time.Duration // most recent clock reading
	due        time.Duration // of the latest operation
	gap        time.Duration // moving average of the time between operations
}

// run starts each operation that is scheduled before end, in time for its due time or immediately if it is overdue. It
// returns when all have started or the generator is stopped. Only a warm-up skips operations: those beyond its slow
// start, and those that are still overdue at its end. The measured phase sheds what is overdue after the overrun.
func (p *pacer) run(end time.Duration, warmup bool) {
	defer p.batch.flush()
	for {
		if p.g.newRate.Load() != nil {
			p.schedule.setRate(*p.g.newRate.Swap(nil), p.due)
		}

		due := p.schedule.Next()
		if due >= end {
			p.waitUntil(end, 0)
			return
		}

		due, ok := p.waitUntil(due, p.lead(due))
		if !ok {
			return
		}

		switch {
		case warmup && p.now >= end:
			return
		case warmup && p.g.throttle.startsTooFast():
			p.batch.flush() // a pacer that only skips does not fill its batch
		case p.now-overrun < end:
			p.submitOrShed(due)
		default:
			p.g.shed(p.g.offer(due), p.now)
		}
	}
}

// lead returns how long before its due time an operation is submitted.
func (p *pacer) lead(due time.Duration) time.Duration {
	if p.g.preparer == nil || len(p.backlog) > 0 || due-p.due < leadGapMin {
		return 0
	}
	return p.g.preparer.SubmitLead()
}

// waitUntil sleeps until lead before the due time. It returns the due time, delayed by any pause, and false if the
// generator was stopped before that time.
//
// A late wake-up is measured as send lag, and is part of the response time.
//
// Note: a periodic runtime.Gosched would save CPU time, because the runtime's monitor thread would poll less often.
// But that thread frees the sleeping pacer's P, so other goroutines would wait for up to 10 ms.
func (p *pacer) waitUntil(due, lead time.Duration) (time.Duration, bool) {
	for {
		due += p.hold(due)
		if p.g.stopped.Load() && due >= p.g.stopAt() {
			return due, false
		}

		// The backlog takes turns with the schedule, and has the time until the next operation is due.
		advanced := p.advanceBacklog()
		wake := due - lead
		if p.now >= wake {
			return due, true
		}
		if advanced {
			continue
		}

		// Read the clock only if the last reading is too early. Send the open batch before any sleep.
		p.now = p.g.clock.Now()
		if p.now < wake {
			p.batch.flush()
			p.sleepUntil(min(max(wake, p.now+p.batchInterval()), p.now+p.sleepLimit()))
			p.now = p.g.clock.Now()
		}
	}
}

// sleepLimit returns the maximum length of the next sleep.
func (p *pacer) sleepLimit() time.Duration {
	if len(p.backlog) > 0 {
		return max(backlogPoll, p.g.opts.BatchInterval)
	}
	return sleepMax
}

// batchInterval returns the current value of Options.BatchInterval.
func (p *pacer) batchInterval() time.Duration {
	switch {
	case p.g.opts.BatchInterval > 0:
		return p.g.opts.BatchInterval
	case p.g.batcher == nil || p.gap >= batchGapMax:
		return BatchIntervalMin
	}
	return p.g.service.batchInterval()
}

// submitOrShed starts one operation, or sheds it if too many are in flight.
func (p *pacer) submitOrShed(due time.Duration) {
	p.gap += (min(due-p.due, time.Millisecond) - p.gap) / 128
	p.due = due

	if p.g.live.inflight.Load() >= int64(p.g.opts.InflightMax) {
		p.batch.flush()
		p.g.shed(p.g.offer(due), p.now)
		return
	}
	p.submitOrHold(due)
}

// shed records an operation that is due and cannot be sent.
func (g *Generator) shed(op *Op, now time.Duration) {
	if g.splitter != nil {
		op.Origin = g.splitter.OriginOf(op.Seq)
	}
	op.Outcome = Shed
	op.Done = max(now, op.Intended) // see Preparer
	g.finish(op)
}
