package diagnosis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// The kinds into which [accountant.classifySilences] sorts the [Silent] spans. They are not stored.
const (
	stopped    telemetry.Kind = "stopped"      // no thread of the process was runnable
	outOfQuota telemetry.Kind = "out-of-quota" // the cgroup had used up its CPU quota
)

// A node's pauses are a cause if they add up to pausedMin, and to pausedShareMin of the interval.
const (
	pausedMin      = Micros(90_000)
	pausedShareMin = 0.02
)

func (s Span) length() Micros { return s.To - s.From }

func (s Span) overlaps(other Span) bool { return s.From < other.To && s.To > other.From }

func totalOf(spans []Span) (total Micros) {
	for _, s := range spans {
		total += s.length()
	}
	return total
}

// increase returns how much a counter of a node grew during s, without the usual growth in the rest of its samples.
func (a *accountant) increase(n Node, kind telemetry.Kind, s Span) (us float64) {
	const usualMax = 0.7 // a higher mean is due to the silences themselves
	for _, sample := range a.spans[spanKey{kind, n.ID}] {
		if sample.overlaps(s) {
			rest := max(0, s.From-sample.From) + max(0, sample.To-s.To)
			us += max(0, float64(sample.Amount)-min(usualMax, a.rate(n, kind))*float64(rest))
		}
	}
	return us
}

// classifySilences finds out why a node was silent. A process that is only short of CPU time accumulates run-queue
// wait, CPU time or steal meanwhile, and a stopped one does not. The counters are too coarse to decide a single short
// silence, so those follow the majority.
func (a *accountant) classifySilences(n Node) {
	kind := Silent
	if n.Counts == nil { // a recording of an earlier release
		kind = telemetry.Pause
	}

	silences := a.spans[spanKey{kind, n.ID}]
	// CPU steal affects all processes of a host, so it does not explain repeated silences of only one.
	own := totalOf(silences)
	alone := !a.Remote && len(a.Nodes) > 1 && len(silences) > 1 && own >= 2*pausedMin &&
		3*own >= 2*totalOf(a.spans[spanKey{kind, anyNode}])
	var all, long []Span
	var balance Micros
	for _, s := range silences {
		if throttled, _ := a.covered(telemetry.Throttled, n.ID, s.From, s.To); throttled >= 0.2 {
			s.Kind = outOfQuota
			a.add(s)
			continue
		}

		s.Kind = stopped
		all = append(all, s)
		runnable := a.increase(n, telemetry.RunQueue, s) + a.increase(n, telemetry.CPUTime, s)
		if !alone {
			runnable += 2 * a.increase(n, telemetry.Steal, s)
		}

		if runnable >= 0.6*float64(s.length()) {
			balance -= s.length()
		} else if s.length() >= pausedMin {
			long = append(long, s)
		} else {
			balance += s.length()
		}
	}

	if balance <= 0 {
		all = long
	}

	for _, s := range all {
		a.add(s)
	}
}

// spurious reports whether a span's retransmissions coincide with a silent node. A process that does not read delays
// its ACKs, so its peers retransmit although nothing was lost.
func (a *accountant) spurious(s Span) bool {
	const sampling = 50_000
	return slices.ContainsFunc(a.spans[spanKey{Silent, anyNode}], func(silence Span) bool {
		return silence.Node != 0 && silence.From < s.To && silence.To+sampling > s.From
	})
}

// chargeStops attributes the time in which a node of the segment did not run at all.
func (b *bill) chargeStops() {
	nodes := slices.Compact([]uint64{b.node, b.peer})
	if paused, _ := b.covered(telemetry.Pause, 0, b.from, b.to); b.stage == sendLag && paused > 0 {
		nodes = []uint64{anyNode} // the whole host may have been stopped
	}
	for _, node := range nodes {
		b.chargeBlocked(stopped, node, Pause, "while the process was stopped")
		b.chargeBlocked(outOfQuota, node, CPU, byQuota)
	}
}

// Why a node lacks CPU time.
const byQuota, byOthers = "throttled by the CPU quota", "other processes use the CPUs"

// rhythm describes the size and the period of pauses.
func rhythm(pauses []Span) string {
	size := medianOf(pauses, Span.length)
	if len(pauses) == 1 {
		return "once for " + size.String()
	}
	var periods []Span
	for i, s := range pauses[1:] {
		periods = append(periods, Span{From: pauses[i].From, To: s.From})
	}
	return fmt.Sprintf("%d times, typically for %v every %v", len(pauses), size, medianOf(periods, Span.length))
}

// checkPauses reports the nodes that were stopped. A pause that led to an election is evidence of that election.
func (a *accountant) checkPauses(c *conditions) {
	for _, n := range a.Nodes {
		pauses := slices.DeleteFunc(slices.Clone(a.spans[spanKey{stopped, n.ID}]), a.ledToElection)
		total := totalOf(pauses)
		share := float64(total) / float64(max(1, a.To-a.From))
		if total >= pausedMin && share >= pausedShareMin && (len(pauses) > 1 || total >= 2*pausedMin) {
			c.add(Pause, n.ID, "Node %d was stopped %s: %.0f%% of the time.", n.ID, rhythm(pauses), 100*min(1, share))
		}
	}
}

func (a *accountant) ledToElection(pause Span) bool {
	return slices.ContainsFunc(a.spans[spanKey{Leaderless, anyNode}], pause.overlaps)
}
