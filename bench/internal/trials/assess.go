package trials

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// effects is what the nodes and the clients observed during a trial.
type effects struct {
	// bound is the maximum clock error of the fault's timestamp and of node events, with several hosts. The timestamps of
	// acknowledgements are exact.
	bound    time.Duration
	election observe.Election

	first     time.Duration // the first acknowledgement after the fault, or after its election
	recovered time.Duration // when the service was first back to normal

	outage, readOutage gap
	stall              gap // zero unless a gap in the quiet period was longer than the outage
}

// effects finds the election and the gaps that belong to the trial's fault.
func (t *trialRecord) effects(o observe.Observations) effects {
	x := effects{bound: o.ClockBound(t.from, t.end)}
	x.election = o.Election(t.term, t.inject-2*x.bound, t.end)
	if t.traits().Mixed {
		x.election = observe.Election{Detect: observe.Never, Elect: observe.Never, Commit: observe.Never}
	}

	end := max(t.end, t.longestGap(o, t.command, t.end).To)
	if x.election.Commit != observe.Never {
		x.first = o.FirstAck(x.election.Commit-x.bound, end)
	} else {
		x.first = o.FirstAck(t.firstGap(o).To, end)
	}
	x.recovered = t.firstRecovery(o, x.first, end)

	quiet := t.quietPeriod(o, x)
	x.outage, x.stall = t.outage(o, quiet)
	if reads, ok := o.Reads(); ok {
		x.readOutage, _ = t.outage(reads, quiet)
	}
	return x
}

// assess computes a trial's row and its anomalies.
func assess(o observe.Observations, t trialRecord, arm observe.Clock) (result.Trial, anomalies) {
	x := t.effects(o)
	recovered := t.lastRecovery(o, x.recovered, x.outage)
	row := t.row(o, x, recovered, arm)

	if t.unobserved(o, x.outage.Gap) {
		return row, anomaly(finding.OutageUnobserved, nil)
	}
	if row.NoFailoverMs = t.noFailoverMs(o); row.NoFailoverMs > 0 {
		return row, noFailover(row.NoFailoverMs, x.outage.Gap)
	}

	odd := anomaliesOf(t, x.outage.Gap, x.election, row.Terms, x.first, recovered.at)
	odd = slices.DeleteFunc(odd, func(f result.Finding) bool {
		return x.outage.mostlyIdle() && f.Code == finding.OutageAfterFailover // that gap was no second outage
	})
	return row, slices.Concat(odd, t.held(x.recovered), t.stalled(x.stall))
}

// row returns the trial's row of trials.csv, on the arm's clock.
func (t *trialRecord) row(o observe.Observations, x effects, recovered recovery, arm observe.Clock) result.Trial {
	e := x.election
	last := o.LastAck(x.outage.To)
	firstWrite := observe.Never
	if x.first != observe.Never {
		last = o.LastAck(x.first)
		firstWrite = observe.FirstOf(o.Writes, x.first, max(t.end, x.outage.To))
	} else if e.Commit != observe.Never {
		last = o.LastAck(e.Commit)
	}

	counts, debt := o.Tally(t.from, t.command, t.end)
	row := result.Trial{
		Arm:            arm.Name,
		Kind:           t.kind,
		Trial:          t.number,
		Node:           t.node,
		PhaseUs:        t.wait.Microseconds(),
		CommandUs:      arm.Us(t.command),
		InjectUs:       arm.Us(t.inject),
		LastAckUs:      arm.Us(last),
		DetectUs:       arm.Us(e.Detect),
		ElectUs:        arm.Us(e.Elect),
		CommitUs:       arm.Us(e.Commit),
		FirstAckUs:     arm.Us(x.first),
		RecoverUs:      arm.Us(recovered.at),
		HealUs:         arm.Us(t.heal),
		CaughtUpUs:     arm.Us(t.caughtUp),
		EndUs:          arm.Us(t.end),
		Rounds:         e.Rounds,
		OutageMs:       observe.Milliseconds(x.outage.length()),
		LatencyDebtOpS: debt,
		OK:             counts[loadgen.OK],
		Failed:         counts[loadgen.Failed],
		Unknown:        counts[loadgen.Unknown],
		Shed:           counts[loadgen.Shed],
		FirstWriteUs:   arm.Us(firstWrite),
		Note:           t.note,
		Run:            arm.Run,
		UnixUs:         arm.UnixUs(t.inject),
		NewLeader:      t.newLeader,
		ReadOutageMs:   observe.Milliseconds(x.readOutage.length()),
		ClockBoundUs:   int64((x.bound + time.Microsecond - 1) / time.Microsecond),

		OutageIdleMs:     observe.Milliseconds(x.outage.idle),
		ReadOutageIdleMs: observe.Milliseconds(x.readOutage.idle),
		OutageEndUs:      arm.Us(x.outage.To),
		NormalMs:         observe.Milliseconds(recovered.normal),
		StallMs:          observe.Milliseconds(x.stall.length()),
	}

	if t.traits().Mixed {
		row.Rounds, row.Terms = o.Turmoil(t.term, t.inject, t.end)
	}
	if e.Commit != observe.Never {
		row.Terms = int(e.Term - t.term)
		row.LeaderlessMs = observe.Milliseconds(e.Commit - t.inject)
		if e.Commit-t.inject < 2*x.bound {
			row.LeaderlessMs = -1
		}
	} else if t.node != 0 {
		row.LeaderlessMs = -1
	}

	if t.silent {
		row.Terms = t.seen
	}
	return row
}
