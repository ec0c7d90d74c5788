package diagnosis

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
)

// etcdScrapes returns Prometheus metrics that were scraped from a three-member etcd 3.4.16 cluster, keyed by the name
// of the incident.
func etcdScrapes(t *testing.T) map[string]Recording {
	return scrapesIn(t, "testdata/etcd.scrapes.gz")
}

func scrapesIn(t *testing.T, path string) map[string]Recording {
	recordings, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]Recording{}
	for _, r := range recordings {
		byName[r.Arm] = r
	}
	return byName
}

// checkReportedCauses diagnoses r and checks the reported causes. want is a comma-separated list of causes, "nothing"
// if the cluster must be reported as healthy, or "" if it must be reported neither as healthy nor with a cause.
func checkReportedCauses(t *testing.T, name string, r Recording, want string) {
	t.Helper()
	d := Diagnose([]Recording{r})
	var got []string
	for _, c := range d.Reasons() {
		got = append(got, c.Subject())
		if c.Advice == "" {
			t.Errorf("%s: cause %s has no advice", name, c.Code)
		}
	}
	if d.Healthy() {
		got = append(got, "nothing")
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("%s: got causes %q, want %q; diagnosis: %+v", name, got, want, d)
	}
}

func TestDiagnosisOfRecordedEtcdIncidents(t *testing.T) {
	recordings := etcdScrapes(t)
	for name, want := range map[string]string{
		"mild CPU limit":   "cpu (node 1)",
		"CPU limit":        "cpu (node 2)",
		"peer delay":       "link-delay",
		"slow disk":        "disk (node 3)",
		"one killed":       "member-down (node 3)",
		"two killed":       "no-quorum",
		"large values":     "large-values",
		"disk neighbor":    "disk",
		"busy":             "nothing",
		"healthy":          "nothing",
		"distant follower": "link-delay (to node 2)",
	} {
		checkReportedCauses(t, name, recordings[name], want)
	}

	r := recordings["one killed"]
	r.Metrics.Members = r.Metrics.Members[:2]
	checkReportedCauses(t, "the killed member is not scraped", r, "member-down")
	r.Metrics.Members = slices.DeleteFunc(r.Metrics.Members, func(m scraped.Member) bool {
		return target{Member: &m}.gauge(scraped.IsLeader) > 0
	})
	for _, s := range r.Metrics.Members[0].Scrapes {
		delete(s.Values, scraped.SendFailures)
	}
	if notes := Diagnose([]Recording{r}).Notes; !strings.Contains(notes[0], "are down") {
		t.Errorf("scraping only a follower that has lost a peer: got notes %q, want a note that members are down", notes)
	}

	r = recordings["peer delay"]
	for _, m := range r.Metrics.Members {
		if isLeader, _ := m.Last(scraped.IsLeader); isLeader.Sum == 0 {
			for _, s := range m.Scrapes {
				s.Values[scraped.Pending] = scraped.Value{Sum: 20}
			}
			break
		}
	}

	checkReportedCauses(t, "all links are slow, and most clients use one follower", r, "link-delay")

	r = recordings["two killed"]
	r.Metrics.Members = slices.DeleteFunc(r.Metrics.Members, func(m scraped.Member) bool { return m.Seconds() == 0 })
	if notes := Diagnose([]Recording{r}).Notes; !strings.Contains(notes[0], "may have a quorum") {
		t.Errorf("scraping only one member without a leader: got notes %q, "+
			"want a note that the other members may have a quorum", notes)
	}
}

