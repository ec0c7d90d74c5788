package partition

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// A LinkCut partitions the links of node 2 here. waysOf converts it to the directed links that drop packets.
func TestLinkCutsMapToDirections(t *testing.T) {
	members := []uint64{1, 2, 3}
	for name, testCase := range map[string]struct {
		cut  fault.LinkCut
		want []relay.Way
	}{
		"both directions, all peers": {
			fault.LinkCut{Send: true, Receive: true},
			[]relay.Way{{From: 2, To: 1}, {From: 1, To: 2}, {From: 2, To: 3}, {From: 3, To: 2}},
		},
		"outbound": {fault.LinkCut{Send: true}, []relay.Way{{From: 2, To: 1}, {From: 2, To: 3}}},
		"inbound":  {fault.LinkCut{Receive: true}, []relay.Way{{From: 1, To: 2}, {From: 3, To: 2}}},
		"one peer": {fault.LinkCut{Peer: 3, Send: true, Receive: true}, []relay.Way{{From: 2, To: 3}, {From: 3, To: 2}}},
	} {
		if got := waysOf(2, members, []fault.LinkCut{testCase.cut}); !slices.Equal(got, testCase.want) {
			t.Errorf("%s: got %v, want %v", name, got, testCase.want)
		}
	}
}

func TestNilCutsIsNoOp(t *testing.T) {
	var nilCuts *Cuts
	if nilCuts.Has(1) || nilCuts.Heal(1) != nil {
		t.Error("on a nil *Cuts, Has returned true or Heal returned an error")
	}
}
