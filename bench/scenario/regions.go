package scenario

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/textfile"
)

// The keys and axes whose values name a region.
const (
	AxisLeader     = "leader"
	AxisLostRegion = "lost_region"
)

// withinRegion is the default round trip inside a region, that of the link profile "zones".
const withinRegion = Duration(time.Millisecond)

// Region is a named location with a number of nodes.
type Region struct {
	Name  string `yaml:"-"` // the key in [Regions]
	Nodes int    `yaml:"-"`
}

// Regions is a mapping from names to numbers of nodes. It keeps the order of the file, in which the nodes are numbered.
type Regions []Region

// UnmarshalYAML implements yaml.Unmarshaler.
func (r *Regions) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind != yaml.MappingNode {
		return fmt.Errorf("%s, want a mapping from names to numbers of nodes, such as {east: 2, west: 1}",
			textfile.Describe(node))
	}

	*r = nil
	for entry := range slices.Chunk(node.Content, 2) {
		name := textfile.Resolve(entry[0]).Value
		count := textfile.Resolve(entry[1])
		nodes, ok := quantity.Whole(count.Value)
		if !ok || nodes < 0 || nodes > nodesMax {
			return fmt.Errorf("region %.40q: %s, want 0 to %d nodes", name, textfile.Describe(count), nodesMax)
		}
		*r = append(*r, Region{Name: name, Nodes: int(nodes)})
	}
	return nil
}

// MarshalYAML implements yaml.Marshaler.
func (r Regions) MarshalYAML() (any, error) {
	mapping := &yaml.Node{Kind: yaml.MappingNode}
	for _, region := range r {
		mapping.Content = append(mapping.Content,
			&yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: region.Name},
			&yaml.Node{Kind: yaml.ScalarNode, Value: strconv.Itoa(region.Nodes)})
	}
	return mapping, nil
}

func (r Regions) names() (names []string) {
	for _, region := range r {
		names = append(names, region.Name)
	}
	return names
}

// withNodes returns the names of the regions that have nodes.
func (r Regions) withNodes() []string {
	return slices.DeleteFunc(slices.Clone(r), func(region Region) bool { return region.Nodes == 0 }).names()
}

// byNode returns the name of each node's region, beginning with node 1.
func (r Regions) byNode() (names []string) {
	for _, region := range r {
		names = append(names, slices.Repeat([]string{region.Name}, max(0, region.Nodes))...)
	}
	return names
}

// RoundTrips holds the round trips between regions. A pair needs to appear in only one direction.
type RoundTrips map[string]map[string]Duration

// clone returns a deep copy without empty mappings.
func (t RoundTrips) clone() RoundTrips {
	copied := RoundTrips{}
	for from, to := range t {
		if len(to) > 0 {
			copied[from] = maps.Clone(to)
		}
	}
	if len(copied) == 0 {
		return nil
	}
	return copied
}

// between returns the round trip between two regions, and whether it is known. Of two directions, it returns the mean.
func (t RoundTrips) between(a, b string) (Duration, bool) {
	switch {
	case t.has(a, b) && t.has(b, a):
		return (t[a][b] + t[b][a]) / 2, true
	case t.has(a, b):
		return t[a][b], true
	case t.has(b, a):
		return t[b][a], true
	}
	return withinRegion, a == b
}

// regionName excludes numbers, which name nodes, and the characters that separate the parts of an arm's name.
// Persian and Indic scripts need the zero-width joiner and non-joiner.
var regionName = regexp.MustCompile(`^\pL[\pL\pM\p{Nd}\x{200c}\x{200d}_-]{0,31}$`)

func isInvalidRegionName(name string) bool { return !regionName.MatchString(name) }

