package operational

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// Segments of an operational scenario. The load is summarized separately for each.
const (
	segmentBefore = "before" // the steady phase
	segmentDuring = "during" // members, restart-time: from the first step to the last
	segmentDown   = "down"   // snapshot-catch-up: after the backlog, while the follower is down
	segmentReturn = "return" // snapshot-catch-up: from the follower's start until it has caught up
	segmentAfter  = "after"
)

// Kinds of steps.
const (
	stepAdd     = "add"
	stepCatchUp = "catch-up"
	stepPromote = "promote"
	stepReplace = "replace"
	stepStop    = "stop"
	stepBacklog = "backlog"
	stepReturn  = "return"
	stepRestart = "restart"
)

// record is the raw record of an operational scenario. Instants are on the host's clock.
type record struct {
	kind     string
	steps    []stepRecord
	segments []segmentRecord
	end      time.Duration
	catchUp  *catchUpRecord
	restarts []restartRecord
}

// stepRecord holds the timing of one step.
type stepRecord struct {
	kind, name string
	nodes      []uint64
	from, to   time.Duration // when it was requested, and when the benchmark saw it complete
	end        time.Duration // end of its observation window: the start of the next step
}

// segmentRecord is a period that is summarized separately.
type segmentRecord struct {
	name     string
	from, to time.Duration
	control  bool // no step ran, so the segment serves as a control
}

// catchUpRecord describes the restart and catch-up of a follower.
type catchUpRecord struct {
	node           uint64
	appliedAtStop  uint64
	commitAtReturn uint64
	start          time.Duration // when the restart was requested
	answers        time.Duration // when its ports responded
	caughtUp       time.Duration // when it had applied commitAtReturn
	snapshotBytes  uint64        // snapshot bytes that the follower received
	backlog        backlogRecord
	logFirst       uint64 // at the restart, the leader's log began after this index
}

// backlogRecord describes the bulk writes that were committed at maximum speed.
type backlogRecord struct {
	from, to time.Duration
	acked    int
}

// runCourse executes the steps. After an error, the partial record is kept.
func (r *courseRun) runCourse(ctx context.Context) error {
	r.course = &record{kind: r.Scenario.Course.Kind}
	r.course.segments = append(r.course.segments,
		segmentRecord{name: segmentBefore, from: r.Steady().From, to: r.Steady().To, control: true})
	var err error
	switch r.course.kind {
	case scenario.CourseMembers, scenario.CourseRestart:
		from := r.Clock.Now()
		if r.course.kind == scenario.CourseMembers {
			err = r.runMembers(ctx)
		} else {
			err = r.runRestart(ctx)
		}
		r.course.segments = append(r.course.segments, segmentRecord{name: segmentDuring, from: from, to: r.Clock.Now()})
	case scenario.CourseSnapshot:
		err = r.runSnapshot(ctx)
	}

	now := r.Clock.Now()
	r.endStep(now)
	if err == nil {
		err = r.segment(ctx, segmentAfter, time.Duration(r.Scenario.Course.After))
	}

	r.course.end = r.Clock.Now()
	return err
}

// preload commits the initial writes of an operational scenario that starts with data.
func (r *courseRun) preload(ctx context.Context) error {
	c := r.Scenario.Course
	if c.Kind == scenario.CourseSnapshot || c.Backlog.Entries == 0 {
		return nil
	}
	r.Begin(stepBacklog)
	ctx, cancel := context.WithTimeout(ctx, time.Duration(c.StepMax))
	defer cancel()
	if _, err := r.commitBacklog(ctx); err != nil {
		return fmt.Errorf("commit the initial data: %w", err)
	}
	return nil
}

// segment waits for d, and records that period as a control segment.
func (r *courseRun) segment(ctx context.Context, name string, d time.Duration) error {
	s := segmentRecord{name: name, from: r.Clock.Now(), control: true}
	r.Begin(name)
	err := await.Pause(ctx, d)
	s.to = r.Clock.Now()
	r.course.segments = append(r.course.segments, s)
	return err
}

// step runs do with the timeout course.step_max, and records its start and completion.
func (r *courseRun) step(ctx context.Context, kind, name string, nodes []uint64, do func(context.Context) error) error {
	limit := time.Duration(r.Scenario.Course.StepMax)
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("it took longer than course.step_max (%v)", limit))
	defer cancel()

	r.Begin(kind)
	now := r.Clock.Now()
	r.endStep(now)
	r.course.steps = append(r.course.steps, stepRecord{
		kind:  kind,
		name:  name,
		nodes: nodes,
		from:  now,
		to:    observe.Never,
		end:   observe.Never,
	})

	r.RecordAction(result.EventStep, 0, name)
	if err := do(ctx); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	s := &r.course.steps[len(r.course.steps)-1]
	s.to = r.Clock.Now()
	r.RecordAction(result.EventStepDone, 0, name)
	r.Progress.Note("%s: done in %v", name, (s.to - s.from).Round(time.Millisecond))
	return nil
}

// endStep closes the observation window of the last step, if it is still open.
func (r *courseRun) endStep(at time.Duration) {
	if n := len(r.course.steps); n > 0 && r.course.steps[n-1].end == observe.Never {
		r.course.steps[n-1].end = at
	}
}

func (r *courseRun) coursePause(ctx context.Context) error {
	return await.Pause(ctx, time.Duration(r.Scenario.Course.Pause))
}

