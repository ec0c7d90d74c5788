package trials

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
)

// pausedTimeout bounds a status poll while a node is paused.
const pausedTimeout = 250 * time.Millisecond

// afterPolls separates a fault from the status requests before it. On a host with few CPUs, they delay replication,
// so the fault would meet more operations in flight and more followers with unequal logs.
const afterPolls = 10 * time.Millisecond

// releaseLimit is the timeout for healing the fault of an aborted trial.
const releaseLimit = 2 * time.Second

// notSettledError skips the remaining trials of a run, because trials on an unhealthy cluster would not be comparable.
type notSettledError struct{ reason string }

func (e notSettledError) Error() string {
	return "the cluster did not settle within trial.recover: " + e.reason
}

// runTrials runs the trials of all fault kinds in a seeded random order.
func (r *trials) runTrials(ctx context.Context) error {
	var kinds []string
	for _, plan := range r.Scenario.Faults {
		for range plan.Trials {
			kinds = append(kinds, plan.Kind)
		}
	}

	if leader, ok := sut.LeaderOf(r.Look(ctx)); ok {
		r.steadyTrip = scenario.SlowestWriteTrip(r.Scenario, int(leader.Node))
	}

	r.Random.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	draws := make([][]float64, len(kinds))
	if r.Paired {
		draws = electionDraws(r.Seed, kinds, r.Scenario.Nodes-1)
	}

	return r.RunTrials(ctx, experiment.Trials{Kinds: kinds, Run: func(i int) (more bool, err error) {
		err = r.recordTrial(ctx, kinds[i], draws[i], i+1, len(kinds))
		if notSettled, ok := errors.AsType[notSettledError](err); ok {
			r.Report(finding.NotSettled, finding.Values{"done": i, "trials": len(kinds), finding.Detail: notSettled.reason})
			return false, nil
		}
		return true, err
	}})
}

// recordTrial runs trial number n out of total, and keeps its record if its fault was injected.
func (r *trials) recordTrial(ctx context.Context, kind string, draws []float64, n, total int) error {
	t := trialRecord{
		kind:     kind,
		command:  observe.Never,
		inject:   observe.Never,
		heal:     observe.Never,
		caughtUp: observe.Never,
		recover:  observe.Never,
		end:      observe.Never,
		wait:     randomPhase(r.Random, r.Cluster.FaultWithin()),
		draws:    draws,
		silent:   scenario.Foreign(r.Scenario),
		inTurn:   r.Cluster.LeaderUnknown(),
	}
	err := r.trial(ctx, &t, n, total)
	if !t.injected {
		return err
	}

	if t.end == observe.Never {
		t.end = r.Clock.Now()
	}
	r.records = append(r.records, t)
	if kind != faultkind.NoOp && err == nil {
		r.Tell(faultLine(&t, r.Recent))
	}
	return err
}

// trial runs trial number n out of total.
func (r *trials) trial(ctx context.Context, t *trialRecord, n, total int) error {
	o := fault.Options{
		Delay:  time.Duration(r.Scenario.DiskDelay),
		Region: scenario.NodesAt(r.Scenario, r.Scenario.LostRegion),
	}
	if t.traits().Seeded {
		o.Seed = r.Random.Uint64()
	}

	f, err := fault.New(t.kind, o)
	if err != nil {
		return err
	}

	r.Begin(observe.PhaseSettle)
	r.Progress.Phase(observe.PhaseSettle, n, total)
	if err := r.returnLeader(ctx); err != nil {
		return err
	}

	t.from = r.Clock.Now()
	if t.term, err = r.settle(ctx, t); err != nil {
		return err
	}
	if err := f.Prepare(ctx, r.Cluster.Faults()); err != nil {
		return err
	}
	if err := await.Pause(ctx, afterPolls); err != nil {
		return err
	}

	r.Begin(t.kind)
	r.Progress.Phase(t.kind, n, total)
	injection, err := f.Inject(ctx, r.Cluster.Faults())
	if err != nil {
		return err
	}

	t.injected = true
	t.node = injection.Node
	t.command = injection.Commanded
	t.inject = injection.Effective
	t.note = injection.Note
	t.sparedLeader = injection.SparedLeader

	if t.traits().Lasts() && !t.traits().Kills {
		defer r.release(f, t)
	}

	r.Note(injection.Steps)
	r.Note(fault.Hits(t.kind, t.node, r.exposed(t), t.inject))
	if err := f.Check(ctx, r.Cluster.Faults()); err != nil {
		return err
	}
	return r.afterFault(ctx, f, t)
}