func TestDiagnosisAfterAlteringOneMembersMetrics(t *testing.T) {
	// addToMetric returns a function that adds a constant offset and a growth per second to the metric q of a scrape.
	addToMetric := func(q scraped.Quantity, offset, perSecond float64) func(*scraped.Scrape) {
		return func(s *scraped.Scrape) {
			v := s.Values[q]
			v.Sum += offset + perSecond*s.At
			s.Values[q] = v
		}
	}

	// timeOutAfter returns a function that turns every scrape after the given time into a timeout.
	timeOutAfter := func(startSecond float64, repliesToPings bool) func(*scraped.Scrape) {
		return func(s *scraped.Scrape) {
			if s.At > startSecond {
				*s = scraped.Scrape{At: s.At, Error: "timeout", Pinged: repliesToPings}
			}
		}
	}

	healthyMetrics := etcdScrapes(t)["healthy"].Metrics
	for _, c := range []struct {
		name, want string
		alter      func(*scraped.Scrape)
	}{
		{"member has no leader", "member-down (node 2)", addToMetric(scraped.HasLeader, -1, 0)},
		{"member restarts", "member-down (node 2)", addToMetric(scraped.CPU, 100, -1)},
		{"member stops responding", "member-down (node 2)", timeOutAfter(5, false)},
		{"member replies only to pings", "", timeOutAfter(5, true)},
		{"member's metrics address is wrong", "", timeOutAfter(0, false)},
		{"a peer was removed from the cluster", "nothing", addToMetric(scraped.PeersConnected, -1, 0)},
		{"database is full", "db-size (node 2)", addToMetric(scraped.DatabaseSize, 2<<30, 0)},
		{"GC pauses", "gc (node 2)", addToMetric(scraped.GC, 0, 0.3)},
		{"long run-queue wait", "cpu (node 2)", addToMetric(scraped.RunQueue, 0, 2)},
		{"moderate run-queue wait on a shared host", "nothing", addToMetric(scraped.RunQueue, 0, 0.7)},
		{"a follower finds the same leader again", "member-down (node 2)", addToMetric(scraped.LeaderChanges, 0, 1)},
		{"requests are slow", "", addToMetric(scraped.SlowRequests, 0, 1)},
		{"request latency is high", "", func(s *scraped.Scrape) {
			s.Values[scraped.RequestTime] = scraped.Value{Sum: s.At, Count: 10 * s.At}
		}},
		{"many leases expire", "", addToMetric(scraped.ExpiredLeases, 0, 200)},
		{"a few requests fail", "", addToMetric(scraped.FailedRequests, 0, 0.1)},
		{"messages to a peer fail", "", addToMetric(scraped.SendFailures, 0, 10)},
		{"a defragmentation does not finish", "defrag (node 2)", addToMetric(scraped.DefragRunning, 1, 0)},
		{"applied index lags", "apply (node 2)", addToMetric(scraped.AppliedIndex, -50, 0)},
		{"commit index lags", "link-delay (to node 2)", addToMetric(scraped.CommitIndex, -3, 0)},
		{"slow peer round trip", "link-delay (to node 2)", func(s *scraped.Scrape) {
			s.Values[scraped.PeerRoundTrip] = scraped.Value{Sum: s.At / 10, Count: s.At}
		}},
	} {
		members := slices.Clone(healthyMetrics.Members)
		members[1].Scrapes = nil
		for _, s := range healthyMetrics.Members[1].Scrapes {
			s.Values = maps.Clone(s.Values)
			c.alter(&s)
			members[1].Scrapes = append(members[1].Scrapes, s)
		}
		checkReportedCauses(t, c.name, Recording{Metrics: &scraped.Cluster{Members: members}}, c.want)
	}
}

// The recordings are from clusters of etcd 3.4.23 (alarm, pauses, watchers), 3.5.37 (unstarted) and 3.7.5.
// Node 1 is the leader.
func TestDiagnosisOfOperatorsIncidents(t *testing.T) {
	recordings := scrapesIn(t, "testdata/etcd-operators.scrapes.gz")
	for name, want := range map[string][2]string{
		"healthy":   {"nothing", ""},
		"removed":   {"nothing", ""},
		"alarm":     {"alarm", "client requests failed or were rejected"},
		"unstarted": {"member-down", "3 of 4 voters work. Further failures that the cluster survives: 0."},
		"hung":      {"member-down (node 2)", "accepts connections, but does not reply"},
		"pauses":    {"pause (node 1)", "while other members did"},
		"defrag":    {"defrag (node 2)", "defragmented"},
		"watchers":  {"watchers (node 2), cpu (node 2)", "watch events/s"},
	} {
		r := recordings[name]
		checkReportedCauses(t, r.Arm, r, want[0])
		d := Diagnose([]Recording{r})
		if c, _ := d.Reason(); !strings.Contains(c.Evidence, want[1]) {
			t.Errorf("%s: got evidence %q, want %q", r.Arm, c.Evidence, want[1])
		}
	}
}

