package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/loadgen"
)

// underFault is the record of the operations that were scheduled while the fault of one trial was active.
type underFault struct {
	Kind string
	observe.Period
}

// recordUnder records the operations that were scheduled while a fault was active. It ignores instantaneous faults.
func (r *trials) recordUnder(m *run.Measurement, a *experiment.Arm, t *trialRecord) {
	if !t.traits().Lasts() || t.heal == observe.Never {
		return
	}

	from := t.inject
	if t.traits().Region {
		from = t.backlogServed(m.Ops)
	}
	if from >= t.heal {
		return
	}

	period, stats := m.Period(from, t.heal)
	stats.From += t.waited // for the pauses of the host
	stats.To += t.waited
	period.Findings = observe.During(stats, m.WholeHost())
	a.Findings = append(a.Findings, t.locate(r.Number, period.Findings)...)

	under := r.kind.under[a]
	*under = append(*under, underFault{Kind: t.kind, Period: period})
}

// backlogServed returns when the first operation of the observation window was acknowledged, or else the time of the
// healing. The operations that waited during the outage precede it.
func (t *trialRecord) backlogServed(ops observe.Ops) time.Duration {
	for e := range ops.Due(t.watchFrom, t.heal) {
		if e.Outcome == loadgen.OK {
			return e.Done
		}
	}
	return t.heal
}
