package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/machine"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/internal/harness/live"
	"github.com/raftmark/raftmark/internal/harness/netlab/wire"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// Procedure is what one kind of experiment does in one run, on a cluster of its own.
type Procedure interface {
	// Do measures, from when the cluster serves until every operation has ended.
	Do(ctx context.Context) error
	// Record takes what it saw into the arm, on whose clock the run is by then.
	Record(arm *experiment.Arm)
	// Whole says whether all operations due at an instant are kept one by one; of others it is a sample.
	Whole(at time.Duration) bool
}

// Run is one run of one arm on a cluster of its own, as all kinds have it. What belongs to which phase is decided
// afterwards, by intended time.
type Run struct {
	Scenario scenario.Scenario
	Number   int
	Seed     uint64
	Clock    clock.Clock
	Progress *experiment.Progress
	Random   *rand.Rand
	live     *live.Board // nil without a live page

	Sys       System
	service   system.Service   // that is measured; nil: nodes of the bench's own
	product   *product.Product // of the system file, or nil
	keys      string           // begins all keys; "" is by the seed
	Target    system.Client
	generator *loadgen.Generator
	trace     *loadgen.Trace
	Recent    *observe.Recent
	window    observe.WindowNote // of the generator

	from, To             time.Duration // on the machine's clock
	SteadyFrom, SteadyTo time.Duration
	wire                 wireCost // of the steady phase
	network              *result.Network
	calmWire             wire.Report // of a lab, in the steady phase
	earlierWire          wire.Report // of a lab that is older than the run
	Phases               observe.PhaseLog
	Baseline             observe.Baseline
	Actions              []Action
	dropped              map[uint64]uint64 // events, by node
	Findings             []result.Finding

	Host       *hostwatch.Meter
	Repeatable bool             // a disturbed measurement may be replaced
	abandoned  []result.Finding // the disturbances for which the run ended after its steady phase

	Entries []loadgen.Entry
	Events  []observe.Event
	Stages  observe.StageRecord
	safety  result.Safety

	profile   bool       // take CPU profiles of the nodes
	telemetry *Telemetry // of the steady phase
	Recorded  []Recorded // for the diagnosis, other than that of the steady phase

	// renew starts a new cluster. It is nil unless the nodes are local processes.
	renew   func(context.Context) (System, error)
	unwatch func() // see endWithNodes
	cancel  context.CancelCauseFunc

	loads     []*load
	chainRows []result.LogChain // Arm is empty
}

// Action is something that the bench did to the cluster.
type Action struct {
	At   time.Duration
	Node uint64
	Kind string
	Note string
}

// New returns a run that has not begun.
func New(s scenario.Scenario, number int, clk clock.Clock, p *experiment.Progress) *Run {
	// Runs of the same number have the same seed in all arms: the same arrivals, keys, order and instants of faults.
	seed := s.Seed + uint64(number)*0x9e3779b97f4a7c15
	return &Run{
		Scenario: s, Number: number, Seed: seed, Clock: clk, Progress: p,
		Random: rand.New(rand.NewPCG(seed, 0x7472696c)), Recent: &observe.Recent{}, dropped: map[uint64]uint64{},
	}
}

// Report adds a finding about this run, with the usual severity of its code.
func (r *Run) Report(code result.FindingCode, values finding.Values) {
	r.Findings = append(r.Findings, result.NewFinding(code, r.Number, values))
}

// Act notes something that is done to the cluster now; its kind is one of package result.
func (r *Run) Act(kind string, node uint64, note string) {
	r.Actions = append(r.Actions, Action{At: r.Clock.Now(), Node: node, Kind: kind, Note: note})
	r.markLive(kind, note)
}

// Begin begins a phase, which ends the one before.
func (r *Run) Begin(phase string) {
	now := r.Clock.Now()
	r.Phases.Begin(phase, now)
	r.Act(result.EventPhase, 0, phase)
	r.Progress.Phase(phase, 0, 0)
}

