package capacity

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// warmupMin is enough load to estimate the latency, on which the lead-in of a turn depends.
	warmupMin = 50 * time.Millisecond
	// loopbackSpeedup shortens the lead-ins and slices without emulated links. A closed loop needs no time to build a
	// queue, and the speed of a shared host changes within a second.
	loopbackSpeedup = 3
	// The cluster has stalled if half of the clients still wait this many mean latencies after a slice.
	stallLatencies = 8
)

// level measures one number of clients.
//
//	turn:  lead-in │ slice │ drain │ background work      repeated during a paced compaction
//
// The latencies are those of the operations that start in a slice, however late their replies. The throughput counts
// the operations that overlap it; see [loadgen.ClosedWork]. A whole run is one slice. If the clusters are paused
// between their turns, background work continues in the next turn, and is awaited after the last.
// The slower arms then get longer turns, and a further one; see speeds and catchUp.
type level struct {
	*run.Run
	load    *loadgen.Generator
	clients int
	work    *background // nil if the nodes' CPU time is unknown
	speeds  *speeds
	// done receives an estimate of the throughput in the last turn, and so before any other arm continues.
	done func(perS float64)

	latency    time.Duration // the mean of the warm-up; see warmUp
	lead       time.Duration // of the latest turn
	slices     []hostwatch.Span
	began      []time.Duration // the start of each slice's lead-in
	used       usage           // in the slices, including their lead-in
	loaded     time.Duration   // the length of the slices, including their lead-in
	background time.Duration   // the nodes' CPU time between and after the slices
}

// usage holds cumulative counters, or the difference of two readings.
type usage struct {
	nodes, generator time.Duration // CPU time
	ok, notOK        int64
}

func (l *level) read(ctx context.Context) usage {
	c := l.load.Counters()
	return usage{nodes: l.Cluster.NodesCPU(ctx), generator: hostinfo.ProcessCPU(), ok: c.OK, notOK: c.Offered - c.OK}
}

func (u *usage) add(from, to usage) {
	u.nodes += to.nodes - from.nodes
	u.generator += to.generator - from.generator
	u.ok += to.ok - from.ok
	u.notOK += to.notOK - from.notOK
}

// measure reports false if it failed, or if the round was abandoned.
func (l *level) measure(ctx context.Context) (complete bool, err error) {
	l.Begin(observe.PhaseSteady)
	l.Progress.Phase(clientCount(l.clients), 0, 0)
	complete, err = l.Participant().TakeTurns(experiment.Load{
		Length:  time.Duration(l.Scenario.Steady),
		Cluster: l.Pausable(),
		WarmUp:  func() (time.Duration, error) { return l.warmUp(ctx) },
		Slice:   func(lead, length time.Duration) (time.Duration, error) { return l.evenTurn(ctx, lead, length) },
	})
	l.speeds.forget(l)

	if !complete || l.work == nil || !l.Participant().Paused() {
		return complete, err
	}

	complete, err = l.Participant().CatchUp(l.Pausable(), l.load.Counters().OK, func(missing int64) error {
		return catchUp(missing, l.used.ok, func(operations int64) (int64, error) { return l.turnOf(ctx, operations) })
	})
	if complete { // all clusters of the round finish their work at once
		l.background += l.work.finishPaused(ctx)
	}
	return complete, err
}

