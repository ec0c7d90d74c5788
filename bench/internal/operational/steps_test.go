package operational

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
)

// laggingCluster is a cluster whose leader has committed more than its learner ever applies.
type laggingCluster struct{ system.System }

func (laggingCluster) Status(context.Context, bool) []sut.NodeStatus {
	return []sut.NodeStatus{{Node: 1, Leads: true, Commit: 9, Applied: 9}, {Node: 4, Commit: 9, Applied: 8}}
}

// A scenario step fails if its wait for the nodes to catch up times out or is canceled.
func TestNodesThatNeverCatchUpFailTheStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		progress := experiment.StartProgress(nil, time.Minute, 1)
		defer progress.Stop()
		s := scenario.Scenario{Course: &scenario.Course{
			Kind:    scenario.CourseMembers,
			StepMax: scenario.Duration(10 * time.Second),
		}}
		r := &courseRun{Run: run.New(s, 1, clock.New(), progress)}
		r.Cluster = sut.New(laggingCluster{}, s, r.Clock)
		err := r.caughtUpWith(t.Context(), []uint64{1, 4})
		if err == nil || !strings.Contains(err.Error(), "nodes 1, 4 caught up within course.step_max (10s)") {
			t.Errorf("lagging node: got %v, want an error that names course.step_max", err)
		}
		if err := r.caughtUpWith(t.Context(), []uint64{1}); err != nil {
			t.Errorf("node that has caught up: got %v, want no error", err)
		}

		cancelCause := errors.New("stopped")
		ctx, cancel := context.WithCancelCause(t.Context())
		cancel(cancelCause)
		if err := r.caughtUpWith(ctx, []uint64{4}); !errors.Is(err, cancelCause) {
			t.Errorf("canceled context: got %v, want the cancellation cause", err)
		}
	})
}
