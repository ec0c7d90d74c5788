package trials

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// assess computes a trial's row and its anomalies.
func assess(o observe.Observations, t trialRecord, arm observe.Clock) (row result.Trial, odd anomalies) {
	out := t.outage(o)
	idle := o.Idle(out, t.command, t.end)
	mostlyIdle := 2*idle > out.To-out.From
	readOutage, readIdle := o.ReadOutage(t.command, t.end)

	end := max(t.end, out.To)
	// With several hosts, the timestamps of the fault and of node events each have a clock error of up to this bound.
	// Acknowledgement timestamps are exact.
	bound := o.ClockBound(t.from, t.end)
	e := o.Election(t.term, t.inject-2*bound, t.end)
	if t.traits().Mixed {
		e = observe.Election{Detect: observe.Never, Elect: observe.Never, Commit: observe.Never}
	}

	first := o.FirstAck(out.To, end)
	if e.Commit != observe.Never {
		first = o.FirstAck(e.Commit-bound, end)
	}

	recovered, held := t.recovery(o, first, out, mostlyIdle)
	firstWrite := observe.Never
	if first != observe.Never {
		firstWrite = observe.FirstOf(o.Writes, first, end)
	}

	counts, debt := o.Tally(t.from, t.command, t.end)
	row = result.Trial{
		Arm:            arm.Name,
		Kind:           t.kind,
		Trial:          t.number,
		Node:           t.node,
		PhaseUs:        t.wait.Microseconds(),
		CommandUs:      arm.Us(t.command),
		InjectUs:       arm.Us(t.inject),
		LastAckUs:      arm.Us(o.LastAck(out.To)),
		DetectUs:       arm.Us(e.Detect),
		ElectUs:        arm.Us(e.Elect),
		CommitUs:       arm.Us(e.Commit),
		FirstAckUs:     arm.Us(first),
		RecoverUs:      arm.Us(recovered),
		HealUs:         arm.Us(t.heal),
		CaughtUpUs:     arm.Us(t.caughtUp),
		EndUs:          arm.Us(t.end),
		Rounds:         e.Rounds,
		OutageMs:       observe.Milliseconds(out.To - out.From),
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
		ReadOutageMs:   observe.Milliseconds(readOutage),
		ClockBoundUs:   int64((bound + time.Microsecond - 1) / time.Microsecond),

		OutageIdleMs:     observe.Milliseconds(idle),
		ReadOutageIdleMs: observe.Milliseconds(readIdle),
	}

	if t.traits().Mixed {
		row.Rounds, row.Terms = o.Turmoil(t.term, t.inject, t.end)
	}
	if e.Commit != observe.Never {
		row.Terms = int(e.Term - t.term)
		row.LeaderlessMs = observe.Milliseconds(e.Commit - t.inject)
		if e.Commit-t.inject < 2*bound {
			row.LeaderlessMs = -1
		}
		row.LastAckUs = arm.Us(o.LastAck(e.Commit))
		if first != observe.Never {
			row.LastAckUs = arm.Us(o.LastAck(first))
		}
	} else if t.node != 0 {
		row.LeaderlessMs = -1
	}

	if t.silent {
		row.Terms = t.seen
	}

	if t.unobserved(o, out) {
		return row, anomaly(finding.OutageUnobserved, nil)
	}
	if row.NoFailoverMs = t.noFailoverMs(o); row.NoFailoverMs > 0 {
		return row, noFailover(row.NoFailoverMs, out)
	}

	odd = slices.DeleteFunc(anomaliesOf(t, out, e, row.Terms, first, recovered), func(f result.Finding) bool {
		return mostlyIdle && f.Code == finding.OutageAfterFailover // that gap was no second outage
	})
	return row, append(odd, held...)
}