// returnLeader moves the leader back to its place after an earlier trial, so that all trials measure the same failure.
func (r *trials) returnLeader(ctx context.Context) error {
	if scenario.LeaderPlace(r.Scenario) == "" {
		return nil
	}
	leader, ok := sut.LeaderOf(r.Look(ctx))
	if ok && scenario.LeaderIsPlaced(r.Scenario, leader.Node) {
		return nil
	}
	if !r.Cluster.MovesLeader() {
		r.Cluster.NoteWanderingLeader()
		return nil
	}

	r.Note([]fault.Step{{At: r.Clock.Now(), Node: leader.Node, Kind: result.EventOrderTransfer}})
	err := r.Cluster.ReturnLeader(ctx)
	if err != nil && ctx.Err() == nil {
		return notSettledError{err.Error()}
	}
	return err
}

// exposed returns the nodes among which a trial's fault has its targets.
func (r *trials) exposed(t *trialRecord) []uint64 {
	if t.traits().Region {
		return scenario.NodesAt(r.Scenario, r.Scenario.LostRegion)
	}
	return r.Cluster.Members()
}

// release heals a fault that its trial left active. Otherwise a node with a stalled disk would be unable to exit.
func (r *trials) release(f fault.Fault, t *trialRecord) {
	if t.heal != observe.Never {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), releaseLimit)
	defer cancel()
	if err := f.Heal(ctx, r.Cluster.Faults()); err != nil {
		r.Report(finding.HealFailed, finding.Values{finding.Detail: err})
	}
}

// afterFault observes the fault, heals it, and waits for recovery.
func (r *trials) afterFault(ctx context.Context, f fault.Fault, t *trialRecord) error {
	committed := uint64(0)
	if t.traits().Disk {
		if leader, ok := sut.LeaderOf(r.Look(ctx)); ok {
			committed = leader.Commit
		}
	}
	if err := r.watch(ctx, t); err != nil {
		return err
	}

	if committed > 0 {
		r.stagesUnder(ctx, t, committed)
	}
	if t.traits().Heals() {
		t.heal = r.Clock.Now()
		r.Note(fault.Heals(t.kind, t.node, r.exposed(t), t.heal))
	}
	if err := f.Heal(ctx, r.Cluster.Faults()); err != nil {
		return err
	}

	healed := r.Clock.Now()
	unmet, err := r.awaitRecovery(ctx, healed, t)
	if unmet == "" {
		t.recover = r.Clock.Now()
		err = r.drain(ctx, time.Duration(r.Scenario.Trial.Recover)-(t.recover-healed), t.baseline)
	}
	if err != nil {
		return err
	}

	t.end = r.Clock.Now()
	if leader, ok := sut.LeaderOf(r.Look(ctx)); ok {
		t.countLeaderChanges(leader)
	}
	return nil
}

// countLeaderChanges records the leader changes since the fault, if the nodes do not report them as events.
func (t *trialRecord) countLeaderChanges(leader sut.NodeStatus) {
	if t.silent {
		t.seen = int(leader.Term - t.term)
	}
}