// execute measures. What was seen until an error is kept, and is the caller's to record. The cluster is closed at the
// end in any case.
func (r *Run) execute(
	ctx context.Context, start func(context.Context) (System, error), p Procedure,
) (err error) {
	r.from = r.Clock.Now()
	r.To = r.from
	r.Begin(observe.PhaseStart)
	if r.Sys, err = start(ctx); err != nil {
		return fmt.Errorf("start the cluster: %w", err)
	}
	defer func() {
		if closeErr := r.Sys.Release(); closeErr != nil {
			err = errors.Join(err, fmt.Errorf("stop the cluster: %w", closeErr))
		}
	}()
	ctx, r.cancel = context.WithCancelCause(ctx)
	defer r.cancel(nil)
	r.unwatch = r.endWithNodes(r.cancel)
	defer func() { r.unwatch() }()
	defer r.showLive(ctx)()
	if err := r.connect(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Target.Close()) }()
	clientFailure := r.endWithClient(ctx, r.cancel)
	defer func() { err = including(err, clientFailure()) }()
	return r.conclude(ctx, p.Do(ctx))
}

// conclude collects the cluster's events and, unless the measurement failed with err, checks its safety.
func (r *Run) conclude(ctx context.Context, err error) error {
	r.Look(ctx)
	r.judgeEvents()
	events, eventsErr := r.nodeEvents()
	r.Events = append(r.Events, events...)
	if err = errors.Join(err, r.noteNetwork(), eventsErr); err != nil {
		return err
	}
	return r.checkSafety(ctx)
}

// Renew checks the cluster and replaces it with an empty one, if the nodes are local processes. It keeps a cluster
// that failed a safety check.
func (r *Run) Renew(ctx context.Context) error {
	if r.renew == nil || r.live != nil {
		return nil
	}
	if err := r.conclude(ctx, nil); err != nil || slices.ContainsFunc(r.Findings, experiment.Unsafe) {
		return err
	}
	r.Begin(observe.PhaseStart)
	sys, err := r.renew(ctx)
	if err != nil {
		return fmt.Errorf("start a new cluster: %w", err)
	}
	r.unwatch()
	old, client := r.Sys, r.Target
	r.Sys, r.dropped = sys, map[uint64]uint64{}
	r.unwatch = r.endWithNodes(r.cancel)
	if err := errors.Join(client.Close(), old.Release()); err != nil {
		return fmt.Errorf("stop the cluster: %w", err)
	}
	return r.connect(ctx)
}

// endWithNodes breaks the run off when a node ends by itself: the rest would measure another cluster.
func (r *Run) endWithNodes(cancel context.CancelCauseFunc) (stop func()) {
	s, ok := r.Sys.(supervisor)
	if !ok {
		return func() {}
	}
	stopped, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-s.Failed():
			cancel(s.Failure())
		case <-stopped:
		}
	}()
	return func() { close(stopped); <-done }
}

// connect waits until the cluster serves.
func (r *Run) connect(ctx context.Context) error {
	target, err := r.Sys.Client(r.Clock)
	if err != nil {
		return fmt.Errorf("client: %w", err)
	}
	r.Target = target
	within := experiment.BootMax
	if r.Scenario.Placement == scenario.PlacementTestbed {
		within = time.Duration(r.Scenario.Trial.Recover)
	}
	boot, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	if err := r.Target.WaitReady(boot); err != nil {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
		return errors.Join(fmt.Errorf("wait for the cluster to become ready: %w", err), r.Target.Close())
	}
	r.Look(ctx)
	return nil
}

// Know tells the clients of nodes that were added: those that knew only nodes that are removed would find nobody.
func (r *Run) Know() {
	if target, ok := r.Target.(*resp.Target); ok {
		target.Know(r.Nodes().ClientAddrs()...)
	}
}

