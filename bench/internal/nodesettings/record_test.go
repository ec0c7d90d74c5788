package nodesettings

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

func TestNodeSettingsAreGroupedAndJudged(t *testing.T) {
	capped := &server.RuntimeStatus{
		GOMAXPROCS: 1,
		GOMEMLIMIT: -1,
		UDP: &server.UDPStatus{
			ReceiveBufferBytes: 7 << 20,
			SendBufferBytes:    4 << 20,
			WantedBytes:        7 << 20,
			GSO:                true,
		},
	}

	var all Record
	for run := range uint64(2) {
		for i, runtime := range []*server.RuntimeStatus{capped, capped, nil} { // node 3 is an earlier release
			s := server.Status{Node: raft.NodeID(i + 1), Runtime: runtime}
			s.Config = server.Config{Node: s.Node, Seed: run, Raft: server.RaftLimits{HoldMax: 4 * time.Millisecond}}
			all.Add(&s)
		}
	}

	if len(all.Groups) != 2 || !slices.Equal(all.Groups[0].Nodes, []uint64{1, 2}) || all.Groups[1].Runtime != nil {
		t.Fatalf("got %v, want nodes 1 and 2 in one group, and node 3 without runtime values", all.Groups)
	}
	if g := all.Groups[0]; g.Config["raft.hold_max"] != "4ms" || g.Runtime["GOMEMLIMIT"] != "off" {
		t.Errorf("got %v, want raft.hold_max 4ms and GOMEMLIMIT off", g)
	}
	if w := all.Warnings; len(w) != 2 || w[0].Code != finding.UDPBuffersCapped || w[1].Code != finding.UDPOffloadMissing {
		t.Errorf("got %v, want one warning about the buffers and one about the offloads", w)
	}
}
