package diagnosis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
)

// Exported is the metric of the causes that a server's own metrics show. They have no share, because such metrics do
// not trace requests.
const Exported Metric = "metrics"

// target is a scraped member. Its node number is its position in the list of targets.
type target struct {
	*scraped.Member
	node uint64
}

func (t target) String() string { return fmt.Sprintf("node %d (%s)", t.node, t.Address) }

func (t target) gauge(q scraped.Quantity) float64 { v, _ := t.Last(q); return v.Sum }

func (t target) growth(q scraped.Quantity) scraped.Value { v, _ := t.Increase(q); return v }

// failure returns why the member is down, or "". Among many scrapes, one failure is not enough, and a member
// that still answers pings is only slow.
func (t target) failure() string {
	n := len(t.Scrapes)
	if n == 0 {
		return "it was not scraped"
	}
	// The last interval may be too short for a ping.
	slow := slices.ContainsFunc(t.Scrapes[max(0, n-3):], func(s scraped.Scrape) bool { return s.Error != "" && s.Pinged })
	if slow || (n > 2 && t.Scrapes[n-2].Error == "") {
		return ""
	}
	return t.Scrapes[n-1].Error
}

// inspection applies the rules to the metrics of one recording.
type inspection struct {
	*Recording
	up, down []target
	writes   float64 // per second
	causes   []Cause
	// doubts are anomalies that do not suffice to name a cause. They rule out "nothing is wrong".
	doubts []string
}

// addMetrics adds the diagnosis of the servers' metrics. Of several recordings, it uses the one beyond the throughput
// limit, or else the one with the median latency.
func (d *Diagnosis) addMetrics(recordings []Recording) {
	all := slices.DeleteFunc(slices.Clone(recordings), func(r Recording) bool { return r.Metrics == nil })
	if len(all) == 0 {
		return
	}

	slices.SortStableFunc(all, func(a, b Recording) int { return cmp.Compare(a.serviceTime(0.5), b.serviceTime(0.5)) })
	in := &inspection{Recording: &all[len(all)/2]}
	if i := slices.IndexFunc(all, func(r Recording) bool { return r.Limit }); i >= 0 {
		in.Recording = &all[i]
	}

	for i := range in.Metrics.Members {
		if t := (target{&in.Metrics.Members[i], uint64(i + 1)}); t.failure() != "" {
			in.down = append(in.down, t)
		} else {
			in.up = append(in.up, t)
		}
	}

	in.checkClusters()
	in.writes = in.maximum(func(t target) float64 { return t.Rate(scraped.Writes) })
	in.checkHealth()
	in.checkRevisions()
	in.checkAlarms()
	in.checkQuota()

	if !slices.ContainsFunc(in.causes, func(c Cause) bool { return c.Code == NoQuorum || c.Code == NoLeader }) {
		in.checkLatency()
	}

	in.checkRequests()
	// Keep the findings from the client's measurements only if they name a cause. The rest is "100% unknown".
	own := Finding{Metric: Exported, Causes: in.causes, Summary: in.summary(), cost: math.Inf(1)}
	d.Findings = append([]Finding{own}, slices.DeleteFunc(d.Findings, func(f Finding) bool {
		return !f.Named && !slices.ContainsFunc(f.Causes, func(c Cause) bool { return c.Named })
	})...)
	if len(in.causes) > 0 || len(d.Findings) == 1 {
		d.verdict = in.verdict(d.Reasons())
		d.healthy = len(in.doubts) == 0
	}

	d.Notes = append(in.doubts, in.blindSpots()...)
	if len(all) > 1 {
		d.Notes = append(d.Notes, fmt.Sprintf("The metrics are from 1 of %d intervals, in run %d.", len(all), in.Run))
	}
}

// serviceTime returns a quantile of the clients' service time in seconds, or 0 without clients.
func (r *Recording) serviceTime(q float64) float64 {
	var times []float64
	for _, request := range r.Body {
		if request.Sent != 0 {
			times = append(times, float64(request.Done-request.Sent)/1e6)
		}
	}
	return rankOf(times, q)
}

// rankOf returns a quantile below 1, or 0 if there are no values.
func rankOf(values []float64, q float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[int(q*float64(len(values)))]
}

func inSeconds(s float64) Micros { return Micros(math.Round(1e6 * s)) }

func (in *inspection) values(of func(target) float64) (values []float64) {
	for _, t := range in.up {
		values = append(values, of(t))
	}
	return values
}

func (in *inspection) maximum(of func(target) float64) float64 {
	return slices.Max(append(in.values(of), 0))
}

