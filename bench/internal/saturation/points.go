package saturation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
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

// heldPoint is one attempt to sustain one rate, with its own open loop.
type heldPoint struct {
	phase    string  // result.SaturationSearch or SaturationShare
	share    float64 // fraction of the knee; -1 in the search
	rate     float64
	number   int // index of the rate in the grid; -1 for a fraction of the knee
	attempt  int
	from, to time.Duration

	workload  loadgen.Workload
	ops       observe.Ops
	readable  []bool         // see noteReadable
	telemetry *run.Telemetry // nil unless it may be needed for the diagnosis
	stats     loadgen.Stats
	outcome   string
	why       []result.Finding // why the rate was missed or the attempt was invalid
	inflated  []result.Finding // send lag warnings, if the rate was sustained
	confirm   bool             // this is a long confirmation attempt
	disturbed []result.Finding // evidence of host interference during the measurement

	wholeStats *loadgen.Stats // set if stats omits disturbed time
}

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

// attempt measures and evaluates one rate, and waits for the cluster to settle.
func (r *search) attempt(ctx context.Context, p *heldPoint, length scenario.Duration) (settled bool, err error) {
	if err := r.hold(ctx, p, time.Duration(length)); err != nil {
		return false, err
	}

	p.judge(time.Duration(r.Scenario.Saturation.SLOP99), time.Duration(r.Scenario.Load.LagTolerance), r.Host)
	short := p.stats.DurationS < 0.9*time.Duration(length).Seconds()
	if short && p.confirm && p.outcome == result.OutcomeHeld {
		// The attempt was stopped early for missing the SLO, but later host samples revealed interference.
		p.disturbed = p.interference(r.Host.Between(p.from, p.to))
		p.outcome = result.OutcomeInvalid
		p.why = p.disturbed
	}

	line := fmt.Sprintf("%s %s over %.0fs: %s", scenario.Rate(p.rate), p.outcome, p.stats.DurationS,
		experiment.Summary(p.stats))
	if p.outcome == result.OutcomeInvalid {
		line += " (" + observe.Messages(p.why) + ")"
	}

	r.RecordAction(p.outcome, 0, line)
	if p.confirm || p.phase == result.SaturationShare {
		r.Progress.Note("%s", line)
	}

	settled, err = r.settleSaturated(ctx)
	if r.DiskFull() && p.outcome != result.OutcomeHeld { // no further attempt would measure the cluster
		p.outcome = result.OutcomeInvalid
		r.rates.bound = result.BoundRange
		return false, err
	}
	if settled && p.outcome != result.OutcomeHeld && !p.confirm {
		err = r.rest(ctx)
	}
	return settled, err
}

// hold runs an open loop at the attempt's rate, with its own warm-up, and waits until all operations have completed.
func (r *search) hold(ctx context.Context, p *heldPoint, length time.Duration) error {
	o, checked := r.nextLoad(p)
	o.Rate = p.rate
	o.Warmup = time.Duration(r.Scenario.Saturation.Warmup)
	p.workload = o.Workload
	w := &window{length: length, slo: time.Duration(r.Scenario.Saturation.SLOP99), slowMax: math.MaxInt}
	if r.mayExcuse() || (r.Repeatable && p.phase == result.SaturationShare) {
		w.host = r.Host
	}

	trace, recorder := r.tracing(o, checked)
	if p.confirm {
		w.slowMax = int(p.rate * length.Seconds() / 100)
	}

	var target loadgen.Target = r.Target
	if r.burst != nil && p.readsWholeState() {
		target = wholeState{Target: target, earlier: r.points, seed: o.Seed}.keepBatching()
	}

	generator, err := loadgen.New(o, target, loadgen.Tee(recorder, w))
	if err != nil {
		return err
	}

	if r.previous != nil {
		generator.Continue(r.previous)
		r.previous = generator
	}

	r.points = append(r.points, p)
	r.Begin(p.phase)
	r.RecordAction(result.EventOffer, 0, fmt.Sprintf("%s, attempt %d", scenario.Rate(p.rate), p.attempt))
	r.Progress.Load(generator.Counters)
	if p.phase == result.SaturationSearch && !p.confirm {
		p.telemetry = r.StartTelemetry(ctx, o.Warmup, length)
		defer p.telemetry.Stop()
	}

	load, stop := context.WithCancel(ctx)
	defer stop()

	ended := make(chan error, 1)
	replace := false
	go func() { ended <- generator.Run(load) }()
	for over := false; !over && len(ended) == 0 && await.Pause(ctx, 20*time.Millisecond) == nil; {
		over, replace = w.over(r.Clock.Now())
	}

	stop()
	err = <-ended
	r.Progress.Load(nil)
	p.ops, r.Errors = trace.Between, append(r.Errors, trace.Reasons(0, loadgen.Forever))
	r.measured(p, w, replace)
	r.CountReads(p.stats)
	p.stats.Self = generator.Self()
	r.To = r.Clock.Now()
	r.Phases.End(r.To)
	return cmp.Or(context.Cause(ctx), err)
}

