package saturation

import (
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// slowMargin is the part of its slow operations that a window may have while the load runs. The rest is left for
	// operations that are still in flight, and for the rounding of the histograms.
	slowMargin = 0.95
	// evidenceBins is the recent time by which a rate is judged, even if it has been offered for less.
	evidenceBins = windowBins / 6
	// patienceMin is the minimum time at one rate, and the minimum time over which a backlog's trend is taken.
	patienceMin = 100 * time.Millisecond
	// A backlog that exceeds the limit for longer than a window can absorb, and for lostPatiences times the patience, ends
	// the load unless it shrinks. After stuckPatiences, it does so anyway, because it drains faster without load.
	lostPatiences, stuckPatiences = 3, 15
)

// descent controls the rate of one open loop, until the last saturation.confirm of it has met the limit. The rate only
// falls, so the load was never below the final rate, and the time at higher rates counts toward the result.
//
// The rate falls by one step of the grid at each miss. A rate is missed if an operation fails, if the backlog that it
// inherited does not shrink, or if its recent operations exceed the limit on p99 and put the window at risk. The slow
// operations of a shrinking backlog are not a miss, and a lasting backlog ends the load. One stall thus costs one step,
// and one period of low throughput a few.
//
// The host's samples arrive late. If they show that a miss happened in disturbed time, it is retracted, and the time at
// the lower rate is omitted too.
//
// A descent has no clock and is deterministic. It is not safe for concurrent use.
type descent struct {
	o     *scenario.Saturation
	index int // of the current rate in the grid
	floor int // a miss at this index ends the load
	first int // the index from which the fall is measured; see width
	haste int // see width
	// patient ignores the backlog, and judges only by completed operations. The backlog is estimated from the operations
	// in flight, and a few very slow ones raise that number although p99 meets the limit.
	patient bool

	tally    tally
	lag      time.Duration // send lag of the latest operation
	done     int           // operations that have succeeded
	lastDone time.Duration // when the latest of them did
	since    time.Duration // the current rate is judged by the operations from this time on
	drain    *checkpoint   // set while the current rate works off an inherited backlog
	calmAt   time.Duration // when the backlog was last within the limit
	lostAt   time.Duration // when a backlog last ruled out every window that contains it
	watched  time.Duration // see observation

	misses  []miss
	lowered hostwatch.Spans // the time after the misses that were retracted
	held    *step           // set once a window has met the limit
	left    time.Duration   // the minimum time until that can happen
	stuck   bool            // the backlog must drain without load
	ending  bool            // no lower rate is left to try
}

// period is a span of time, without its omitted parts.
type period struct {
	hostwatch.Span
	omitted hostwatch.Spans
}

// step is a period by which a rate of the grid is judged.
type step struct {
	period
	index int
}

// miss is a step that lowered the rate.
type miss struct {
	step
	at    time.Duration
	haste int // before the miss
}

// checkpoint is the state of a load at one time.
type checkpoint struct {
	at   time.Duration
	done int
}

// observation is what a descent is told at regular intervals.
type observation struct {
	now      time.Duration
	inflight int64
	omitted  hostwatch.Spans // disturbed time, which counts neither for nor against a rate
	watched  time.Duration   // omitted is complete up to this time
	overdue  time.Duration   // since saturation.time_max passed; 0 before that
}

// begin sets the time at which the measured load starts.
func (d *descent) begin(from time.Duration) {
	d.tally = tally{from: from, width: (time.Duration(d.o.Confirm) + windowBins - 1) / windowBins}
	d.since = from
	d.calmAt = from
	d.left = time.Duration(d.o.Confirm)
}

func (d *descent) begun() bool { return d.tally.width > 0 }

func (d *descent) rate() float64 { return rateOf(d.o, d.index) }

func (d *descent) limit() time.Duration { return time.Duration(d.o.SLOP99) }

