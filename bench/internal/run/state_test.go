package run

import (
	"context"
	"errors"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// failingTasks is a system whose maintenance tasks fail.
type failingTasks struct {
	System
	called chan struct{}
}

func (s failingTasks) Maintain(context.Context, string) error {
	s.called <- struct{}{}
	return errors.New("no space")
}

func TestFailedMaintenanceIsReported(t *testing.T) {
	for earlier, want := range map[string]result.Severity{
		result.EventPhase: result.SeverityInvalid, result.EventKill: result.SeverityWarning,
	} {
		sys := failingTasks{called: make(chan struct{}, 100)}
		r := New(scenario.Scenario{Load: scenario.Load{Maintenance: "compact:100ms"}}, 1, clock.New(), nil)
		r.Sys, r.Actions = sys, []Action{{Kind: earlier}}
		stop := r.maintain(t.Context())
		<-sys.called
		stop()
		if f := r.Findings; len(f) != 1 || f[0].Code != finding.MaintenanceFailed || f[0].Severity != want ||
			r.Actions[1].Kind != result.EventMaintenance {
			t.Errorf("after a %s event: got findings %+v and events %+v, want a maintenance event and severity %s", earlier, f,
				r.Actions, want)
		}
	}
}
