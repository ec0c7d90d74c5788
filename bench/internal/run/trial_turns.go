package run

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/await"
)

// servedPoll is how often [Run.AwaitServed] checks. That costs the cluster nothing, unlike a status request.
const servedPoll = 5 * time.Millisecond

// trialTurns is the open loop of a run with faults, which runs only in its own turns.
//
//	warm-up, steady phase │ other arms │ lead-in, trial │ other arms │ lead-in, trial
//
// No operation is due between two turns, so [Measurement.stitched] drops none, and joins the turns to one load.
type trialTurns struct {
	ready  time.Duration    // when the cluster began to wait for its first turn
	spans  []hostwatch.Span // one per turn; the current one has no end
	resume func()
}

// inTurns is like [Run.UnderLoad], for a load that start and stop control, and whose error arrives on ended. The
// callback must pass its trials to [Run.RunTrials].
func (r *Run) inTurns(
	ctx context.Context, start, stop func(), ended chan error, then func(context.Context) error,
) error {
	r.turns = &trialTurns{ready: r.Clock.Now()}
	hasTrials := false
	complete, err := r.participant.TakeOneTurn(r.Pausable(), func() error {
		r.turns.spans = []hostwatch.Span{{From: r.Clock.Now()}}
		start()
		defer r.endTurn(ctx)
		if loaded, err := r.awaitPreload(ctx, ended); !loaded {
			return errors.Join(err, errors.New("the preload did not finish"))
		}

		r.Progress.Load(r.generator.Counters)
		return r.measure(ctx, func(context.Context) error { hasTrials = true; return nil })
	})
	if complete && hasTrials {
		err = then(ctx)
	}

	r.Begin(observe.PhaseDrain)
	stop()
	if len(r.turns.spans) > 0 {
		err = errors.Join(err, <-ended)
	}
	r.endLoad()
	return err
}

// RunTrials runs the trials under the load. If the run takes turns with others, each trial is one turn.
func (r *Run) RunTrials(ctx context.Context, t experiment.Trials) error {
	if run := t.Run; r.turns != nil {
		t.Run = func(trial int) (more bool, err error) {
			if ctx.Err() != nil { // the load may not have been paused
				return false, context.Cause(ctx)
			}

			defer r.endTurn(ctx)
			if err := r.beginTurn(ctx); err != nil {
				return false, err
			}
			return run(trial)
		}
	}
	return r.participant.TakeTrialTurns(r.Pausable(), t)
}

// leadIn is the time in which a resumed load fills the pipeline again.
func (r *Run) leadIn() time.Duration { return 2 * r.Baseline.P50 }

// beginTurn resumes the load, and returns when the cluster serves it.
func (r *Run) beginTurn(ctx context.Context) error {
	r.Begin(observe.PhaseSettle)
	r.Progress.Load(r.generator.Counters)
	began := r.Clock.Now()
	r.turns.spans = append(r.turns.spans, hostwatch.Span{From: began})
	r.turns.resume()

	r.AwaitServed(ctx, began, time.Duration(r.Scenario.Trial.Recover)) // otherwise, the trial does not settle
	return await.Pause(ctx, r.leadIn()-(r.Clock.Now()-began))
}

// endTurn pauses the load, and waits for the operations in flight, each of which has a timeout. On the stitched clock,
// their replies may overlap the next lead-in, but never the next trial, whose outage they would hide.
func (r *Run) endTurn(ctx context.Context) {
	if ctx.Err() == nil { // otherwise the run ends, and must not wait for a preload or a backlog
		r.turns.resume = r.generator.Pause()
	}

	paused := r.Clock.Now()
	select {
	case <-r.Recent.Mark(uint64(r.generator.Counters().Offered)):
	case <-time.After(r.generator.Options().Timeout):
	case <-ctx.Done():
	}
	r.turns.spans[len(r.turns.spans)-1].To = max(paused, r.Clock.Now()-r.leadIn())
}

// AwaitServed waits until [observe.Recent.ServedSince] is true. It returns false after the limit, or if ctx is done.
func (r *Run) AwaitServed(ctx context.Context, since, limit time.Duration) bool {
	for deadline := r.Clock.Now() + limit; !r.Recent.ServedSince(since); {
		if r.Clock.Now() >= deadline || await.Pause(ctx, servedPoll) != nil {
			return false
		}
	}
	return true
}

// LoadedSince returns the time since which the load has run for the given length, without the turns of other arms.
func (r *Run) LoadedSince(length time.Duration) time.Duration {
	since := r.Clock.Now() - length
	if r.turns == nil {
		return since
	}

	spans := r.turns.spans
	for i := len(spans) - 1; i > 0 && since < spans[i].From; i-- {
		since -= spans[i].From - spans[i-1].To
	}
	return since
}

// times divides the turns at the bounds of the steady phase, which has no end if the run failed before it.
func (t *trialTurns) times(steady hostwatch.Span) turnTimes {
	times := turnTimes{ready: t.ready}
	if len(t.spans) == 0 {
		return times
	}

	first := t.spans[0]
	times.warmup = first
	if steady.To > steady.From {
		times.warmup.To = steady.From
		times.slices = []hostwatch.Span{steady}
		times.trials = slices.Concat([]hostwatch.Span{{From: steady.To, To: first.To}}, t.spans[1:])
	}
	return times
}
