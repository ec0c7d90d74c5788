package zookeeper

import (
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

// The answers are those of ZooKeeper 3.8.0 to srvr.
func TestStateOfServer(t *testing.T) {
	const begin = "Zookeeper version: 3.8.0-${mvngit.commit.id}, built on 2024-12-29 17:54 UTC\n" +
		"Latency min/avg/max: 2/152.8825/3097\nReceived: 9260\nSent: 9252\nConnections: 2\nOutstanding: 3\n"
	for answer, want := range map[string]product.State{
		begin + "Zxid: 0x200004786\nMode: leader\nNode count: 24784\n":   {Leads: true},
		begin + "Zxid: 0x200004620\nMode: follower\nNode count: 24426\n": {Follows: true},
		"This ZooKeeper instance is not currently serving requests\n":    {},
		"": {},
	} {
		got, err := stateOf(answer)
		if got != want || (err == nil) != (want.Leads || want.Follows) {
			t.Errorf("%q: %+v, %v; want %+v", answer, got, err, want)
		}
	}
}
