package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
)

// TestNetworkPage checks the tables in docs/reference/network-lab.md against the link profiles, which are predefined
// network conditions. -update rewrites the tables.
func TestNetworkPage(t *testing.T) {
	var profiles, sources strings.Builder
	profiles.WriteString("| profile | what it is | one way |\n| --- | --- | --- |\n")
	sources.WriteString("| profile | values | source |\n| --- | --- | --- |\n")
	for _, p := range scenario.LinkProfiles() {
		fmt.Fprintf(&profiles, "| `%s` | %s | %s |\n", p.Name, p.About, p.Link)
		for _, source := range p.Sources {
			if source.Says != "assumed" { // the table of sources omits assumed values, which have no source
				fmt.Fprintf(&sources, "| `%s` | %s | %s |\n", p.Name, source.Values, source.Says)
			}
		}
	}
	checkGeneratedTables(t, "reference/network-lab.md",
		map[string]string{"profiles": profiles.String(), "sources": sources.String()})
}