// settle waits until the cluster is healthy, and then for the trial's delay. It returns the term after the delay,
// because the leader can change in the meantime.
func (r *trials) settle(ctx context.Context, t *trialRecord) (term uint64, err error) {
	if err := await.Pause(ctx, time.Duration(r.Scenario.Trial.Settle)); err != nil {
		return 0, err
	}

	unmet, err := r.awaitRecovery(ctx, 0, &trialRecord{})
	if err != nil {
		return 0, err
	}

	if unmet != "" {
		return 0, notSettledError{unmet}
	}

	r.setElectionDraws(ctx, t.draws)
	if err := await.Pause(ctx, t.wait); err != nil {
		return 0, err
	}

	led, err := await.Until(ctx, time.Duration(r.Scenario.Trial.Recover), func() bool {
		leader, ok := sut.LeaderOf(r.Look(ctx))
		term = leader.Term
		return ok
	})
	if err == nil && !led {
		err = notSettledError{noLeader}
	}
	return term, err
}

// stagesUnder records the stage traces of the node with the disk fault, if that node is still the leader. It keeps only
// proposals after the given index, which was the commit index when the fault took effect.
func (r *trials) stagesUnder(ctx context.Context, t *trialRecord, committed uint64) {
	r.AddStages(r.Cluster.SampleStages(ctx).Of(t.node).Between(committed, 0), t.kind)
}

// watch keeps the fault active for the observation window. If the fault forces an election, the window starts once a
// leader of a later term has acknowledged a write, or a read if the load has no writes. If that does not happen within
// trial.recover, the trial proceeds to healing, and assess reports the missing failover.
func (r *trials) watch(ctx context.Context, t *trialRecord) error {
	t.watchFrom = t.inject
	if !t.traits().WatchLeader {
		return await.Pause(ctx, time.Duration(r.Scenario.Trial.Watch)-(r.Clock.Now()-t.inject))
	}
	if t.node != 0 {
		tookOver, err := await.Until(ctx, time.Duration(r.Scenario.Trial.Recover), func() bool {
			// The old leader is already down or partitioned, so any write acknowledged from now on went through the new
			// leader. Status requests wait until then, because they would take CPU time from the election.
			if !r.AwaitServed(ctx, r.Clock.Now(), await.Every) {
				return false
			}

			leader, ok := sut.LeaderOf(r.lookBriefly(ctx, t))
			switch {
			case !ok, t.silent && t.traits().Links && leader.Node == t.node: // a partitioned leader may still claim to lead
				return false
			case leader.Term <= t.term && !t.silent: // only external systems may recover with the old leader
				return false
			}
			if !t.inTurn {
				t.newLeader = leader.Node
				t.countLeaderChanges(leader) // the query at the end of the trial may fail
			}
			return true
		})
		if err != nil {
			return err
		}

		t.gaveUp = !tookOver
		t.watchFrom = r.Clock.Now()
	}

	return await.Pause(ctx, time.Duration(r.Scenario.Trial.Watch))
}

// lookBriefly is like Look, but does not wait long for a node that the fault has paused. Other systems can only be
// asked as a whole.
func (r *trials) lookBriefly(ctx context.Context, t *trialRecord) (statuses []sut.NodeStatus) {
	if !t.traits().Pauses {
		return r.Look(ctx)
	}

	ctx, cancel := context.WithTimeout(ctx, pausedTimeout)
	defer cancel()
	if r.Cluster.Own() == nil {
		return r.Look(ctx)
	}

	for _, node := range r.Cluster.Members() {
		if node == t.node {
			continue
		}
		if status, err := r.Cluster.Nodes().NodeStatus(ctx, node); err == nil {
			statuses = append(statuses, status)
		}
	}
	return statuses
}

// randomPhase returns a fault's delay, uniform in [0, heartbeat), so that the benchmark's timing does not bias the
// outage (see R10 in docs/contributing/rules.md).
func randomPhase(random *rand.Rand, heartbeat time.Duration) time.Duration {
	return time.Duration(random.Int64N(max(1, int64(heartbeat))))
}
