package diagnosis

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/node/telemetry"
)

// The evidence that CPUs are contended, as fractions of an interval. Threads wait for a CPU now and then on any host,
// in particular on one that runs several nodes and the load generator.
const (
	busyMin     = 0.85 // the host's CPUs were busy, or one process used this much of a CPU
	withheldMin = 0.1  // steal, throttling or pauses kept a node from running
	// waitRatioMin is how many times longer than they ran a process's threads waited. This also finds contention for
	// the few CPUs to which the process is confined.
	waitRatioMin = 5
)

// timeSlice is about how long a thread waits behind another one if the CPUs are not contended.
const timeSlice Micros = 3_000

// shortOfCPU reports whether the CPUs were contended over the whole interval.
func (r *Recording) shortOfCPU() bool {
	return slices.ContainsFunc(r.Nodes, func(n Node) bool {
		of := func(kind telemetry.Kind) float64 { return r.rate(n, kind) }
		return max(of(telemetry.HostBusy), of(telemetry.CPUTime)) >= busyMin ||
			max(of(telemetry.Steal), of(telemetry.Throttled)) >= withheldMin ||
			n.ID != 0 && of(telemetry.Pause) >= withheldMin ||
			of(telemetry.RunQueue) >= max(withheldMin, waitRatioMin*of(telemetry.CPUTime))
	})
}

// rate returns a node's total, divided by the length of the interval.
func (r *Recording) rate(n Node, kind telemetry.Kind) float64 {
	return float64(n.Totals[kind]) / float64(max(1, r.To-r.From))
}

// shortOfCPUInTail reports whether the CPUs were contended while the slow requests were in progress.
func (a *accountant) shortOfCPUInTail() bool {
	return a.scarce || slices.ContainsFunc(a.Nodes, func(n Node) bool {
		return a.enriched(telemetry.RunQueue, n.ID) || a.enriched(telemetry.Steal, n.ID) ||
			a.enriched(telemetry.Throttled, n.ID) || n.ID != 0 && a.enriched(telemetry.Pause, n.ID)
	})
}

// runQueueShare returns the share of the remaining time that a node's run-queue wait explains. Unless the CPUs were
// contended, the node's usual wait explains at most a time slice, and only the wait above that level explains more.
// Otherwise a stalled fsync would count as a wait for a CPU, because other threads keep waiting as they always do.
func (b *bill) runQueueShare(node uint64) float64 {
	fraction, _ := b.covered(telemetry.RunQueue, node, b.from, b.to)
	i := slices.IndexFunc(b.Nodes, func(n Node) bool { return n.ID == node })
	if b.scarce || i < 0 || b.left <= float64(timeSlice) {
		return fraction
	}
	usual := min(0.99, 1-math.Exp(-b.rate(b.Nodes[i], telemetry.RunQueue)))
	first := float64(timeSlice) / b.left
	return first*fraction + (1-first)*min(fraction, max(0, fraction-usual)/(1-usual))
}

// chargeRunQueue charges the wait for a CPU at either end of the segment. On a shared host, it charges garbage
// collection for the fraction of the time in which the collectors of any node occupied the CPUs.
func (b *bill) chargeRunQueue() {
	share, by := b.runQueueShare(b.node), b.node
	if other := b.runQueueShare(b.peer); other > share {
		share, by = other, b.peer
	}
	us := share * b.left
	if collecting, collector := b.covered(telemetry.GC, anyNode, b.from, b.to); collector != 0 && !b.Remote {
		b.charge(item{GC, collector, "waiting for a CPU during garbage collection"}, collecting*us)
		us *= 1 - collecting
	}
	b.charge(item{CPU, by, "waiting for a CPU"}, us)
}
