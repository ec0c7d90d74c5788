package saturation

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// steerEvery is the interval at which a running load is checked.
const steerEvery = 20 * time.Millisecond

// heldPoint is one attempt to sustain one rate, with its own open loop. A falling load has no outcome itself: its steps
// are the attempts.
type heldPoint struct {
	phase    string  // result.SaturationSearch or SaturationShare
	share    float64 // fraction of the knee; -1 in the search
	rate     float64
	number   int // index of the rate in the grid; -1 for a fraction of the knee
	attempt  int
	from, to time.Duration
	omitted  hostwatch.Spans // the parts of [from, to) that are not judged

	workload  loadgen.Workload
	ops       observe.Ops
	acked     int64          // operations of the whole load
	readable  []bool         // see noteReadable
	telemetry *run.Telemetry // nil unless it may be needed for the diagnosis
	stats     loadgen.Stats
	outcome   string
	why       []result.Finding // why the rate was missed or the attempt was invalid
	inflated  []result.Finding // send lag warnings, if the rate was sustained
	confirm   bool             // this is a falling load, or one of its steps
	steps     []*heldPoint     // the periods of a falling load that were judged
	disturbed []result.Finding // evidence of host interference during the measurement

	wholeStats *loadgen.Stats // set if stats omits disturbed time
	dipped     bool           // the load was below the rate in some of that time
}

// control records the operations of a running load, and decides its rate and its end.
type control interface {
	loadgen.Recorder
	loadgen.Windowed
	// steer is called at short intervals, and reports whether the load can end.
	steer(g *loadgen.Generator, now time.Duration) (over bool)
}

// attempt measures and evaluates one constant rate, and waits for the cluster to settle.
func (r *search) attempt(ctx context.Context, p *heldPoint, length scenario.Duration) (settled bool, err error) {
	o := r.Scenario.Saturation
	w := &window{length: time.Duration(length), slo: time.Duration(o.SLOP99)}
	if r.mayExcuse() || (r.Repeatable && p.phase == result.SaturationShare) {
		w.host = r.Host
	}

	self, err := r.offer(ctx, p, w)
	if err != nil {
		return false, err
	}

	r.noteUnsampled(p)
	measured := w.period()
	r.measure(p, measured)
	r.excused += hostwatch.Total(measured.omitted)
	r.kind.Measured = append(r.kind.Measured, r.hostDuring(measured)...)
	r.noteOmitted(p, measured.omitted)
	r.CountReads(p.stats)
	p.stats.Self = self
	p.judge(time.Duration(o.SLOP99), time.Duration(r.Scenario.Load.LagTolerance), r.Host)
	r.announce(p)

	settled, err = r.settleSaturated(ctx)
	if r.DiskFull() && p.outcome != result.OutcomeHeld { // no further attempt would measure the cluster
		p.outcome = result.OutcomeInvalid
		r.rates.bound = result.BoundRange
		r.cause = result.CauseDisk
		return false, err
	}
	if settled && p.outcome != result.OutcomeHeld {
		err = r.rest(ctx)
	}
	return settled, err
}

// announce records the outcome of an attempt as an event, and shows it unless it is one of the short search.
func (r *search) announce(p *heldPoint) {
	line := fmt.Sprintf("%s %s over %.0fs: %s", scenario.Rate(p.rate), p.outcome, p.stats.DurationS,
		experiment.Summary(p.stats))
	if p.outcome == result.OutcomeInvalid {
		line += " (" + observe.Messages(p.why) + ")"
	}

	r.RecordAction(p.outcome, 0, line)
	if p.confirm || p.phase == result.SaturationShare {
		r.Progress.Note("%s", line)
	}
}

