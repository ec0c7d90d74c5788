package diagnosis

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/analysis/scraped"
)

// etcdScrapes returns Prometheus metrics that were scraped from a three-member etcd 3.4.16 cluster, keyed by the name
// of the incident.
func etcdScrapes(t *testing.T) map[string]Recording {
	recordings, err := Read("testdata/etcd.scrapes.gz")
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
		if got = append(got, c.Subject()); c.Advice == "" {
			t.Errorf("%s: cause %s has no advice", name, c.Code)
		}
	}
	if strings.HasPrefix(d.Headline(), "Nothing is wrong") {
		got = append(got, "nothing")
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("%s: got causes %q, want %q; diagnosis: %+v", name, got, want, d)
	}
}

func TestDiagnosisOfRecordedEtcdIncidents(t *testing.T) {
	recordings := etcdScrapes(t)
	for name, want := range map[string]string{
		"mild CPU limit": "cpu (node 1)", "CPU limit": "cpu (node 2)", "peer delay": "link-delay",
		"slow disk": "disk (node 3)", "one killed": "member-down (node 3)", "two killed": "no-quorum",
		"large values": "large-values", "disk neighbor": "disk", "busy": "nothing", "healthy": "nothing",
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
		{"leader changes", "election", addToMetric(scraped.LeaderChanges, 0, 1)},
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
