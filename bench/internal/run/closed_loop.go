package run

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/loadgen"
)

// UnderClosedLoop starts the scenario's closed loop with all clients held back, and calls measure after any preload.
// It returns when all operations have completed.
func (r *Run) UnderClosedLoop(ctx context.Context, measure func(*loadgen.Generator, *loadgen.Trace) error) (err error) {
	o := r.LoadOptions()
	r.trace = r.AddLoad("", "", o)
	r.history = r.trace
	recorder := r.history
	oneIn := r.Scenario.Capacity.CheckOneIn
	if oneIn > 1 { // checking a write takes longer than making it
		r.history = r.SampleKeys(oneIn, r.trace)
	}
	if oneIn > 1 || r.Scenario.Open != nil { // the checked history then differs from the operations of the closed loop
		r.trace = r.NewTrace(o.Seed)
		recorder = loadgen.Tee(r.trace, r.history)
	}

	r.generator, err = loadgen.New(o, r.Target, loadgen.Tee(loadgen.WithoutPreload(r.dashboard), recorder, &r.window))
	if err != nil {
		return err
	}

	r.generator.SetClients(0)
	load, stopLoad := context.WithCancel(ctx)
	defer stopLoad()

	ended := make(chan error, 1)
	go func() { ended <- r.generator.Run(load) }()
	loaded, err := r.awaitPreload(ctx, ended)
	if loaded && err == nil {
		err = r.measureClosed(func() error { return measure(r.generator, r.trace) })
	}

	r.Begin(observe.PhaseDrain)
	stopLoad()
	err = errors.Join(err, <-ended)
	r.endLoad()
	return err
}

// ContinueInOpenLoop offers one rate of the scenario's open section, after [Run.UnderClosedLoop] has returned. Its
// operations continue those of the earlier loops, and are checked with them. The run stores them only if the scenario
// sets all_ops.
func (r *Run) ContinueInOpenLoop(ctx context.Context, rate scenario.Rate) (loadgen.Stats, error) {
	o := r.LoadOptions()
	o.Closed = false
	o.Rate = float64(rate)
	o.InflightMax = scenario.CurveInflightLimit(r.Scenario)
	o.Schedule = loadgen.ScheduleKind(r.Scenario.Load.Schedule)
	o.Warmup = time.Duration(r.Scenario.Open.Warmup)
	o.Duration = time.Duration(r.Scenario.Open.Duration)

	histograms := loadgen.NewHistograms()
	recorder := loadgen.Tee(r.history, histograms)
	if r.Scenario.AllOps {
		trace := r.NewTrace(o.Seed)
		recorder = loadgen.Tee(recorder, trace)
		m := r.observing()
		m.Ops = observe.Concat(m.Ops, observe.Ops(trace.Between).WithoutPreload())
		m.phases.Begin(observe.PhaseOpen, r.Clock.Now())
		r.RecordAction(result.EventPhase, 0, observe.PhaseOpen)
		defer r.EndPhase()
	}

	generator, err := loadgen.New(o, r.Target, recorder)
	if err != nil {
		return loadgen.Stats{}, err
	}

	generator.Continue(cmp.Or(r.continued, r.generator))
	r.continued = generator
	err = generator.Run(ctx)
	return histograms.Stats(), cmp.Or(context.Cause(ctx), err)
}

// measureClosed records the time that measure takes, and what the network lab did in it.
func (r *Run) measureClosed(measure func() error) error {
	before, err := r.Cluster.ReadLab()
	if err != nil {
		return err
	}
	if r.Cluster.External() {
		r.earlierWire = before
	}
	defer r.dashboard.Measure()()
	r.observed.Closed.From = r.Clock.Now()
	err = measure()
	r.observed.Closed.To = r.Clock.Now()
	after, labErr := r.Cluster.ReadLab()
	r.steadyWire = after.Sub(before)
	return errors.Join(err, labErr)
}

// Participant returns the run's place in a round that is measured in slices, or nil for a whole run.
func (r *Run) Participant() *experiment.Participant { return r.participant }

// Pausable returns the run's cluster if it takes turns and can be paused between them, or else nil.
func (r *Run) Pausable() turns.Pausable {
	if r.participant == nil {
		return nil
	}
	return r.Cluster.Pausable()
}
