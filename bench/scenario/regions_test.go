package scenario

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/raft"
)

const threeRegions = `
regions: {virginia: 2, ohio: 2, oregon: 1}
round_trips:
  virginia: {ohio: 12ms, oregon: 64ms}
  ohio: {oregon: 52ms}
clients: virginia
`

func parseRegions(t *testing.T, text string) Scenario {
	t.Helper()
	s, err := Parse("us.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRegionsSetTheLinks(t *testing.T) {
	s := parseRegions(t, threeRegions+"link: {loss: 1%, jitter: 2ms}\n")
	if s.Nodes != 5 || s.Placement != PlacementNetns {
		t.Errorf("got %d nodes and the placement %s, want 5 in the network lab", s.Nodes, s.Placement)
	}

	plan := LabPlan(s, 0)
	for _, c := range []struct {
		from, to int
		want     string
	}{
		{1, 2, "500µs ± 0s, 0"},
		{2, 3, "6ms ± 2ms, 0.01"},
		{5, 1, "32ms ± 2ms, 0.01"},
		{4, 5, "26ms ± 2ms, 0.01"},
		{netlab.ClientHost, 2, "500µs ± 0s, 0"},
		{5, netlab.ClientHost, "32ms ± 2ms, 0.01"},
	} {
		l := plan.Between(c.from, c.to)
		if got := fmt.Sprintf("%v ± %v, %v", l.Delay, l.Jitter, l.Loss+plan.Shared(c.from, c.to).Loss); got != c.want {
			t.Errorf("from %d to %d: got %s, want %s", c.from, c.to, got, c.want)
		}
	}

	for node, ms := range map[int]time.Duration{1: 1 + 12, 3: 12 + 12, 5: 64 + 52} {
		if got := WriteTrip(s, node); got != ms*time.Millisecond {
			t.Errorf("leader %d: a write spends %v on the links, want %d ms", node, got, ms)
		}
	}
}

func TestRegionsSurviveStorageInTheirOrder(t *testing.T) {
	s := parseRegions(t, strings.ReplaceAll(threeRegions, "oregon", "no")+"leader: ohio\npriorities: {ohio: 2, 4: 1}\n")
	text, err := Marshal(s)
	if err != nil {
		t.Fatal(err)
	}

	if again := parseRegions(t, string(text)); !reflect.DeepEqual(again, s) {
		t.Errorf("got %+v, want %+v from\n%s", again, s, text)
	}
	if got := NodesAt(s, s.Leader); !slices.Equal(got, []uint64{3, 4}) {
		t.Errorf("got the leader at the nodes %v, want 3 and 4", got)
	}
	if got := ClusterOptions(s, "", "").Priorities; !maps.Equal(got, map[raft.NodeID]uint8{3: 2, 4: 1}) {
		t.Errorf("got the priorities %v, want 2 for node 3, and its own for node 4", got)
	}
}

func TestLeadershipReturnsOnlyOutsideTheBenchmark(t *testing.T) {
	s := parseRegions(t, threeRegions+"priorities: {ohio: 2}\n")
	if !ClusterOptions(s, "", "").Config.Raft.NoLeaderReturn {
		t.Error("leadership returns during the measurement")
	}
	if text, err := NodeFile(s); err != nil || strings.Contains(text, "no_leader_return") {
		t.Errorf("got the settings %q and the error %v, want settings with which leadership returns", text, err)
	}
}

// A program without the key raft.no_leader_return can be measured if the key is false, because it is then omitted.
func TestNodeSectionDecidesWhetherLeadershipReturns(t *testing.T) {
	for value, off := range map[string]bool{"true": true, "false": false} {
		s := parseRegions(t, threeRegions+"priorities: {ohio: 2}\nnode: {raft.no_leader_return: "+value+"}\n")
		if got := ClusterOptions(s, "", "").Config.Raft.NoLeaderReturn; got != off {
			t.Errorf("%s: got NoLeaderReturn = %v in the measurement", value, got)
		}
		if text, err := NodeFile(s); err != nil || strings.Contains(text, "no_leader_return") != off {
			t.Errorf("%s: got the settings %q and the error %v, want the key only if it is true", value, text, err)
		}
	}
}

func TestErrorsNameTheRegion(t *testing.T) {
	const loss = "faults: [{kind: region-loss}]\n"
	for _, c := range []struct{ old, replacement, want string }{
		{"  ohio: {oregon: 52ms}\n", "", "round_trips.ohio.oregon is missing"},
		{"{oregon: 52ms}", "{oregano: 52ms}", `us.yaml:5: round_trips.ohio.oregon is missing: must be the round trip ` +
			`between them; the table also has "oregano"`},
		{"{oregon: 52ms}", "{oregon: 52ms, virginia: 120ms}", "other direction, round_trips.ohio.virginia (120ms)"},
		{"{oregon: 52ms}", "{oregon: fast}", `us.yaml:5: round_trips: ohio.oregon: "fast" is not a round trip`},
		{"oregon: 1", "oregn: 1", `us.yaml:2: regions.oregn is not in round_trips: must be one of its regions; ` +
			`did you mean "oregon"?`},
		{"oregon: 1", "West US: 1", "east-us matches a table's East US"},
		{"clients: virginia", "clients: texas", `clients is "texas": must be one of virginia, ohio, oregon`},
		{"clients: virginia", "", `clients is ""`},
		{"oregon: 1", "oregon: 0", "regions.oregon is 0"},
		{"oregon: 1", "oregon: 1.5", `region "oregon": 1.5`},
		{"oregon: 1", "oregon: 9", "regions is 13 nodes"},
		{"{virginia: 2, ohio: 2, oregon: 1}", "[virginia, ohio]", "want a mapping"},
		{"clients:", "leader: texas\nclients:", "leader is texas: must be one of virginia, ohio, oregon, or a node"},
		{"clients:", "priorities: {texas: 1}\nclients:", "priorities.texas is an unknown place"},
		{"clients:", "priorities: {ohio: 256}\nclients:", "priorities.ohio is 256"},
		{"clients:", "nodes: 3\nclients:", "the sum of regions (5)"},
		{"clients:", "link: {delay: 1ms}\nclients:", "link.delay is 1ms: must be left out with regions"},
		{"clients:", "placement: process\nclients:", "regions is set"},
		{"clients:", loss + "clients:", "lost_region is"},
		{"regions: {virginia: 2", loss + "lost_region: virginia\nregions: {virginia: 3", "it has 3 of 6 nodes"},
	} {
		_, err := Parse("us.yaml", []byte(strings.Replace(threeRegions, c.old, c.replacement, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got the error %v, want one line with %q", c.replacement, err, c.want)
		}
	}
}

func TestTopologyHasTheRoundTripsOfEachPlace(t *testing.T) {
	for text, want := range map[string]string{
		threeRegions: "{[{virginia [1 2] [1000 12000 64000]} {ohio [3 4] [12000 1000 52000]} " +
			"{oregon [5] [64000 52000 0]}] virginia}",
		"regions: {dc: 3, office: 0}\nround_trips: {dc: {dc: 2ms, office: 9ms}}\nclients: office": "{[{dc [1 2 3] " +
			"[2000 9000]} {office [] [9000 0]}] office}",
		"placement: netns\nlink: {delay: 5ms}\nlinks: [{from: 3, delay: 43ms}]": "{[{node 1 [1] [0 10000 86000]} " +
			"{node 2 [2] [10000 0 86000]} {node 3 [3] [86000 86000 0]}] }",
	} {
		topology := TopologyOf(parseRegions(t, text))
		if got := fmt.Sprintf("{%v %s}", topology.Places, topology.Clients); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestOverlayCannotRunACommand(t *testing.T) {
	for _, text := range []string{
		"program: ./evil", "axes: {program: [./evil]}", "axes: {system: [./evil.yaml]}",
		"placement: testbed\nsystem: evil",
	} {
		o, err := Source{Name: "f.yaml", Text: []byte(text)}.Overlay()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := o.Validate(); err == nil {
			t.Errorf("%q: got no error", text)
		}
	}
}

func TestStepsRepeat(t *testing.T) {
	for steps, want := range map[string]string{
		"300/s:3s,1500/s:1s":            "12s 11s",
		"300/s:20s,1500/s:5s":           "50s 45s",
		"300/s:20s,1500/s:5s,300/s:20s": "45s 45s",
		"900/s:10s,300/s:10s":           "20s 0s",
	} {
		s := parseRegions(t, "faults: [{kind: leader-kill}]\nload: {steps: '"+steps+"'}")
		if got := fmt.Sprint(s.Steady, " ", s.Load.Steps.Drained(time.Duration(s.Steady))); got != want {
			t.Errorf("%s: got the steady phase and the drained time %s, want %s", steps, got, want)
		}
		if o := LoadOptions(s).WithDefaults(); !o.Repeat || o.Duration != 0 || o.Validate() != nil {
			t.Errorf("%s: got the load %+v, want steps that repeat until the trials end", steps, o)
		}
	}
}

func TestLabMeasuresWholeRuns(t *testing.T) {
	s := parseRegions(t, threeRegions+"budget: 1m\n")
	if WantsSlices(s) || NeedsWholeRuns(s) == "" || !Paired(s) {
		t.Errorf("got slices %t (refused: %q), want paired whole runs", WantsSlices(s), NeedsWholeRuns(s))
	}
}