// Look asks the nodes, and shows the leader.
func (r *Run) Look(ctx context.Context) []NodeStatus {
	statuses := r.status(ctx, false)
	r.noteDropped(statuses)
	if !r.LeaderUnknown() {
		leader, _ := LeaderOf(statuses)
		r.Progress.Leader(leader.Node, leader.Term)
	}
	return statuses
}

// followerMax is how long it may take until a follower is found.
const followerMax = 30 * time.Second

// Follower returns a node that follows whoever leads. On a busy machine the leader may not answer at the first look, or
// another one may be elected just then.
func (r *Run) Follower(ctx context.Context) (node uint64, err error) {
	_, ended := await.Until(ctx, followerMax, func() bool {
		node, err = FollowerOf(r.Look(ctx))
		return err == nil
	})
	return node, cmp.Or(ended, err)
}

// noteDropped remembers the most events that a node said it had dropped; a restart begins its count anew.
func (r *Run) noteDropped(statuses []NodeStatus) {
	for _, s := range statuses {
		if s.dropped > r.dropped[s.Node] {
			r.dropped[s.Node] = s.dropped
		}
	}
}

// judgeEvents makes the run invalid when events are missing: instants of a failover may be among them (rule R12).
func (r *Run) judgeEvents() {
	for _, node := range slices.Sorted(maps.Keys(r.dropped)) {
		r.Report(finding.EventsDropped, finding.Values{"node": node, "events": r.dropped[node]})
	}
}

// LoadOptions returns the scenario's load for this run.
func (r *Run) LoadOptions() loadgen.Options {
	o := scenario.LoadOptions(r.Scenario)
	o.Seed, o.Clock, o.Workload.KeyPrefix = r.Seed, r.Clock, r.keys
	return o
}

// UnderLoad has one schedule of load go through warm-up, steady phase and what then does, and returns when every
// operation has ended.
func (r *Run) UnderLoad(ctx context.Context, then func(context.Context) error) (err error) {
	r.trace = loadgen.NewTrace(r.Seed, scenario.OperationsKeptMax)
	r.generator, err = loadgen.New(r.LoadOptions(), r.Target, loadgen.Tee(r.trace, r.Recent, &r.window, r.live))
	if err != nil {
		return err
	}
	r.AddLoad("", "", r.trace, r.generator.Options())
	load, stopLoad := context.WithCancel(context.Background())
	defer stopLoad()
	ended := make(chan error, 1)
	go func() { ended <- r.generator.Run(load) }()
	r.Progress.Load(r.generator.Counters)
	stopLive := r.live.Measure()

	fast, err := r.slowFollower(ctx)
	if err == nil {
		err = errors.Join(r.measure(ctx, then), fast())
	}
	r.Begin(observe.PhaseDrain)
	stopLive()
	stopLoad()
	err = errors.Join(err, <-ended)
	if r.telemetry != nil {
		r.telemetry.Stop()
	}
	r.Progress.Load(nil)
	r.To = r.Clock.Now()
	r.Phases.End(r.To)
	r.Entries = r.trace.Entries()
	if dropped := r.trace.Dropped(); dropped > 0 {
		r.Report(finding.TraceFull, finding.Values{"dropped": dropped, "limit": r.trace.Len()})
	}
	return err
}

// self returns what happened to the generator's process from the end of the warm-up on; nil before the load has ended.
func (r *Run) self() *loadgen.Self {
	if r.generator == nil {
		return nil
	}
	return r.generator.Self()
}