// measured computes the statistics of an attempt. If replace is set, it excludes the periods of host interference and
// adds a note about them.
func (r *search) measured(p *heldPoint, w *window, replace bool) {
	p.from, p.to = w.Window()
	if w.slowEnd {
		p.from = max(p.from, p.to-w.length/2) // the period in which the SLO was missed
	}

	host := r.Host.Between(p.from, p.to)
	spans := w.excluded(p.from, p.to)
	if !replace || hostwatch.Total(spans) >= p.to-p.from {
		spans = nil
	}
	r.excused += hostwatch.Total(spans)
	p.stats = statsWithout(p.ops, p.from, p.to, spans)
	host = slices.DeleteFunc(slices.Clone(host), func(s hostwatch.Sample) bool {
		return spans.Contain(s.From + s.Length()/2)
	})
	r.kind.Measured, p.disturbed = append(r.kind.Measured, host...), p.interference(host)

	if replaced := hostwatch.Total(spans).Seconds(); replaced > 0 {
		p.wholeStats = new(p.ops.Stats(p.from, p.to))
		r.Findings = append(r.Findings, result.NewFinding(finding.MeasuredAgain, 0, finding.Values{
			"replaced_s": replaced,
			finding.Detail: fmt.Sprintf(
				"run %d: %.1f s at %s, because the host was disturbed; with that time, the attempt measured %s", r.Number,
				replaced, scenario.Rate(p.rate), experiment.Summary(*p.wholeStats)),
		}))
	}
	r.noteUnsampled(p)
}

// noteUnsampled counts the writes that are not checked, and notes those that later attempts may read.
func (r *search) noteUnsampled(p *heldPoint) {
	if r.Scenario.Saturation.Confirm == 0 {
		return
	}
	for e := range p.ops.All() {
		if !sampled(e.Key) && e.Kind.Writes() && e.Outcome == loadgen.OK {
			r.Unchecked(1)
		}
		if p.readsWholeState() {
			p.noteReadable(e)
		}
	}
}

// interference returns the evidence that the host may have caused a miss.
func (p *heldPoint) interference(host hostwatch.Window) []result.Finding {
	if p.phase == result.SaturationShare {
		return host.Disturbances()
	}
	return host.CapacityLosses()
}

// judge sets the outcome of the attempt. Send lag only increases response times, so an attempt that met the SLO still
// counts as sustained. A missed SLO makes the attempt invalid if the load generator or the host may have caused it. At
// a fraction of the knee, the latency itself is the result, so send lag must not change the median.
func (p *heldPoint) judge(slo, lagTolerance time.Duration, host *hostwatch.Meter) {
	missed := p.over(slo)
	own := slices.DeleteFunc(host.Check(p.stats), ofSystem)
	lowest := observe.Inflated(own)
	service := p.stats.ServiceUs.P99
	lag := p.stats.SendLagUs.P99
	limit := float64(slo.Microseconds())
	tolerance := time.Duration(math.MaxInt64)
	switch {
	case len(missed) > 0 && ((observe.OrAbsent(lag) > limit && lowest == "p50") || (service != nil && *service <= limit)):
		own = observe.As(result.SeverityInvalid, own...)
		tolerance = 0
	case p.phase == result.SaturationShare && lowest == "p50":
		tolerance = lagTolerance
	}

	own = observe.Tolerate(own, tolerance)
	switch why := slices.DeleteFunc(slices.Clone(own), func(f result.Finding) bool { return !f.Severity.Fails() }); {
	case len(why) > 0:
		p.outcome = result.OutcomeInvalid
		p.why = why
	case len(missed) > 0 && len(p.disturbed) > 0:
		p.outcome, p.why = result.OutcomeInvalid, observe.As(result.SeverityInvalid, p.disturbed...)
	case len(missed) > 0:
		p.outcome = result.OutcomeMissed
		p.why = missed
	default:
		p.outcome = result.OutcomeHeld
		p.inflated = own
	}
}

// ofSystem reports whether a violation concerns the system, not the generator.
func ofSystem(f result.Finding) bool { return finding.Of(string(f.Code)).Symptom }

