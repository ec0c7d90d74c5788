package loadgen

import (
	"runtime"
	"time"
)

// sleepMax limits each sleep, so that the pacer notices promptly when the generator is stopped.
const sleepMax = 20 * time.Millisecond

// sleepMin is the minimum sleep duration. Above 20,000 operations per second, each wake-up sends several operations,
// delayed by up to sleepMin. Waking up for every operation would take too much CPU from the cluster. The delay is
// measured as send lag.
const sleepMin = 50 * time.Microsecond

// overrun is how long the open loop keeps sending overdue operations after the measured phase ends. Any that remain
// after that are shed.
const overrun = time.Second

// runOpen paces the warm-up and the measured phase on a dedicated OS thread.
func (g *Generator) runOpen(start time.Duration) {
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		sleepUntil, release := g.sleeper(g.clock)
		defer release()
		p := pacer{g: g, sleepUntil: sleepUntil}
		p.schedule = NewSchedule(g.opts, start)
		p.schedule.Warm(start)

		from := start + g.opts.Warmup
		p.run(from, from) // operations still overdue when the warm-up ends are skipped
		g.watch.begin()
		from = max(from, g.clock.Now())
		if g.opts.Warmup == 0 {
			from = start
		}
		p.schedule.Reanchor(from)
		to := g.end(from)
		g.setWindow(from, to)
		shedFrom := Forever
		if to != Forever {
			shedFrom = to + overrun
		}
		p.run(to, shedFrom)
	}()
	<-finished
}

// pacer sends the operations of a schedule when they are due.
type pacer struct {
	g          *Generator
	schedule   *Schedule
	sleepUntil func(time.Duration)
	now        time.Duration // most recent clock reading
}

// run starts each operation that is scheduled before end, at its due time or immediately if it is overdue. It returns
// when all have started or the generator is stopped. Operations that are still overdue at giveUp are skipped in the
// warm-up (giveUp == end), and shed in the measured phase.
func (p *pacer) run(end, giveUp time.Duration) {
	for {
		due := p.schedule.Next()
		if due >= end {
			p.waitUntil(end)
			return
		}
		due, ok := p.waitUntil(due)
		if !ok {
			return
		}
		switch {
		case p.now < giveUp:
			p.g.begin(due, p.now)
		case giveUp == end:
			return
		default:
			p.g.shed(due, p.now)
		}
	}
}

// waitUntil sleeps until the given time, and returns it, delayed by any pause. It returns false if the generator was
// stopped before that time.
//
// It does not busy-wait for the last microseconds, because that would take a CPU core from the cluster. The resulting
// delay is measured as send lag, and is part of the response time.
func (p *pacer) waitUntil(due time.Duration) (time.Duration, bool) {
	for {
		due += p.hold(due)
		if p.g.stopped.Load() && due >= p.g.stopAt() {
			return due, false
		}
		if p.now >= due {
			return due, true
		}
		p.now = p.g.clock.Now()
		if p.now < due {
			p.sleepUntil(min(max(due, p.now+sleepMin), p.now+sleepMax))
			p.now = p.g.clock.Now()
		}
	}
}

// begin submits one operation to the target, or sheds it if too many are in flight.
func (g *Generator) begin(due, now time.Duration) {
	if g.live.inflight.Load() >= int64(g.opts.InflightMax) {
		g.shed(due, now)
		return
	}
	g.live.offered.Add(1)
	g.live.inflight.Add(1)
	g.submit(g.newOp(g.source, g.seq.Add(1)-1, due), g.done)
}

// shed records an operation that is due and cannot be sent.
func (g *Generator) shed(due, now time.Duration) {
	g.live.offered.Add(1)
	g.live.inflight.Add(1)
	op := g.newOp(g.source, g.seq.Add(1)-1, due)
	op.Outcome, op.Done = Shed, now
	g.finish(op)
}