func TestDiagnosisAfterAlteringAllMembersMetrics(t *testing.T) {
	for _, c := range []struct {
		name, base, want string
		alter            func(*scraped.Member, *scraped.Scrape)
	}{
		{"the leader changes", "healthy", "election", func(_ *scraped.Member, s *scraped.Scrape) {
			s.Values[scraped.LeaderChanges] = scraped.Value{Sum: s.At}
		}},
		{"the disks are slow too", "pauses", "disk, pause (node 1)", func(_ *scraped.Member, s *scraped.Scrape) {
			s.Values[scraped.LogFsync] = scraped.Value{Sum: s.At / 2, Count: 10 * s.At}
		}},
		{"the observer stalls", "healthy", "", func(m *scraped.Member, _ *scraped.Scrape) { m.Scrapes[1].PingMax = 1 }},
		{"one connection opens slowly", "healthy", "nothing", func(m *scraped.Member, _ *scraped.Scrape) {
			m.Scrapes[0].Took = max(m.Scrapes[0].Took, 5*target{Member: m}.gauge(scraped.IsLeader))
		}},
		{"the alarms are not readable", "alarm", "failed-requests", func(m *scraped.Member, _ *scraped.Scrape) {
			m.Lists = nil
		}},
		{"removed members remain as series", "removed", "no-leader", func(_ *scraped.Member, s *scraped.Scrape) {
			s.Values[scraped.HasLeader] = scraped.Value{}
			s.Values[scraped.PeersConnected] = scraped.Value{Series: 3, Sum: 1}
		}},
	} {
		r := scrapesIn(t, "testdata/etcd-operators.scrapes.gz")[c.base]
		for i := range r.Metrics.Members {
			for m, j := &r.Metrics.Members[i], 0; j < len(m.Scrapes); j++ {
				c.alter(m, &m.Scrapes[j])
			}
		}
		checkReportedCauses(t, c.name, r, c.want)
	}
}

func TestMemberWithOtherDataIsNamed(t *testing.T) {
	for _, c := range []struct {
		name, want string
		second     func(round int) (applied, revision float64) // how far the second member is ahead
	}{
		{"equal", "nothing", func(int) (float64, float64) { return 0, 0 }},
		{"it skipped entries", "diverged (node 2)", func(int) (float64, float64) { return 0, -1 }},
		{"it lags", "nothing", func(int) (float64, float64) { return -3, -3 }},
		{"most scrapes catch it applying", "nothing", func(round int) (float64, float64) { return 0, float64(round % 8) }},
	} {
		r := scrapesIn(t, "testdata/etcd-operators.scrapes.gz")["healthy"]
		for i, m := range r.Metrics.Members {
			for round, s := range m.Scrapes {
				applied := 0.0
				revision := 0.0
				if i == 1 {
					applied, revision = c.second(round)
				}
				s.Values[scraped.AppliedIndex] = scraped.Value{Sum: 1e6 + float64(round) + applied}
				s.Values[scraped.CommitIndex] = scraped.Value{Sum: 1e6 + float64(round) + max(0, applied)}
				s.Values[scraped.Revision] = scraped.Value{Sum: 500 + float64(round) + revision}
			}
		}
		checkReportedCauses(t, c.name, r, c.want)
	}
}

func TestLeaderOfAnotherClusterIsNamed(t *testing.T) {
	r := scrapesIn(t, "testdata/etcd-operators.scrapes.gz")["healthy"]
	second := &r.Metrics.Members[1]
	second.Lists[scraped.Members] = second.Lists[scraped.Members][:1]
	checkReportedCauses(t, "only its member list differs", r, "nothing")
	for _, s := range second.Scrapes {
		s.Values[scraped.IsLeader] = scraped.Value{Sum: 1}
	}
	checkReportedCauses(t, "it also leads", r, "diverged (node 2)")
}

// The cluster has three voters, one learner and no leader. Two members are connected to each other. As in etcd, the
// learner still reports its last leader.
func TestLearnerDoesNotCountTowardQuorum(t *testing.T) {
	for _, c := range []struct {
		isLearner []float64 // by target
		want      string
		doubt     bool
	}{
		{[]float64{0, 1}, "no-quorum", false}, {[]float64{1}, "no-quorum", false},
		{[]float64{0, 0}, "no-leader", false}, {[]float64{0}, "no-leader", true},
	} {
		r := etcdScrapes(t)["healthy"]
		r.Metrics.Members = r.Metrics.Members[:len(c.isLearner)]
		for i, learner := range c.isLearner {
			m := &r.Metrics.Members[i]
			m.Lists = map[scraped.List][]scraped.Item{scraped.Members: {{}, {}, {}, {Learner: true}}}
			for _, s := range m.Scrapes {
				s.Values[scraped.HasLeader], s.Values[scraped.IsLeader] = scraped.Value{Sum: learner}, scraped.Value{}
				s.Values[scraped.IsLearner] = scraped.Value{Sum: learner}
				s.Values[scraped.PeersConnected] = scraped.Value{Series: 3, Sum: 1}
			}
		}
		checkReportedCauses(t, fmt.Sprint("learners ", c.isLearner), r, c.want)
		if notes := Diagnose([]Recording{r}).Notes; strings.Contains(fmt.Sprint(notes), "may be a learner") != c.doubt {
			t.Errorf("learners %v: got notes %q, want a doubt about the quorum: %v", c.isLearner, notes, c.doubt)
		}
	}
}
