package diagnosis

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
)

// Thresholds of the rules for metrics. Times are in seconds.
const (
	samplesMin = 5 // fewer slow samples can be one stall of the host
	// A member lacks CPU time if latePingsMin of its pings take latePing longer than the fastest, or if its threads wait
	// on run queues for runQueueMin per second and for three times as long as they run.
	latePing, latePingsMin, runQueueMin = 0.020, 0.05, 1.0
	lostTimeMin                         = 0.15  // the share of the time in slow disk writes, or in GC pauses
	networkTimeMin                      = 0.010 // the smallest link delay that is inferred without a probe
	applyLagMin                         = 0.100
	busyCores                           = 0.8 // above this, one saturated thread can explain a queue
	// Values are large from a mean of largeEntry bytes, or of a quarter of that at largeTraffic bytes per second.
	largeEntry, largeTraffic = 16 << 10, 512 << 10
	// A member has stalled if a reply takes stallMin. One stall, or the defragmentations, are a cause from twice that.
	stallMin = 0.250
	// Watchers load a member from watchEventsMin events per second, and from fanOutMin events per write.
	watchEventsMin, fanOutMin = 5000, 50
	expiriesMin               = 100 // leases per second; each expiry is a proposal that deletes keys
)

// limit returns the system file's limit for a quantity, or a default.
func (in *inspection) limit(q scraped.Quantity) scraped.Limit {
	if l, ok := in.Metrics.Limits[q]; ok {
		return scraped.Limit{Max: l.Max, Source: cmp.Or(l.Source, "the system file")}
	}
	return scraped.Limit{
		Source: "raftmark's default",
		Max: map[scraped.Quantity]float64{
			scraped.LogFsync:      0.010,
			scraped.StateCommit:   0.025,
			scraped.PeerRoundTrip: 0.050,
			scraped.DatabaseSize:  0.95,
		}[q],
	}
}

// compare describes a member's durations, and their limit.
func (in *inspection) compare(t target, q scraped.Quantity) string {
	v := t.growth(q)
	limit := in.limit(q)
	p99 := ""
	if low, high := v.Quantile(0.99); high > 0 {
		p99 = fmt.Sprintf(" and a p99 of %v to %v", inSeconds(low), inSeconds(high))
	} else if low > 0 {
		p99 = fmt.Sprintf(" and a p99 above %v", inSeconds(low))
	}
	return fmt.Sprintf("%.0f %ss had a mean of %v%s; the p99 should be below %v (%s)", v.Count, spelled(q),
		inSeconds(v.Mean()), p99, inSeconds(limit.Max), limit.Source)
}

func (t target) quotaUsed() float64 {
	return scraped.Value{Sum: t.gauge(scraped.DatabaseSize), Count: t.gauge(scraped.DatabaseQuota)}.Mean()
}

func (t target) cores() float64 { return cmp.Or(t.Rate(scraped.CPU), t.Rate(scraped.Running)) }

func (t target) runQueue() float64 {
	if _, reset := t.Increase(scraped.RunQueue); reset { // a thread has exited
		return 0
	}
	return t.Rate(scraped.RunQueue)
}

// starved estimates the share of the time in which the member could not run. It returns 0 below the thresholds.
func (t target) starved() float64 {
	if wait := t.runQueue(); wait >= max(runQueueMin, 3*t.cores()) {
		return wait / (wait + t.cores())
	}
	bound := rankOf(t.Pings, 0) + latePing
	late := float64(len(slices.DeleteFunc(slices.Clone(t.Pings), func(s float64) bool { return s < bound })))
	if late < max(samplesMin, latePingsMin*float64(len(t.Pings))) {
		return 0
	}
	return late / float64(len(t.Pings))
}

func (in *inspection) checkQuota() {
	for _, t := range in.up {
		if limit := in.limit(scraped.DatabaseSize); t.quotaUsed() >= limit.Max {
			in.report(DatabaseSize, t, "the database uses %.0f%% of its quota of %.0f MiB, and should stay below %.0f%% (%s)",
				100*t.quotaUsed(), t.gauge(scraped.DatabaseQuota)/(1<<20), 100*limit.Max, limit.Source)
		}
	}
}

