package hosts

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Aliases warns if nodes with different host names run on the same host. The load generator may share a host with a
// node.
func TestAliasWarningIgnoresLoadGeneratorHost(t *testing.T) {
	got := Aliases([]result.Host{
		{Node: 1, Name: "a", Machine: "x"}, {Node: 2, Name: "b", Machine: "y"}, {Node: 3, Name: "c", Machine: "x"},
		{Name: "load", Machine: "y"},
	})
	if len(got) != 1 || got[0].Code != finding.HostsAliased || got[0].Values["hosts"] != "a, c" {
		t.Errorf("got %v, want one warning that a and c are the same host", got)
	}
}
