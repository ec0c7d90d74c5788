package diagnosis

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// Code identifies a cause of latency.
type Code string

// The causes.
const (
	Disk       Code = "disk"
	LinkDelay  Code = "link-delay"
	LinkLoss   Code = "link-loss"
	Window     Code = "window"
	Batching   Code = "batching"
	CPU        Code = "cpu"
	Apply      Code = "apply"
	GC         Code = "gc"
	Compaction Code = "compaction"
	Snapshot   Code = "snapshot"
	Election   Code = "election"
	Client     Code = "client"
	Unknown    Code = "unknown"

	Pause        Code = "pause" // a node's process or its host was stopped; throttling by a cgroup quota is CPU
	Bandwidth    Code = "bandwidth"
	LargeValues  Code = "large-values"
	LargeReads   Code = "large-reads"
	DatabaseSize Code = "db-size" // the database is near its quota

	CongestionWindow Code = "congestion-window" // packet loss keeps the transport's congestion window small

	Alarm          Code = "alarm" // the server has raised an alarm
	FailedRequests Code = "failed-requests"
	Defrag         Code = "defrag"
	Watchers       Code = "watchers"
	Diverged       Code = "diverged" // a member has other data, or belongs to another cluster
)

// The causes of the metric [Health]. They take precedence over the others.
const (
	NoQuorum   Code = "no-quorum"
	NoLeader   Code = "no-leader"
	MemberDown Code = "member-down"
)

// Codes returns all codes.
func Codes() []Code {
	return []Code{Disk, LinkDelay, LinkLoss, Window, Batching, CPU, Apply, GC, Compaction, Snapshot, Election, Client,
		Pause, Bandwidth, CongestionWindow, LargeValues, LargeReads, DatabaseSize, Alarm, FailedRequests, Defrag, Watchers,
		Diverged, NoQuorum, NoLeader, MemberDown, Unknown}
}

// Metric identifies the measurement that is being diagnosed.
type Metric string

// The metrics.
const (
	Median     Metric = "p50"        // the latency of the requests from the 40th to the 60th percentile
	Tail       Metric = "p99"        // the extra latency of the slowest 1%, compared with Median
	Throughput Metric = "throughput" // the time that requests waited under overload
	Outage     Metric = "outage"     // the longest time without an acknowledged write during a failover
	Health     Metric = "health"     // whether the cluster has a quorum, a leader and all its members
	// Conditions holds causes that are measured on a node or link. Like those of Health, they have no share.
	Conditions Metric = "conditions"
	// ReadMedian and ReadTail are Median and Tail for the reads of a load that also has writes.
	ReadMedian Metric = "read-p50"
	ReadTail   Metric = "read-p99"
)

func (m Metric) ofReads() bool { return m == ReadMedian || m == ReadTail }

const (
	// enrichment is the minimum ratio of a cause's time in slow requests to its time in median requests.
	enrichment = 1.25
	// sustained is the minimum fraction of the offered operations that a system must complete to count as keeping up.
	sustained = 0.95
	// shareMin is the share below which a cause is counted as unknown.
	shareMin = 0.01
	// Without a named cause, nothing is wrong if the median, and the excess of the slowest 1%, are below these times.
	healthyMedian, healthyTail Micros = 10_000, 50_000
)

// Findings rank by the time that they cost. These rank below the latency of writes, in this order.
const costOfConditions, costOfReads, costOfOutages = -1, -2, -3

// Cause describes how much one cause contributes to one metric.
type Cause struct {
	Code     Code    `json:"code"`
	Metric   Metric  `json:"metric"`
	Share    float64 `json:"share"`
	Evidence string  `json:"evidence"`
	Advice   string  `json:"advice"`
	// Node is the affected node, or the follower of the affected link. It is 0 unless a single node is responsible.
	Node uint64 `json:"node"`
	// Named is set if the headline names the cause. [Diagnosis.Reasons] and [Diagnosis.Causes] set it.
	Named bool `json:"named,omitempty"`

	Time        Micros   `json:"-"` // mean time per request
	Changes     []Change `json:"-"` // the settings that Advice proposes
	how         string   // description of the largest contribution
	heavyWrites bool     // see Diagnosis.noteWriteVolume
}

// Finding is the diagnosis of one metric.
type Finding struct {
	Metric Metric
	Time   Micros  // the total that is divided among the causes
	Causes []Cause // largest first; the shares add up to 1
	// Named is set if the first cause is dominant enough to be reported as the main cause.
	Named    bool
	Summary  string // a description of the measurement
	cost     float64
	isolated bool // the first cause of the slowest 1% appeared only in a few short stalls
}

