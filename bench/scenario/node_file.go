package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// NodeFile returns the part of a node's configuration file that gives a real cluster the settings of an arm. It omits
// defaults, and what only the benchmark needs.
func NodeFile(s Scenario) (string, error) {
	own, err := s.paced().deployedConfig()
	if err != nil {
		return "", err
	}
	usual, err := Default().deployedConfig()
	if err != nil {
		return "", err
	}

	changed := &yaml.Node{Kind: yaml.MappingNode}
	for entry := range slices.Chunk(own.Content, 2) {
		if key := entry[0].Value; key == "transport" || !sameValue(entry[1], textfile.Find(usual, key)) {
			changed.Content = append(changed.Content, entry...)
		}
	}

	text, err := textfile.Format(changed)
	if !transportkind.Named(s.Transport).Encrypted {
		text = append(text, "# Outside of loopback, this plaintext transport also needs insecure: true.\n"...)
	}
	if transportkind.Named(s.Transport).Network == transportkind.OverUDP {
		text = append(text, "# Open the peer port for UDP.\n"...)
	}
	if s.FEC {
		text = append(text, "# Plan the links for twice the bytes that you write, and more for small writes.\n"...)
	}
	if s.RetransmitMin != 0 {
		text = fmt.Appendf(text, "# Set rto_min %s on the routes between the hosts.\n", s.RetransmitMin)
	}
	return string(text) + s.prioritiesText(), err
}

// deployedConfig returns the encoded configuration of the nodes, without the benchmark's instruments.
func (s Scenario) deployedConfig() (*yaml.Node, error) {
	s.Priorities = nil // they would keep leadership from returning; see prioritiesText
	c, err := s.processConfig()
	if err != nil {
		return nil, err
	}

	c.Insecure = false
	c.TraceOneIn = 0
	c.EnableFaults = false
	c.DiskFaults = nil
	c.LinkFaults = nil
	return textfile.Encode(c)
}

// sameValue reports whether two nodes have the same content. b may be nil.
func sameValue(a, b *yaml.Node) bool {
	var x, y any
	return b != nil && a.Decode(&x) == nil && b.Decode(&y) == nil && reflect.DeepEqual(x, y)
}

// prioritiesText returns the key peers with the election priorities, or "" if there are none.
func (s Scenario) prioritiesText() string {
	if len(s.Priorities) == 0 {
		return ""
	}

	lines := []string{"peers: # add each node's addresses"}
	priorities := s.nodePriorities()
	for node := 1; node <= s.Nodes; node++ {
		line := fmt.Sprintf("  %d: {priority: %d}", node, priorities[raft.NodeID(node)])
		if len(s.Regions) > 0 {
			line += " # " + string(PlaceOf(s, node))
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n") + "\n"
}