// warmUp returns the latency by which the slices are sized.
func (l *level) warmUp(ctx context.Context) (time.Duration, error) {
	half := max(warmupMin, time.Duration(l.Scenario.Warmup)) / 2
	whole := l.timeLatency()
	l.load.SetClients(l.clients)
	err := await.Pause(ctx, half)
	secondHalf := l.timeLatency()
	err = cmp.Or(err, await.Pause(ctx, half))
	l.load.SetClients(0)

	// A cold start would lengthen the slices, which then cancel less of the host's noise.
	l.latency = min(whole(), secondHalf())
	if len(l.ClientRegions()) > 0 { // the nearest clients dominate the mean, but a turn must also cover the farthest
		l.latency = max(l.latency, scenario.SlowestWriteTrip(l.Scenario, scenario.NodesByWriteTrip(l.Scenario)[0]))
	}

	switch {
	case err != nil || l.work == nil:
	case l.Participant().Paused() && !scenario.Preloads(l.Scenario): // the work of a warm-up is like that of a lead-in
		l.work.since = l.work.read()
	default:
		l.work.afterTurn()
		l.work.rest(ctx)
	}

	if scenario.HasLinks(l.Scenario) { // the congestion windows must open again
		return l.latency, err
	}
	return l.latency / loopbackSpeedup, err
}

// timeLatency returns a function that derives the mean latency from now on from Little's law. Call that function when
// all operations have completed.
func (l *level) timeLatency() func() time.Duration {
	began := l.Clock.Now()
	before := l.load.Counters().Offered
	return func() time.Duration {
		operations := max(1, l.load.Counters().Offered-before)
		return (l.Clock.Now() - began) * time.Duration(l.clients) / time.Duration(operations)
	}
}

// evenTurn is like turn, but a slower arm among paused clusters adds the time that it needs for as many operations as
// the fastest. The result omits that time.
func (l *level) evenTurn(ctx context.Context, lead, length time.Duration) (time.Duration, error) {
	var added time.Duration
	if l.loaded > 0 && l.work != nil && l.Participant().Paused() {
		stretch := l.speeds.stretch(l, float64(l.used.ok)/l.loaded.Seconds())
		added = time.Duration((stretch - 1) * float64(lead+length))
	}

	measured, err := l.turn(ctx, lead, length+added)
	return measured - added, err
}

// turn measures at least one slice, and returns the measured time.
func (l *level) turn(ctx context.Context, lead, length time.Duration) (time.Duration, error) {
	l.lead = lead
	slice := func(length time.Duration) (time.Duration, error) { return l.slice(ctx, lead, length) }
	if l.work == nil {
		return slice(length)
	}
	if l.Participant().Paused() {
		measured, used, err := l.work.pausedTurn(ctx, l.latency, func() (time.Duration, error) { return slice(length) })
		l.background += used
		return measured, err
	}

	left := time.Duration(l.Scenario.Steady) - hostwatch.Total(l.slices)
	measured, used, err := l.work.turn(ctx, length, left, slice)
	l.background += used
	return measured, err
}

// turnOf measures a turn that is sized for a number of operations, and returns how many it has done.
func (l *level) turnOf(ctx context.Context, operations int64) (done int64, err error) {
	before := l.used.ok
	expected := time.Duration(float64(l.loaded) * float64(operations) / float64(before))
	_, err = l.turn(ctx, l.lead, max(expected-l.lead-l.latency, l.latency))
	return l.used.ok - before, err
}

// slice measures one slice, and returns its length.
func (l *level) slice(ctx context.Context, lead, length time.Duration) (time.Duration, error) {
	lead += time.Duration(l.Random.Int64N(int64(min(lead, l.latency)) + 1)) // the clients start together, in waves
	before := l.read(ctx)
	began := l.Clock.Now()
	l.load.SetClients(l.clients)
	s := hostwatch.Span{From: l.Clock.Now() + lead}
	err := await.Pause(ctx, lead+length)
	s.To = l.Clock.Now()
	l.load.SetClients(l.clients / 2)

	if now := l.Clock.Now(); now-s.To > stallLatencies*l.latency { // the stall would have counted in a longer slice
		s.To = now
	}

	l.load.SetClients(0)
	if err = cmp.Or(err, context.Cause(ctx)); err != nil {
		return 0, err
	}

	l.slices = append(l.slices, s)
	l.began = append(l.began, began)
	l.used.add(before, l.read(ctx))
	l.loaded += lead + s.Length()
	if hostwatch.Total(l.slices) >= time.Duration(l.Scenario.Steady) {
		draining := int64(len(l.slices) * l.clients) // these completed after their slice
		l.done(float64(max(0, l.used.ok-draining)) / l.loaded.Seconds())
	}

	if l.used.notOK > 0 && l.Participant() != nil {
		return 0, &experiment.MisleadingError{Why: fmt.Sprintf("%d requests failed", l.used.notOK), Stalled: true}
	}
	return s.Length(), nil
}

