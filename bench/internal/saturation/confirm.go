package saturation

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// confirm moves the knee to the highest rate that the cluster sustains for the duration saturation.confirm.
//
// Note: all loads use the cluster of the short search. Latency tends to rise as the state grows, so an empty cluster
// may overstate the rate. Deleting the previous cluster can also stall a virtual machine.
func (r *search) confirm(ctx context.Context) (settled bool, err error) {
	o := r.Scenario.Saturation
	if o.Confirm == 0 || r.rates.low < 0 {
		return true, nil
	}
	r.burst = new(rateOf(o, r.rates.low))
	r.Progress.Note("%s was held for %s; finding the rate that lasts %s", scenario.Rate(*r.burst), o.Hold, o.Confirm)

	l := newLasting(o, r.rates.passed(), r.overloadPerS(), r.strained())
	r.cause = ""
	for settled = true; settled && l.more(); {
		if l.knee >= 0 && r.late() {
			r.cause = result.CauseTime
			break
		}
		if err := r.rest(ctx); err != nil {
			return false, err
		}
		if !r.fitDescent(l) {
			break
		}

		settled, err = r.descend(ctx, l)
		if err != nil {
			return false, err
		}
	}

	if r.cause == "" && r.late() { // a descent then ends at its first miss
		r.cause = result.CauseTime
	}

	r.confirmed = settled || (r.DiskFull() && l.knee >= 0)
	if r.confirmed {
		r.conclude(l)
	}
	return settled, nil
}

// overloadPerS returns the maximum throughput of the short attempts that stopped the increase, or 0 without any.
func (r *search) overloadPerS() (perS float64) {
	for _, p := range r.points {
		if p.number >= r.rates.high {
			perS = max(perS, p.stats.AchievedPerS)
		}
	}
	return perS
}

// strained reports whether p99 was above a quarter of the limit in the last short attempt below the overload.
func (r *search) strained() (strained bool) {
	for _, p := range r.points {
		if p.number == r.rates.passed() {
			strained = r.ofSLO(p.stats.ResponseUs.P99) > 0.25
		}
	}
	return strained
}

// conclude sets the knee and its bound from the descents.
func (r *search) conclude(l *lasting) {
	high, cause := l.above()
	r.rates.low = l.knee
	r.rates.high = high
	if l.knee >= 0 {
		*r.burst = max(*r.burst, rateOf(l.o, l.knee))
	}

	switch {
	case cause != "":
		r.rates.bound = result.BoundGenerator
	case high <= r.rates.top && (l.knee < 0 || l.close(high)):
		r.rates.bound = result.BoundSystem
	default:
		r.rates.bound = result.BoundRange
	}
}

// descend runs one falling load, judges its periods on the recorded operations, and tells l the outcomes.
func (r *search) descend(ctx context.Context, l *lasting) (settled bool, err error) {
	d := l.descent()
	load := longPoint(r.Scenario.Saturation, d.index)
	f := &fall{search: r, descent: d, operationsMax: r.operationsMax(d.index)}
	if r.mayExcuse() {
		f.host = r.Host
	}

	self, err := r.offer(ctx, load, f)
	if err != nil {
		return false, err
	}

	var noting sync.WaitGroup // a pass over millions of operations, like the judging
	noting.Go(func() { r.noteUnsampled(load) })
	defer noting.Wait()

	l.resume(d)
	for _, s := range d.misses {
		// The recorded operations have the last word, so a period that met the limit after all bounds nothing.
		if p := r.judgeStep(load.ops, s.step, self); p.outcome != result.OutcomeHeld {
			load.steps = append(load.steps, p)
			l.miss(s.index, p.cause())
		}
	}

	from, to := f.Window()
	whole := period{From: from, To: to, omitted: f.omitted}
	r.excused += hostwatch.Total(f.omitted)
	r.kind.Measured = append(r.kind.Measured, r.hostDuring(whole)...)
	if d.held != nil {
		r.judgeWindow(load, d, self, l)
	} else {
		r.Progress.Note("no rate from %s to %s lasted", scenario.Rate(load.rate), scenario.Rate(f.lowest))
	}

	settled, err = r.settleSaturated(ctx)
	if r.DiskFull() { // no further load would measure the cluster
		r.cause = result.CauseDisk
		for _, p := range load.steps {
			if p.outcome != result.OutcomeHeld {
				p.outcome = result.OutcomeInvalid
				delete(l.missed, p.number)
			}
		}
		return false, err
	}
	return settled, err
}

// longPoint returns a falling load that begins at an index of the grid, or one of its steps.
func longPoint(o *scenario.Saturation, index int) *heldPoint {
	return &heldPoint{
		phase:   result.SaturationSearch,
		share:   -1,
		rate:    rateOf(o, index),
		number:  index,
		attempt: 1,
		confirm: true,
	}
}

