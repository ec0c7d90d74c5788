package diagnosis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// Thresholds of the conditions.
const (
	slowFsync     = Micros(4_000) // median
	writeCPU      = 500           // allowance in µs for the CPU time of a log write
	throttledMin  = 0.05          // fraction of the time
	saturatedHost = 0.92          // CPU utilization
	collectingMin = 0.1           // fraction of a node's CPUs
	// Large requests are a cause from these rates in bytes per second, if the slowest 1% take at least harmMin.
	largeWritesMin, largeReadsMin        = 1e6, 4e6
	harmMin                       Micros = 5_000
	// largeValue is the mean size from which values count as large even if they are the cluster's usual load.
	largeValue = 96 << 10
)

// conditions holds causes that are measured directly, and not as a share of the latency. They include what the critical
// path hides: a member that the quorum does not wait for, or requests that have not reached a stopped leader.
type conditions []Cause

const summaryOfConditions = "Measured on the nodes and links."

// add reports a cause, or adds evidence to it.
func (c *conditions) add(code Code, node uint64, format string, args ...any) *Cause {
	evidence := fmt.Sprintf(format, args...)
	known := c.find(code)
	if known == nil {
		*c = append(*c, Cause{Code: code, Metric: Conditions, Node: node, Named: true, Evidence: evidence})
		return c.find(code)
	}
	known.Evidence += " " + evidence
	if known.Node != node {
		known.Node = 0
	}
	return known
}

func (c conditions) find(code Code) *Cause {
	if i := slices.IndexFunc(c, func(c Cause) bool { return c.Code == code }); i >= 0 {
		return &c[i]
	}
	return nil
}

// conditionsOf returns the conditions that occur in more than half of the recordings.
func conditionsOf(accountants []*accountant) (common conditions) {
	seen := map[Code]int{}
	for _, a := range accountants {
		var c conditions
		a.checkPauses(&c)
		a.checkClientLines(&c)
		a.checkLinks(&c)
		for _, n := range a.Nodes {
			if n.ID != 0 {
				a.checkLoad(&c, n)
				a.checkResources(&c, n)
			}
		}

		a.checkElections(&c)
		for _, cause := range c {
			seen[cause.Code]++
			if seen[cause.Code] == len(accountants)/2+1 {
				common = append(common, cause)
			}
		}
	}

	return common
}

func (a *accountant) checkLoad(c *conditions, n Node) {
	if tail := slices.Concat(a.Tail, a.ReadTail); len(tail) > 0 &&
		quantileOf(tail, 0.75, func(q Request) Micros { return q.latency() }) < harmMin {
		return
	}

	report := func(code Code, kind telemetry.Kind, what string, rateMin float64) {
		if bytes, count := n.Totals[kind], n.Counts[kind]; count >= stallsMin && a.perSecond(bytes) >= rateMin {
			c.add(code, n.ID, "Node %d handles %.0f %s per second of %s on average: %s/s.", n.ID, a.perSecond(count), what,
				formatBytes(float64(bytes/count)), formatBytes(a.perSecond(bytes)))
		}
	}

	if count := n.Counts[telemetry.LargeWrite]; n.Totals[telemetry.LargeWrite] >= count*largeValue ||
		count < int64(a.Offered-a.Reads)/2 {
		report(LargeValues, telemetry.LargeWrite, "large writes", largeWritesMin)
	}
	report(LargeReads, telemetry.LargeRead, "large reads", max(largeReadsMin, a.perSecond(n.Totals[telemetry.LargeWrite])))
}

func (a *accountant) checkResources(c *conditions, n Node) {
	of := func(kind telemetry.Kind) float64 { return a.rate(n, kind) }
	waited := of(telemetry.RunQueue)
	ran := of(telemetry.CPUTime)
	switch stops := a.spans[spanKey{outOfQuota, n.ID}]; {
	case of(telemetry.Throttled) >= throttledMin:
		how := "for " + Micros(n.Totals[telemetry.Throttled]).String()
		if len(stops) > 0 {
			how = rhythm(stops)
		}
		c.add(CPU, n.ID, "A cgroup's CPU quota throttled node %d %s; it used %.2f CPUs.", n.ID, how, ran).how = byQuota

	case waited >= max(0.5, waitRatioMin*ran) ||
		(of(telemetry.HostBusy) >= saturatedHost && waited >= max(withheldMin, 2*ran)):
		cpu := c.add(CPU, n.ID, "Node %d ran for %v and waited %v for a CPU, on a host that was %.0f%% busy.", n.ID,
			Micros(n.Totals[telemetry.CPUTime]), Micros(n.Totals[telemetry.RunQueue]), 100*min(1, of(telemetry.HostBusy)))
		used := 0.0
		for _, process := range a.Nodes {
			used += a.rate(process, telemetry.CPUTime)
		}
		if used < busyMin && cpu.how == "" { // the cluster's own work would not fill even one CPU
			cpu.how = byOthers
		}
	}

	slow := slowFsync
	if of(telemetry.HostBusy) >= busyMin { // a log write also waits for a CPU, like the rest of the process
		slow += slowFsync + Micros(writeCPU*waited/max(ran, 0.01))
	}
	if n.Fsync >= slow {
		disk := c.add(Disk, n.ID, "A median log write with its fsync takes %v on node %d.", n.Fsync, n.ID)
		disk.Time = max(disk.Time, n.Fsync)
	}
	if share := of(telemetry.GC); share >= collectingMin {
		c.add(GC, n.ID, "Garbage collection takes %.0f%% of the CPUs of node %d.", 100*share, n.ID)
	}
}

func (a *accountant) checkElections(c *conditions) {
	elections := slices.DeleteFunc(slices.Clone(a.spans[spanKey{Leaderless, anyNode}]), func(s Span) bool {
		return !s.overlaps(Span{From: a.From, To: a.To})
	})
	if len(elections) == 0 {
		return
	}
	winner := elections[len(elections)-1].Node
	c.add(Election, winner, "Leader changes interrupted the replication %s.", rhythm(elections))
	pauses := a.spans[spanKey{stopped, anyNode}]
	if i := slices.IndexFunc(pauses, a.ledToElection); i >= 0 {
		c.add(Election, winner, "Node %d was stopped for %v at that time.", pauses[i].Node, pauses[i].length())
	}
}

func (r *Recording) elected() bool {
	return slices.ContainsFunc(r.Spans, func(s Span) bool { return s.Kind == Leaderless })
}

// health returns the most severe problem of the membership, or false if there is none.
func (r *Recording) health() (Finding, bool) {
	voters := 0
	up := 0
	for _, m := range r.Members {
		if !m.Learner {
			voters++
			if !m.Down {
				up++
			}
		}
	}

	var c conditions
	code := MemberDown
	switch {
	case voters > 0 && up <= voters/2:
		code = NoQuorum
		c.add(code, 0, "The cluster has lost its quorum, and cannot commit.")
	case r.NoLeader:
		code = NoLeader
		c.add(code, 0, "The cluster has no leader, and cannot commit.")
	}

	for _, m := range r.Members {
		if m.Down || (m.Problem != "" && code != MemberDown) {
			c.add(code, m.ID, "Node %d: %s.", m.ID, m.Problem)
		} else if m.Restarted && !r.elected() {
			c.add(code, m.ID, "Node %d was down, and has restarted.", m.ID)
		}
	}

	if len(c) == 0 {
		return Finding{}, false
	}

	c[0].Metric = Health
	summary := fmt.Sprintf("Voters that are down: %d of %d. A quorum needs %d.", voters-up, voters, voters/2+1)
	return Finding{Metric: Health, Causes: c, Summary: summary}, true
}
