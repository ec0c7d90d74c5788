package operational

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft/replica"
)

const ms = time.Millisecond

// steadyBaseline holds the steady-state latency and throughput of the operations in these tests.
var steadyBaseline = observe.Baseline{P50: ms / 2, P99: ms / 2, PerS: 1000}

func TestLeaderlessPeriodsAreDerivedFromEvents(t *testing.T) {
	event := func(at time.Duration, node uint64, kind replica.EventKind) observe.Event {
		return observe.Event{At: at, Node: node, Event: replica.Event{Kind: kind}}
	}
	o := observe.Observations{Events: []observe.Event{
		event(10*ms, 1, replica.EventTermCommitted),
		event(20*ms, 2, replica.EventFollower), // follows node 1
		event(100*ms, 1, replica.EventTransfer),
		event(103*ms, 1, replica.EventFollower),
		event(105*ms, 2, replica.EventLeader),
		event(107*ms, 2, replica.EventTermCommitted),
		event(500*ms, 3, replica.EventTermCommitted),
	}}

	killActions := []observe.Action{
		{At: 300 * ms, Node: 1, Kind: "kill"}, {At: 400 * ms, Node: 2, Kind: "kill"}, {At: 450 * ms, Kind: "phase"},
	}
	got := leaderless(o, killActions, 0, 600*ms)
	want := []observe.Gap{{From: 100 * ms, To: 107 * ms}, {From: 400 * ms, To: 500 * ms}}
	if !slices.Equal(got, want) {
		t.Errorf("got leaderless periods %+v, want %+v", got, want)
	}
	if got := leaderless(o, killActions[:2], 0, 450*ms); len(got) != 2 || got[1].From != 400*ms {
		t.Errorf("got leaderless periods %+v, want two, including the one that extends past the window", got)
	}
}

// The statistics of a scenario step cover only the operations between its start and the start of the next step.
func TestStepStatistics(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		switch {
		case e.Intended >= 1000*ms && e.Intended < 1100*ms:
			e.Done = 1100 * ms
		case e.Intended >= 2000*ms && e.Intended < 2500*ms:
			e.Done = 2500 * ms
		case e.Intended == 1500*ms:
			e.Outcome = loadgen.Unknown
		}
	})

	o := observe.New(entries, nil, steadyBaseline)
	s := stepRecord{kind: stepPromote, name: "promote 4", from: 950 * ms, to: 960 * ms, end: 1900 * ms}
	got := stepOf(o, s, []observe.Gap{{From: 900 * ms, To: 970 * ms}, {From: 1890 * ms, To: 2000 * ms}}, observe.Clock{})
	if got.OutageMs != 100.5 || got.LeaderlessMs != 30 || got.NotOK != 1 {
		t.Errorf("got %+v, want an outage of 100.5 ms, 30 ms without a leader and 1 unsuccessful operation", got)
	}
	if got.FromUs != 950_000 || got.DoneUs != 960_000 || got.EndUs != 1_900_000 || got.ResponseUs.N != 950 {
		t.Errorf("got %+v, want timestamps of 950, 960 and 1900 ms, and 950 operations", got)
	}
}

// A catch-up that did not use a snapshot must not be published as a snapshot catch-up.
func TestCatchUpWithoutSnapshotIsInvalid(t *testing.T) {
	s := scenario.Scenario{Course: &scenario.Course{Backlog: scenario.Backlog{Entries: 1000}}}
	r := &courseRun{Run: &run.Run{Number: 2, Scenario: s}}
	validCatchUp := result.CatchUp{Behind: 1000, AppliedAtStop: 50, LogFirst: 900, CaughtUpUs: 7, Snapshots: 1}
	var notes run.Notes
	r.judgeCatchUp(&notes, &validCatchUp)
	if len(notes.Findings) != 0 {
		t.Errorf("valid catch-up: got findings %q, want none", notes.Findings)
	}

	for wantText, violate := range map[string]func(*result.CatchUp){
		"did not catch up": func(u *result.CatchUp) { u.CaughtUpUs = -1 },
		"999 entries":      func(u *result.CatchUp) { u.Behind = 999 },
		"needed no":        func(u *result.CatchUp) { u.LogFirst = 49 },
		"installed no":     func(u *result.CatchUp) { u.Snapshots = 0 },
	} {
		invalidCatchUp := validCatchUp
		violate(&invalidCatchUp)
		notes.Findings = nil
		r.judgeCatchUp(&notes, &invalidCatchUp)
		if got := notes.Findings; benchtest.Count(got, result.SeverityInvalid) != 1 ||
			!strings.Contains(got[0].String(), wantText) {
			t.Errorf("got findings %q, want one finding of severity invalid that contains %q", got, wantText)
		}
	}
}

// A segment of an operational scenario is invalid if the generator's send lag accounts for much of its tail latency.
func TestSegmentWithALateGeneratorIsInvalid(t *testing.T) {
	opsWithSendLag := func(lag time.Duration) []loadgen.Entry {
		return benchtest.Ops(0, 1000*ms, func(e *loadgen.Entry) {
			e.Dispatched = e.Intended + lag
			e.Sent = e.Intended + lag
			e.Done = e.Intended + lag + 20*ms
		})
	}

	s := segmentRecord{name: segmentDuring, from: 0, to: 1000 * ms}
	for _, c := range []struct {
		lag  time.Duration
		want int
	}{{ms / 2, 0}, {2 * ms, 0}, {5 * ms, 1}} {
		if _, findings := segmentOf(observe.New(opsWithSendLag(c.lag), nil, steadyBaseline), s, observe.Clock{},
			nil); len(findings) != c.want {
			t.Errorf("send lag %v: got findings %q, want %d findings", c.lag, findings, c.want)
		}
	}

	s.control = true
	s.name = segmentAfter
	if _, findings := segmentOf(observe.New(opsWithSendLag(5*ms), nil, steadyBaseline), s, observe.Clock{},
		nil); len(findings) == 0 {
		t.Error("got no finding for a late generator in a control segment (a period without steps), want one")
	}
}
