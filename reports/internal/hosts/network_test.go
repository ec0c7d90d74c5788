package hosts

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestOnlyMaterialRoundTripsDiffer(t *testing.T) {
	apart := func(nodesUs, clientsUs float64) *Hosts {
		return new(Of(&result.Manifest{Hosts: []result.Host{
			{Name: "a", Node: 1, RoundTripsUs: []float64{0, nodesUs, clientsUs}},
			{Name: "b", Node: 2, RoundTripsUs: []float64{nodesUs, 0, 100}},
			{Name: "local", RoundTripsUs: []float64{clientsUs, 100, 0}},
		}}))
	}
	wireless := apart(100, 3000)
	wireless.Clients.JitterUs = 600
	earlier := apart(0, 0) // as stored by 0.5.0
	earlier.All[0].RoundTripsUs = nil
	earlier.All[0].RoundTripUs.P50 = new(100.0)

	for _, c := range []struct {
		was, now *Hosts
		want     string
	}{
		{apart(100, 100), apart(250, 60), ""},
		{apart(60e3, 100), apart(63e3, 100), ""},
		{apart(100, 100), apart(20e3, 100), "round trip from node 1 to node 2"},
		{apart(100, 2000), wireless, ""},
		{earlier, apart(20e3, 100), ""},
		{earlier, apart(100, 5e3), "round trip from node 1 to the clients"},
	} {
		got := ""
		for _, d := range Differences(c.was, c.now) {
			if d.Kind == Condition {
				got += d.What
			}
		}
		if got != c.want {
			t.Errorf("got the differences %q, want %q", got, c.want)
		}
	}
}

func TestOnlyMaterialBandwidthsDiffer(t *testing.T) {
	linked := func(bitsPerS float64) *Hosts {
		return new(Of(&result.Manifest{Hosts: []result.Host{{Node: 1, FromLoadBitsPerS: bitsPerS}, {}}}))
	}
	for pair, want := range map[[2]float64]int{{10e6, 9e9}: 1, {10e6, 15e6}: 0, {2e9, 9e9}: 0, {0, 10e6}: 0} {
		if got := NetworkDifferences(linked(pair[0]), linked(pair[1])); len(got) != want {
			t.Errorf("%v bit/s: got %v, want %d differences", pair, got, want)
		}
	}
}
