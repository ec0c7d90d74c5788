package inproc

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// slowRestartSystem is a fake system in which node 1 is the leader until it is killed. Node 1 then takes restartTime to
// restart and catchUpTime to catch up.
type slowRestartSystem struct {
	System
	restartTime, catchUpTime time.Duration
	killed                   bool
	caughtUpAt               time.Time
}

func (s *slowRestartSystem) Leader(context.Context) (uint64, error) {
	if s.killed {
		return 2, nil
	}
	return 1, nil
}

func (s *slowRestartSystem) Kill(uint64) error {
	s.killed = true
	return nil
}

func (s *slowRestartSystem) Restart(ctx context.Context, _ uint64) error {
	s.caughtUpAt = time.Now().Add(s.restartTime + s.catchUpTime)
	return await.Pause(ctx, s.restartTime)
}

func (s *slowRestartSystem) Applied(node uint64) uint64 {
	if node == 1 && time.Now().Before(s.caughtUpAt) {
		return 0
	}
	return 1
}

func TestLeaderKillTrialHasSeparateTimeoutPerStep(t *testing.T) {
	for name, c := range map[string]struct {
		settleTime, restartTime, catchUpTime time.Duration
		want                                 string // expected substring of the error; empty for success
	}{
		"slow restart":          {restartTime: 100 * time.Second, catchUpTime: 50 * time.Second},
		"long settle time":      {settleTime: 2 * time.Minute, catchUpTime: time.Second},
		"hung restart":          {restartTime: time.Hour, want: "restart node 1"},
		"node never catches up": {catchUpTime: time.Hour, want: "node 1 did not catch up"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := &Kind{Experiment: &experiment.Experiment{Clock: clock.New()}}
				recentOps := &observe.Recent{} // holds one acknowledgement from after the trial, so service appears restored
				recentOps.Record(&loadgen.Op{Kind: loadgen.Set, Outcome: loadgen.OK, Done: k.Clock.Now() + time.Hour})
				_, err := k.stopLeader(t.Context(), &slowRestartSystem{restartTime: c.restartTime, catchUpTime: c.catchUpTime},
					recentOps, c.settleTime)
				if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
					t.Errorf("got error %v, want error text %q (empty means no error)", err, c.want)
				}
			})
		})
	}
}
