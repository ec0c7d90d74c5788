package diagnosis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
)

const (
	failedMin      = 0.05  // the share of failed requests that is a cause by itself
	requestTimeMax = 0.050 // the mean request latency, in seconds, that needs an explanation
)

// list returns the leader's version of a list, or else that of any member.
func (in *inspection) list(name scraped.List) (items []scraped.Item, found bool) {
	for _, t := range in.up {
		if own, ok := t.Lists[name]; ok && (!found || t.gauge(scraped.IsLeader) > 0) {
			items = own
			found = true
		}
	}
	return items, found
}

// hung reports whether a member that is down accepts requests. Its peers can still count it as connected.
func (t target) hung() bool { return len(t.Scrapes) > 0 && t.Scrapes[len(t.Scrapes)-1].Hung }

// membership counts the members of the cluster.
type membership struct {
	listed          bool // the counts are from a member list; otherwise they can include removed members
	started, voters int
	learners        int // those that have started
	reachable       int // including learners
	// Bounds of the reachable voters. The metrics do not show whether a connected peer is a learner.
	votingMin, votingMax int
	allConnected         bool
	unstartedVoters      []string
	unstartedLearners    []string
}

func (in *inspection) membership() membership {
	m := membership{started: len(in.Metrics.Members)}
	connected := 0
	for _, t := range in.up {
		if peers, ok := t.Last(scraped.PeersConnected); ok {
			m.started = max(m.started, peers.Series+1)
			connected = max(connected, int(peers.Sum)+1)
		}
	}

	if items, _ := in.list(scraped.Members); len(items) > 0 {
		m.listed = true
		m.started = 0
		for _, item := range items {
			switch {
			case item.Unstarted && item.Learner:
				m.unstartedLearners = append(m.unstartedLearners, item.Name)
			case item.Unstarted:
				m.unstartedVoters = append(m.unstartedVoters, item.Name)
			case item.Learner:
				m.started++
				m.learners++
			default:
				m.started++
			}
		}
	}

	learnersUp := 0
	votersUp := 0
	for _, t := range in.up {
		if learner, ok := t.Last(scraped.IsLearner); learner.Sum > 0 {
			learnersUp++
		} else if ok {
			votersUp++
		}
	}

	m.learners = max(m.learners, learnersUp)
	hung := len(slices.DeleteFunc(slices.Clone(in.down), func(t target) bool { return !t.hung() }))
	m.voters = m.started - m.learners + len(m.unstartedVoters)
	m.allConnected = connected >= m.started
	m.reachable = max(len(in.up), min(connected, m.started-hung))
	m.votingMin = max(votersUp, m.reachable-m.learners)
	m.votingMax = min(m.reachable-learnersUp, m.voters)
	return m
}

// led reports whether the cluster has a leader. A learner never campaigns, so it keeps reporting a leader that is gone.
// It counts only if no voter replied, and it may be connected to a quorum.
func (in *inspection) led(m membership) bool {
	witnesses := slices.DeleteFunc(slices.Clone(in.up), func(t target) bool { return t.gauge(scraped.IsLearner) > 0 })
	if len(witnesses) == 0 && 2*m.votingMax > m.voters {
		witnesses = in.up
	}
	return slices.ContainsFunc(witnesses, func(t target) bool { return t.gauge(scraped.HasLeader) > 0 })
}

