package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result/outage"
)

// gap is a period without acknowledgements, of which idle can be the time between the operations that tested it.
type gap struct {
	observe.Gap
	idle time.Duration
}

func (g gap) length() time.Duration { return g.To - g.From }

func (g gap) mostlyIdle() bool { return 2*g.idle > g.length() }

// outage returns the longest gap that belongs to the trial's fault, and the stall if one was longer even without its
// idle time. The outage is measured from when the fault was requested, not from when it took effect: clients lose their
// leader when the signal arrives, milliseconds before the process exits.
func (t *trialRecord) outage(o observe.Observations, quiet outage.Quiet) (out, stall gap) {
	longest := func(from, to time.Duration) gap {
		g := t.longestGap(o, from, to)
		return gap{Gap: g, idle: o.Idle(g, from, to)}
	}

	out = longest(t.command, t.end)
	if !quiet.IsStall(out.From, out.To) {
		return out, gap{}
	}

	stall = out
	out = longest(t.command, t.nextAck(o, quiet.From))
	if healing := longest(quiet.To-1, t.end); healing.length() > out.length() {
		out = healing
	}
	if stall.length()-stall.idle <= out.length() {
		return out, gap{}
	}
	return out, stall
}

// quietPeriod returns the period in which a gap does not belong to the fault. It is empty unless the trial went as its
// fault requires. The rule uses only what every system shows, so that a system gains nothing by reporting its
// elections.
func (t *trialRecord) quietPeriod(o observe.Observations, x effects) outage.Quiet {
	terms := t.seen
	if !t.silent {
		_, terms = o.Turmoil(t.term, t.inject-2*x.bound, t.end)
	}

	required := 0
	served := x.first
	if t.traits().Election == faultkind.ElectionSure {
		required = 1
		served = x.recovered // the backlog of a failover can cause further gaps
	}

	if terms > required || served == observe.Never {
		return outage.Quiet{}
	}
	return t.quietAfter(served)
}

// quietAfter returns the quiet period if the cluster served clients from the given time, and kept its leader.
func (t *trialRecord) quietAfter(served time.Duration) outage.Quiet {
	switch {
	case t.kind == faultkind.NoOp, t.traits().Ongoing, t.inTurn, t.gaveUp, t.recover == observe.Never:
		return outage.Quiet{}
	case t.heal == observe.Never:
		return outage.QuietBetween(served, t.end)
	default:
		return outage.QuietBetween(served, t.heal)
	}
}

// longestGap returns the longest gap that overlaps [from, to].
func (t *trialRecord) longestGap(o observe.Observations, from, to time.Duration) observe.Gap {
	out := o.Outage(from, to)
	if out.Open && t.recover != observe.Never {
		out = o.Closed(out) // the cluster had recovered; the trial just ended between two acknowledgements
	}
	if out.Open && t.servedBefore(out) && !o.Attempted(out.From+1, out.To) {
		out.Open = false // the load ended before its next write
	}
	return out
}

// firstGap returns the gap with which the fault began. Replies that were in flight can arrive after the fault, and do
// not end it. If the nodes report no events, it may begin at any time until polling showed a new leader.
func (t *trialRecord) firstGap(o observe.Observations) observe.Gap {
	begun := t.inject + o.SteadyP99()
	if t.silent {
		begun = max(begun, t.watchFrom)
	}
	return t.longestGap(o, t.command, t.nextAck(o, begun))
}

// nextAck returns the first acknowledgement at or after a time, or else the end of the trial.
func (t *trialRecord) nextAck(o observe.Observations, at time.Duration) time.Duration {
	if ack := o.FirstAck(at, t.end); ack != observe.Never {
		return ack
	}
	return t.end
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
	if out := t.firstGap(o); t.traits().Kills && out.To > t.inject {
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
