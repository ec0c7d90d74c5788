package scenario

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// regionsMax lets each node and each region of the clients be in a different region.
	regionsMax = nodesMax + loadgen.OriginsMax
	// clientShareMin makes the p99 of all clients cover the farthest region. A trial is judged against that p99.
	clientShareMin = 0.02
	// clientShareSlack is the error that the sum of the shares may have, as in three times 33%.
	clientShareSlack = 0.011
)

// Clients lists the regions of the clients, in the order of the file. In YAML, it is one name, a list of names with
// equal shares, or a mapping from names to shares. If a share is a number above 1, all numbers are percentages.
type Clients []result.ClientShare

// UnmarshalYAML implements yaml.Unmarshaler.
func (c *Clients) UnmarshalYAML(node *yaml.Node) error {
	*c = nil
	if node.Kind == yaml.MappingNode {
		inPercent := slices.ContainsFunc(node.Content, isNumberAboveOne)
		for entry := range slices.Chunk(node.Content, 2) {
			name := textfile.Resolve(entry[0]).Value
			value := textfile.Resolve(entry[1])
			text := value.Value
			if _, bare := quantity.Number(text); bare && inPercent {
				text += "%"
			}

			share, ok := quantity.Share(text)
			if !ok {
				return fmt.Errorf("region %.40q: %s, want a share such as 30%%", name, textfile.Describe(value))
			}
			*c = append(*c, result.ClientShare{Name: name, Share: share})
		}
		return nil
	}

	names := []*yaml.Node{node}
	if node.Kind == yaml.SequenceNode {
		names = node.Content
	}
	for _, name := range names {
		name = textfile.Resolve(name)
		if name.Kind != yaml.ScalarNode {
			return fmt.Errorf("%s, want a region, a list of regions, or shares such as {east: 70%%, west: 30%%}",
				textfile.Describe(name))
		}
		if name.Value != "" {
			*c = append(*c, result.ClientShare{Name: name.Value, Share: 1 / float64(len(names))})
		}
	}
	return nil
}

func isNumberAboveOne(node *yaml.Node) bool {
	number, ok := quantity.Number(textfile.Resolve(node).Value)
	return ok && number > 1
}

// MarshalYAML implements yaml.Marshaler.
func (c Clients) MarshalYAML() (any, error) {
	if len(c) == 1 && c[0].Share == 1 {
		return c[0].Name, nil
	}

	mapping := &yaml.Node{Kind: yaml.MappingNode}
	for _, region := range c {
		mapping.Content = append(mapping.Content,
			&yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: region.Name},
			&yaml.Node{Kind: yaml.ScalarNode, Value: strconv.FormatFloat(region.Share, 'f', -1, 64)})
	}
	return mapping, nil
}

// index returns the position of a region, or -1 if the clients are not there.
func (c Clients) index(region string) int {
	return slices.IndexFunc(c, func(share result.ClientShare) bool { return share.Name == region })
}

func (c Clients) sum() (sum float64) {
	for _, region := range c {
		sum += region.Share
	}
	return sum
}

// hosts returns the region of each of the lab's client hosts. Without regions, there is one host, whose name is "".
func (c Clients) hosts() Clients {
	if len(c) == 0 {
		return Clients{{Share: 1}}
	}

	scaled := slices.Clone(c[:min(len(c), loadgen.OriginsMax)]) // Validate reports more
	for i := range scaled {
		scaled[i].Share /= c.sum()
	}
	return scaled
}

// ClientRegions returns the regions of the clients, or nil unless there are several. Their shares add up to 1. The
// position of a region is the origin of its operations, and netlab.ClientHostOf returns its host.
func ClientRegions(s Scenario) []result.ClientShare {
	if len(s.Clients) < 2 {
		return nil
	}
	return s.Clients.hosts()
}

// validateClients checks the key clients of a scenario that has regions.
func (s Scenario) validateClients(f *fieldErrors) {
	names := s.Regions.names()
	if len(s.Clients) == 0 {
		f.oneOf("clients", "", names...)
		return
	}

	before := len(*f)
	f.need(len(s.Clients) <= loadgen.OriginsMax, "clients", fmt.Sprint(len(s.Clients), " regions"), "at most %d",
		loadgen.OriginsMax)
	for i, region := range s.Clients {
		f.oneOf("clients", region.Name, names...)
		f.need(s.Clients.index(region.Name) == i, "clients", quoted(region.Name)+" twice", "a list of different regions")
	}
	if len(*f) > before {
		return
	}

	sum := s.Clients.sum()
	if !(math.Abs(sum-1) <= clientShareSlack) { // also for NaN
		f.need(false, "clients", fmt.Sprintf("%.6g%% in all", 100*sum), "shares that add up to 100%%, such as 70%% and 30%%")
		return
	}
	for _, region := range s.Clients {
		f.need(region.Share >= clientShareMin, "clients."+region.Name, fmt.Sprintf("%.4g%%", 100*region.Share),
			"%g%% or more, so that the p99 covers the region", 100*clientShareMin)
	}

	// The other kinds pin their clients to nodes, or judge the cluster by a median that must not jump between regions.
	section := KindOf(s).Section
	f.need(len(s.Clients) == 1 || section == "" || section == SectionCapacity, "clients", "several regions",
		"one region with the section %s", section)
}