func (in *inspection) checkHealth() {
	m := in.membership()
	targets := len(in.Metrics.Members)
	led := in.led(m)
	code := MemberDown
	if leaderless := !led && in.has(scraped.HasLeader); !led && 2*m.votingMax <= m.voters {
		code = NoQuorum
		in.report(code, target{}, "Only %d of %d voters are reachable", m.votingMax, m.voters)
		if unseen := m.started - targets; 2*unseen > m.voters {
			in.doubt("The %d members that are not targets may have a quorum among themselves", unseen)
		}
	} else if leaderless {
		code = NoLeader
		in.report(code, target{}, "No voter among the %d members that replied has a leader", len(in.up))
		if 2*m.votingMin <= m.voters {
			in.doubt("The quorum may be lost, because a connected member may be a learner: add all members to the targets")
		}
	}

	for _, t := range in.down {
		switch {
		case t.hung():
			in.report(code, t, "it accepts connections, but does not reply (%s)", t.failure())
		case m.allConnected && t.Seconds() == 0:
			in.doubt("Check the address of %v: it does not reply, but all members are connected: %s", t, t.failure())
		default:
			in.report(code, t, "it does not reply (%s)", t.failure())
		}
	}

	working := m.reachable
	for _, t := range in.up {
		if leader, ok := t.Last(scraped.HasLeader); ok && led && leader.Sum == 0 {
			in.report(MemberDown, t, "it has no leader, although other members have one")
			working--
		} else if _, reset := t.Increase(scraped.CPU); reset {
			in.report(MemberDown, t, "it restarted during the observation")
		} else if i := slices.IndexFunc(t.Scrapes, func(s scraped.Scrape) bool { return s.Error != "" }); i >= 0 {
			in.doubt("A scrape of %v failed: %s", t, t.Scrapes[i].Error)
		}
	}

	in.checkPeers(m)
	for _, name := range m.unstartedVoters {
		in.report(code, target{}, "The voter %s was added but never started: start it or remove it", name)
	}

	for _, name := range m.unstartedLearners {
		in.doubt("The learner %s was added but never started", name)
	}

	// The metrics do not show whether a member that is down is a learner.
	if spare := working - m.voters/2 - 1; len(in.causes) > 0 && led && m.listed && m.learners == 0 && spare >= 0 {
		in.causes[0].Evidence += fmt.Sprintf(" %d of %d voters work. Further failures that the cluster survives: %d.",
			working, m.voters, spare)
	}
	if m.reachable > targets {
		in.doubt("The targets include only %d of the %d connected members", targets, m.reachable)
	}
}

// checkPeers looks for disconnected members that are not known to be down. The series of a removed member stays at 0
// too, so without a member list the rule needs failed messages.
func (in *inspection) checkPeers(m membership) {
	for _, t := range in.up {
		peers, ok := t.Last(scraped.PeersConnected)
		if m.listed {
			peers.Series = m.started - 1
		}

		lost, failures := float64(peers.Series)-peers.Sum, t.growth(scraped.SendFailures).Sum
		_, leaderSeen := in.leader()
		switch {
		case !ok || len(in.causes) > 0:
		case lost > 0 && (m.listed || failures > 0):
			in.report(MemberDown, target{}, "%.0f of the %d peers of %v are disconnected, and %.0f messages failed", lost,
				peers.Series, t, failures)
		case lost > 0 && !leaderSeen: // a follower rarely sends to another
			in.doubt("%.0f of the %d peers of %v are down or were removed: add the leader to the targets", lost,
				peers.Series, t)
		case failures >= samplesMin && len(m.unstartedVoters)+len(m.unstartedLearners) == 0:
			in.doubt("%.0f messages from %v to its peers failed. Check the links, and that all members have started",
				failures, t)
		}
	}
}

// checkAlarms ignores the members without a leader, which can list that as an alarm.
func (in *inspection) checkAlarms() {
	var alarms []string
	for _, t := range in.up {
		if leader, ok := t.Last(scraped.HasLeader); !ok || leader.Sum > 0 {
			for _, item := range t.Lists[scraped.Alarms] {
				alarms = append(alarms, item.Name)
			}
		}
	}
	slices.Sort(alarms)
	if len(alarms) > 0 {
		in.report(Alarm, target{}, "Active alarms: %s", join("; ", slices.Compact(alarms)))
	}
}

// checkRequests compares the causes with what the clients got. It runs last: failed or slow requests are evidence for
// the main cause, and without a cause they rule out "nothing is wrong".
func (in *inspection) checkRequests() {
	failed := in.total(scraped.FailedRequests)
	slow := in.total(scraped.SlowRequests)
	all := max(failed, in.total(scraped.Requests))
	text := fmt.Sprintf("%.0f of %.0f client requests failed or were rejected", failed, all)
	switch {
	case failed == 0:
	case len(in.causes) > 0:
		in.causes[0].Evidence += " " + text + "."
	case failed >= max(samplesMin, failedMin*all) && in.has(scraped.Requests):
		in.report(FailedRequests, target{}, "%s", text)
	default:
		in.doubt("%s", text)
	}

	if len(in.causes) > 0 {
		return
	}

	for _, t := range in.up {
		if v := t.growth(scraped.RequestTime); v.Mean() >= requestTimeMax {
			in.doubt("Requests to %v took %v on average, and no rule explains that", t, inSeconds(v.Mean()))
		}
	}

	if slow > 0 {
		in.doubt("Requests that the members counted as slow: %.0f. No rule explains them, so read the logs", slow)
	}
}