// over returns a finding for each limit that the system violated: the SLO, or a validity condition of a steady phase.
func (p *heldPoint) over(slo time.Duration) (over []result.Finding) {
	if q, limit := p.stats.ResponseUs, float64(slo.Microseconds()); q.P99 == nil {
		over = append(over, result.NewFinding(finding.TooFewOperations, 0, finding.Values{"operations": q.N}))
	} else if *q.P99 > limit {
		over = append(over, result.NewFinding(finding.TailAboveLimit, 0, finding.Values{"p99_us": *q.P99, "limit_us": limit}))
	}
	unserved := slices.DeleteFunc(new(hostwatch.Meter).Check(p.stats), func(f result.Finding) bool { return !ofSystem(f) })
	over = append(over, unserved...)
	if p.confirm || p.stats.DurationS < (p.to-p.from).Seconds() {
		return over // no drift check: excluded periods skew it, and a confirmation detects a growing queue
	}
	return append(over, observe.DriftOf(p.ops, p.from, p.to)...)
}

// settleSaturated waits until every node has applied the committed entries, so that one attempt's backlog does not
// affect the next. A timeout ends the search and invalidates the run.
func (r *search) settleSaturated(ctx context.Context) (bool, error) {
	r.Begin(observe.PhaseSettle)
	if err := await.Pause(ctx, scenario.SaturationPause); err != nil {
		return false, err
	}

	settled, err := await.Until(ctx, time.Duration(r.Scenario.Trial.Recover), func() bool {
		statuses := r.Look(ctx)
		leader, ok := run.LeaderOf(statuses)
		return ok && run.CaughtUp(statuses, r.Scenario.Nodes, leader.Commit)
	})

	r.To = r.Clock.Now()
	r.Phases.End(r.To)
	if err == nil && !settled {
		last := r.points[len(r.points)-1]
		r.Report(finding.SearchNotSettled,
			finding.Values{"limit": r.Scenario.Trial.Recover, "rate": scenario.Rate(last.rate)})
	}
	return settled, err
}

// Kind implements the experiment that searches for the highest rate that a cluster sustains.
type Kind struct {
	*run.Clusters
	sums      map[*experiment.Arm]*armSums
	teardown  time.Duration  // how long the next run waits; see teardownMax
	freeBytes func() float64 // of the disk
}

// New returns the Kind for an experiment.
func New(e *experiment.Experiment) *Kind {
	k := &Kind{sums: experiment.Each(e, func(*experiment.Arm) *armSums { return &armSums{} })}
	k.freeBytes = e.FreeBytes
	k.Clusters = run.NewClusters(e, func(r *run.Run) run.Procedure { return &search{Run: r, kind: k} })
	return k
}

// search is the state of one run's search.
type search struct {
	*run.Run
	kind      *Kind
	rates     *rateSearch // nil before the first rate
	points    []*heldPoint
	burst     *float64 // the highest rate that any attempt sustained; nil if there is no confirmation
	confirmed bool
	began     time.Duration
	excused   time.Duration  // see excuse
	diskLimit finding.Values // set if a rate did not fit on the disk
	// knee is the highest sustained rate, and limit and above are the two lowest missed rates; see keepTelemetry.
	knee, limit, above *heldPoint

	preloaded *loadgen.Trace     // the history that all attempts share after a preload, or nil
	previous  *loadgen.Generator // of the preload or the latest attempt; nil without a preload
}

// Do runs the search, and then collects the operations of all attempts.
func (r *search) Do(ctx context.Context) error {
	err := r.saturate(ctx)
	var all []observe.Ops
	for _, p := range r.points {
		all = append(all, p.ops)
	}
	r.Ops, r.Recorded = observe.Concat(all...), r.recordings()
	return err
}

// Whole returns false: there are millions of operations, so only a sample is stored.
func (r *search) Whole(time.Duration) bool { return false }

// Summarise adds the search results to the common cluster summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	others := k.SummariseClusters(arm, sum)
	saturation, findings := k.sums[arm].summary(arm.Scenario.Saturation)
	sum.Saturation = saturation
	sum.Connections = k.sums[arm].connections
	return slices.Concat(others, findings)
}

// Write writes the attempts of all arms.
func (k *Kind) Write(out *result.Writer) error {
	var rows, wholeShares []result.SaturationRow
	for _, arm := range k.Arms {
		rows = append(rows, k.sums[arm].rows...)
		wholeShares = append(wholeShares, k.sums[arm].wholeShares...)
	}

	out.SetWholeShares(wholeShares)
	return errors.Join(out.WriteSaturation(rows), k.WriteTelemetry(out))
}
