package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
)

// outage returns the trial's longest gap. It is measured from when the fault was requested, not from when it took
// effect: clients lose their leader when the signal arrives, milliseconds before the process exits.
func (t *trialRecord) outage(o observe.Observations) observe.Gap {
	out := o.Outage(t.command, t.end)
	if out.Open && t.recover != observe.Never {
		out = o.Closed(out) // the cluster had recovered; the trial just ended between two acknowledgements
	}
	if out.Open && t.servedBefore(out) && !o.Attempted(out.From+1, out.To) {
		out.Open = false // the load ended before its next write
	}
	return out
}

// servedBefore reports whether the cluster had served clients after the fault when the gap began, and has recovered.
func (t *trialRecord) servedBefore(gap observe.Gap) bool {
	return t.recover != observe.Never && !t.gaveUp && gap.From > t.inject
}

// unobserved reports whether writes were so rare that none tested the cluster: in the gap that lasted until the end of
// the trial, or in the second half of a wait for a failover.
func (t *trialRecord) unobserved(o observe.Observations, out observe.Gap) bool {
	return (out.Open && !o.Attempted(out.From+1, out.To)) ||
		(t.noFailoverMs(o) > 0 && !o.Attempted((t.inject+t.heal)/2, t.heal))
}

// onset returns when a killed leader stopped serving (see R11 in docs/contributing/rules.md). A process stops when
// SIGKILL arrives, but its exit is confirmed only once the kernel has freed its memory, which can take tens of
// milliseconds. On a busy host, any fault that deposes the leader may be confirmed only after the election.
func (t *trialRecord) onset(o observe.Observations) time.Duration {
	if t.traits().Election != faultkind.ElectionSure || t.inTurn {
		return t.inject
	}

	onset := t.inject
	if out := o.Outage(t.command, t.end); t.traits().Kills && out.To > t.inject {
		onset = min(onset, out.From)
	}

	slack := 2 * o.ClockBound(t.from, t.end)
	if e := o.Election(t.term, t.command-slack, t.end); e.Elect != observe.Never && e.Elect < onset-slack {
		onset = o.LastAck(e.Elect)
		if e.Detect != observe.Never { // a reply of the old leader may arrive late
			onset = min(onset, e.Detect)
		}
	}
	return max(t.command, onset)
}

// noFailoverMs returns how long the trial waited for a failover that never happened, or 0. Availability is judged from
// the client's view: if a write was acknowledged in the second half of the wait, the service was available, regardless
// of the reported leader. Reads count only if the load has no writes, because replicas may serve them.
func (t *trialRecord) noFailoverMs(o observe.Observations) float64 {
	if !t.gaveUp || t.heal == observe.Never || o.FirstAck((t.inject+t.heal)/2, t.heal) != observe.Never {
		return 0
	}
	return observe.Milliseconds(t.heal - t.inject)
}
