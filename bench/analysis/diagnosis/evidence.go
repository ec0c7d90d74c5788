package diagnosis

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// facts holds totals across recordings, from which the evidence texts are built.
type facts struct {
	request            string // the word for a request in messages
	duration           Micros
	offered, completed int
	reads              int
	elections          int
	totals             map[telemetry.Kind]map[uint64]int64
	ordinary           ledger // optional breakdown of median requests, for comparison
}

func factsOf(recordings []*Recording) facts {
	f := facts{request: "commit", totals: map[telemetry.Kind]map[uint64]int64{}}
	for _, r := range recordings {
		if r.Clients {
			f.request = "write"
		}
		if r.Reads > 0 && r.Reads == r.Offered {
			f.request = "read"
		}

		f.reads += r.Reads
		f.duration += r.length()
		f.offered += r.Offered
		f.completed += r.Completed

		for _, n := range r.Nodes {
			for kind, total := range n.Totals {
				if f.totals[kind] == nil {
					f.totals[kind] = map[uint64]int64{}
				}
				f.totals[kind][n.ID] += total
			}
		}

		for _, s := range r.Spans {
			if s.Kind == Leaderless || s.Kind == LeaderChanged {
				f.elections++
			}
		}
	}

	return f
}

// percent formats the largest per-process total as a percentage of the duration. It returns "" for values below 1%.
func (f facts) percent(format string, kind telemetry.Kind) string {
	var largest int64
	for _, total := range f.totals[kind] {
		largest = max(largest, total)
	}
	if percent := 100 * float64(largest) / float64(max(1, f.duration)); percent >= 1 {
		return fmt.Sprintf(format, min(100, percent))
	}
	return ""
}

// context returns descriptions of the counters that are relevant to a cause.
func (f facts) context(code Code) []string {
	switch code {
	case Disk:
		return []string{f.percent("I/O pressure %.0f%%", telemetry.IOPressure)}
	case CPU:
		return []string{
			f.percent("host CPUs %.0f%% busy", telemetry.HostBusy), f.percent("steal %.0f%%", telemetry.Steal),
			f.percent("throttled %.0f%% of the time", telemetry.Throttled),
		}
	case Apply:
		return []string{f.percent("state machine %.0f%% busy", telemetry.Applied)}
	case GC:
		return []string{f.percent("the collector used %.0f%% of a process's CPUs", telemetry.GC)}
	case Compaction:
		return []string{f.percent("flushes and compactions ran %.0f%% of the time", telemetry.Compaction)}
	case Snapshot:
		return []string{f.percent("snapshots ran %.0f%% of the time", telemetry.Snapshot)}
	case LinkLoss, CongestionWindow:
		var count int64
		for _, total := range f.totals[telemetry.Retransmits] {
			count += total
		}
		return []string{fmt.Sprintf("retransmissions: %d in %v", count, f.duration)}
	case Election:
		return []string{fmt.Sprintf("leader changes: at least %d", f.elections)}
	default:
		return nil
	}
}

// describe sets the node and the evidence of a cause.
func (f facts) describe(c *Cause, l ledger) {
	hows, nodes, total := map[string]float64{}, map[uint64]float64{}, l.of(c.Code)
	for _, it := range l.items() {
		if it.code == c.Code {
			hows[it.how] += l[it]
			nodes[it.node] += l[it]
		}
	}

	for node, us := range nodes {
		if us > 0.8*total {
			c.Node = node
		}
	}

	var parts []string
	for i, how := range slices.SortedFunc(maps.Keys(hows), func(a, b string) int {
		return cmp.Or(cmp.Compare(hows[b], hows[a]), cmp.Compare(a, b))
	}) {
		if i == 0 {
			c.how = how
		}
		if i < 3 && hows[how] >= max(1, 0.05*total) {
			parts = append(parts, fmt.Sprintf("%v %s", Micros(hows[how]), how))
		}
	}

	if c.Code == Unknown && float64(c.Time) > 1.5*total {
		parts = append(parts, "causes that are too small, or no larger in slow requests than in ordinary ones")
	}

	sentences := []string{strings.Join(parts, ", ")}
	if f.ordinary != nil && c.Code != Unknown {
		sentences = append(sentences, fmt.Sprintf("%v in a median %s", Micros(f.ordinary.of(c.Code)), f.request))
	}
	c.Evidence = cmp.Or(join("; ", append(sentences, f.context(c.Code)...)), "less than 1 µs") + "."
}