func (s Scenario) validateRegions(f *fieldErrors) {
	if len(s.Regions) == 0 {
		f.need(len(s.RoundTrips) == 0, "round_trips", "set", "left out without regions")
		f.need(len(s.Clients) == 0, "clients", quoted(s.Clients.hosts()[0].Name),
			"left out without regions; capacity.clients is the number of clients of a closed loop")
		return
	}

	names := s.Regions.names()
	if nodes := len(s.Regions.byNode()); nodes < 1 || nodes > nodesMax || len(names) > regionsMax {
		f.need(false, "regions", fmt.Sprintf("%d nodes in %d regions", nodes, len(names)),
			"1 to %d nodes in at most %d regions", nodesMax, regionsMax)
		return
	}

	f.need(s.Nodes == len(s.Regions.byNode()), "nodes", s.Nodes, "left out, or the sum of regions (%d)",
		len(s.Regions.byNode()))
	s.validateClients(f)
	for _, region := range s.Regions {
		f.need(regionName.MatchString(region.Name), "regions", quoted(region.Name),
			"a name of up to 32 letters, digits, '-' or '_' that begins with a letter; east-us matches a table's East US")
		f.need(region.Nodes > 0 || s.Clients.index(region.Name) >= 0, "regions."+region.Name, region.Nodes,
			"1 or more, unless the clients are there")
	}

	s.validateRoundTrips(f)
}

// mistyped reports whether the two directions of a pair differ by more than measurements do. In published tables, short
// round trips differ by up to a factor of 2. A missing digit or a wrong unit gives a larger one.
func mistyped(there, back Duration) bool {
	return max(there, back) > 3*min(there, back)+Duration(5*time.Millisecond)
}

func (s Scenario) validateRoundTrips(f *fieldErrors) {
	names := s.Regions.names()
	if slices.ContainsFunc(names, isInvalidRegionName) { // the table was not matched with them
		return
	}

	before := len(*f)
	known := func(field, name string) {
		f.need(slices.Contains(names, name), field, "an unknown region", "one of %s", strings.Join(names, ", "))
	}

	for _, from := range slices.Sorted(maps.Keys(s.RoundTrips)) {
		known("round_trips."+from, from)
		for _, to := range slices.Sorted(maps.Keys(s.RoundTrips[from])) {
			field := "round_trips." + from + "." + to
			trip := s.RoundTrips[from][to]
			back, repeated := s.RoundTrips[to][from]
			known(field, to)
			f.need(trip >= 0 && trip <= Duration(relay.DelayMax), field, trip, "0s to %s", relay.DelayMax)
			f.need(!repeated || from < to || !mistyped(trip, back), field, trip,
				"within a factor of 3 of the other direction, round_trips.%s.%s (%s)", to, from, back)
		}
	}
	if len(*f) > before { // a misspelled name would also be reported as missing
		return
	}

	for _, pair := range s.RoundTrips.missingPairs(names) {
		from, to := pair[0], pair[1]
		f.need(false, "round_trips."+from+"."+to, "missing", "the round trip between %s and %s, such as 30ms", from, to)
	}
}

// validateLostRegion checks that the fault region-loss has a target that the cluster survives.
func (s Scenario) validateLostRegion(f *fieldErrors, field, kind string) {
	switch {
	case len(s.Regions) == 0 || s.Safety != nil:
		f.need(false, field, quoted(kind), "left out without regions, and in a safety search")
	case s.LostRegion == "" && s.Axes[AxisLostRegion] != nil: // each arm has its own
	case !slices.Contains(s.Regions.withNodes(), s.LostRegion):
		f.need(false, AxisLostRegion, quoted(s.LostRegion), "one of %s with the fault %s",
			strings.Join(s.Regions.withNodes(), ", "), kind)
	default:
		f.need(slices.Contains(DispensableRegions(s), s.LostRegion), AxisLostRegion, quoted(s.LostRegion),
			"a region without which a quorum remains, but it has %d of %d nodes", len(NodesAt(s, s.LostRegion)), s.Nodes)
	}
}

// DispensableRegions returns the regions without whose nodes a quorum remains.
func DispensableRegions(s Scenario) (names []string) {
	if len(s.Regions) == 0 {
		return nil
	}

	t := TopologyOf(s)
	for _, place := range t.Places {
		if len(place.Nodes) > 0 && t.QuorumWithout(place) {
			names = append(names, place.Name)
		}
	}
	return names
}
