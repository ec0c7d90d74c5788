package safety

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
)

const (
	releaseLimit = 2 * time.Second // timeout for healing the fault of an aborted run
	answerMax    = 5 * time.Second // maximum wait for a resumed node to answer a read
)

// step is a set of faults that overlap on one node. They are injected in order, and healed in reverse order.
type step []string

func (s step) String() string { return strings.Join(s, "+") }

// round returns the steps of one round: each fault as often as it has trials, shuffled unless random is nil. If the
// faults allow it, the round starts by resuming a paused leader behind a partition, where it cannot learn of its
// successor. That step is the most likely to expose a stale read, so even the shortest search includes it.
func round(plans []scenario.FaultPlan, random *rand.Rand) (steps []step) {
	has := map[string]bool{}
	for _, plan := range plans {
		steps = append(steps, slices.Repeat([]step{{plan.Kind}}, plan.Trials)...)
		has[plan.Kind] = true
	}
	if random != nil {
		random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	}
	if has[faultkind.LeaderIsolate] && has[faultkind.LeaderPause] {
		steps = slices.Insert(steps, 0, step{faultkind.LeaderIsolate, faultkind.LeaderPause})
	}
	return steps
}

// episode records one step that took effect. Timestamps use the host's clock.
type episode struct {
	name     string
	node     uint64
	from, to time.Duration
	failover time.Duration // when another node had acknowledged a write; 0 if that was not awaited or did not happen
}

// search is one run.
type search struct {
	*run.Run
	kind     *Kind
	clients  *failover.Pinned
	episodes []episode
	order    pipelines
	// targets is the number of nodes that must be partitioned so that one of them is the leader: all, if it is unknown.
	targets int
	// failoverMax limits the wait for a new leader in the current step.
	failoverMax time.Duration
}

// Do injects the faults after the steady phase, under the same load.
func (r *search) Do(ctx context.Context) error {
	return r.Pinned(ctx, func(clients *failover.Pinned, system *product.Product) error {
		r.clients = clients
		r.targets = 1
		if system.LeaderUnknown {
			r.targets = r.Scenario.Nodes
		}

		if !system.Ordered {
			return r.UnderLoad(ctx, r.rounds)
		}

		nodes, err := clients.Pipeliners(ctx)
		if err != nil {
			return err
		}

		r.order.seed = r.Seed
		r.order.clock = r.Clock
		r.order.timeout = time.Duration(r.Scenario.Load.Timeout)
		err = r.order.during(ctx, nodes, func() error { return r.UnderLoad(ctx, r.rounds) })
		r.AddPipelines(&r.order.history, r.order.result)

		if len(r.order.checked) == 0 {
			r.Report(finding.PipelineUntested, nil)
		} else if r.order.wrong > 0 {
			r.Report(finding.PipelineReordered, finding.Values{"wrong": r.order.wrong, "rounds": len(r.order.checked)})
		}
		return err
	})
}

// rounds runs shuffled rounds until safety.duration has passed. The cluster recovers after each step.
func (r *search) rounds(ctx context.Context) error {
	end := r.Clock.Now() + time.Duration(r.Scenario.Safety.Duration)
	var steps []step
	for n := 0; ; n++ {
		if recovered, err := r.recovered(ctx); err != nil || !recovered {
			if err == nil {
				r.Report(finding.SafetyStopped, finding.Values{"faults": n})
			}
			return err
		}
		opening := r.opening(n)
		if n > 0 && opening == nil && r.Clock.Now() >= end {
			return nil
		}
		if len(steps) == 0 {
			steps = round(r.Scenario.Faults, r.Random)
		}

		r.failoverMax = time.Duration(r.Scenario.Safety.FailoverMax)
		if opening != nil {
			r.failoverMax = max(r.failoverMax, time.Duration(r.Scenario.Trial.Recover)) // Redis Sentinel waits for 30 s
			if !slices.Equal(steps[0], opening) {
				steps = slices.Insert(steps, 0, opening)
			}
		}

		// Each step has its own generator, so that its outcome cannot change the choices of later steps.
		if err := r.run(ctx, steps[0], rand.New(rand.NewPCG(r.Random.Uint64(), 0))); err != nil {
			return err
		}
		steps = steps[1:]
	}
}