func join(separator string, parts []string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

func (f facts) perSecond(n int) float64 { return float64(n) * 1e6 / float64(max(1, f.duration)) }

// headroom returns the summary for a run in which the system sustained the offered load.
func (f facts) headroom() string {
	if f.offered == 0 {
		return "The throughput was not recorded."
	}
	return join("; ", []string{
		fmt.Sprintf("The limit was not reached at %.0f ops/s", f.perSecond(f.offered)),
		f.percent("host CPUs %.0f%% busy", telemetry.HostBusy), f.percent("state machine %.0f%% busy", telemetry.Applied),
	}) + "."
}

// limit returns the summary for a run in which the system did not sustain the offered load.
func (f facts) limit() string {
	if float64(f.completed) >= sustained*float64(f.offered) {
		return fmt.Sprintf("%.0f ops/s was completed, but with too high a latency or send lag.", f.perSecond(f.offered))
	}
	return fmt.Sprintf("%.0f of %.0f ops/s were completed.", f.perSecond(f.completed), f.perSecond(f.offered))
}

// notes describes the measurements that the recordings lack.
func notes(recordings []*Recording) (notes []string) {
	add := func(format string, args ...any) {
		if note := fmt.Sprintf(format, args...); !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}

	requests := 0
	skipped := 0
	for _, r := range recordings {
		requests += r.Requests
		skipped += r.Skipped
		switch {
		case r.Sampled:
			add("Only stage samples are available, as from an earlier release. They miss most slow commits, and do not " +
				"measure the client, GC, CPU waits, retransmissions, compactions or snapshots.")
		case !r.traced():
			add("No stages were recorded: the system does not provide them, or tracing is off. " +
				"Only the client's delays and leader changes can be attributed. For another system, raftmark probe " +
				"counts the fsyncs and round trips of a write.")
		case !r.Clients:
			add("Times are measured inside the nodes, from the arrival of a request until its result. Clients are not observed.")
		}

		if r.Reads > 0 && r.Reads < r.Offered && len(r.ReadBody) == 0 {
			add("Reads are not diagnosed separately: they went through the log, or the nodes do not trace them.")
		}

		for _, m := range r.Members {
			if m.Problem != "" && !m.Down {
				add("Node %d is not ready: %s.", m.ID, m.Problem)
			}
		}

		for _, n := range r.Nodes {
			if n.ID != 0 && !r.Sampled && !slices.Contains(n.Measured, telemetry.RunQueue) {
				add("Run-queue wait is not measured on node %d, so CPU contention appears as other causes.", n.ID)
			}
		}

		if len(r.Tail) == 0 {
			add("The slowest 1%% needs at least 100 requests.")
		}
	}

	if skipped > requests/100 {
		add("Telemetry covers %.0f%% of the requests.", 100*float64(requests)/float64(requests+skipped))
	}
	return notes
}

func (r *Recording) traced() bool {
	return slices.ContainsFunc(r.Body, func(q Request) bool { return q.server() != 0 })
}

// Subject returns the cause's code and the affected node, such as "disk (node 2)".
func (c Cause) Subject() string {
	switch {
	case c.Node == 0:
		return string(c.Code)
	case slices.Contains([]Code{LinkDelay, LinkLoss, Bandwidth, CongestionWindow, Batching}, c.Code) ||
		c.how == windowWait.String():
		return fmt.Sprintf("%s (to node %d)", c.Code, c.Node)
	case c.Code == Election:
		return fmt.Sprintf("%s (won by node %d)", c.Code, c.Node)
	default:
		return fmt.Sprintf("%s (node %d)", c.Code, c.Node)
	}
}

// Title returns the metric's display name.
func (m Metric) Title() string {
	return map[Metric]string{
		Median:     "median",
		Tail:       "slowest 1%",
		Throughput: "throughput limit",
		Outage:     "outages",
		Health:     "health",
		Exported:   "metrics",
		Conditions: "conditions",
		ReadMedian: "median read",
		ReadTail:   "slowest reads",
	}[m]
}

// Healthy reports whether the headline claims that nothing is wrong.
func (d *Diagnosis) Healthy() bool {
	return d.healthy && d.Trials == "" && len(d.Findings) > 0 && len(d.Reasons()) == 0
}

// Headline returns the diagnosis in a sentence or two.
func (d *Diagnosis) Headline() string {
	if d.Trials != "" {
		steady := d.WithoutFaults()
		return d.Trials + " Without faults: " + steady.Headline()
	}
	if d.verdict != "" {
		return d.verdict
	}
	if len(d.Findings) == 0 {
		return "The writes are not diagnosed, because they have no telemetry."
	}

	reasons := d.Reasons()
	if len(reasons) == 0 {
		median := d.Findings[0]
		c := median.Causes[0]
		if d.healthy {
			return fmt.Sprintf("Nothing is wrong. A median %s takes %v, and no measurement stands out.", d.request, median.Time)
		}
		if c.Code == Unknown {
			return "The cause is unknown: " + cmp.Or(d.blind, "the measurements do not account for most of the latency") + "."
		}
		return fmt.Sprintf("No single cause stands out. The largest share of a median %s is %s, with %.0f%% of %v.",
			d.request, c.Code, 100*c.Share, median.Time)
	}

	c := reasons[0]
	first, _, _ := strings.Cut(c.Evidence+" ", ". ")
	text := fmt.Sprintf("The main cause is %s. %s.", c.Subject(), first)
	if of := map[Metric]string{
		Median:     "the median " + d.request + " latency",
		Tail:       "the extra latency of the slowest 1% of " + d.request + "s",
		ReadMedian: "the median read latency",
		ReadTail:   "the extra latency of the slowest 1% of reads",
		Throughput: "the waiting time at the throughput limit",
	}[c.Metric]; of != "" {
		text = fmt.Sprintf("The main cause is %s: %.0f%% of %s.", c.Subject(), 100*c.Share, of)
	}

	for _, c := range reasons[1:] {
		text += " A further cause is " + c.Subject() + "."
	}
	return text
}

// Sections returns the findings in the order for display: health, conditions, and then the divisions of the latency.
func (d *Diagnosis) Sections() []Finding {
	rank := func(f Finding) int { return -slices.Index([]Metric{Conditions, Health}, f.Metric) }
	return slices.SortedStableFunc(slices.Values(d.Findings), func(a, b Finding) int { return rank(a) - rank(b) })
}
