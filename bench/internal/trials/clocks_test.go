package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
)

// The node clocks are ahead of the load generator's clock by almost the clock error bound. As a result, the new leader
// appears to commit after the client has received the first acknowledgement. Client-side times are unaffected. A
// failover phase that is measured across two clocks is omitted if it is shorter than the clock error bound.
func TestClockSkewOmitsShortPhases(t *testing.T) {
	const clockSkew, errorBound = 12 * ms, 12500 * time.Microsecond
	entries := benchtest.Ops(0, 3000*ms, delayDuringOutage)
	rowWithoutSkew, _ := assess(observe.New(entries, failoverEvents(), steadyBaseline), leaderKillTrial(), observe.Clock{})
	events := failoverEvents()
	for i := range events {
		events[i].At, events[i].ClockBound = events[i].At+clockSkew, errorBound
	}

	row, findings := assess(observe.New(entries, events, steadyBaseline), leaderKillTrial(), observe.Clock{})
	if findings.text() != "" {
		t.Errorf("got findings %q, want none", findings.text())
	}
	if row.CommitUs <= row.FirstAckUs {
		t.Fatalf("got the commit at %d µs and the first acknowledgement at %d µs, want the commit to appear later",
			row.CommitUs, row.FirstAckUs)
	}
	if row.OutageMs != rowWithoutSkew.OutageMs || row.LastAckUs != rowWithoutSkew.LastAckUs ||
		row.FirstAckUs != rowWithoutSkew.FirstAckUs ||
		row.RecoverUs != rowWithoutSkew.RecoverUs {
		t.Errorf("got\n%+v\nwant the same client-side times as without clock skew:\n%+v", row, rowWithoutSkew)
	}
	if row.ClockBoundUs != 12500 || rowWithoutSkew.ClockBoundUs != 0 {
		t.Errorf("got clock error bounds of %d µs with skew and %d µs without, want 12500 and 0", row.ClockBoundUs,
			rowWithoutSkew.ClockBoundUs)
	}

	phases := row.PhasesMs()
	if _, ok := phases["client"]; ok || phases["elect"] != 130 || phases["first_commit"] != 10 || phases["detect"] != 262 {
		t.Errorf("got phases %v, want the client phase omitted, because it is shorter than the clock error bound", phases)
	}
}

// A follower campaigns as soon as its connection to the leader breaks. If the follower's clock is behind, the campaign
// appears to precede the fault.
func TestClockSkewPutsDetectionBeforeFault(t *testing.T) {
	events := failoverEvents()
	events[2].At = 999 * ms
	for i := range events {
		events[i].ClockBound = ms
	}
	row, _ := assess(observe.New(benchtest.Ops(0, 3000*ms, delayDuringOutage), events, steadyBaseline), leaderKillTrial(),
		observe.Clock{})
	if _, ok := row.PhasesMs()["detect"]; ok || row.DetectUs != 999_000 {
		t.Errorf("got %+v, want detection at 999 ms and no detect phase", row)
	}
}