// recovered waits until all nodes have caught up and a write is acknowledged, and then for trial.settle. It returns
// false if trial.recover expires.
func (r *search) recovered(ctx context.Context) (bool, error) {
	r.Begin("recover")
	since := r.Clock.Now()
	limit := time.Duration(r.Scenario.Trial.Recover)
	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	if err := r.Cluster.Faults().AwaitCaughtUp(within); within.Err() != nil {
		return false, context.Cause(ctx)
	} else if err != nil {
		return false, err
	}
	if wrote, err := await.Until(ctx, limit, func() bool { return r.clients.WroteSince(since, 0) }); !wrote {
		return false, err
	}

	r.Look(ctx)
	return true, await.Pause(ctx, time.Duration(r.Scenario.Trial.Settle))
}

// sameLeader is a cluster whose leader was looked up once, so that overlapping faults have the same target.
type sameLeader struct {
	fault.Cluster
	leader uint64
}

func (c sameLeader) Leader(context.Context) (uint64, error) { return c.leader, nil }

// run executes a step. It skips the step if the cluster has no leader to aim at.
func (r *search) run(ctx context.Context, s step, random *rand.Rand) error {
	c := sameLeader{Cluster: r.Cluster.Faults()}
	if led, err := await.Until(ctx, time.Duration(r.Scenario.Trial.Recover), func() bool {
		var err error
		c.leader, err = c.Cluster.Leader(ctx)
		return err == nil
	}); !led {
		return err
	}

	r.Begin(s.String())
	e := episode{name: s.String()}
	effective, err := r.overlap(ctx, c, s, &e, random)
	e.to = r.Clock.Now()
	if effective {
		r.episodes = append(r.episodes, e)
		r.Progress.Note("%s of node %d for %v", e.name, e.node, (e.to - e.from).Round(time.Millisecond))
	}
	return err
}

// overlap injects the first fault of s, runs the others inside it, holds it, and heals it. It
// reports whether all faults took effect.
func (r *search) overlap(
	ctx context.Context, c sameLeader, s step, e *episode, random *rand.Rand,
) (effective bool, err error) {
	if len(s) == 0 {
		return true, nil
	}

	kind := s[0]
	watch := time.Duration(r.Scenario.Trial.Watch)
	hold := watch/2 + time.Duration(random.Int64N(int64(watch)+1))
	f, err := fault.New(kind, fault.Options{Delay: time.Duration(r.Scenario.DiskDelay), Seed: random.Uint64()})
	if err == nil {
		err = f.Prepare(ctx, c)
	}
	if err != nil {
		return false, err
	}

	injection, err := f.Inject(ctx, c.Cluster)
	if err != nil {
		return false, err
	}
	e.node = injection.Node
	e.from = injection.Effective
	r.Note(append(injection.Steps, fault.Hits(kind, e.node, c.Members(), e.from)...))
	effective, err = r.overlap(ctx, c, s[1:], e, random)
	if err == nil && len(s) == 1 && faultkind.TraitsOf(kind).WatchLeader {
		err = r.awaitFailover(ctx, e)
	} else if err == nil && len(s) > 1 { // on a busy host, a resumed node is slow to answer; a correct one may never
		resumed := r.Clock.Now()
		_, err = await.Until(ctx, answerMax, func() bool { return r.clients.AnsweredSince(resumed, e.node) })
	}
	if err == nil {
		err = await.Pause(ctx, hold)
	}

	effective = effective && err == nil && f.Check(ctx, c.Cluster) == nil
	if err != nil {
		if faultkind.TraitsOf(kind).Kills {
			return false, err
		}
		var cancel context.CancelFunc // a paused or stalled node could not exit
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), releaseLimit)
		defer cancel()
	}

	r.Note(fault.Heals(kind, e.node, c.Members(), r.Clock.Now()))
	return effective, errors.Join(err, f.Heal(ctx, c.Cluster))
}

// awaitFailover waits until another node acknowledges a write. From then on, the state of the old leader is stale.
func (r *search) awaitFailover(ctx context.Context, e *episode) error {
	wrote, err := await.Until(ctx, r.failoverMax, func() bool {
		return r.clients.WroteSince(e.from, e.node)
	})
	if wrote {
		e.failover = r.Clock.Now()
	}
	return err
}
