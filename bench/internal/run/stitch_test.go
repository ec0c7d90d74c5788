package run

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// slicedMeasurement returns a run with one operation per millisecond, on the host's clock:
//
//	start 1000 │ wait 1100 │ warm-up 1200 │ gap 1300 │ slice 1500 │ gap 1600 │ slice 1900 │ drain 2000 │ 2050
//
// The latency of an operation identifies it: 1 µs for each millisecond of its start.
func slicedMeasurement() (Measurement, turnTimes) {
	phase := func(at time.Duration, name string) observe.Action {
		return observe.Action{At: at, Kind: result.EventPhase, Note: name}
	}
	identify := func(e *loadgen.Entry) { e.Done = e.Intended + e.Intended/1000 }

	m := Measurement{
		From:       1000 * ms,
		To:         2050 * ms,
		SteadyFrom: 1500 * ms,
		SteadyTo:   2000 * ms,
		Ops:        observe.OpsOf(benchtest.Ops(1200*ms, 2050*ms, identify)),
		Events:     []observe.Event{{At: 1550 * ms}, {At: 1700 * ms}, {At: 1950 * ms}},
		Host:       &hostwatch.Meter{},
		Actions: []observe.Action{
			phase(1000*ms, observe.PhaseStart),
			phase(1200*ms, observe.PhaseWarmup),
			phase(2010*ms, observe.PhaseDrain),
		},
	}

	m.phases = phasesOf(m.Actions, m.To)
	m.Host.Add(hostwatch.Sample{
		From: 1500 * ms, To: 2000 * ms,
		Others: 0.5,
		Pauses: []hostwatch.Span{{From: 1520 * ms, To: 1530 * ms}, {From: 1700 * ms, To: 1750 * ms}},
	})

	return m, turnTimes{
		ready:  1100 * ms,
		warmup: hostwatch.Span{From: 1200 * ms, To: 1300 * ms},
		slices: []hostwatch.Span{{From: 1500 * ms, To: 1600 * ms}, {From: 1900 * ms, To: 2000 * ms}},
	}
}

func TestStitchedSteadyPhaseHasTheOperationsOfTheSlices(t *testing.T) {
	m, times := slicedMeasurement()
	got := m.stitched(times)

	if got.From != 1000*ms || got.SteadyFrom != 1200*ms || got.SteadyTo != 1400*ms {
		t.Errorf("got a start at %v and a steady phase from %v to %v, want 1s, 1.2s and 1.4s",
			got.From, got.SteadyFrom, got.SteadyTo)
	}
	if want := 1399*ms + 1999*time.Microsecond; got.To != want {
		t.Errorf("got an end at %v, want that of the last operation, at %v", got.To, want)
	}

	var starts, want []time.Duration // on the host's clock
	for e := range got.Ops.Due(got.SteadyFrom, got.SteadyTo) {
		starts = append(starts, 1000*(e.Done-e.Intended))
	}

	for _, slice := range times.slices {
		for at := slice.From; at < slice.To; at += ms {
			want = append(want, at)
		}
	}
	if !slices.Equal(starts, want) {
		t.Errorf("got the latencies of the operations at %v, want those at %v", starts, want)
	}
}

// The waits for a CPU use the host's clock, so they must be subtracted before the stitching.
func TestStitchedPeriodHasTheCPUWaitsOfItsSlices(t *testing.T) {
	m, times := slicedMeasurement()
	m.withoutCPUWait = m.Ops.Shortened(func(from, _ time.Duration) time.Duration {
		if from >= times.slices[1].From {
			return 300 * time.Microsecond
		}
		return 0
	})

	got := m.stitched(times)
	period, _ := got.Period(got.SteadyFrom, got.SteadyTo)
	if us := *observe.Pool(period).Sums().WithoutCPUWait.ResponseUs.Max; us < 1690 || us > 1710 {
		t.Errorf("got a maximum of %v µs, want 1,999 µs less the wait", us)
	}
}

func TestStitchingMovesEventsAndPhases(t *testing.T) {
	m, times := slicedMeasurement()
	got := m.stitched(times)

	wantEvents := []observe.Event{{At: 1250 * ms}, {At: 1300 * ms}, {At: 1350 * ms}} // the second was in a gap
	if !reflect.DeepEqual(got.Events, wantEvents) {
		t.Errorf("got the events %+v, want %+v", got.Events, wantEvents)
	}

	wantActions := []observe.Action{
		{At: 1000 * ms, Kind: result.EventPhase, Note: observe.PhaseStart},
		{At: 1100 * ms, Kind: result.EventPhase, Note: observe.PhaseWarmup},
		{At: 1200 * ms, Kind: result.EventPhase, Note: observe.PhaseSteady},
		{At: 1400 * ms, Kind: result.EventPhase, Note: observe.PhaseDrain},
	}
	if !slices.Equal(got.Actions, wantActions) {
		t.Errorf("got the actions %+v, want %+v", got.Actions, wantActions)
	}
	if want := phasesOf(wantActions, got.To); !reflect.DeepEqual(got.phases, want) {
		t.Errorf("got the phases %+v, want %+v", got.phases, want)
	}
}

func TestStitchingKeepsTheEvidenceAboutTheHost(t *testing.T) {
	m, times := slicedMeasurement()
	got := m.stitched(times)

	if samples, want := got.hostUntil(got.To), m.hostUntil(m.To); len(want) != 1 || !reflect.DeepEqual(samples, want) {
		t.Errorf("got the samples %+v, want the one on the host's clock, %+v", samples, want)
	}
	if foreign := got.steadyPhase().Foreign; hostwatch.Total(foreign.Within(got.SteadyFrom, got.SteadyTo)) != 200*ms {
		t.Errorf("got interference at %v, want all of the stitched steady phase", foreign)
	}

	want := hostwatch.Window{{
		From: 1200 * ms, To: 1400 * ms,
		Pauses: []hostwatch.Span{{From: 1520 * ms, To: 1530 * ms}},
	}}
	if samples := got.Host.Between(0, loadgen.Forever); !reflect.DeepEqual(samples, want) {
		t.Errorf("got the stitched samples %+v, want only the pause in a slice, %+v", samples, want)
	}
}

func TestStitchingLeavesTheOriginalUnchanged(t *testing.T) {
	m, times := slicedMeasurement()
	m.Actions = slices.Grow(m.Actions, 1) // an append must not sort the original's array either
	m.stitched(times)

	want, _ := slicedMeasurement()
	if !reflect.DeepEqual(m.Ops.Stats(m.From, m.To), want.Ops.Stats(m.From, m.To)) {
		t.Error("the operations have changed")
	}

	m.Ops = nil // functions are never equal
	want.Ops = nil
	if !reflect.DeepEqual(m, want) {
		t.Errorf("got %+v, want %+v", m, want)
	}
}

// The round was abandoned before the run's first turn.
func TestStitchedRunWithoutTurnsEndsWhenItWasReady(t *testing.T) {
	m := Measurement{From: 1000 * ms, To: 5000 * ms}
	got := m.stitched(turnTimes{ready: 1100 * ms})

	if got.To != 1100*ms || got.hasSteady() || len(got.Actions) > 0 {
		t.Errorf("got %+v, want an end at 1.1s, and no steady phase", got)
	}
}
