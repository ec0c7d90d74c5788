package diagnosis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/analysis/scraped"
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
	if slow || n > 2 && t.Scrapes[n-2].Error == "" {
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
	in.writes = in.maximum(func(t target) float64 { return t.Rate(scraped.Writes) })
	in.checkHealth()
	in.checkQuota()
	if len(in.causes) == 0 || in.causes[0].Code != NoQuorum && in.causes[0].Code != NoLeader {
		in.checkLatency()
	}
	// Keep the findings from the client's measurements only if they name a cause. The rest is "100% unknown".
	own := Finding{Metric: Exported, Causes: in.causes, Summary: in.summary(), cost: math.Inf(1)}
	d.Findings = append([]Finding{own}, slices.DeleteFunc(d.Findings, func(f Finding) bool {
		return !f.Named && !slices.ContainsFunc(f.Causes, func(c Cause) bool { return c.Named })
	})...)
	if len(in.causes) > 0 || len(d.Findings) == 1 {
		d.verdict = in.verdict(d.Reasons())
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
		if in.causes[i].Evidence += " " + evidence; in.causes[i].Node != t.node {
			in.causes[i].Node = 0
		}
		return
	}
	c := Cause{Code: code, Metric: Exported, Node: t.node, Named: true, Evidence: evidence}
	if code == NoQuorum || code == NoLeader || code == MemberDown {
		c.Metric = Health
	}
	c.Advice = cmp.Or(in.Metrics.Advice[string(code)], generalAdvice[code])
	in.causes = append(in.causes, c)
}

func (in *inspection) doubt(format string, args ...any) {
	in.doubts = append(in.doubts, fmt.Sprintf(format, args...)+".")
}

// generalAdvice applies to any system. A system file can replace it.
var generalAdvice = map[Code]string{
	NoQuorum:     "Restart or reconnect members until a majority is up. Restore a backup only if their data is lost.",
	NoLeader:     "Check the links between the members, and that the election timeout exceeds an fsync and a round trip.",
	MemberDown:   "Check the member's process, log and peer links. Restore or replace it before any other maintenance.",
	DatabaseSize: "Delete or compact old data, or raise the quota.",
	LargeValues:  "Find the client that writes the large values. Store them elsewhere, and write only a reference.",
	Disk:         "Look for other users of the disk (iostat -x, pidstat -d). Give the log a dedicated or a faster disk.",
	CPU: "If nr_throttled grows in the cgroup's cpu.stat, raise the CPU limit. Otherwise look for steal time and other " +
		"busy processes on the host, and reserve CPUs for the member.",
	GC:        "Give the process a larger heap, and look for requests that allocate much memory.",
	Apply:     "Look for expensive requests, such as large transactions, and for a running compaction.",
	LinkDelay: "Measure the round trip between the members with ping, and put the leader near a majority.",
	Election:  "Read the old leader's log for the reason. If it was only slow, raise the election timeout.",
}