// checkLatency applies the rules from cause to effect: large values cost CPU and disk time, a process that cannot run
// measures slow fsyncs, and each of these lengthens queues and round trips.
func (in *inspection) checkLatency() {
	before, large := len(in.causes), in.checkValues()
	for _, t := range in.up {
		in.checkWork(t)
	}

	for _, t := range in.up {
		in.checkDisk(t, large)
	}
	explained := len(in.causes) > before
	for _, t := range in.up {
		starved, typical := t.starved(), rankOf(in.values(target.starved), 0)
		switch {
		case t.Rate(scraped.GC) >= max(lostTimeMin, starved/2):
			in.report(GC, t, "GC pauses took %.0f%% of the time", 100*t.Rate(scraped.GC))
		case starved == 0 || (explained && (starved < typical+5*latePingsMin || (large && t.cores() > busyCores/2))):
		case len(t.Pings) == 0:
			in.report(CPU, t, "its threads ran for %v per second, and waited %v per second for a CPU", inSeconds(t.cores()),
				inSeconds(t.runQueue()))
		case typical > 0 && in.maximum(func(t target) float64 { return t.lostTime(scraped.LogFsync, latePing/2) }) == 0:
			in.doubt("%.0f%% of the pings to %v were late, but no fsync was: check this host and its network", 100*starved, t)
		default:
			why := "the process is throttled, starved or paused"
			if t.cores() >= busyCores {
				why = "it has more work than CPU time, so look for expensive requests such as large ranges or logins"
			}
			in.report(CPU, t, "%.0f%% of %d trivial requests were over %v late (minimum %v, p95 %v), while it used %.0f%% "+
				"of a core: %s", 100*starved, len(t.Pings), inSeconds(latePing),
				inSeconds(rankOf(t.Pings, 0)), inSeconds(rankOf(t.Pings, 0.95)), 100*t.cores(), why)
		}
	}

	if named := in.causes[before:]; !slices.ContainsFunc(named, func(c Cause) bool { return c.Code != Disk }) {
		for _, t := range in.up {
			in.checkStalls(t, len(named) > 0)
		}
	}
	if len(in.causes) == 0 && in.total(scraped.LeaderChanges) == 0 {
		in.checkQueues()
	}
	if before == 0 {
		in.checkElections()
	}
}

// checkElections uses the leader's count of leader changes. A follower also counts finding the same leader again.
func (in *inspection) checkElections() {
	changes := func(t target) float64 { return t.growth(scraped.LeaderChanges).Sum }
	n := in.maximum(changes)
	explained := len(in.causes) > 0
	if leader, ok := in.leader(); ok {
		n = changes(leader)
	}
	if n > 0 {
		in.report(Election, target{}, "Leader changes during the observation: %.0f", n)
		return
	}

	for _, t := range in.up {
		if changes(t) > 0 && !explained {
			in.report(MemberDown, t, "it lost contact with the leader and found the same leader again (times: %.0f)",
				changes(t))
		}
	}
}

// checkWork names expensive work other than the clients' reads and writes.
func (in *inspection) checkWork(t target) {
	running := slices.DeleteFunc(slices.Clone(t.Scrapes), func(s scraped.Scrape) bool {
		return s.Values[scraped.DefragRunning].Sum == 0
	})
	took := t.growth(scraped.DefragTime).Sum
	if len(running) > 0 { // the histogram lacks a defragmentation that has not finished
		took = max(took, t.Seconds()*float64(len(running)-1)/float64(len(t.Scrapes)))
	}
	if took >= 2*stallMin {
		in.report(Defrag, t, "it defragmented its database for at least %v", inSeconds(took))
	} else if took >= stallMin/2 || t.gauge(scraped.DefragRunning) > 0 {
		in.doubt("A defragmentation briefly blocked %v", t)
	}
	if rate := t.Rate(scraped.ExpiredLeases); rate >= expiriesMin {
		in.doubt("On %v, %.0f leases expired per second. Leases that expire together delay other writes", t, rate)
	}

	if events := t.Rate(scraped.WatchEvents); events >= max(watchEventsMin, fanOutMin*in.writes) {
		text := fmt.Sprintf("sends %.0f watch events/s for %.0f writes/s, and uses %.0f%% of a core", events, in.writes,
			100*t.cores())
		if t.cores() >= busyCores/2 || t.starved() > 0 {
			in.report(Watchers, t, "it %s", text)
		} else {
			in.doubt("Watchers are numerous: %v %s", t, text)
		}
	}
}

