package diagnosis

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// Thresholds for detecting CPU contention, as fractions of an interval. Occasional run-queue waits are normal,
// especially on a host that runs several nodes and the load generator.
const (
	busyMin     = 0.85 // CPU utilization of the host, or of one process relative to a single CPU
	withheldMin = 0.1  // time that a node lost to CPU steal or throttling
	// waitRatioMin is the threshold for the ratio of a process's run-queue wait to its CPU time. It detects contention
	// when the process is restricted to a few CPUs.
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
			of(telemetry.RunQueue) >= max(withheldMin, waitRatioMin*of(telemetry.CPUTime))
	})
}

// rate returns a node's total for one kind of telemetry, divided by the length of the recorded interval.
func (r *Recording) rate(n Node, kind telemetry.Kind) float64 {
	return float64(n.Totals[kind]) / float64(r.length())
}

// shortOfCPUInTail reports whether the CPUs were contended while the slow requests were in progress.
func (a *accountant) shortOfCPUInTail() bool {
	return a.scarce || slices.ContainsFunc(a.Nodes, func(n Node) bool {
		return a.enriched(telemetry.RunQueue, n.ID) || a.enriched(telemetry.Steal, n.ID) ||
			a.enriched(telemetry.Throttled, n.ID)
	})
}

// runQueueShare returns the fraction of a segment's unattributed time that is due to a node's run-queue wait. Without
// CPU contention, the node's average wait explains at most one time slice, and only wait above that average explains
// more. Otherwise the normal waits of other threads would make a stalled fsync look like CPU contention.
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

// chargeRunQueue attributes the run-queue wait on either node of the segment to CPU contention. If the nodes share a
// host, the part that overlaps any node's garbage collection is attributed to GC instead.
func (b *bill) chargeRunQueue() {
	share := b.runQueueShare(b.node)
	by := b.node
	if other := b.runQueueShare(b.peer); other > share && b.peer != anyNode {
		share = other
		by = b.peer
	}
	us := share * b.left
	if collecting, collector := b.covered(telemetry.GC, anyNode, b.from, b.to); collector != 0 && !b.Remote {
		b.charge(item{GC, collector, "waiting for a CPU during garbage collection"}, collecting*us)
		us *= 1 - collecting
	}
	b.charge(item{CPU, by, "waiting for a CPU"}, us)
}
