package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/loadgen"
)

// drainUntil1600 drains the backlog of the outage between 1.4 s and 1.6 s.
func drainUntil1600(e *loadgen.Entry) {
	switch {
	case e.Intended >= 1000*ms && e.Intended < 1400*ms:
		e.Done = 1400*ms + (e.Intended-1000*ms)/2
	case e.Intended >= 1400*ms && e.Intended < 1600*ms:
		e.Done = e.Intended + (1600*ms-e.Intended)/2 + ms
	}
}

func TestRecoveryIsReadFromTheOperations(t *testing.T) {
	trial := kill()
	for _, polled := range []time.Duration{1700 * ms, 2300 * ms, 2900 * ms} {
		trial.caughtUp, trial.recover = polled, polled
		row, notes := assess(observe.New(benchtest.Ops(0, 3000*ms, drainUntil1600), failover(), base), trial, observe.Clock{})
		// The last operation of the outage gets its reply at 1599.5 ms.
		if row.RecoverUs != 1_600_000 || row.CaughtUpUs != polled.Microseconds() || notes.text() != "" {
			t.Errorf("polled at %v: got recovery at %d µs, catch-up at %d µs and findings %q; want 1.6 s, poll time, none",
				polled, row.RecoverUs, row.CaughtUpUs, notes.text())
		}
	}
}

// The longest outage need not coincide with the failover. See rule R13 in docs/explanation/methodology.md.
func TestGapAwayFromTheFailoverIsNoted(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		outageUntilServed(e)
		if e.Intended >= 2000*ms && e.Intended < 2600*ms {
			e.Done = 2600 * ms // a disk stall
		}
	})
	row, notes := assess(observe.New(entries, failover(), base), kill(), observe.Clock{})
	if row.OutageMs != 600.5 || notes.invalid() || notes.text() == "" {
		t.Errorf("got an outage of %v ms and findings %+v, want 600.5 and a finding that does not invalidate the trial",
			row.OutageMs, notes)
	}
}
