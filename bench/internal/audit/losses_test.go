package audit

import (
	"reflect"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestLostWritesAreGroupedByCurrentAndNextFault(t *testing.T) {
	const ms = time.Millisecond
	actions := []observe.Action{
		{At: 10 * ms, Kind: result.EventPhase, Note: "leader-kill"}, {At: 20 * ms, Kind: result.EventKill},
		{At: 30 * ms, Kind: result.EventRestart}, {At: 40 * ms, Kind: result.EventPhase, Note: "leader-shutdown"},
		{At: 50 * ms, Kind: result.EventOrderStop},
	}

	for _, c := range []struct {
		sendTimes []time.Duration
		want      string
	}{
		{nil, ""},
		{[]time.Duration{19 * ms}, "1 before leader-kill (by up to 1ms)"},
		{[]time.Duration{25 * ms}, "1 during leader-kill and before leader-shutdown (by up to 25ms)"},
		{[]time.Duration{19 * ms, 35 * ms, 45 * ms, 60 * ms, 12 * ms, 5 * ms}, "" +
			"3 before leader-kill (by up to 15ms), 2 before leader-shutdown (by up to 15ms), " +
			"1 during leader-shutdown and before the end of the run"},
	} {
		if got := lossesText(c.sendTimes, actions); got != c.want {
			t.Errorf("writes sent at %v: got %q, want %q", c.sendTimes, got, c.want)
		}
	}

	if got := lossesText([]time.Duration{ms}, nil); got != "" {
		t.Errorf("run without faults: got %q, want an empty description", got)
	}
}

// TestWitnessListsOverlappingFaults checks that a witness (the operations that demonstrate a safety violation) lists
// the faults that overlap it.
func TestWitnessListsOverlappingFaults(t *testing.T) {
	const us = time.Microsecond
	f := newFixture(scenario.Scenario{}, 2, nil)
	f.Began = 1000 * us
	addAction := func(at time.Duration, node uint64, kind, note string) {
		f.Actions = append(f.Actions, observe.Action{At: f.Began + at*us, Node: node, Kind: kind, Note: note})
	}
	addAction(1, 1, result.EventKill, "leader-kill") // before the first witness operation
	addAction(2, 1, result.EventRestart, "")
	addAction(20, 1, result.EventKill, "power-loss")
	addAction(20, 2, result.EventKill, "power-loss")
	addAction(25, 1, result.EventRestart, "")
	addAction(25, 2, result.EventRestart, "")
	addAction(30, 1, result.EventCutLinks, "leader-isolate") // never healed
	addAction(31, 1, result.EventPause, "a note")
	addAction(35, 1, result.EventResume, "")
	addAction(60, 2, result.EventKill, "leader-kill") // after the last witness operation
	got := f.locate(&result.Witness{Ops: []result.WitnessOp{{SentUs: 1010, DoneUs: 1011}, {SentUs: 1040, DoneUs: 1041}}})
	want := &result.Witness{
		Run: 2,
		Ops: []result.WitnessOp{{SentUs: 10, DoneUs: 11}, {SentUs: 40, DoneUs: 41}},
		Faults: []result.WitnessFault{
			{Kind: "power-loss", Nodes: []uint64{1, 2}, FromUs: 20, ToUs: 25},
			{Kind: "leader-isolate", Nodes: []uint64{1}, FromUs: 30, ToUs: 41},
			{Kind: "pause", Nodes: []uint64{1}, FromUs: 31, ToUs: 35},
		},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