// checkStalls looks for long pauses, which delay too few pings to count as a lack of CPU time. It names only a stall
// during which another member replied quickly, because the observer can stall too. A slow disk can block a scrape, but
// not a ping. The first scrape does not count, because it includes the name lookup, the handshake and the login.
func (in *inspection) checkStalls(t target, slowDisk bool) {
	var own, longestOwn, longest float64
	requests := []func(scraped.Scrape) float64{func(s scraped.Scrape) float64 { return s.PingMax }}
	if !slowDisk {
		requests = append(requests, func(s scraped.Scrape) float64 { return s.Took })
	}

	for i, waitOf := range requests {
		var waits []float64
		for _, s := range t.Scrapes {
			waits = append(waits, waitOf(s))
		}

		bound := max(stallMin, 3*rankOf(waits, 0.25))
		for round, wait := range waits {
			if firstScrape := i > 0 && round == 0; wait < bound || firstScrape {
				continue
			}
			longest = max(longest, wait)
			if slices.ContainsFunc(in.up, func(other target) bool {
				return round < len(other.Scrapes) && waitOf(other.Scrapes[round]) < wait/3
			}) {
				own++
				longestOwn = max(longestOwn, wait)
			}
		}
	}

	switch {
	case len(t.Pings) > 0 && (own > 1 || longestOwn >= 2*stallMin):
		in.report(Pause, t, "it did not reply for up to %v while other members did (stalls in %v: %.0f)",
			inSeconds(longestOwn), inSeconds(t.Seconds()), own)
	case longest > 0:
		in.doubt("A reply of %v took %v. The member, the network or this host stalled", t, inSeconds(longest))
	}
}

// checkValues estimates the mean entry size. Peer traffic includes snapshots, and requests include reads, so it takes
// the smaller estimate.
func (in *inspection) checkValues() bool {
	traffic := in.maximum(func(t target) float64 {
		return t.Rate(scraped.BytesSent) / max(1, float64(len(in.up)-1), t.gauge(scraped.PeersConnected))
	})
	if in.has(scraped.RequestBytes) {
		requests := 0.0
		for _, t := range in.up {
			requests += t.Rate(scraped.RequestBytes)
		}
		traffic = min(traffic, requests)
	}

	size := traffic / max(1, in.writes)
	large := in.writes > 0 && (size >= largeEntry || (size >= largeEntry/4 && traffic >= largeTraffic))
	if large {
		in.report(LargeValues, target{}, "The mean write has %.0f KiB, and the leader sends %.2f MB/s to each follower",
			traffic/in.writes/1024, traffic/1e6)
	}
	return large
}

// lostTime returns a lower bound of the share of the time that the member spent in operations above a limit.
func (t target) lostTime(q scraped.Quantity, limit float64) float64 {
	v := t.growth(q)
	total := 0.0
	counted := 0.0
	for _, b := range v.Buckets {
		if b.Max >= limit {
			total += (b.Max - counted) * (v.Count - b.Count)
			counted = b.Max
		}
	}
	return scraped.Value{Sum: max(total, v.Sum-limit*v.Count), Count: t.Seconds()}.Mean()
}

func (in *inspection) checkDisk(t target, large bool) {
	for _, q := range []scraped.Quantity{scraped.LogFsync, scraped.StateCommit} {
		v := t.growth(q)
		limit := in.limit(q).Max
		above := v.Above(limit)
		lost := t.lostTime(q, limit)
		_, p90 := v.Quantile(0.9)
		outlier := slices.ContainsFunc(in.up, func(other target) bool {
			return other.growth(q).Count > 0 && v.Mean() > 3*other.growth(q).Mean()
		})

		// A short observation exceeds a p99 by chance, so the rule needs a margin. State commits are rare, and a single
		// stall affects a larger share of them.
		often := map[scraped.Quantity]float64{scraped.LogFsync: 0.03, scraped.StateCommit: 0.1}[q]
		slow := above >= max(samplesMin, often*v.Count) || (lost >= lostTimeMin && above >= samplesMin) || lost >= 0.3 ||
			(v.Count >= samplesMin && ((v.Mean() > limit && len(v.Buckets) == 0) || (v.Mean() > limit/2 && p90 > limit))) ||
			(q == scraped.LogFsync && outlier && v.Count >= 100 && v.Mean() > limit/2 && v.Above(limit/2) > 0.01*v.Count)
		own := outlier && t.starved() == 0 && v.Mean() > limit
		if slow && (own || (!large && lost >= 3*in.maximum(target.starved))) {
			in.report(Disk, t, "%s", in.compare(t, q))
			return
		}
		if slow {
			in.doubt("On %v, %s. Large values or a lack of CPU time can explain that", t, in.compare(t, q))
			return
		}
		if above >= samplesMin && above > 0.01*v.Count {
			in.doubt("On %v, %s. Too few were slow to name the disk: observe for longer", t, in.compare(t, q))
			return
		}
	}
}

// backlog converts a sampled number of entries to the time that an entry waits (Little's law). It returns a low
// estimate: the mean of the smallest 80% of the samples, minus two standard errors.
func (in *inspection) backlog(entries func(round int) float64) float64 {
	var samples []float64
	for round := range int(in.maximum(func(t target) float64 { return float64(len(t.Scrapes)) })) {
		if n := entries(round); !math.IsNaN(n) {
			samples = append(samples, n)
		}
	}

	if len(samples) < 2*samplesMin || in.writes == 0 {
		return 0
	}

	slices.Sort(samples)
	samples = samples[:len(samples)*4/5]
	n := float64(len(samples))
	mean := 0.0
	square := 0.0
	for _, x := range samples {
		mean += x / n
		square += x * x / n
	}
	return max(0, mean-2*math.Sqrt(max(0, square-mean*mean)/n)) / in.writes
}

