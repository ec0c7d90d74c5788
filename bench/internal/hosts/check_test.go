package hosts

import (
	"testing"
	"time"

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

func TestSimilarRoundTripsGiveTheSamePace(t *testing.T) {
	for us, wantMs := range map[float64]time.Duration{90: 1, 40_180: 48, 40_420: 48, 48_100: 64} {
		found := Found{Hosts: []result.Host{{RoundTripsUs: []float64{0, us, 9e5}}, {RoundTripsUs: []float64{us, 0, 9e5}}, {}}}
		if got := found.Pace(); got != wantMs*time.Millisecond {
			t.Errorf("a round trip of %v µs: got %v, want %d ms", us, got, wantMs)
		}
	}
}