// Diagnosis is the diagnosis of one benchmark configuration (arm) or running cluster.
type Diagnosis struct {
	Findings []Finding // empty if there were no requests
	Notes    []string  // descriptions of missing measurements
	// Trials is a sentence about the fault trials. It is empty if there were none.
	Trials string

	request string // the word for a request in messages: commit, write or read
	healthy bool   // the latency is low and fully observed, and all members are ready
	verdict string // the headline, if it comes from a server's metrics
	blind   string // why most of the latency cannot be attributed; empty if unknown

	topology  *result.Topology
	placement string // the advice for link delay, if the topology is known
}

// Reasons returns the causes that the headline names, each code once, and the main cause first. Health comes first,
// then the throughput limit, then the causes by the latency that they added, and then the outages of fault trials.
func (d *Diagnosis) Reasons() (reasons []Cause) {
	findings := slices.Clone(d.Findings)
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Compare(b.cost, a.cost)
	})
	for _, f := range findings {
		for i, c := range f.Causes {
			c.Named = c.Named || (i == 0 && f.Named)
			if c.Named && !slices.ContainsFunc(reasons, func(r Cause) bool { return r.Code == c.Code }) {
				reasons = append(reasons, c)
			}
		}
	}
	return reasons
}

// Reason returns the main cause, or false if no cause is named.
func (d *Diagnosis) Reason() (Cause, bool) {
	if reasons := d.Reasons(); len(reasons) > 0 {
		return reasons[0], true
	}
	return Cause{}, false
}

// Causes returns the causes of all metrics, grouped by metric and sorted by descending share. The metric of
// [Diagnosis.Reason] comes first.
func (d *Diagnosis) Causes() []Cause {
	causes, reasons := []Cause{}, d.Reasons()
	reason, _ := d.Reason()
	for _, f := range d.Findings {
		for _, c := range f.Causes {
			c.Named = slices.ContainsFunc(reasons, func(r Cause) bool { return r.Code == c.Code && r.Metric == c.Metric })
			causes = append(causes, c)
		}
	}

	rank := func(c Cause) int {
		if c.Metric == reason.Metric {
			return -1
		}
		return slices.Index([]Metric{Health, Median, Tail, Throughput, Outage, ReadMedian, ReadTail, Conditions}, c.Metric)
	}
	slices.SortStableFunc(causes, func(a, b Cause) int { return cmp.Compare(rank(a), rank(b)) })
	return causes
}

// Diagnose attributes the latency in the recordings of one configuration to causes.
func Diagnose(recordings []Recording) Diagnosis { return diagnoseIn(recordings, nil) }

// diagnoseIn is [Diagnose] for an emulated topology, which may be nil.
func diagnoseIn(recordings []Recording, t *result.Topology) Diagnosis {
	var below, beyond []*Recording // recordings below and beyond the throughput limit
	for i := range recordings {
		if r := &recordings[i]; len(r.Body) > 0 {
			if !r.Limit {
				below = append(below, r)
			}
			if r.Limit || r.overloaded() {
				beyond = append(beyond, r)
			}
		}
	}

	if len(below) == 0 {
		below = beyond
	}

	d := Diagnosis{topology: t}
	var accountants []*accountant
	if len(below) > 0 {
		accountants = d.addLatency(below, beyond)
	} else { // a condition may be the reason why nothing completed
		for i := range recordings {
			if recordings[i].Offered > 0 || recordings[i].elected() {
				accountants = append(accountants, newAccountant(placed{&recordings[i], t}))
			}
		}
	}

	for i := range recordings {
		if f, ok := recordings[i].health(); ok {
			f.cost = math.Inf(1)
			d.Findings = append(d.Findings, f)
			break
		}
	}

	d.settle(conditionsOf(accountants))
	d.noteWriteVolume(recordings)
	d.addMetrics(recordings)
	return d
}

// addLatency adds the findings that divide the latency, and returns the accountants of the recordings below the limit.
func (d *Diagnosis) addLatency(below, beyond []*Recording) []*accountant {
	l := d.ledgersOf(below)
	facts := factsOf(below)
	d.Findings, d.Notes, d.request = latency(l, facts, Median, Tail), notes(below), facts.request
	if !slices.ContainsFunc(below, (*Recording).traced) {
		d.blind = "the system provided no stages of its " + d.request + "s"
	}

	d.healthy = d.blind == "" && len(beyond) == 0
	var reads []*Recording
	for _, r := range below {
		d.healthy = d.healthy && !r.Sampled && !slices.ContainsFunc(r.Members, func(m Member) bool { return m.Problem != "" })
		if of := *r; len(r.ReadBody) > 0 {
			of.Body = r.ReadBody
			of.Tail = r.ReadTail
			reads = append(reads, &of)
		}
	}

	facts.request = "read"
	if len(reads) > 0 {
		for _, f := range latency(d.ledgersOf(reads), facts, ReadMedian, ReadTail) {
			f.cost = costOfReads
			d.Findings = append(d.Findings, f)
		}
	}

	for _, f := range d.Findings {
		d.healthy = d.healthy &&
			(f.Time < healthyMedian || (f.Time < healthyTail && (f.Metric == Tail || f.Metric == ReadTail)))
	}

	d.Findings = append(d.Findings, d.throughput(beyond, facts))
	return l.accountants
}

