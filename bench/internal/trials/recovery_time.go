package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/finding"
)

// recovery says when the service was back to normal after a fault.
type recovery struct {
	at     time.Duration // the end of the last degraded period, or Never
	normal time.Duration // the time between the degraded periods
}

// extend adds a period of degraded service, unless it ended before the recovery. to may be Never.
func (r *recovery) extend(from, to time.Duration) {
	switch {
	case r.at == observe.Never || to == observe.Never:
		*r = recovery{at: observe.Never}
	case to > max(from, r.at):
		r.normal += max(0, from-r.at)
		r.at = to
	}
}

// firstRecovery returns when the service was first back to normal, or Never. first is the first acknowledgement after
// the fault. A sequence of faults can only be over once it has been healed.
func (t *trialRecord) firstRecovery(o observe.Observations, first, end time.Duration) time.Duration {
	if t.traits().Mixed {
		first = t.heal
	}
	if first == observe.Never {
		return observe.Never
	}
	return o.Recovery(t.from, first, end)
}

// lastRecovery extends the first recovery by an outage that followed it. If the leader was spared, the healing can
// disturb the clients more than the fault did, so its effect counts too.
func (t *trialRecord) lastRecovery(o observe.Observations, recovered time.Duration, out gap) recovery {
	r := recovery{at: recovered}
	end := max(t.end, out.To)
	addOutage := func() {
		onlyIdle := out.mostlyIdle() && out.Coarse(out.idle)
		if out.To <= r.at || onlyIdle {
			return
		}

		to := o.Recovery(t.from, out.To, end)
		if to == observe.Never && !out.Open && out.length() < observe.RecoveryWindow {
			to = out.To // the trial ended too soon after a short gap to judge the latency
		}
		r.extend(out.From, to)
	}

	if out.From < t.heal {
		addOutage()
	}
	if t.traits().Election == faultkind.ElectionNone && t.heal != observe.Never && r.at < t.heal {
		r.extend(t.heal, o.Recovery(t.from, t.heal, end))
	}
	addOutage()
	return r
}

// held returns a note if earlier operations delayed the recovery after the cluster had begun to serve new ones.
func (t *trialRecord) held(recovered time.Duration) anomalies {
	if t.recover == observe.Never || recovered <= t.recover+observe.RecoveryWindow {
		return nil
	}
	return anomaly(finding.RecoveryHeld,
		finding.Values{"cluster_ms": t.recover - t.command, "client_ms": recovered - t.command})
}
