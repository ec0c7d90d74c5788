package saturation

import (
	"cmp"
	"context"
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