// point summarizes the slices, and reports the operations that failed in them.
func (l *level) point(trace *loadgen.Trace) result.ClosedPoint {
	h := loadgen.NewHistograms()
	h.SetWindow(l.slices[0].From, l.slices[len(l.slices)-1].To)
	var served time.Duration // from sending to the reply
	var operations float64
	for i, s := range l.slices {
		work := loadgen.ClosedWork{From: s.From, To: s.To}
		for e := range trace.Between(l.began[i], s.To) {
			if e.Outcome == loadgen.OK {
				work.Add(e.Intended, e.Done)
			}
			if e.Intended < s.From {
				continue
			}
			h.Add(e)
			served += e.Done - max(e.Sent, e.Intended)
		}

		within, _ := work.Operations()
		operations += within
	}

	stats := h.Stats()
	l.CountReads(stats)
	p := result.ClosedPoint{
		Proposers:    l.clients,
		PayloadBytes: int(l.Scenario.Load.Payload),
		Offered:      stats.Offered,
		Failed:       stats.NotOK(),
	}
	if p.Failed > 0 {
		l.Report(finding.NotAcknowledged, finding.Values{
			finding.At:   with(l.clients),
			"operations": p.Failed,
			"offered":    stats.Offered,
			"failed":     stats.Failed,
			"unknown":    stats.Unknown,
			"shed":       stats.Shed,
		})
	}

	if stats.OK == 0 || stats.ResponseUs.P50 == nil {
		p.Why = "too few operations were acknowledged within the measured time"
		l.Report(finding.ClosedLoopStalled, finding.Values{finding.At: with(l.clients), finding.Detail: p.Why})
		return p
	}

	if l.work != nil && l.work.unfinished {
		l.Report(finding.WorkUnfinished,
			finding.Values{finding.At: with(l.clients), "clients": l.clients, "limit_ms": l.work.limit})
	}

	for _, f := range l.LoadLimit(hostwatch.Span{From: l.slices[0].From, To: l.slices[len(l.slices)-1].To}) {
		f.Values[finding.At], f.Values["clients"] = with(l.clients), float64(l.clients)
		l.AddFindings(f)
		p.Disturbed = true
	}

	charged := l.background / time.Duration(l.NodesCPUs())
	measured := hostwatch.Total(l.slices) + charged
	perOp := func(d time.Duration) float64 { return float64(max(0, d).Nanoseconds()) / 1e3 / float64(l.used.ok) }
	p.PerS = operations / measured.Seconds()
	p.Background = charged.Seconds() / measured.Seconds()
	p.N = int64(stats.ResponseUs.N)
	p.Connections = stats.Connections
	p.P50Us = *stats.ResponseUs.P50
	p.P99Us = stats.ResponseUs.P99
	p.Regions = l.regions(trace)
	p.CPUUsPerOp = perOp(l.used.nodes + l.background)
	p.GeneratorCPUUsPerOp = perOp(l.used.generator)
	p.Unsent = max(0, 1-served.Seconds()/hostwatch.Total(l.slices).Seconds()/float64(l.clients))
	return p
}

// regions returns the latencies of the operations that started in the slices, by the region of their client.
func (l *level) regions(trace *loadgen.Trace) []result.RegionLatencies {
	spans := hostwatch.Spans(l.slices)
	measured := observe.Ops(trace.Between).Where(func(e *loadgen.Entry) bool { return spans.Contain(e.Intended) })
	return l.ClientRegions().Latencies(measured, spans[0].From, spans[len(spans)-1].To)
}