// total returns the growth of a counter, summed over the members.
func (in *inspection) total(q scraped.Quantity) (sum float64) {
	for _, t := range in.up {
		sum += t.growth(q).Sum
	}
	return sum
}

func (in *inspection) has(q scraped.Quantity) bool {
	return slices.ContainsFunc(in.up, func(t target) bool { _, ok := t.Last(q); return ok })
}

// report names a cause, or adds evidence to it. The zero target stands for the whole cluster.
func (in *inspection) report(code Code, t target, format string, args ...any) {
	evidence := fmt.Sprintf(format, args...) + "."
	if t.node != 0 {
		evidence = "N" + t.String()[1:] + ": " + evidence
	}

	if i := slices.IndexFunc(in.causes, func(c Cause) bool { return c.Code == code }); i >= 0 {
		in.causes[i].Evidence += " " + evidence
		if in.causes[i].Node != t.node {
			in.causes[i].Node = 0
		}
		return
	}

	c := Cause{Code: code, Metric: Exported, Node: t.node, Named: true, Evidence: evidence}
	if code == NoQuorum || code == NoLeader || code == MemberDown || code == Diverged {
		c.Metric = Health
	}
	c.Advice = cmp.Or(in.Metrics.Advice[string(code)], generalAdvice[code])
	in.causes = append(in.causes, c)
}

func (in *inspection) doubt(format string, args ...any) {
	in.doubts = append(in.doubts, fmt.Sprintf(format, args...)+".")
}

// diskTools covers both systems, because a result may be read on another host than the one that it describes.
const diskTools = "iostat -x and pidstat -d on Linux, fs_usage on macOS"

// generalAdvice applies to any system. A system file can replace it.
var generalAdvice = map[Code]string{
	NoQuorum:     "Restart or reconnect members until a majority is up. Restore a backup only if their data is lost.",
	NoLeader:     "Check the links between the members, and that the election timeout exceeds an fsync and a round trip.",
	MemberDown:   "Check the member's process, log and peer links. Restore or replace it before any other maintenance.",
	DatabaseSize: "Delete or compact old data, or raise the quota.",
	LargeValues:  "Find the client that writes the large values. Store them elsewhere, and write only a reference.",
	Disk:         "Look for other users of the disk (" + diskTools + "). Give the log a dedicated or a faster disk.",
	CPU: "If nr_throttled grows in the cgroup's cpu.stat, raise the CPU limit. Otherwise look for steal time and other " +
		"busy processes on the host, and reserve CPUs for the member.",
	GC:        "Give the process a larger heap, and look for requests that allocate much memory.",
	Apply:     "Look for expensive requests, such as large transactions, and for a running compaction.",
	LinkDelay: "Measure the round trip between the members with ping, and put the leader near a majority.",
	Election:  "Read the old leader's log for the reason. If it was only slow, raise the election timeout.",
	Pause:     "Look for a stopped process, swapping, or a snapshot or migration of the member's virtual machine.",
	Alarm:     "Remove the reason for the alarm, and then clear the alarm.",
	Defrag:    "A member serves no requests while it defragments. Move its clients and the leadership away first.",
	Watchers:  "Find the clients with many watches on the same keys. Narrow the watches, or share them through a proxy.",

	Diverged: "Check the targets, and compare the members' cluster IDs and data hashes. Save each member's data before " +
		"you replace one.",
	FailedRequests: "Read the errors in the logs of the clients and the members.",
}

func (in *inspection) verdict(reasons []Cause) string {
	var subjects []string
	for _, c := range reasons {
		subjects = append(subjects, c.Subject())
		if c.Node != 0 && c.Node <= uint64(len(in.Metrics.Members)) {
			subjects[len(subjects)-1] += " at " + in.Metrics.Members[c.Node-1].Address
		}
	}

	switch {
	case len(subjects) > 0:
		return "The main cause is " + join(". A further cause is ", subjects) + "."
	case len(in.doubts) > 0:
		return "No cause stands out in the metrics, but see the notes."
	}

	ran, missing := in.checks()
	text := fmt.Sprintf("Nothing is wrong in %v of metrics: %d of %d checks passed, and %d could not run.",
		inSeconds(in.maximum(target.Seconds)), len(ran), len(ran)+len(missing), len(missing))
	if in.writes == 0 && in.has(scraped.Writes) {
		text += " Without writes, the metrics cannot show a slow disk or link."
	}
	return text
}