// offer runs an open loop from the rate of p, with its own warm-up, until c ends it and all operations have completed.
// It returns what the load generator observed about itself.
func (r *search) offer(ctx context.Context, p *heldPoint, c control) (*loadgen.Self, error) {
	o, checked := r.nextLoad(p)
	o.Rate = p.rate
	o.Warmup = time.Duration(r.Scenario.Saturation.Warmup)
	p.workload = o.Workload
	trace, recorder := r.tracing(o, checked)

	var target loadgen.Target = r.Target
	if r.burst != nil && p.readsWholeState() {
		target = wholeState{Target: target, earlier: r.points, seed: o.Seed}.keepBatching()
	}

	generator, err := loadgen.New(o, target, loadgen.Tee(recorder, c))
	if err != nil {
		return nil, err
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
		p.telemetry = r.StartTelemetry(ctx, o.Warmup, time.Duration(r.Scenario.Saturation.Hold))
		defer p.telemetry.Stop()
	}

	load, stop := context.WithCancel(ctx)
	defer stop()

	ended := make(chan error, 1)
	go func() { ended <- generator.Run(load) }()
	for over := false; !over && len(ended) == 0 && await.Pause(ctx, steerEvery) == nil; {
		over = c.steer(generator, r.Clock.Now())
	}

	stop()
	err = <-ended
	r.Progress.Load(nil)
	p.ops = trace.Between
	p.acked = generator.Counters().OK
	r.CountErrors(trace)
	r.EndPhase()
	return generator.Self(), cmp.Or(context.Cause(ctx), err)
}

// measure computes the statistics of an attempt over a period, and the evidence of interference in it.
func (r *search) measure(p *heldPoint, over period) {
	p.from = over.From
	p.to = over.To
	p.omitted = over.omitted
	p.stats = statsWithout(p.ops, p.from, p.to, p.omitted)
	p.disturbed = append(p.interference(r.hostDuring(over)), r.LoadLimit(over.Span)...)
}

// hostDuring returns the host's samples of a period.
func (r *search) hostDuring(over period) hostwatch.Window {
	return slices.DeleteFunc(slices.Clone(r.Host.Between(over.From, over.To)), func(s hostwatch.Sample) bool {
		return over.omitted.Contain(s.From + s.Length()/2)
	})
}

// noteOmitted adds a note if an attempt omits disturbed time, and keeps its statistics with that time.
func (r *search) noteOmitted(p *heldPoint, omitted hostwatch.Spans) {
	replaced := hostwatch.Total(omitted).Seconds()
	if replaced == 0 {
		return
	}

	p.wholeStats = new(p.ops.Stats(p.from, p.to))
	r.AddFindings(result.NewFinding(finding.MeasuredAgain, 0, finding.Values{
		"replaced_s": replaced,
		finding.Detail: fmt.Sprintf(
			"run %d: %.1f s at %s, because the host was disturbed; with that time, the attempt measured %s", r.Number,
			replaced, scenario.Rate(p.rate), experiment.Summary(*p.wholeStats)),
	}))
}

// noteUnsampled notes the writes that are not checked, and that later attempts may read.
func (r *search) noteUnsampled(p *heldPoint) {
	if r.Scenario.Saturation.Confirm == 0 || !p.readsWholeState() {
		return
	}
	for e := range p.ops.All() {
		p.noteReadable(e)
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
	lag := p.stats.SendLagUs.P99
	limit := float64(slo.Microseconds())
	tolerance := time.Duration(math.MaxInt64)
	switch {
	case len(missed) > 0 && len(own) > 0 && ((observe.OrAbsent(lag) > limit && lowest == "p50") || p.servedWithin(slo)):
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

// servedWithin reports whether p99 is within the SLO without the send lag. The service time alone cannot show that: it
// omits the wait in the generator's backlog, for a leader and for a connection, which the system causes.
func (p *heldPoint) servedWithin(slo time.Duration) bool {
	if service := p.stats.ServiceUs.P99; service == nil || *service > float64(slo.Microseconds()) {
		return false
	}

	dispatched := 0
	slow := 0
	for e := range p.ops.Due(p.from, p.to) {
		if e.Dispatched < 0 || p.omitted.Contain(e.Intended) {
			continue
		}
		dispatched++
		if e.Outcome == loadgen.Shed || e.Done-e.Dispatched > slo {
			slow++
		}
	}
	return float64(slow) <= slowShareMax*float64(dispatched)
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
		return over // no drift check: excluded periods skew it, and a descent detects a growing queue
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
		leader, ok := sut.LeaderOf(statuses)
		return ok && sut.CaughtUp(statuses, r.Scenario.Nodes, leader.Commit)
	})

	r.EndPhase()
	if err == nil && !settled {
		last := r.points[len(r.points)-1]
		r.Report(finding.SearchNotSettled,
			finding.Values{"limit": r.Scenario.Trial.Recover, "rate": scenario.Rate(last.rate)})
	}
	return settled, err
}
