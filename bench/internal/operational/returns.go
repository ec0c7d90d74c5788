package operational

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// restartRecord is one restart of a follower. Instants are on the host's clock.
type restartRecord struct {
	node     uint64
	entries  uint64        // log length when the follower was killed
	start    time.Duration // when the restart was requested
	answers  time.Duration // when its ports responded
	caughtUp time.Duration // when it had applied the entries committed before the restart
}

// runRestart repeatedly kills and immediately restarts one follower, to measure the startup time at a given log length.
func (r *courseRun) runRestart(ctx context.Context) error {
	node, err := r.Follower(ctx)
	if err != nil {
		return fmt.Errorf("choose a follower to restart: %w", err)
	}
	for i := range r.Scenario.Course.Restarts {
		if err := r.restartOnce(ctx, node, i+1); err != nil {
			return err
		}
		if err := r.coursePause(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *courseRun) restartOnce(ctx context.Context, node uint64, number int) error {
	name := fmt.Sprintf("restart follower %d, %d of %d", node, number, r.Scenario.Course.Restarts)
	return r.step(ctx, stepRestart, name, []uint64{node}, func(ctx context.Context) error {
		leader, follower, err := r.leaderAnd(ctx, node)
		if err != nil {
			return err
		}

		record := restartRecord{node: node, entries: follower.Last - follower.First}
		_, gone, err := r.Cluster.Faults().Kill(ctx, node)
		if err != nil {
			return err
		}
		r.AddAction(observe.Action{At: gone, Node: node, Kind: result.EventKill, Note: "started again at once"})
		record.start = r.Clock.Now()
		r.RecordAction(result.EventRestart, node, "")

		if err := r.Cluster.Faults().Restart(ctx, node); err != nil {
			return err
		}

		record.answers = r.Clock.Now()
		if _, err := r.awaitApplied(ctx, node, leader.Commit); err != nil {
			return err
		}

		record.caughtUp = r.Clock.Now()
		r.course.restarts = append(r.course.restarts, record)
		return nil
	})
}

// leaderAnd waits until the leader and the given follower respond, and returns their statuses.
func (r *courseRun) leaderAnd(ctx context.Context, node uint64) (leader, follower sut.NodeStatus, err error) {
	answered, err := await.Until(ctx, time.Duration(r.Scenario.Course.StepMax), func() bool {
		statuses := r.Look(ctx)
		var leads bool
		leader, leads = sut.LeaderOf(statuses)
		at := slices.IndexFunc(statuses, func(s sut.NodeStatus) bool { return s.Node == node })
		if at >= 0 {
			follower = statuses[at]
		}
		return leads && at >= 0
	})

	switch {
	case err != nil:
		return leader, follower, err
	case !answered:
		return leader, follower, fmt.Errorf("the leader or node %d does not answer", node)
	case leader.Node == node:
		return leader, follower, fmt.Errorf("node %d became leader, but this scenario restarts a follower", node)
	}
	return leader, follower, nil
}

// awaitApplied waits until a node's applied index reaches commit, and returns its status.
func (r *courseRun) awaitApplied(ctx context.Context, node, commit uint64) (sut.NodeStatus, error) {
	for {
		if s, err := r.Cluster.Nodes().NodeStatus(ctx, node); err == nil && s.Applied >= commit {
			return s, nil
		}
		if err := await.Pause(ctx, returnPoll); err != nil {
			return sut.NodeStatus{}, err
		}
	}
}

// restartResults converts the restart records to result rows.
func (c *record) restartResults(arm observe.Clock) []result.Restart {
	var all []result.Restart
	for _, x := range c.restarts {
		all = append(all, result.Restart{
			Node:       x.node,
			Entries:    int64(x.entries),
			StartUs:    arm.Us(x.start),
			AnswersUs:  arm.Us(x.answers),
			CaughtUpUs: arm.Us(x.caughtUp),
		})
	}
	return all
}

// judgeRestarts checks that all restarts were done, with logs of the planned length.
func (r *courseRun) judgeRestarts(notes *run.Notes, restarts []result.Restart) {
	if want := r.Scenario.Course.Restarts; len(restarts) < want {
		notes.Report(finding.RestartsIncomplete, r.Number, finding.Values{"done": len(restarts), "restarts": want})
	}
	for i, x := range restarts {
		if want := int64(r.Scenario.Course.Backlog.Entries); x.Entries < want && r.Scenario.Raft.SnapshotLogBytes == -1 {
			notes.Report(finding.BacklogShort, r.Number,
				finding.Values{finding.At: fmt.Sprintf("restart %d", i+1), "entries": x.Entries, "expected": want})
		}
	}
}

// returnPoll is the interval for polling a restarted follower.
const returnPoll = 10 * time.Millisecond

// runSnapshot stops a follower, commits a backlog of writes, and starts the follower again.
func (r *courseRun) runSnapshot(ctx context.Context) error {
	c := &catchUpRecord{start: observe.Never, answers: observe.Never, caughtUp: observe.Never}
	r.course.catchUp = c
	var err error
	if c.node, err = r.Follower(ctx); err != nil {
		return fmt.Errorf("choose a follower to stop: %w", err)
	}

	nodes := []uint64{c.node}
	err = r.step(ctx, stepStop, fmt.Sprintf("kill follower %d", c.node), nodes, func(ctx context.Context) error {
		c.appliedAtStop = appliedBy(r.Look(ctx), c.node)
		_, gone, err := r.Cluster.Faults().Kill(ctx, c.node)
		r.AddAction(observe.Action{
			At:   gone,
			Node: c.node,
			Kind: result.EventKill,
			Note: "until the backlog is committed",
		})
		return err
	})
	if err != nil {
		return err
	}

	plan := r.Scenario.Course.Backlog
	name := fmt.Sprintf("commit %d entries", plan.Entries)
	if err := r.step(ctx, stepBacklog, name, nil, func(ctx context.Context) (err error) {
		c.backlog, err = r.commitBacklog(ctx)
		return err
	}); err != nil {
		return err
	}

	r.endStep(r.Clock.Now())
	// Let the state machines flush and compact the backlog, which would otherwise distort the control measurement that
	// follows.
	r.Begin(observe.PhaseSettle)
	if err := r.coursePause(ctx); err != nil {
		return err
	}
	if err := r.segment(ctx, segmentDown, time.Duration(r.Scenario.Steady)); err != nil {
		return err
	}

	return r.bringBack(ctx, c)
}

func appliedBy(statuses []sut.NodeStatus, node uint64) uint64 {
	for _, s := range statuses {
		if s.Node == node {
			return s.Applied
		}
	}
	return 0
}

// commitBacklog writes in a closed loop until the planned number of writes is acknowledged.
func (r *courseRun) commitBacklog(ctx context.Context) (b backlogRecord, err error) {
	plan := r.Scenario.Course.Backlog
	target, err := resp.New(r.Cluster.Nodes().ClientOptions(r.Clock))
	if err != nil {
		return b, fmt.Errorf("client of the backlog: %w", err)
	}
	defer func() { err = errors.Join(err, target.Close()) }()

	seed := r.Seed ^ 0x6261636b6c6f67
	o := loadgen.Options{
		Closed:   true,
		Clients:  plan.Clients,
		Timeout:  time.Duration(r.Scenario.Load.Timeout),
		Seed:     seed,
		Clock:    r.Clock,
		Workload: loadgen.Workload{Keys: plan.Keys, PayloadBytes: int(plan.Payload)},
	}
	generator, err := loadgen.New(o, target, r.AddLoad("backlog", "backlog", o))
	if err != nil {
		return b, err
	}

	load, stop := context.WithCancel(context.Background())
	defer stop()

	ended := make(chan error, 1)
	b.from = r.Clock.Now()
	go func() { ended <- generator.Run(load) }()
	_, err = await.Until(ctx, time.Duration(r.Scenario.Course.StepMax), func() bool {
		return generator.Counters().OK >= int64(plan.Entries)
	})
	stop()
	err = errors.Join(err, <-ended)
	b.to, b.acked = r.Clock.Now(), int(generator.Counters().OK)
	if err == nil && b.acked < plan.Entries {
		err = fmt.Errorf("%d of %d writes were acknowledged within course.step_max", b.acked, plan.Entries)
	}

	return b, err
}

// bringBack restarts the follower and waits until it has applied the entries that were committed at the restart.
func (r *courseRun) bringBack(ctx context.Context, c *catchUpRecord) error {
	leader, ok := sut.LeaderOf(r.Look(ctx))
	if !ok {
		return errors.New("there is no leader at the time of the follower's restart")
	}
	c.commitAtReturn = leader.Commit
	c.logFirst = leader.First

	segment := segmentRecord{name: segmentReturn, from: r.Clock.Now()}
	name := fmt.Sprintf("start follower %d", c.node)
	err := r.step(ctx, stepReturn, name, []uint64{c.node}, func(ctx context.Context) error {
		c.start = r.Clock.Now()
		r.RecordAction(result.EventRestart, c.node, "")
		if err := r.Cluster.Faults().Restart(ctx, c.node); err != nil {
			return err
		}
		c.answers = r.Clock.Now()
		s, err := r.awaitApplied(ctx, c.node, c.commitAtReturn)
		if err == nil {
			c.caughtUp = r.Clock.Now()
			c.snapshotBytes = s.SnapshotBytes
		}
		return err
	})

	segment.to = r.Clock.Now()
	r.course.segments = append(r.course.segments, segment)
	r.endStep(segment.to)
	return err
}