// summary lists the measurements, whether or not they indicate a problem.
func (in *inspection) summary() string {
	parts := []string{fmt.Sprintf("%d of %d members replied, over %v", len(in.Metrics.Members)-len(in.down),
		len(in.Metrics.Members), inSeconds(in.maximum(target.Seconds)))}
	if leader, ok := in.leader(); ok {
		parts = append(parts, leader.String()+" leads")
	}
	if in.has(scraped.Writes) {
		parts = append(parts, fmt.Sprintf("%.0f writes/s", in.writes))
	}
	if len(in.Body) > 0 {
		parts = append(parts, fmt.Sprintf("median service time %v", inSeconds(in.serviceTime(0.5))))
	}

	var maxima []string
	for _, q := range []scraped.Quantity{scraped.RequestTime, scraped.LogFsync, scraped.StateCommit,
		scraped.PeerRoundTrip} {
		if mean := in.maximum(func(t target) float64 { return t.growth(q).Mean() }); mean > 0 {
			maxima = append(maxima, fmt.Sprintf("mean %s %v", spelled(q), inSeconds(mean)))
		}
	}

	add := func(format string, of func(target) float64) {
		if share := in.maximum(of); share > 0 {
			maxima = append(maxima, fmt.Sprintf(format, 100*share))
		}
	}
	add("CPU %.0f%% of a core", target.cores)
	add("run-queue wait %.0f%% of a core", target.runQueue)
	add("I/O pressure %.0f%%", func(t target) float64 { return t.Rate(scraped.IOPressure) })
	add("database %.0f%% of its quota", target.quotaUsed)

	if len(maxima) > 0 {
		parts = append(parts, "maxima over the members: "+join(", ", maxima))
	}
	return join("; ", parts) + "."
}

func spelled(q scraped.Quantity) string { return strings.ReplaceAll(string(q), "_", " ") }

func (in *inspection) leader() (target, bool) {
	if i := slices.IndexFunc(in.up, func(t target) bool { return t.gauge(scraped.IsLeader) > 0 }); i >= 0 {
		return in.up[i], true
	}
	return target{}, false
}

func (in *inspection) blindSpots() []string {
	notes := []string{"The metrics cannot divide a request's latency among causes, or tell a slow disk from a shared " +
		"one. They do not show packet loss, link capacity, a link delay below about 20 ms, or the " +
		"clients' own delays."}
	if !in.has(scraped.RunQueue) && slices.ContainsFunc(in.up, func(t target) bool { return len(t.Pings) == 0 }) {
		notes = append(notes, "CPU waits are not measured on a member that is not pinged or rejects pings, so a CPU "+
			"limit can appear as a slow disk or link.")
	}

	ran, missing := in.checks()
	if len(in.causes)+len(in.doubts) == 0 {
		notes = append(notes, "Checks that passed: "+join(", ", ran)+".")
	}
	if len(missing) > 0 {
		notes = append(notes, "Checks that could not run, for lack of data: "+join(", ", missing)+".")
	}
	return notes
}

// checks divides the checks into those that had data during the observation, and the others.
func (in *inspection) checks() (ran, missing []string) {
	add := func(name string, ok bool) {
		if ok {
			ran = append(ran, name)
		} else {
			missing = append(missing, name)
		}
	}

	observed := func(q scraped.Quantity) bool {
		return in.maximum(func(t target) float64 { return t.growth(q).Count }) > 0
	}
	pinged := !slices.ContainsFunc(in.up, func(t target) bool { return len(t.Pings) == 0 })
	_, alarms := in.list(scraped.Alarms)
	members, _ := in.list(scraped.Members)
	add("replies of the targets", true)
	add("leader", in.has(scraped.HasLeader))
	add("member list", len(members) > 0)
	add("equal revisions", in.revisionsComparable())
	add("alarms", alarms)
	add("failed requests", in.has(scraped.FailedRequests) && in.total(scraped.Requests) > 0)
	add("slow requests", in.has(scraped.SlowRequests))
	add("request latency", observed(scraped.RequestTime))
	add("database quota", in.has(scraped.DatabaseQuota))
	add("value size", in.has(scraped.BytesSent) && in.writes > 0)
	for _, q := range []scraped.Quantity{scraped.LogFsync, scraped.StateCommit, scraped.PeerRoundTrip} {
		add(spelled(q), observed(q))
	}

	add("pending proposals", in.has(scraped.Pending))
	add("CPU waits", pinged || in.has(scraped.RunQueue))
	add("pauses", pinged && len(in.up) > 1 && in.maximum(func(t target) float64 { return t.Scrapes[0].Took }) > 0)
	add("GC", in.has(scraped.GC))
	add("defragmentation", in.has(scraped.DefragTime) || in.has(scraped.DefragRunning))
	add("watchers", in.has(scraped.WatchEvents))
	add("lease expiry", in.has(scraped.ExpiredLeases))
	add("elections", in.has(scraped.LeaderChanges))
	return ran, missing
}
