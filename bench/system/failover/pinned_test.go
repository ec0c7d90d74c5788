package failover

import (
	"context"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// A pinned client always sends to the same node. In the last phase, node 1 is a deposed leader whose writes hang, node
// 2 refuses writes, and node 3 is the leader.
func TestPinnedClientsDoNotFailOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteLeader)
		pinnedClients := c.Pinned()
		defer func() { _ = pinnedClients.Close() }()
		type outcomeKey struct {
			node    uint64
			kind    loadgen.OpKind
			outcome loadgen.Outcome
		}

		var mu sync.Mutex
		// runLoad submits 30 operations of each kind, and counts them by node, kind and outcome.
		runLoad := func(kinds ...loadgen.OpKind) map[outcomeKey]int {
			got := map[outcomeKey]int{}
			for seq := range uint64(30) {
				for _, kind := range kinds {
					pinnedClients.Submit(&loadgen.Op{Seq: seq, Kind: kind, Deadline: c.clock.Now() + time.Minute},
						func(op *loadgen.Op) {
							mu.Lock()
							defer mu.Unlock()
							got[outcomeKey{pinnedClients.NodeOf(op.Seq), op.Kind, op.Outcome}]++
						})
					<-time.After(100 * time.Millisecond)
				}
			}
			<-time.After(time.Minute)
			mu.Lock()
			defer mu.Unlock()
			return maps.Clone(got)
		}

		runLoad(loadgen.Set, loadgen.Get) // establishes the connections
		casStart := c.clock.Now()
		if got := runLoad(loadgen.CAS); got[outcomeKey{3, loadgen.CAS, loadgen.OK}] != 10 ||
			pinnedClients.WroteSince(casStart, 0) {
			t.Errorf("got outcome counts %v, want 10 successful CAS operations on node 3, "+
				"none counted as a write because none swapped", got)
		}

		c.setLeaderAndHandlers(3, map[int]func(context.Context) error{1: hangUntilCanceled, 2: refuseRequest})
		phaseStart := c.clock.Now()
		want := map[outcomeKey]int{
			{1, loadgen.Set, loadgen.Unknown}: PinnedClients,
			{1, loadgen.Set, loadgen.Shed}:    10 - PinnedClients,
			{2, loadgen.Set, loadgen.Failed}:  10,
			{3, loadgen.Set, loadgen.OK}:      10,
			{1, loadgen.Get, loadgen.OK}:      10,
			{2, loadgen.Get, loadgen.OK}:      10,
			{3, loadgen.Get, loadgen.OK}:      10,
		}
		if got := runLoad(loadgen.Set, loadgen.Get); !maps.Equal(got, want) {
			t.Errorf("got outcome counts %v, want %v", got, want)
		}
		if !pinnedClients.AnsweredSince(phaseStart, 1) || pinnedClients.AnsweredSince(c.clock.Now(), 1) {
			t.Error("AnsweredSince: want true for node 1 since the start of the last phase, and false since the current time")
		}
		if !pinnedClients.WroteSince(phaseStart, 1) || pinnedClients.WroteSince(phaseStart, 3) {
			t.Error("WroteSince: want true if node 1 is excluded, and false if node 3 is excluded, " +
				"because only node 3 acknowledged writes")
		}
	})
}