// at returns a gauge in one round of scrapes, or NaN.
func (t target) at(round int, q scraped.Quantity) float64 {
	if round < len(t.Scrapes) {
		if v, ok := t.Scrapes[round].Values[q]; ok {
			return v.Sum
		}
	}
	return math.NaN()
}

// checkFollowers names the followers that learn of commits late, and reports whether there is one. The members are not
// scraped at the same instant, so a short lag counts only if writes also wait mainly at that follower. That is required
// too if writes are slow, because one distant follower does not delay the writes of the other members.
func (in *inspection) checkFollowers(latency, local float64, slow bool) (found bool) {
	leader, led := in.leader()
	if !led {
		return false
	}

	lag := func(t target) float64 {
		return in.backlog(func(i int) float64 { return leader.at(i, scraped.CommitIndex) - t.at(i, scraped.CommitIndex) })
	}
	majority := rankOf(in.values(lag), 0.5)
	for _, t := range in.up {
		late := lag(t) - math.Abs(rankOf(t.Pings, 0)-rankOf(leader.Pings, 0))
		wait := in.backlog(func(i int) float64 { return t.at(i, scraped.Pending) })
		alone := late >= max(networkTimeMin/2, 3*majority) && wait >= max(networkTimeMin/2, local, latency/2)
		if alone || (!slow && late >= networkTimeMin+local) {
			in.report(LinkDelay, t, "it learns of commits at least %v after the leader. The lag is attributed to the "+
				"network by elimination", inSeconds(late))
			found = true
		}
	}

	return found
}

// checkQueues looks for waiting time that remains although disks and CPUs are healthy. A server may probe its peers
// less often than once per observation, so it also infers a link's delay from the entries in flight.
func (in *inspection) checkQueues() {
	unapplied := func(t target) float64 {
		return in.backlog(func(i int) float64 { return t.at(i, scraped.CommitIndex) - t.at(i, scraped.AppliedIndex) })
	}
	for _, t := range in.up {
		if wait := unapplied(t); wait >= applyLagMin {
			in.report(Apply, t, "committed entries wait about %v to be applied", inSeconds(wait))
		}
	}

	latency := in.serviceTime(0.1)
	how := "90% of the clients' writes take at least"
	if len(in.Body) == 0 {
		how = "By the number of pending proposals, a write takes at least"
		latency = in.backlog(func(i int) (pending float64) {
			for _, t := range in.up {
				pending += t.at(i, scraped.Pending)
			}
			return pending
		})
	}

	local := in.maximum(func(t target) float64 { // a write waits for the previous fsync too, and for several wake-ups
		fsync := t.growth(scraped.LogFsync)
		_, p90 := fsync.Quantile(0.9) // a few stalls raise the mean, but not the low estimate of the latency
		return 2*min(fsync.Mean(), cmp.Or(p90, fsync.Mean())) + 3*(rankOf(t.Pings, 0.75)-rankOf(t.Pings, 0)) + unapplied(t)
	})

	text := fmt.Sprintf("%s %v, of which disks, CPU waits and applying explain about %v", how, inSeconds(latency),
		inSeconds(local))
	slow := latency-local >= max(networkTimeMin, local)
	switch {
	case in.Limit || (len(in.Body) > 0 && in.overloaded()):
		in.doubt("The cluster did not sustain the load")
	case in.writes == 0 && in.has(scraped.Writes) && in.maximum(func(t target) float64 {
		return min(t.at(0, scraped.Pending), t.gauge(scraped.Pending))
	}) > 0:
		in.doubt("Proposals are pending, but none was committed. An fsync that hangs appears in no histogram")
	case slow && (in.maximum(target.cores) >= busyCores || !in.has(scraped.LogFsync)):
		in.doubt("%s. The rest can be the network, or a queue in the server", text)
	default:
		if !in.checkFollowers(latency, local, slow) && slow {
			in.report(LinkDelay, target{}, "%s. The rest is attributed to the network by elimination", text)
		}
	}

	trip := func(t target) float64 { return t.growth(scraped.PeerRoundTrip).Mean() }
	for _, t := range in.up { // all links of a distant member are slow, but only one link of each other member
		if trip(t) > max(in.limit(scraped.PeerRoundTrip).Max, 0.75*in.maximum(trip)) {
			in.report(LinkDelay, t, "%s", in.compare(t, scraped.PeerRoundTrip))
		}
	}
}
