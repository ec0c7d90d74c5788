package site

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/setup"
)

func TestTrendsThatDifferInBandwidthHaveDifferentLabels(t *testing.T) {
	linked := func(bitsPerS float64) *entry {
		hosts := []result.Host{{Name: "vm1", Node: 1, FromLoadBitsPerS: bitsPerS}, {Name: "local"}}
		return &entry{Result: &facts{Host: setup.Host{Hosts: hosts}}}
	}

	got := families([]*entry{linked(9e9), linked(10e6)})
	if len(got) != 2 || got[0].host() != got[1].host()+", client links of 10.0 Mbit/s" ||
		strings.Contains(got[1].host(), "Mbit/s") {
		t.Errorf("got %+v, want two families, of which the slow one names its bandwidth", got)
	}
}