// patience returns the time after which a rate has had an effect, and has enough operations for a p99.
func (d *descent) patience() time.Duration {
	sample := 1.25 * float64(stats.MinSample(0.99)) / d.rate() // arrivals may be random
	return max(patienceMin, 2*d.limit(), time.Duration(sample*float64(time.Second)))
}

// suffice reports whether the bins cover enough time to judge the current rate. There are never more than a window.
func (d *descent) suffice(all bins) bool {
	return time.Duration(len(all))*d.tally.width >= d.patience() || len(all) == windowBins
}

// slowMax returns the number of operations that may be slow in n bins at the current rate.
func (d *descent) slowMax(n int) int {
	return int(slowShareMax * d.rate() * float64(n) * d.tally.width.Seconds())
}

// record counts a completed operation.
func (d *descent) record(op *loadgen.Op) {
	if !d.begun() || op.Intended < d.tally.from {
		return
	}

	if op.Dispatched >= 0 {
		d.lag = op.Dispatched - op.Intended
	}

	b := d.tally.binAt(op.Intended)
	if op.Outcome == loadgen.OK {
		d.done++
		d.lastDone = max(d.lastDone, op.Done)
	} else {
		b.failed++
	}
	if op.Outcome != loadgen.OK || op.Done-op.Intended > d.limit() {
		b.slow++
	}
}

// observe lowers the rate if it was missed, and reports whether the load must end.
func (d *descent) observe(x observation) (over bool) {
	d.retract(x)
	disturbed := x.omitted.Contain(x.watched - 1)
	x.omitted = hostwatch.Merge(slices.Concat(x.omitted, d.lowered))

	now := checkpoint{at: x.now, done: d.done}
	wait := d.lag + time.Duration(float64(x.inflight)/d.rate()*float64(time.Second)) // the backlog, by Little's law
	if d.patient {
		wait = 0
	}
	if wait <= d.limit() || disturbed {
		d.calmAt = x.now
	}

	// The operations of the latest bins may still be in flight.
	window := d.tally.last(0, min(x.now-2*d.limit(), x.watched), x.omitted)
	d.left = time.Duration(windowBins-len(d.usable(window))) * d.tally.width
	if d.left == 0 && wait <= d.limit() && !d.ending {
		d.held = &step{period: window.period(), index: d.index}
		return true
	}

	switch {
	case disturbed:
		d.drain = &now // any backlog is the host's
		d.stuck = false
		return false
	case !d.ending && !d.stuck:
		d.adjust(x, now, wait)
	}

	unwatched := len(d.misses) > 0 && x.watched < d.misses[len(d.misses)-1].at
	return (d.ending || d.stuck) && !unwatched
}

// adjust lowers the rate if it was missed, and notes whether the backlog has to drain without load.
func (d *descent) adjust(x observation, now checkpoint, wait time.Duration) {
	backlogged := x.now - d.calmAt
	lost := backlogged > max(time.Duration(slowShareMax*float64(d.o.Confirm)), lostPatiences*d.patience())
	if lost {
		d.lostAt = x.now
	}
	d.stuck = backlogged > stuckPatiences*d.patience()

	inherited := d.drain != nil
	missed, ok := d.missed(x, now, wait)
	switch stalled := d.stalled(x.now); {
	case ok && inherited && lost: // no lower rate can save the window, and this one may last without the backlog
		d.stuck = true
	case ok:
		d.lower(missed, now, x.overdue, inherited)
	case d.stuck && stalled.Length() >= d.patience():
		d.lower(period{Span: stalled}, now, x.overdue, false)
	}
}

// usable returns the longest tail of the bins with which a window at the current rate can begin.
func (d *descent) usable(all bins) bins {
	return all.usable(int(slowMargin * float64(d.slowMax(windowBins))))
}