// measure goes through the phases under load.
func (r *Run) measure(ctx context.Context, then func(context.Context) error) (err error) {
	if r.service != nil {
		if r.earlierWire, err = r.readLab(); err != nil {
			return err
		}
	}
	r.telemetry = r.StartTelemetry(ctx, time.Duration(r.Scenario.Warmup), time.Duration(r.Scenario.Steady))
	r.Begin(observe.PhaseWarmup)
	if err := await.Pause(ctx, time.Duration(r.Scenario.Warmup)); err != nil {
		return err
	}
	// The generator anchors its schedule anew after the warm-up; it says where.
	anchored, err := await.Until(ctx, time.Second, func() bool { return !r.generator.Counters().Warmup })
	if err != nil || !anchored {
		return errors.Join(err, errors.New("the generator did not finish its warm-up"))
	}
	r.Begin(observe.PhaseSteady)
	r.SteadyFrom = r.Clock.Now()
	before, limits := r.readWire(ctx), machine.ReadLimits("/")
	lab, err := r.readLab()
	if err != nil {
		return err
	}
	err = await.Pause(ctx, time.Duration(r.Scenario.Steady)-(r.Clock.Now()-r.SteadyFrom))
	r.SteadyTo = r.Clock.Now()
	if err != nil {
		return err
	}
	now, err := r.readLab()
	if err != nil {
		return err
	}
	r.calmWire = now.Sub(lab)
	r.judgeLimits(limits, machine.ReadLimits("/"))
	after := r.readWire(ctx)
	r.noteWire(before, after)
	r.Begin(observe.PhaseSettle)
	// What is still under way was intended in the steady phase, too: its latency counts.
	if err := await.Pause(ctx, settleLeast); err != nil {
		return err
	}
	// Of the calm leader: the next one has been through an election.
	r.Stages.TakeSteady(r.SampleStages(ctx), r.Number, before.commit, after.commit)
	if len(r.Scenario.Faults) > 0 || r.Scenario.Course != nil { // otherwise it continues while a backlog drains
		r.telemetry.Stop()
	}
	r.Baseline = observe.BaselineOf(r.trace.Entries(), r.SteadyFrom, r.SteadyTo)
	if why := r.disturbances(); r.Repeatable && len(why) > 0 {
		r.abandoned = why
		return nil // the run will be replaced, so its trials would only take time
	}
	return then(ctx)
}

// judgeLimits makes the run invalid when the quota of processor time decided its steady phase.
func (r *Run) judgeLimits(before, after machine.Limits) {
	r.Findings = append(r.Findings, after.Exhausted(before, r.Number)...)
}

// settleLeast lets the last operations of the steady phase end before the baseline is taken.
const settleLeast = 200 * time.Millisecond

// slowTurn is how long a slow follower is stopped and goes on once.
const slowTurn = 100 * time.Millisecond

// slowFollower stops one follower for its share of each turn until the function it returns is called, which lets it go
// on and says what failed. It does nothing when the scenario wants none.
func (r *Run) slowFollower(ctx context.Context) (end func() error, err error) {
	share := r.Scenario.SlowFollower
	if share == 0 {
		return func() error { return nil }, nil
	}
	victim, err := r.Follower(ctx)
	if err != nil {
		return nil, fmt.Errorf("choose a follower to slow down: %w", err)
	}
	r.Act(result.EventSlow, victim, fmt.Sprintf("stopped for %.0f %% of each %v", share*100, slowTurn))
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- r.slowDown(ctx, victim, time.Duration(share*float64(slowTurn))) }()
	return func() error { cancel(); return <-ended }, nil
}

// slowDown takes turns until ctx ends; the node goes on afterwards.
func (r *Run) slowDown(ctx context.Context, node uint64, stopped time.Duration) error {
	for ctx.Err() == nil {
		if s, err := r.Nodes().NodeStatus(ctx, node); err == nil && s.Leads {
			_ = await.Pause(ctx, slowTurn)
			continue
		}
		_, _, err := r.Faults().Pause(ctx, node)
		_ = await.Pause(ctx, stopped) // it ends early with ctx
		if err = errors.Join(err, r.Faults().Resume(ctx, node)); err != nil {
			return fmt.Errorf("slow node %d down: %w", node, err)
		}
		_ = await.Pause(ctx, slowTurn-stopped)
	}
	return nil
}
