package loadgen

import (
	"runtime"
	"time"
)

// sleepMax bounds one sleep so that a stop is noticed.
const sleepMax = 20 * time.Millisecond

// sleepMin is the minimum sleep. Above 20,000 operations per second, each wake-up sends several operations, up to
// sleepMin late. A wake-up per operation would take too much CPU from the cluster. The delay appears as send lag.
const sleepMin = 50 * time.Microsecond

// overrun is how long after the measured phase the open loop still sends overdue operations. The rest are shed.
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
	now        time.Duration // the last reading of the clock
}

// run starts every operation that is due before end, and overdue ones immediately. It returns when all have started or
// the generator is stopped. In the warm-up (giveUp == end), it also returns at end. In the measured phase, it sheds the
// operations that are still overdue at giveUp.
func (p *pacer) run(end, giveUp time.Duration) {
	for {
		due := p.schedule.Next()
		if due >= end {
			p.waitUntil(end)
			return
		}
		if !p.waitUntil(due) {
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

// waitUntil sleeps until due. It returns false if the generator was stopped before due.
//
// It does not spin for the last microseconds, because that would take a core from the cluster. The resulting delay is
// measured as send lag, and is part of the response time.
func (p *pacer) waitUntil(due time.Duration) bool {
	for {
		if p.g.stopped.Load() && due >= p.g.stopAt() {
			return false
		}
		if p.now >= due {
			return true
		}
		p.now = p.g.clock.Now()
		if p.now < due {
			p.sleepUntil(min(max(due, p.now+sleepMin), p.now+sleepMax))
			p.now = p.g.clock.Now()
		}
	}
}

// begin hands one operation to the target, or sheds it when too many are in flight.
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
