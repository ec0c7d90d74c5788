package eviction

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/loadgen"
)

// damagedHistory has two absent keys, a counter that restarted, and a key with a stale value: four lost writes.
func damagedHistory() *check.History {
	return &check.History{Ops: []check.Op{
		{Kind: loadgen.Set, Key: "a", Value: "x", Sent: 1, Done: 2},
		{Final: true, Key: "a", Sent: 8, Done: 9},
		{Kind: loadgen.Set, Key: "b", Value: "x", Sent: 1, Done: 2},
		{Final: true, Key: "b", Sent: 8, Done: 9},
		{Kind: loadgen.Incr, Key: "counter", Value: "1", Sent: 1, Done: 2},
		{Kind: loadgen.Incr, Key: "counter", Value: "1", Sent: 3, Done: 4},
		{Final: true, Key: "counter", Value: "1", Sent: 8, Done: 9},
		{Kind: loadgen.Set, Key: "stale", Value: "x", Sent: 1, Done: 2},
		{Kind: loadgen.Set, Key: "stale", Value: "y", Sent: 3, Done: 4},
		{Final: true, Key: "stale", Value: "x", Sent: 8, Done: 9},
	}}
}

func TestOnlyCountedEvictionsExcuseALoss(t *testing.T) {
	for _, c := range []struct {
		policy   string
		counts   []int64 // the readings of evicted_keys, which starts at 100
		lost     int64
		findings int
	}{
		{"noeviction", nil, 4, 0},
		{"allkeys-lru", nil, 4, 0},
		{"volatile-lru", []int64{200}, 4, 1},
		{"allkeys-lru", []int64{101}, 3, 2},
		{"allkeys-lru", []int64{200}, 1, 2},
		{"allkeys-lru", []int64{0}, 4, 0},
		{"allkeys-lru", []int64{101, 0}, 1, 2},
	} {
		var count atomic.Int64
		count.Store(100)
		info := func(context.Context, string) (string, error) {
			return fmt.Sprintf("run_id:1\r\nmaxmemory:9\r\nmaxmemory_policy:%s\r\nevicted_keys:%d", c.policy, count.Load()), nil
		}
		servers := []Server{{Address: "name", Info: info}, {Address: "alias", Info: info}}

		w := Start(t.Context(), servers)
		for _, n := range c.counts {
			count.Store(n)
			w.poll(t.Context(), false)
		}

		h := damagedHistory()
		w.Excuse(t.Context(), h)
		findings := w.Stop(t.Context(), 1)

		if lost := check.LostWrites(h).Lost; lost != c.lost || len(findings) != c.findings {
			t.Errorf("got %d lost writes and findings %v, want %+v", lost, findings, c)
		}
	}
}

func TestKeysThatEvictionLeavesUnverified(t *testing.T) {
	for name, ops := range map[string][]check.Op{
		"absent after a read saw an unanswered write": {
			{Kind: loadgen.Set, Key: "a", Value: "x", Outcome: loadgen.Unknown, Sent: 1, Done: 2},
			{Key: "a", Value: "x", Sent: 3, Done: 4},
			{Final: true, Key: "a", Sent: 8, Done: 9},
		},
		"refused CAS": {{Kind: loadgen.CAS, Key: "a", Value: "y", Sent: 1, Done: 2}},
	} {
		if got := RemoveEvicted(&check.History{Ops: ops}, 1); got != 1 {
			t.Errorf("%s: got %d unverified keys, want 1", name, got)
		}
	}
}
