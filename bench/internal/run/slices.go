package run

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/await"
)

const (
	// backlogMax is how long a backlog may extend a slice. A longer one means that the cluster is near saturation.
	backlogMax = 2 * time.Second
	// A wait counts as a backlog if it exceeds the lead-in plus 1/backlogGrowth of the extension so far. A latency that
	// is high but constant, as on a busy host, therefore ends the extension, and a growing queue does not.
	backlogGrowth = 40
	// warmupMin is enough load to estimate the latency, on which the length of a slice depends.
	warmupMin = 100 * time.Millisecond
)

// slicedLoad is an open loop that runs only in its own turns.
//
//	turn:  lead-in │ slice │ extension, while there is a backlog │ lead-out, until the slice's operations are complete
//
// The operations that are due in the slice and its extension are counted, however late their replies. So are those of
// a lead-out in which a stall began. The trace holds all operations, and [Measurement.stitched] hides the others.
type slicedLoad struct {
	*Run
	resume    func()
	startLoad func()
	ended     chan error

	turnTimes
	loaded  time.Duration // the length of all turns after the warm-up
	before  counters
	traffic wireCost // of the sampled turns
}

// inSlices applies the warm-up and the steady phase in turns with the other arms of the round.
func (r *Run) inSlices(ctx context.Context) (err error) {
	l := &slicedLoad{Run: r, ready: r.Clock.Now(), ended: make(chan error, 1)}
	o := r.LoadOptions()
	o.Warmup = 0 // the first turn is the warm-up
	if err := r.newGenerator(o); err != nil {
		return err
	}

	load, stopLoad := context.WithCancel(context.Background())
	defer stopLoad()

	r.sliced = l
	l.startLoad = func() { go func() { l.ended <- r.generator.Run(load) }() }
	cpu, err := r.Cluster.ReadCPUClock(ctx)
	if err != nil {
		return err
	}

	complete, err := r.participant.TakeTurns(experiment.Load{
		Length:  time.Duration(r.Scenario.Steady),
		CPU:     cpu,
		Cluster: r.Pausable(),
		WarmUp:  func() (time.Duration, error) { return l.warmUp(ctx) },
		Slice:   func(lead, length time.Duration) (time.Duration, error) { return l.turn(ctx, lead, length) },
		Review:  l.review,
	})

	if n := len(l.slices); n > 0 {
		r.observed.SteadyFrom = l.slices[0].From
		r.observed.SteadyTo = l.slices[n-1].To
	}
	if complete {
		err = r.endSteady(ctx, l.before, 0)
		r.observed.wire = l.traffic
	}

	r.Begin(observe.PhaseDrain)
	stopLoad()
	if l.warmup.From > 0 {
		err = errors.Join(err, <-l.ended)
	}

	r.endLoad()
	return err
}

// warmUp takes the first turn. It returns the median latency of its fastest third, because the cluster starts cold.
func (l *slicedLoad) warmUp(ctx context.Context) (time.Duration, error) {
	s := l.Scenario
	l.warmup.From = l.Clock.Now()
	l.startLoad()
	if loaded, err := l.awaitPreload(ctx, l.ended); !loaded {
		return 0, errors.Join(err, errors.New("the preload did not finish"))
	}

	l.telemetry = l.StartTelemetry(ctx, 0, 0)
	l.Begin(observe.PhaseWarmup)
	from := l.Clock.Now()
	err := await.Pause(ctx, max(warmupMin, time.Duration(s.Warmup)))
	l.resume = l.generator.Pause()
	l.warmup.To = l.Clock.Now()
	if err == nil {
		err = l.drain(ctx)
	}
	if err != nil {
		return 0, err
	}

	l.before, err = l.readCounters(ctx)
	return l.fastest(observe.Thirds(l.trace.Between, hostwatch.Span{From: from, To: l.warmup.To})), err
}

