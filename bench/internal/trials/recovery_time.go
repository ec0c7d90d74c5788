package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/finding"
)

// recovery returns when service was back to normal, or Never. first is the new leader's first acknowledgement. held
// concerns the failover, because the client did not cause a later outage.
func (t *trialRecord) recovery(
	o observe.Observations, first time.Duration, out observe.Gap, mostlyIdle bool,
) (recovered time.Duration, held anomalies) {
	since := first
	if t.overWhenHealed() {
		since = t.heal
	}
	if since == observe.Never {
		return observe.Never, nil
	}

	end := max(t.end, out.To)
	recovered = o.Recovery(t.from, since, end)
	held = t.held(recovered)
	if recovered != observe.Never && recovered < out.To && out.To-out.From >= observe.RecoveryWindow && !mostlyIdle {
		recovered = o.Recovery(t.from, out.To, end) // the longest outage followed the failover
	}
	return recovered, held
}

// overWhenHealed reports whether recovery is measured from the healing of the fault. That applies if clients were
// served during the fault, continuously or intermittently.
func (t *trialRecord) overWhenHealed() bool {
	return t.traits().Lasts() && (t.traits().Election == faultkind.ElectionNone || t.traits().Mixed)
}

// held returns a note if earlier operations delayed the recovery after the cluster had begun to serve new ones.
func (t *trialRecord) held(recovered time.Duration) anomalies {
	if t.recover == observe.Never || recovered <= t.recover+observe.RecoveryWindow {
		return nil
	}
	return anomaly(finding.RecoveryHeld,
		finding.Values{"cluster_ms": t.recover - t.command, "client_ms": recovered - t.command})
}
