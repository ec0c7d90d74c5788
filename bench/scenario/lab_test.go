package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
)

const ms = time.Millisecond

// parseNetnsScenario parses a scenario that runs in the network lab, where network namespaces and emulated links
// separate the nodes.
func parseNetnsScenario(t *testing.T, text string) Scenario {
	t.Helper()
	s, err := Parse("lab", []byte("name: lab\nplacement: netns\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestElectionTimeoutsScaleWithRoundTripTime(t *testing.T) {
	for _, c := range []struct {
		text                                string
		heartbeat, electionMin, electionMax time.Duration
	}{
		{"link: {delay: 5ms}", 50 * ms, 150 * ms, 300 * ms}, // the default timeouts already exceed ten round-trip times
		{"link: {delay: 75ms}", 500 * ms, 1500 * ms, 3000 * ms},
		{"link: {delay: 75ms}\nelection: {round_trips: 4}", 200 * ms, 600 * ms, 1200 * ms},
		{"links: [{from: 3, delay: 75ms}]", 500 * ms, 1500 * ms, 3000 * ms}, // the slowest link sets the timeouts
		{"client_link: {delay: 75ms}", 50 * ms, 150 * ms, 300 * ms},         // client links do not affect elections
	} {
		arms, err := Arms(parseNetnsScenario(t, c.text))
		if err != nil {
			t.Fatal(err)
		}
		s := arms[0].Scenario
		want := Election{Min: Duration(c.electionMin), Max: Duration(c.electionMax), RoundTrips: s.Election.RoundTrips}
		if s.Heartbeat != Duration(c.heartbeat) || s.Election != want {
			t.Errorf("%s: got heartbeat %v and election timeout %v to %v, want %v and %v to %v", c.text, s.Heartbeat,
				s.Election.Min, s.Election.Max, c.heartbeat, c.electionMin, c.electionMax)
		}
	}
}

func TestLabPlanMatchesScenarioLinks(t *testing.T) {
	s := parseNetnsScenario(t, "link: {delay: 1ms, loss: 0.01, burst: 3, bandwidth: 1MB/s, queue: 64KiB}\n"+
		"links: [{from: 3, delay: 40ms}, {from: 1, to: 2, delay: 7ms, one_way: true}]\nclient_link: {delay: 2ms}")
	plan := LabPlan(s, 5)
	if err := plan.Validate(); err != nil || plan.Seed != 5 {
		t.Errorf("got seed %d and validation error %v, want seed 5 and a valid plan", plan.Seed, err)
	}

	for _, c := range []struct {
		from, to int
		want     time.Duration
	}{
		{2, 1, ms}, {1, 2, 7 * ms}, {3, 1, 40 * ms}, {2, 3, 40 * ms},
		{netlab.ClientHost, 3, 2 * ms}, {3, netlab.ClientHost, 2 * ms},
	} {
		if got := plan.Between(c.from, c.to).Delay; got != c.want {
			t.Errorf("delay from host %d to host %d: got %v, want %v", c.from, c.to, got, c.want)
		}
	}

	if l := plan.Between(2, 1); l.Loss != 0.01 || l.Burst != 3 || l.Rate != 1_000_000 || l.Queue != 64<<10 {
		t.Errorf("link from node 2 to node 1: got %+v, want the scenario's loss, burst, bandwidth and queue", l)
	}
	if c := ClusterOptions(s, "", "").Config; len(c.LinkFaults) > 0 || c.EnableFaults {
		t.Errorf("got link faults %+v in the node configuration, want none, because the network lab emulates the links",
			c.LinkFaults)
	}
}

func TestLabSettingsAreValidated(t *testing.T) {
	netnsOnly := "must be left out unless placement is netns"
	for _, c := range []struct{ text, want string }{
		{"links: [{from: 1, delay: 1ms}]", "links is set: " + netnsOnly},
		{"client_link: {delay: 1ms}", "client_link is set: " + netnsOnly},
		{"retransmit_min: 10ms", "retransmit_min is set: " + netnsOnly},
		{"link: {loss: 0.1, burst: 2}", "link.burst, reorder or queue is set: " + netnsOnly},
		{"faults: [{kind: host-loss}]", `"host-loss": ` + netnsOnly},
		{"placement: netns\nlinks: [{from: 4}]", "links[0].from is 4: must be a node, 1 to 3"},
		{"placement: netns\nlink: {burst: 2}", "link.burst is 2: must be left out unless a loss is set"},
		{"placement: netns\nretransmit_min: 1500us", "retransmit_min is 1.5ms: must be 1ms to 1m, in whole milliseconds"},
		{"placement: netns\nlink: {delay: 75ms}\nelection: {round_trips: 1}", "election.min is 150ms: must be two round"},
		{"placement: netns\nlink: {delay: 75ms}\nelection: {min: 200ms, max: 400ms}", "two round trips (300ms) or more"},
	} {
		if _, err := Parse("it", []byte("name: it\n"+c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngot  %v\nwant %s", c.text, err, c.want)
		}
	}
}
