package run

import (
	"context"
	"errors"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// failingMaintenanceSystem is a system whose maintenance tasks fail.
type failingMaintenanceSystem struct {
	system.System
	calls chan struct{}
}

func (s failingMaintenanceSystem) Maintain(context.Context, string) error {
	s.calls <- struct{}{}
	return errors.New("no space")
}

// A failed maintenance task invalidates a fault-free run. After a node was killed, the failure is only a warning.
func TestFailedMaintenanceIsReported(t *testing.T) {
	for precedingEvent, want := range map[string]result.Severity{
		result.EventPhase: result.SeverityInvalid,
		result.EventKill:  result.SeverityWarning,
	} {
		sys := failingMaintenanceSystem{calls: make(chan struct{}, 100)}
		r := New(scenario.Scenario{Load: scenario.Load{Maintenance: "compact:100ms"}}, 1, clock.New(), nil)
		r.Cluster = clusterOf(sys)
		r.AddAction(observe.Action{Kind: precedingEvent})
		stop := r.maintain(t.Context())
		<-sys.calls
		stop()
		f := validity.Judge(r.Findings(), validity.Conditions{Scenario: r.Scenario})
		if len(f) != 1 || f[0].Code != finding.MaintenanceFailed || f[0].Severity != want ||
			r.observed.Actions[1].Kind != result.EventMaintenance {
			t.Errorf("after a %s event: got findings %+v and events %+v, "+
				"want one finding of severity %s and a maintenance event", precedingEvent, f, r.observed.Actions, want)
		}
	}
}