// overloaded reports whether the backlog grew throughout the interval. It also checks the latency of the faster
// requests, because a temporary stall leaves operations incomplete too, but does not raise the median.
func (r *Recording) overloaded() bool {
	missing := float64(r.Offered-r.Completed) / float64(max(1, r.Offered))
	if !r.Clients { // allow for commits in flight at the start, which Completed omits
		missing -= float64(r.Body[0].latency()) / float64(max(1, r.To-r.From))
	}
	return missing > 1-sustained && r.Body[len(r.Body)/4].latency() > (r.To-r.From)/100
}

// latency returns the findings for the median and, if there are enough requests, for the slowest 1%.
func latency(l ledgers, facts facts, median, slowest Metric) []Finding {
	f := newFinding(median, l.ordinary, l.ordinary.of, facts)
	f.Summary = "A median " + facts.request + " takes " + f.Time.String() + "."
	if l.medianIsWide() {
		f.Summary = "The " + facts.request + "s from the 40th to the 60th percentile take " + f.Time.String() +
			" on average. They vary widely, so this is not the p50."
	}
	f.nameMedian(l)
	if len(l.slow) == 0 {
		return []Finding{f}
	}
	return []Finding{f, tail(slowest, l, facts)}
}

// tail attributes the extra latency of the slowest 1% to causes. A cause counts only if it takes significantly more
// time in those requests than in median requests.
func tail(metric Metric, l ledgers, facts facts) Finding {
	added := map[Code]float64{}
	for _, code := range Codes() {
		slow := l.slow.of(code)
		ordinary := l.ordinary.of(code)
		if slow < enrichment*ordinary {
			code = Unknown
		}
		added[code] += max(0, slow-ordinary)
	}

	facts.ordinary = l.ordinary
	f := newFinding(metric, l.slow, func(code Code) float64 { return added[code] }, facts)
	slow := Micros(l.slow.of(""))
	ordinary := Micros(l.ordinary.of(""))
	f.Time = max(0, slow-ordinary)
	f.Summary = "The slowest 1% take " + slow.String() + " on average, " + f.Time.String() + " more than the median."
	f.nameTail(l)
	return f
}

// throughput identifies the bottleneck by finding where requests wait under overload.
func (d *Diagnosis) throughput(beyond []*Recording, below facts) Finding {
	if len(beyond) == 0 {
		return Finding{
			Metric:  Throughput,
			Summary: below.headroom(),
			Causes: []Cause{{
				Code:     Unknown,
				Metric:   Throughput,
				Share:    1,
				Evidence: below.headroom(),
				Advice:   "To find the limit, run raftmark bench throughput.",
			}},
		}
	}

	l := d.ledgersOf(beyond)
	facts := factsOf(beyond)
	f := newFinding(Throughput, l.all, l.all.of, facts)
	if !slices.ContainsFunc(beyond, (*Recording).overloaded) && len(l.slow) > 0 { // limited by latency, not overload
		f = newFinding(Throughput, l.slow, l.slow.of, facts)
	}
	f.Summary = facts.limit()
	f.name(0)
	f.cost = math.MaxFloat64
	return f
}

// newFinding ranks the causes by the time that timeOf returns for each, and derives their evidence from the ledger l.
func newFinding(metric Metric, l ledger, timeOf func(Code) float64, facts facts) Finding {
	f := Finding{Metric: metric}
	total := 0.0
	for _, code := range Codes() {
		total += timeOf(code)
	}

	const steps = 1000 // round the shares to 0.1% while keeping their sum at 1
	left := steps
	for _, code := range Codes() {
		if us := timeOf(code); code != Unknown && us > 0 && us >= shareMin*total {
			share := min(left, int(math.Round(steps*us/total)))
			c := Cause{Code: code, Metric: metric, Share: float64(share) / steps, Time: Micros(us)}
			facts.describe(&c, l)
			f.Causes = append(f.Causes, c)
			left -= share
		}
	}

	if left > 0 {
		c := Cause{Code: Unknown, Metric: metric, Share: float64(left) / steps}
		c.Time = Micros(c.Share * total)
		facts.describe(&c, l)
		f.Causes = append(f.Causes, c)
	}

	slices.SortStableFunc(f.Causes, func(a, b Cause) int { return cmp.Compare(b.Share, a.Share) })
	f.Time = Micros(total)
	return f
}
