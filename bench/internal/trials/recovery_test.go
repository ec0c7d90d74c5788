package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// drainBacklog sets completion times so that the operations delayed by the outage complete between 1.4 s and 1.6 s.
func drainBacklog(e *loadgen.Entry) {
	switch {
	case e.Intended >= 1000*ms && e.Intended < 1400*ms:
		e.Done = 1400*ms + (e.Intended-1000*ms)/2
	case e.Intended >= 1400*ms && e.Intended < 1600*ms:
		e.Done = e.Intended + (1600*ms-e.Intended)/2 + ms
	}
}

func TestRecoveryTimeIsIndependentOfPollTime(t *testing.T) {
	trial := leaderKillTrial()
	for _, pollTime := range []time.Duration{1700 * ms, 2300 * ms, 2900 * ms} {
		trial.caughtUp = pollTime
		trial.recover = pollTime
		row, findings := assess(observe.New(benchtest.Ops(0, 3000*ms, drainBacklog), failoverEvents(), steadyBaseline),
			trial, observe.Clock{})
		// The last operation that the outage delayed gets its reply at 1599.5 ms.
		if row.RecoverUs != 1_600_000 || row.CaughtUpUs != pollTime.Microseconds() || findings.text() != "" {
			t.Errorf("polled at %v: got recovery at %d µs, catch-up at %d µs and findings %q, "+
				"want recovery at 1.6 s, catch-up at the poll time and no findings",
				pollTime, row.RecoverUs, row.CaughtUpUs, findings.text())
		}
	}
}

// The longest outage need not coincide with the failover. See rule R13 in docs/contributing/rules.md.
func TestOutageUnrelatedToFailoverIsReported(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		delayDuringOutage(e)
		if e.Intended >= 2000*ms && e.Intended < 2600*ms {
			e.Done = 2600 * ms // a disk stall
		}
	})
	row, findings := assess(observe.New(entries, failoverEvents(), steadyBaseline), leaderKillTrial(), observe.Clock{})
	if row.OutageMs != 600.5 || findings.invalid() || findings.text() == "" {
		t.Errorf("got an outage of %v ms and findings %+v, want 600.5 and a finding that does not invalidate the trial",
			row.OutageMs, findings)
	}
	if row.RecoverUs != 2_600_000 || len(findings) != 1 {
		t.Errorf("got recovery at %d µs and findings %q, want the end of that outage, and one finding", row.RecoverUs,
			findings.text())
	}
}

func TestDelayOfTheClientIsDistinguishedFromThatOfTheCluster(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		drainBacklog(e)
		if e.Intended >= 1000*ms && e.Intended < 1005*ms {
			e.Done = 2500 * ms
		}
	})
	trial := leaderKillTrial()
	trial.recover = 2000 * ms
	row, findings := assess(observe.New(entries, failoverEvents(), steadyBaseline), trial, observe.Clock{})
	if row.RecoverUs/100_000 != 25 || len(findings) != 1 || findings[0].Code != finding.RecoveryHeld {
		t.Errorf("got recovery at %d µs and findings %q, want 2.5 s and recovery-held", row.RecoverUs, findings.text())
	}
}