// judgeStep returns the attempt that a period of a falling load amounts to.
func (r *search) judgeStep(ops observe.Ops, s step, self *loadgen.Self) *heldPoint {
	p := longPoint(r.Scenario.Saturation, s.index)
	p.ops = ops
	r.measure(p, s.period)
	p.stats.Self = self
	p.judge(time.Duration(r.Scenario.Saturation.SLOP99), time.Duration(r.Scenario.Load.LagTolerance), r.Host)
	return p
}

// judgeWindow judges the window with which a falling load has ended.
func (r *search) judgeWindow(load *heldPoint, d *descent, self *loadgen.Self, l *lasting) {
	s := *d.held
	p := r.judgeStep(scheduledFrom(load.ops, s.From), s, self)
	p.dipped = len(d.lowered.Within(s.From, s.To)) > 0
	load.steps = append(load.steps, p)
	r.noteOmitted(p, s.omitted)
	p.ops = load.ops // for the backlog at its start
	r.CountReads(p.stats)
	r.announce(p)

	switch {
	case p.outcome == result.OutcomeHeld:
		l.hold(s.index)
	case !r.excuse(p):
		l.reject(d, p.cause(), r.overdue())
	}
}

// scheduledFrom omits the backlog that a window inherits. Its replies would raise the achieved rate above the offered
// one, and could hide a shortfall at the end.
func scheduledFrom(ops observe.Ops, from time.Duration) observe.Ops {
	return ops.Where(func(e *loadgen.Entry) bool { return e.Intended >= from })
}

// cause returns the result.Cause of an invalid attempt, and "" for any other.
func (p *heldPoint) cause() string {
	switch {
	case p.outcome != result.OutcomeInvalid:
		return ""
	case ofBusyHost(p.disturbed):
		return result.CauseHost
	case len(p.disturbed) > 0:
		return result.CauseLoad
	}
	return result.CauseGenerator
}

// ofBusyHost reports whether the findings contain a disturbance that may pass. A limit of the load would recur.
func ofBusyHost(findings []result.Finding) bool {
	return slices.ContainsFunc(findings, func(f result.Finding) bool { return f.Code != finding.LoadLimited })
}

// loadLimit returns the warning that the attempt saturated the load's own host or link, if it did.
func (p *heldPoint) loadLimit() []result.Finding {
	return slices.DeleteFunc(slices.Clone(p.disturbed), func(f result.Finding) bool {
		return f.Code != finding.LoadLimited
	})
}

// attempts returns the finished attempts in chronological order. A falling load has one for each rate that it judged.
func (r *search) attempts() (all []*heldPoint) {
	for _, p := range r.points {
		all = slices.Concat(all, p.steps)
		if p.outcome != "" {
			all = append(all, p)
		}
	}
	return all
}

// fall connects a descent to a running load. It implements [control].
type fall struct {
	observe.WindowNote
	search        *search
	host          *hostwatch.Meter // nil if no time may be omitted
	operationsMax float64          // that fit on the disk

	omitted hostwatch.Spans
	lowest  float64 // the last rate that was offered

	mu      sync.Mutex
	descent *descent
}

var _ loadgen.Windowed = (*fall)(nil)

// SetWindow implements loadgen.Windowed.
func (f *fall) SetWindow(from, to time.Duration) {
	f.WindowNote.SetWindow(from, to)

	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.descent.begun() || from != f.descent.tally.from { // the warm-up may end late
		f.descent.begin(from)
	}
}

// Record implements loadgen.Recorder.
func (f *fall) Record(op *loadgen.Op) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.descent.record(op)
}

func (f *fall) steer(g *loadgen.Generator, now time.Duration) (over bool) {
	r := f.search
	from, to := f.Window()
	if to == 0 || now <= from {
		return false
	}

	x := observation{now: now, watched: now, overdue: r.overdue()}
	x.omitted = disturbedTime(f.host, from, now, f.descent.limit())
	if hostwatch.Total(x.omitted) > omittedMax(time.Duration(r.Scenario.Saturation.Confirm)) {
		f.host = nil
		x.omitted = nil
	}
	if until, ok := f.host.WatchedUntil(); ok {
		x.watched = min(now, max(until, now-sampleDelayMax))
	}
	f.omitted = x.omitted

	counters := g.Counters()
	x.inflight = counters.InFlight

	f.mu.Lock()
	d := f.descent
	f.lowest = d.rate()
	over = d.observe(x)
	rate := d.rate()
	operations := float64(counters.Offered) + rate*d.left.Seconds()
	f.mu.Unlock()

	over = over || operations > f.operationsMax
	if !over && rate != f.lowest {
		g.SetRate(rate)
		r.RecordAction(result.EventOffer, 0, fmt.Sprintf("%s, after %s", scenario.Rate(rate), scenario.Rate(f.lowest)))
	}
	return over
}
