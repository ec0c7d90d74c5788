package run

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/raft/replica"
)

func TestLeaderThatVariesOnUnequalLinksIsReported(t *testing.T) {
	const oneFar = "links: [{from: 3, delay: 40ms}]\n"
	for _, c := range []struct {
		name, keys string
		arms       [][][]uint64 // the leaders of each run of each arm
		want       bool
	}{
		{"equal links", "", [][][]uint64{{{1}, {3}}}, false},
		{"two near nodes", oneFar, [][][]uint64{{{1}, {2}}, {{2, 1}}}, false},
		{"always the far node", oneFar, [][][]uint64{{{3}, {3}}}, false},
		{"between runs", oneFar, [][][]uint64{{{1}, {3}}}, true},
		{"within a run", oneFar, [][][]uint64{{{1, 3}}}, true},
		{"between arms", oneFar, [][][]uint64{{{1}}, {{3}}}, true},
		{"only the loss differs", "links: [{from: 3, delay: 1ms, loss: 1%}]", [][][]uint64{{{1}, {3}}}, true},
		{"as requested", oneFar + "leader: 3", [][][]uint64{{{3}}}, false},
		{"not as requested", oneFar + "leader: 3", [][][]uint64{{{1}}}, true},
		{"as requested, on equal links", "leader: 2", [][][]uint64{{{2}, {2}}}, false},
		{"moved away, on equal links", "leader: 2", [][][]uint64{{{2, 1}}}, true},
	} {
		s, err := scenario.Parse("test", []byte("placement: netns\nlink: {delay: 1ms}\n"+c.keys))
		if err != nil {
			t.Fatal(err)
		}
		e := &experiment.Experiment{}
		for range c.arms {
			e.Arms = append(e.Arms, experiment.NewArm(scenario.Arm{Scenario: s}))
		}
		clusters := NewClusters(e, nil)
		for i, runs := range c.arms {
			for _, led := range runs {
				clusters.records[e.Arms[i]].recordLeaders(&Measurement{led: led})
			}
		}
		if got := clusters.judgeLeaders(e.Arms[0]); (len(got) > 0) != c.want {
			t.Errorf("%s: got findings %q, want a warning = %v", c.name, got, c.want)
		}
	}
}

func TestLeadersAreThoseOfTheSteadyPhase(t *testing.T) {
	elected := replica.Event{Kind: replica.EventLeader}
	r := &Run{firstLeader: 1, lastLeader: 1}
	r.observed = Measurement{
		SteadyFrom: 10 * ms,
		SteadyTo:   20 * ms,
		Events: []observe.Event{
			{At: 5 * ms, Node: 2, Event: elected}, {At: 12 * ms, Node: 3, Event: elected},
			{At: 15 * ms, Node: 1, Event: elected}, {At: 25 * ms, Node: 2, Event: elected},
		},
	}
	if got, want := r.leaders(), []uint64{1, 3, 1}; !slices.Equal(got, want) {
		t.Errorf("got leaders %v, want %v", got, want)
	}
}

func TestLatenessIsComparedWithTheQuorumRoundTrip(t *testing.T) {
	s, err := scenario.Parse("test", []byte("placement: netns\nlink: {delay: 1ms}\nlinks: [{from: 3, delay: 40ms}]"))
	if err != nil {
		t.Fatal(err)
	}
	for want, led := range map[float64][]uint64{2000: {3, 1}, 80_000: nil} {
		if got := (&Run{Scenario: s, observed: Measurement{led: led}}).quorumRTTUs(80_000); got != want {
			t.Errorf("leaders %v: got %v µs, want %v µs", led, got, want)
		}
	}
}

func TestFirstHostIsNamedAsTheLeader(t *testing.T) {
	for _, c := range []struct {
		positionsUs []float64 // of three nodes and the load, on a line
		want        result.Severity
	}{
		{[]float64{0, 50, 100, 150}, ""},
		{[]float64{0, 100, 20e3, 200}, result.SeverityNote},
		{[]float64{20e3, 100, 0, 200}, result.SeverityWarning},
	} {
		var hosts []result.Host
		for i, from := range c.positionsUs {
			hosts = append(hosts, result.Host{Node: uint64(i+1) % 4})
			for _, to := range c.positionsUs {
				hosts[i].RoundTripsUs = append(hosts[i].RoundTripsUs, max(from-to, to-from))
			}
		}

		var got result.Severity
		s := scenario.Measured(scenario.OnHosts(scenario.Default()), hosts)
		for _, f := range defaultLeader(experiment.NewArm(scenario.Arm{Scenario: s})) {
			got = f.Severity
		}
		if got != c.want {
			t.Errorf("hosts at %v µs: got the severity %q, want %q", c.positionsUs, got, c.want)
		}
	}
}
