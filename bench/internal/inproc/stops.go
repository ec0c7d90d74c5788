package inproc

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// stopAnswerMax is the timeout for a trial's failover, and also for the catch-up of the restarted node.
const stopAnswerMax = time.Minute

// stopTrial records one trial in which the leader is killed and restarted.
type stopTrial struct {
	node                       uint64
	command, effect, heal, end time.Duration // on the experiment's clock
}

// runStops repeatedly kills the leader under a continuous open loop. Outages are attributed to trials afterwards, from
// the acknowledgements.
func (k *Kind) runStops(ctx context.Context, arm *experiment.Arm, number int, system System) error {
	plan := arm.Scenario.Stops
	if plan == nil {
		return nil
	}

	trace := loadgen.NewTrace(arm.Scenario.Seed, 0)
	target := newCoreTarget(system, k.Clock)
	recent := &observe.Recent{}
	generator, err := loadgen.New(k.openLoad(arm.Scenario, plan.Rate, number), target, loadgen.Tee(trace, recent))
	if err != nil {
		return err
	}

	load, stop := context.WithCancel(ctx)
	defer stop()

	ended := make(chan error, 1)
	from := k.Clock.Now()
	go func() { ended <- generator.Run(load) }()
	var trials []stopTrial
	for i := range plan.Trials {
		k.Progress.Phase(faultkind.LeaderStop, i+1, plan.Trials)
		trial, err2 := k.stopLeader(ctx, system, recent, time.Duration(plan.Settle))
		if errors.Is(err2, errors.ErrUnsupported) {
			arm.Report(finding.StopUnsupported, 0, finding.Values{finding.Detail: err2})
			break
		}
		if err2 != nil && ctx.Err() == nil {
			// This outage has no known length. Dropping it silently would bias the distribution downward.
			arm.Report(finding.StopFailed, number, finding.Values{"number": i + 1, finding.Detail: err2})
			break
		}
		if err = err2; err != nil {
			break
		}

		trials = append(trials, trial)
		k.Progress.Note("node %d stopped and restarted", trial.node)
	}

	stop()
	err = errors.Join(err, <-ended, target.Close())
	arm.Clock = arm.Clock.Dated(number, observe.WallOf(k.Clock))
	recordStops(arm, trace.Entries(), trials, from, k.Clock.Now())
	if err != nil {
		return fmt.Errorf("stop the leader: %w", err)
	}
	return nil
}

// stopLeader runs one trial. On return, there is a leader and the killed node has caught up. Otherwise the next kill
// would break the quorum, and its outage would measure a node's log replay.
func (k *Kind) stopLeader(
	ctx context.Context, system System, recent *observe.Recent, settle time.Duration,
) (stopTrial, error) {
	if err := await.Pause(ctx, settle); err != nil {
		return stopTrial{}, err
	}

	wait, cancel := context.WithTimeout(ctx, stopAnswerMax)
	defer cancel()

	var t stopTrial
	var err error
	if t.node, err = system.Leader(wait); err != nil {
		return t, err
	}

	// Wait for a fresh acknowledgement, so that an earlier stall does not count toward this outage.
	calm := k.Clock.Now()
	if err := awaitServed(wait, recent, calm, "before"); err != nil {
		return t, err
	}

	t.command = k.Clock.Now()
	if err := system.Kill(t.node); err != nil {
		return t, fmt.Errorf("kill node %d: %w", t.node, err)
	}

	t.effect = k.Clock.Now()
	if _, err := system.Leader(wait); err != nil {
		return t, err
	}

	// The outage ends with the first acknowledgement after the kill.
	if err := awaitServed(wait, recent, t.effect, "of"); err != nil {
		return t, err
	}
	if err := await.Pause(ctx, settle); err != nil {
		return t, err
	}

	t.heal = k.Clock.Now()
	// A restart may take as long as the first start.
	boot, cancelBoot := context.WithTimeout(ctx, experiment.BootMax)
	defer cancelBoot()

	if err := system.Restart(boot, t.node); err != nil {
		return t, fmt.Errorf("restart node %d: %w", t.node, err)
	}
	if err := awaitReturn(ctx, system, t.node); err != nil {
		return t, err
	}

	t.end = k.Clock.Now()
	return t, nil
}

// awaitServed waits for a command to be acknowledged at or after the given time.
func awaitServed(ctx context.Context, recent *observe.Recent, since time.Duration, when string) error {
	served, err := await.Until(ctx, stopAnswerMax, func() bool { return recent.ServedSince(since) })
	if err != nil || !served {
		return errors.Join(err, fmt.Errorf("no command was acknowledged within %v %s the stop", stopAnswerMax, when))
	}
	return nil
}

// awaitReturn waits until a restarted node has applied the entries that are committed at the time of the call.
func awaitReturn(ctx context.Context, system System, node uint64) error {
	ctx, cancel := context.WithTimeout(ctx, stopAnswerMax)
	defer cancel()
	leader, err := system.Leader(ctx)
	if err != nil {
		return err
	}
	committed := system.Applied(leader)
	back, err := await.Until(ctx, stopAnswerMax, func() bool { return system.Applied(node) >= committed })
	if err != nil || !back {
		return errors.Join(err, fmt.Errorf("node %d did not catch up within %v of its restart", node, stopAnswerMax))
	}
	return nil
}

// recordStops converts the trials to result rows, on the arm's clock.
func recordStops(a *experiment.Arm, entries []loadgen.Entry, trials []stopTrial, from, to time.Duration) {
	a.Follow(from, to-from)
	o := observe.New(entries, nil, observe.Baseline{})
	for _, t := range trials {
		outage := o.Closed(o.Outage(t.command, t.heal))
		counts, _ := o.Tally(t.command, t.command, t.end)
		a.Trials = append(a.Trials, result.Trial{
			Arm:          a.Name,
			Kind:         faultkind.LeaderStop,
			Trial:        len(a.Trials) + 1,
			Node:         t.node,
			PhaseUs:      -1,
			CommandUs:    a.Clock.Us(t.command),
			InjectUs:     a.Clock.Us(t.effect),
			LastAckUs:    a.Clock.Us(outage.From),
			DetectUs:     -1,
			ElectUs:      -1,
			CommitUs:     -1,
			FirstAckUs:   a.Clock.Us(outage.To),
			RecoverUs:    -1,
			HealUs:       a.Clock.Us(t.heal),
			CaughtUpUs:   a.Clock.Us(t.end),
			EndUs:        a.Clock.Us(t.end),
			OutageMs:     (outage.To - outage.From).Seconds() * 1e3,
			LeaderlessMs: -1,
			FirstWriteUs: a.Clock.Us(outage.To),
			OutageEndUs:  a.Clock.Us(outage.To),
			OK:           counts[loadgen.OK],
			Failed:       counts[loadgen.Failed],
			Unknown:      counts[loadgen.Unknown],
			Shed:         counts[loadgen.Shed],
			Run:          a.Clock.Run,
			UnixUs:       a.Clock.UnixUs(t.effect),
		})
	}
}

// stopsOf summarizes the trials. It returns nil if there are none.
func stopsOf(trials []result.Trial) []result.FaultSummary {
	var outages []float64
	for _, t := range trials {
		outages = append(outages, t.OutageMs)
	}
	if len(outages) == 0 {
		return nil
	}
	return []result.FaultSummary{{
		Kind:     faultkind.LeaderStop,
		Trials:   len(outages),
		OutageMs: observe.QuantilesOf(outages),
		PhasesMs: map[string]result.Quantiles{},
	}}
}
