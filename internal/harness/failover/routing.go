package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	lookEvery   = time.Second            // interval between leader queries
	lookSoon    = 100 * time.Millisecond // the same after a failure
	failuresMax = 3                      // consecutive errors after which the routing avoids a node
)

// routes holds the indexes of the nodes that receive first attempts.
type routes struct{ chosen, leader []int }

// Route makes a client follow a routing until it is closed. It first waits until look returns a node that the routing
// selects. It does nothing unless the client is a [Target] and the routing is leader, follower or all.
func Route(ctx context.Context, client system.Client, routing string, look func(context.Context) []system.Seen) error {
	t, ok := client.(*Target)
	if !ok || !slices.Contains(product.Routings(), routing) {
		return nil
	}
	var seen []system.Seen
	update := func(ctx context.Context) (found bool) {
		now := look(ctx)
		r := t.routesOf(routing, now)
		if !slices.Equal(seen, now) { // a node may still hold requests that it forwarded to the former leader
			for _, s := range now {
				t.nodes[s.Node-1].trust()
			}
		}
		seen = now
		t.routes.Store(r)
		return len(r.chosen) > 0
	}
	for !update(ctx) {
		if err := await.Pause(ctx, lookSoon); err != nil {
			return fmt.Errorf("routing %s: no node reports this role: %w", routing, err)
		}
	}
	t.calls.Go(func() {
		for last := t.clock.Now(); await.Pause(t.open, lookSoon) == nil; {
			if t.diverted.Swap(false) || t.clock.Now()-last >= lookEvery {
				update(t.open)
				last = t.clock.Now()
			}
		}
	})
	return nil
}

func (t *Target) routesOf(routing string, seen []system.Seen) *routes {
	r := &routes{}
	leader, _ := system.LeaderOf(seen) // 0 if there is none
	for i := range t.nodes {
		node := uint64(i + 1)
		role := ""
		if node == leader {
			role, r.leader = product.RouteLeader, []int{i}
		} else if slices.ContainsFunc(seen, func(s system.Seen) bool { return s.Node == node && !s.Leads }) {
			role = product.RouteFollower
		}
		if routing == role || routing == product.RouteAll {
			r.chosen = append(r.chosen, i)
		}
	}
	return r
}

// RouteToLeader overrides the routing for all later operations. A check for lost writes needs it, because a follower
// may lag. It has no effect without [Route].
func (t *Target) RouteToLeader() { t.atLeader.Store(true) }

// routed returns the index of the node for an operation's first attempt, or -1 if the routing has no healthy node.
func (t *Target) routed(op *loadgen.Op) int {
	r := t.routes.Load()
	if r == nil {
		return -1
	}
	nodes, c := r.chosen, classOf(op)
	if t.atLeader.Load() {
		nodes = r.leader
	}
	for skip := range uint64(len(nodes)) {
		if i := nodes[(op.Seq+skip)%uint64(len(nodes))]; !t.nodes[i].silent(c) && !t.nodes[i].failing(c) {
			return i
		}
	}
	t.diverted.Store(true)
	return -1
}