func (in *inspection) checkHealth() {
	size, reachable, complete := float64(len(in.Metrics.Members)), float64(len(in.up)), false
	for _, t := range in.up {
		if peers, ok := t.Last(scraped.PeersConnected); ok {
			size, reachable = max(size, float64(peers.Series+1)), max(reachable, peers.Sum+1)
			complete = complete || peers.Sum+1 >= size
		}
	}
	led := in.maximum(func(t target) float64 { return t.gauge(scraped.HasLeader) }) > 0
	code := MemberDown
	if leaderless := !led && in.has(scraped.HasLeader); !led && 2*reachable <= size {
		code = NoQuorum
		in.report(code, target{}, "Only %.0f of %.0f members are reachable", reachable, size)
		if unseen := size - float64(len(in.Metrics.Members)); 2*unseen > size {
			in.doubt("The %.0f members that are not targets may have a quorum among themselves", unseen)
		}
	} else if leaderless {
		code = NoLeader
		in.report(code, target{}, "None of the %d members that replied has a leader", len(in.up))
	}
	for _, t := range in.down {
		if complete && t.Seconds() == 0 {
			in.doubt("Check the address of %v: it does not reply, but all members are connected: %s", t, t.failure())
		} else {
			in.report(code, t, "it does not reply (%s)", t.failure())
		}
	}
	for _, t := range in.up {
		if leader, ok := t.Last(scraped.HasLeader); ok && led && leader.Sum == 0 {
			in.report(MemberDown, t, "it has no leader, although other members have one")
		} else if _, reset := t.Increase(scraped.CPU); reset {
			in.report(MemberDown, t, "it restarted during the observation")
		} else if i := slices.IndexFunc(t.Scrapes, func(s scraped.Scrape) bool { return s.Error != "" }); i >= 0 {
			in.doubt("A scrape of %v failed: %s", t, t.Scrapes[i].Error)
		}
	}
	for _, t := range in.up {
		peers, _ := t.Last(scraped.PeersConnected)
		lost, failures := float64(peers.Series)-peers.Sum, t.growth(scraped.SendFailures).Sum
		if lost > 0 && len(in.causes) == 0 && failures > 0 { // the series of a removed member stays at 0 too
			in.report(MemberDown, target{}, "%.0f of the %d peers of %v are disconnected, and %.0f messages failed", lost,
				peers.Series, t, failures)
		} else if _, ok := in.leader(); lost > 0 && len(in.causes) == 0 && !ok { // a follower rarely sends to another
			in.doubt("%.0f of the %d peers of %v are down or were removed: add the leader to the targets", lost,
				peers.Series, t)
		}
	}
	if reachable > float64(len(in.Metrics.Members)) {
		in.doubt("The targets include only %d of the %.0f connected members", len(in.Metrics.Members), reachable)
	}
}

func (in *inspection) verdict(reasons []Cause) string {
	var subjects []string
	for _, c := range reasons {
		if subjects = append(subjects, c.Subject()); c.Node != 0 && c.Node <= uint64(len(in.Metrics.Members)) {
			subjects[len(subjects)-1] += " at " + in.Metrics.Members[c.Node-1].Address
		}
	}
	switch {
	case len(subjects) > 0:
		return "The main cause is " + join(". A further cause is ", subjects) + "."
	case len(in.doubts) > 0:
		return "No cause stands out in the metrics, but see the notes."
	case in.writes == 0 && in.has(scraped.Writes):
		return "Nothing is wrong in the metrics, but without writes they cannot show a slow disk or link."
	}
	return "Nothing is wrong in the metrics."
}

// summary lists the measurements, whether or not they indicate a problem.
func (in *inspection) summary() string {
	parts := []string{fmt.Sprintf("%d of %d members replied, over %v", len(in.up), len(in.Metrics.Members),
		inSeconds(in.maximum(target.Seconds)))}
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
	for _, q := range []scraped.Quantity{scraped.LogFsync, scraped.StateCommit, scraped.PeerRoundTrip} {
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
		"one. They do not show packet loss, link capacity, a link delay below about 20 ms, slow reads or the " +
		"clients' own delays."}
	if !in.has(scraped.RunQueue) && slices.ContainsFunc(in.up, func(t target) bool { return len(t.Pings) == 0 }) {
		notes = append(notes, "CPU waits are not measured on a member that is not pinged or rejects pings, so a CPU "+
			"limit can appear as a slow disk or link.")
	}
	var missing []string
	for _, q := range []scraped.Quantity{scraped.LogFsync, scraped.StateCommit, scraped.PeerRoundTrip} {
		if in.maximum(func(t target) float64 { return t.growth(q).Count }) == 0 {
			missing = append(missing, spelled(q))
		}
	}
	for _, q := range []scraped.Quantity{scraped.HasLeader, scraped.LeaderChanges, scraped.Pending, scraped.BytesSent,
		scraped.GC, scraped.DatabaseQuota} {
		if !in.has(q) {
			missing = append(missing, spelled(q))
		}
	}
	if len(missing) > 0 {
		notes = append(notes, "Not measured during the observation: "+join(", ", missing)+".")
	}
	return notes
}
