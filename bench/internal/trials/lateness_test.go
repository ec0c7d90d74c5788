package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

func (a anomalies) text() string  { return observe.Messages(a) }
func (a anomalies) invalid() bool { return benchtest.Count(a, result.SeverityInvalid) > 0 }

func TestSendLagIsToleratedIfSmallRelativeToOutage(t *testing.T) {
	for _, c := range []struct {
		code     result.FindingCode
		lagUs    float64
		outageMs float64 // 0 means an experiment without faults
		invalid  bool
	}{
		{finding.GeneratorLate, 1400, 200, false}, {finding.GeneratorLate, 1400, 0, true},
		{finding.LatencyInflated, 1400, 0, false}, {finding.LatencyInflated, 30_000, 200, true},
	} {
		got := anomaly(c.code, finding.Values{"lag_us": c.lagUs})
		faults := []result.FaultSummary{{Kind: result.KindNoOp, OutageMs: result.Quantiles{P50: new(5.0)}}}
		if c.outageMs > 0 {
			faults = append(faults,
				result.FaultSummary{Kind: result.KindLeaderKill, OutageMs: result.Quantiles{P50: &c.outageMs}})
		}
		if weighLag(got, faults); got.invalid() != c.invalid {
			t.Errorf("case %+v: got findings %q, want an invalid result only if the case has invalid = true", c,
				benchtest.Lines(got))
		}
	}
}

// The onset of a leader kill is the leader's last reply, which can precede the confirmed exit of its process.
func TestKillTakesEffectWhenLeaderStopsReplying(t *testing.T) {
	const ms = time.Millisecond
	entries := benchtest.Ops(0, 1000*ms, func(e *loadgen.Entry) {
		if e.Done = e.Intended; e.Intended > 402*ms {
			e.Done = max(e.Done, 600*ms)
		}
	})
	o := observe.New(entries, nil, observe.Baseline{})
	for kind, want := range map[string]time.Duration{result.KindLeaderKill: 402 * ms, result.KindNoOp: 430 * ms} {
		trial := trialRecord{kind: kind, command: 400 * ms, inject: 430 * ms, end: 900 * ms}
		if got := trial.onset(o); got != want {
			t.Errorf("%s: got fault onset at %v, want %v", kind, got, want)
		}
	}
}
