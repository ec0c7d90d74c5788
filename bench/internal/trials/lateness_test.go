package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

func (a anomalies) text() string  { return observe.Messages(a) }
func (a anomalies) invalid() bool { return benchtest.Count(a, result.SeverityInvalid) > 0 }

// The onset of a leader kill is the leader's last reply, which can precede the confirmed exit of its process.
func TestKillTakesEffectWhenLeaderStopsReplying(t *testing.T) {
	const ms = time.Millisecond
	entries := benchtest.Ops(0, 1000*ms, func(e *loadgen.Entry) {
		e.Done = e.Intended
		if e.Intended > 402*ms {
			e.Done = max(e.Done, 600*ms)
		}
	})
	o := observe.New(entries, nil, observe.Baseline{})
	for kind, want := range map[string]time.Duration{faultkind.LeaderKill: 402 * ms, faultkind.NoOp: 430 * ms} {
		trial := trialRecord{kind: kind, command: 400 * ms, inject: 430 * ms, end: 900 * ms}
		if got := trial.onset(o); got != want {
			t.Errorf("%s: got fault onset at %v, want %v", kind, got, want)
		}
	}
}
