package run

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
)

// turnTimes are the parts of a run in slices that its records keep, on the host's clock.
type turnTimes struct {
	ready  time.Duration  // when the cluster began to wait for its first turn
	warmup hostwatch.Span // from the start of the first turn, including any preload
	slices []hostwatch.Span
	trials []hostwatch.Span // follow the steady phase, which is then a single slice
}

// slicedHost is the evidence about the host during a run in slices. It uses the host's clock, and covers the turns of
// all arms from the run's first slice to its last turn.
type slicedHost struct {
	meter        *hostwatch.Meter
	samples      hostwatch.Window
	interference hostwatch.Interference
	kept         observe.Stitch  // converts from the host's clock to the stitched one
	events       []observe.Event // the stitched clock loses the time of an event between two turns
}

// stitched returns a copy of m without the time between the turns, and without the operations that were due in it. The
// copy has one continuous steady phase, and each operation keeps its latency. m must use the host's clock, and does not
// change.
//
//	host's clock:    start │ wait │ warm-up │ other arms │ lead-in │ slice │ lead-out │ other arms │ lead-in │ slice
//	stitched clock:  start │ warm-up │ slice │ slice
func (m Measurement) stitched(t turnTimes) Measurement {
	spans := []hostwatch.Span{{From: m.From, To: t.ready}}
	if t.warmup.To > 0 {
		spans = slices.Concat(append(spans, t.warmup), t.slices, t.trials)
	}
	kept := observe.NewStitch(spans)

	out := m
	out.sliced = &slicedHost{meter: m.Host, kept: kept, events: m.Events}
	out.wall.Stitch = kept
	if len(t.slices) > 0 {
		out.SteadyFrom = kept.At(m.SteadyFrom)
		out.SteadyTo = kept.At(m.SteadyTo)
		out.sliced.samples = m.Host.Between(m.SteadyFrom, spans[len(spans)-1].To)
		out.sliced.interference = m.InterferenceBetween(m.SteadyFrom, m.SteadyTo)
		out.Host = out.sliced.pauses(hostwatch.Span{From: out.SteadyFrom, To: out.SteadyTo})
	}

	out.Ops = kept.Ops(m.Ops)
	if m.withoutCPUWait != nil {
		out.withoutCPUWait = kept.Ops(m.withoutCPUWait)
	}
	out.To = kept.At(m.To)
	for e := range out.Ops.All() {
		out.To = max(out.To, e.Done)
	}

	out.Events = slices.Clone(m.Events)
	for i := range out.Events {
		out.Events[i].At = kept.At(out.Events[i].At)
	}

	out.Actions = slices.Clone(m.Actions)
	if len(t.slices) > 0 && len(t.trials) == 0 { // short slices record no phase of their own
		steady := observe.Action{At: t.slices[0].From, Kind: result.EventPhase, Note: observe.PhaseSteady}
		out.Actions = append(out.Actions, steady)
	}
	slices.SortStableFunc(out.Actions, func(a, b observe.Action) int { return cmp.Compare(a.At, b.At) })
	for i := range out.Actions {
		out.Actions[i].At = kept.At(out.Actions[i].At)
	}

	out.phases = phasesOf(out.Actions, out.To)
	return out
}

// pauses returns a meter with one sample, which spans the stitched steady phase. The sample lists the host's pauses
// that overlap a slice of this run. They keep the host's clock, so only their lengths are comparable with the span.
func (h *slicedHost) pauses(steady hostwatch.Span) *hostwatch.Meter {
	all := hostwatch.Sample{Span: steady}
	for _, sample := range h.samples {
		for _, pause := range sample.Pauses {
			if from := h.kept.At(pause.From); from != h.kept.At(pause.To) && from < steady.To {
				all.Pauses = append(all.Pauses, pause)
			}
		}
	}

	meter := &hostwatch.Meter{}
	meter.Add(all)
	return meter
}

// phasesOf returns the phases that the actions begin. The actions must be sorted by time.
func phasesOf(actions []observe.Action, end time.Duration) (phases observe.PhaseLog) {
	for _, a := range actions {
		if a.Kind == result.EventPhase {
			phases.Begin(a.Note, a.At)
		}
	}
	phases.End(end)
	return phases
}