// retract takes back a recent miss that happened in disturbed time, and those that followed it.
func (d *descent) retract(x observation) {
	i := slices.IndexFunc(d.misses, func(m miss) bool { return m.at > d.watched-sampleDelay && x.omitted.Contain(m.To-1) })
	d.watched = x.watched
	if i < 0 {
		return
	}

	m := d.misses[i]
	d.misses = d.misses[:i]
	d.lowered = append(d.lowered, hostwatch.Span{From: m.at, To: x.now})
	d.index = m.index
	d.haste = m.haste
	d.ending = false
	d.stuck = false
}

// stalled returns the time at the current rate in which the system has had a backlog and completed nothing.
func (d *descent) stalled(now time.Duration) hostwatch.Span {
	from := max(d.calmAt, d.lastDone)
	if d.drain != nil {
		from = max(from, d.drain.at)
	}
	return hostwatch.Span{From: from, To: now}
}

// missed returns the period in which the current rate was missed, if there is one.
func (d *descent) missed(x observation, now checkpoint, wait time.Duration) (_ period, ok bool) {
	if earlier := d.drain; earlier != nil {
		recent := d.tally.last(earlier.at, x.now, x.omitted)
		switch {
		case wait <= d.limit()/2:
		case !d.suffice(recent) || now.done == earlier.done:
			return period{}, false
		case float64(now.done-earlier.done) > d.rate()*(now.at-earlier.at).Seconds() && recent.sum().failed == 0:
			d.drain = &now
			return period{}, false
		case wait > d.limit():
			return recent.period(), true
		}

		d.drain = nil
		d.since = x.now
	}

	own := d.tally.last(d.since, x.now-d.limit(), x.omitted)
	if !d.suffice(own) {
		return period{}, false
	}

	recent := own.tail(max(evidenceBins, int(d.patience()/d.tally.width)))
	total := recent.sum()
	if total.failed > 0 || (d.atRisk(x, wait) && total.slow > d.slowMax(max(len(recent), evidenceBins))) {
		return recent.period(), true
	}
	return own.period(), len(own) == windowBins && len(d.usable(own)) < windowBins
}

// atRisk reports whether the window has too few slow operations left. Its reserve is half of the share of its remaining
// time, or the operations that a backlog will make slow before a lower rate has an effect.
func (d *descent) atRisk(x observation, wait time.Duration) bool {
	window := d.tally.last(min(d.lostAt, d.since), x.now, x.omitted)
	reserve := d.slowMax(windowBins-len(window)) / 2
	if wait > d.limit() {
		reserve = max(reserve, int(d.rate()*(wait+d.patience()).Seconds()))
	}
	return window.sum().slow+reserve > int(slowMargin*float64(d.slowMax(windowBins)))
}

// lower records a miss, and lowers the rate. An inherited backlog says little about the rate, so it costs one step.
func (d *descent) lower(missed period, now checkpoint, overdue time.Duration, inherited bool) {
	d.misses = append(d.misses, miss{period: missed, index: d.index, at: now.at, haste: d.haste})
	d.drain = &now
	if d.done == 0 {
		d.haste++
	}

	d.ending = d.index == d.floor || (overdue > 0 && d.floor > 0) // such a floor is above a rate that has lasted
	switch {
	case d.ending:
	case inherited:
		d.index--
	default:
		d.index = max(d.floor, d.index-d.width(overdue))
	}
}

// width returns the number of grid steps by which a miss lowers the rate. To bound the time of a search, it doubles
// with each miss of a load without any reply, with each halving of the rate after the first, and when the time limit
// and each further half of a window have passed. No miss does more than halve the rate.
func (d *descent) width(overdue time.Duration) int {
	halving := max(1, int(float64(strideOf(d.o))/math.Log2(d.o.Growth)))
	doublings := float64(d.haste + max(0, (d.first-d.index)/halving-1))
	doublings += math.Ceil(2 * float64(overdue) / float64(d.o.Confirm))
	return int(min(float64(halving), math.Exp2(doublings)))
}