// runMembers adds two learners and promotes them in one joint consensus change. It then adds a third learner. A second
// joint change promotes that learner and removes all original nodes, which forces the leader to transfer leadership.
func (r *courseRun) runMembers(ctx context.Context) error {
	var original []uint64
	for _, s := range r.Look(ctx) {
		original = append(original, s.Node)
	}

	if len(original) != r.Scenario.Nodes {
		return fmt.Errorf("%d of %d nodes answered before the first step", len(original), r.Scenario.Nodes)
	}

	slices.Sort(original)
	first, err := r.join(ctx, 2)
	if err != nil {
		return err
	}

	err = r.step(ctx, stepPromote, "promote "+nodeList(first), first, func(ctx context.Context) error {
		return r.Cluster.Nodes().Change(ctx, memberChanges("promote", first)...)
	})
	if err = errors.Join(err, r.coursePause(ctx)); err != nil {
		return err
	}

	last, err := r.join(ctx, 1)
	if err != nil {
		return err
	}

	name := fmt.Sprintf("promote %s, remove %s", nodeList(last), nodeList(original))
	err = r.step(ctx, stepReplace, name, original, func(ctx context.Context) error {
		return r.Cluster.Nodes().Change(ctx, append(memberChanges("promote", last), memberChanges("remove", original)...)...)
	})
	if err = errors.Join(err, r.coursePause(ctx)); err != nil {
		return err
	}

	err = r.step(ctx, stepStop, "stop "+nodeList(original), original, func(ctx context.Context) error {
		for _, node := range original {
			if _, _, err := r.Cluster.Faults().Stop(ctx, node); err != nil {
				return err
			}
			r.RecordAction(result.EventStop, node, "removed")
		}
		return nil
	})
	return errors.Join(err, r.coursePause(ctx))
}

// join starts n nodes, adds them as learners in one change, and waits until they have caught up.
func (r *courseRun) join(ctx context.Context, n int) (nodes []uint64, err error) {
	// Start the processes first: the step's name needs their IDs, and the step covers only the membership change.
	for range n {
		node, err := r.Cluster.Nodes().AddNode(ctx)
		if err != nil {
			return nil, fmt.Errorf("start a joining node: %w", err)
		}
		r.RecordAction(result.EventStart, node, "joins")
		nodes = append(nodes, node)
	}

	name := "add learner "
	if n > 1 {
		name = "add learners "
	}

	err = r.step(ctx, stepAdd, name+nodeList(nodes), nodes, func(ctx context.Context) error {
		return r.Cluster.Nodes().Change(ctx, memberChanges("add", nodes)...)
	})
	r.UpdateClientAddrs()
	if err != nil {
		return nodes, err
	}

	err = r.step(ctx, stepCatchUp, nodeList(nodes)+" caught up", nodes, func(ctx context.Context) error {
		return r.caughtUpWith(ctx, nodes)
	})
	return nodes, errors.Join(err, r.coursePause(ctx))
}

// caughtUpWith waits until the nodes have applied the entries that were committed at the time of the call. It returns
// an error after course.step_max.
func (r *courseRun) caughtUpWith(ctx context.Context, nodes []uint64) error {
	commit, limit := uint64(0), time.Duration(r.Scenario.Course.StepMax)
	reached, err := await.Until(ctx, limit, func() bool {
		statuses := r.Look(ctx)
		if leader, ok := sut.LeaderOf(statuses); ok && commit == 0 {
			commit = leader.Commit
		}
		return commit > 0 && !slices.ContainsFunc(nodes, func(node uint64) bool {
			return !slices.ContainsFunc(statuses, func(s sut.NodeStatus) bool { return s.Node == node && s.Applied >= commit })
		})
	})
	if err == nil && !reached {
		err = fmt.Errorf("not all of nodes %s caught up within course.step_max (%v)", nodeList(nodes), limit)
	}
	return err
}

func nodeList(nodes []uint64) string {
	texts := make([]string, len(nodes))
	for i, n := range nodes {
		texts[i] = fmt.Sprint(n)
	}
	return strings.Join(texts, ", ")
}

func memberChanges(op string, nodes []uint64) []server.MemberChange {
	changes := make([]server.MemberChange, len(nodes))
	for i, n := range nodes {
		changes[i] = server.MemberChange{Op: op, ID: raft.NodeID(n)}
	}
	return changes
}

// Kind implements the experiment that runs a fixed sequence of steps on a cluster under load.
type Kind struct {
	*run.Clusters
	courses map[*experiment.Arm]*[]result.Course // one per run
}

// New returns the Kind for an experiment.
func New(e *experiment.Experiment) *Kind {
	k := &Kind{courses: experiment.TrackEach[[]result.Course](e)}
	k.Clusters = run.NewClusters(e, func(r *run.Run) run.Procedure { return &courseRun{Run: r, kind: k} })
	return k
}

// courseRun is one run of an operational scenario.
type courseRun struct {
	*run.Run
	kind   *Kind
	course *record // nil before the first step
}

// Do runs the steps after the steady phase, under the same load.
func (r *courseRun) Do(ctx context.Context) error {
	if err := r.preload(ctx); err != nil {
		return err
	}
	return r.UnderLoad(ctx, r.runCourse)
}

// KeepsAllOps reports whether all operations at the given time are stored, rather than a sample.
func (r *courseRun) KeepsAllOps(at time.Duration) bool { return r.course.covers(at) }

// Summarise adds the results of the operational scenarios to the common cluster summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	sum.Courses = *k.courses[arm]
	return k.Clusters.Summarise(arm, sum)
}
