package run

import (
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
)

// intervalOf returns the length of the intervals of a run: the shortest that gives at most 1,000 of them. The longest
// is shorter than the time for which a node keeps its telemetry.
func intervalOf(planned time.Duration) time.Duration {
	for _, width := range []time.Duration{2 * time.Second, 5 * time.Second, 10 * time.Second} {
		if planned <= 1000*width {
			return width
		}
	}
	return 30 * time.Second
}

// seriesLog records the intervals of a long run while it is in progress. A nil *seriesLog records nothing.
type seriesLog struct {
	out      io.Writer
	arm, run int
	armFrom  time.Duration // the start of the run on the arm's clock
	clock    observe.Clock
	width    time.Duration

	stopped, done chan struct{} // nil before the start

	mu         sync.Mutex
	current    series.Interval
	responses  *hdrhistogram.Histogram
	fault      string // the active fault or step, if any
	faultSince time.Duration
}

// openSeries prepares the series of the run, if it is long. The rounds of a budget have none.
func (c *Clusters) openSeries(arm *experiment.Arm, r *Run) (closeSeries func() error, err error) {
	planned := scenario.PlannedRun(r.Scenario)
	if planned < series.RecordedFrom || !scenario.HasSteady(r.Scenario) || r.Scenario.Safety != nil ||
		r.participant != nil || c.Pairs != nil {
		return func() error { return nil }, nil
	}

	out, err := c.Writer.AppendSeries()
	if err != nil {
		return nil, err
	}

	r.series = &seriesLog{
		out:       out,
		arm:       slices.Index(c.Arms, arm),
		run:       r.Number,
		armFrom:   arm.End,
		width:     intervalOf(planned),
		responses: series.NewHistogram(),
	}
	return out.Close, nil
}

// begin sets the start of the run.
func (l *seriesLog) begin(from time.Duration) {
	if l != nil {
		l.clock = l.clock.Next(from, l.armFrom)
	}
}

func (l *seriesLog) span(from, to time.Duration) series.Span {
	return series.Span{FromUs: l.clock.Us(from), ToUs: l.clock.Us(to)}
}

// Record implements loadgen.Recorder.
func (l *seriesLog) Record(op *loadgen.Op) {
	if l == nil {
		return
	}

	took := op.Done - op.Intended
	l.mu.Lock()
	defer l.mu.Unlock()

	if op.Outcome == loadgen.OK {
		_ = l.responses.RecordValue(max(1, min(took, series.ResponseMax).Microseconds())) // within the range
	} else {
		l.current.NotOK++
	}
	if op.Outcome != loadgen.Shed && took.Microseconds() > l.current.Slowest.Us() {
		l.current.Slowest = l.span(op.Intended, op.Done)
		l.current.SlowestLagUs = (op.Dispatched - op.Intended).Microseconds()
	}
}

// setFault ends the active fault, and begins the named one unless name is "".
func (l *seriesLog) setFault(name string, now time.Duration) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addFault(now)
	l.fault = name
}

// addFault adds the part of the active fault that has not been recorded.
func (l *seriesLog) addFault(now time.Duration) {
	if l.fault != "" {
		l.current.Add(series.Activity{Kind: series.Fault, Name: l.fault}, l.span(l.faultSince, now))
	}
	l.faultSince = now
}

// next ends the current interval, and returns it.
func (l *seriesLog) next(now time.Duration) (series.Interval, *hdrhistogram.Histogram) {
	empty := series.NewHistogram()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.addFault(now)
	ended := l.current
	responses := l.responses
	ended.ToUs = l.clock.Us(now)
	l.current = series.Interval{Arm: l.arm, Run: l.run, Span: l.span(now, now)}
	l.responses = empty
	return ended, responses
}

// collecting marks the time until end is called as the benchmark's own work, which can delay operations.
func (r *Run) collecting() (end func()) {
	from := r.Clock.Now()
	return func() {
		if l := r.series; l != nil {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.current.Add(series.Activity{Kind: series.Collection}, l.span(from, r.Clock.Now()))
		}
	}
}

// stop appends the last interval, if the series was started.
func (l *seriesLog) stop() {
	if l != nil && l.stopped != nil {
		close(l.stopped)
		<-l.done
	}
}

// startSeries appends an interval to the run's series periodically, until [seriesLog.stop].
func (r *Run) startSeries(ctx context.Context) {
	l := r.series
	if l == nil {
		return
	}

	ctx = context.WithoutCancel(ctx) // an interrupted run keeps its last interval
	l.stopped = make(chan struct{})
	l.done = make(chan struct{})
	l.next(r.Clock.Now()) // discard the warm-up
	go func() {
		defer close(l.done)
		ticker := time.NewTicker(l.width)
		defer ticker.Stop()

		sampler := newActivitySampler(ctx, r)
		for last := false; !last; {
			select {
			case <-ticker.C:
			case <-l.stopped:
				last = true
			}

			i, responses := l.next(r.Clock.Now())
			if i.Us() == 0 {
				continue
			}

			sampler.addTo(ctx, &i)
			line, err := i.Line(responses)
			if err == nil {
				_, err = l.out.Write(line)
			}
			if err != nil {
				r.Progress.NoteFailure("the rest of this run is not recorded over time: %v", err)
				return
			}
		}
	}()
}