// fastest returns the minimum of the known medians. At a low rate, it returns half the time between two operations, so
// that a lead-in has several.
func (l *slicedLoad) fastest(medians [3]time.Duration) time.Duration {
	var latency time.Duration
	for _, median := range medians {
		if median > 0 && (latency == 0 || median < latency) {
			latency = median
		}
	}
	return max(latency, time.Duration(float64(time.Second)/float64(l.Scenario.Load.Rate))/2)
}

// turn measures one slice. The traffic per commit comes from some of the turns, because an idle cluster sends
// heartbeats too, and reading the counters takes time.
func (l *slicedLoad) turn(ctx context.Context, lead, length time.Duration) (time.Duration, error) {
	const sampledOneIn = 6
	if len(l.slices)%sampledOneIn != 0 {
		return l.slice(ctx, lead, length)
	}
	before := l.readWire(ctx)
	took, err := l.slice(ctx, lead, length)
	l.observed.wire = costBetween(before, l.readWire(ctx), l.Scenario.Nodes) // until all turns are complete
	l.traffic.add(l.observed.wire)
	return took, err
}

// slice applies the load of one turn, and returns the time that it measured. While the cluster has a backlog, the load
// continues and counts, as it would in a whole run.
func (l *slicedLoad) slice(ctx context.Context, lead, length time.Duration) (time.Duration, error) {
	l.Progress.Phase("slices", 0, 0)
	defer l.cpuWait.Watch()()
	began := l.Clock.Now()
	l.resume()
	if err := await.Pause(ctx, lead+length); err != nil {
		return 0, err
	}

	s := hostwatch.Span{From: began + lead, To: l.Clock.Now()}
	tolerance := func() time.Duration { return lead + (s.Length()-length)/backlogGrowth }
	planned := s.To
	for s.Length() < length+backlogMax && ctx.Err() == nil && l.backlog(ctx, s.To, tolerance()) {
		s.To = l.Clock.Now()
	}
	if s.To > planned { // the backlog was served during the last wait, and must count for the achieved rate
		s.To = l.Clock.Now()
	}

	l.resume = l.generator.Pause()
	paused := l.Clock.Now()
	if l.backlog(ctx, paused, tolerance()) { // a stall began in the lead-out, and must not be lost
		s.To = paused
	}

	l.slices = append(l.slices, s)
	l.loaded += paused - began
	if s.Length() >= length+backlogMax {
		why := fmt.Sprintf("a backlog lasted for more than %v", backlogMax)
		return 0, &experiment.MisleadingError{Why: why, Stalled: true}
	}
	return s.Length(), l.drain(ctx)
}

// backlog waits for the operations in flight, and reports whether they were not complete within limit after since.
func (l *slicedLoad) backlog(ctx context.Context, since, limit time.Duration) bool {
	return !l.completes(ctx, limit) || l.Clock.Now()-since > limit
}

// completes reports whether the operations that have started complete within limit.
func (l *slicedLoad) completes(ctx context.Context, limit time.Duration) bool {
	drained := l.Recent.Mark(l.started())
	select {
	case <-drained:
	case <-time.After(limit):
	case <-ctx.Done():
	}
	select {
	case <-drained:
		return true
	default:
		return false
	}
}

// started returns the number of operations that the generator has started.
func (l *slicedLoad) started() uint64 { return uint64(l.generator.Counters().Offered) }

// drain waits for the operations in flight, which must all succeed.
func (l *slicedLoad) drain(ctx context.Context) error {
	done := l.completes(ctx, backlogMax+time.Duration(l.Scenario.Election.Max))
	switch c := l.generator.Counters(); {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case !done || c.OK < c.Offered:
		why := fmt.Sprintf("%d of %d requests failed or were late", c.Offered-c.OK, c.Offered)
		return &experiment.MisleadingError{Why: why, Stalled: true}
	}
	return nil
}

// review returns the warm latency, and how the latency changed within each slice.
func (l *slicedLoad) review() (time.Duration, []float64) {
	all := hostwatch.Span{From: l.slices[0].From, To: l.slices[len(l.slices)-1].To}
	return l.fastest(observe.Thirds(l.trace.Between, all)), observe.Trends(l.trace.Between, l.slices)
}
