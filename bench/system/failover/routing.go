package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

const (
	lookEvery = time.Second            // interval between leader queries
	lookSoon  = 100 * time.Millisecond // the same after a failure
)

// routes holds the indexes of the nodes that receive first attempts.
type routes struct {
	chosen []int // empty for the routing leader, which the trackers implement
	leader int   // -1 if no leader is known
}

// Route makes a client follow a routing until it is closed. It first waits until look returns a node that the routing
// selects. It does nothing unless the client is or wraps a [Target], and the routing is leader, follower or all.
func Route(ctx context.Context, client system.Client, routing string, look func(context.Context) []system.Seen) error {
	if wrapper, ok := client.(system.Wrapper); ok {
		client = wrapper.Unwrap()
	}
	t, ok := client.(*Target)
	if !ok || !slices.Contains(product.Routings(), routing) {
		return nil
	}

	update := t.routeUpdater(routing, look)
	for !update(ctx) {
		if err := await.Pause(ctx, lookSoon); err != nil {
			return fmt.Errorf("routing %s: no node reports this role: %w", routing, err)
		}
	}

	t.keepUpdating(update)
	return nil
}

// StateQuery returns the role of a node, as [product.Cluster] does.
type StateQuery func(context.Context, product.Node) (product.State, error)

// PreferLeader is like [Route] with the routing leader, for nodes that may be only a part of their cluster. If none of
// them leads at the first query, the target stays without a routing, and PreferLeader returns a node's error, if any.
func (t *Target) PreferLeader(ctx context.Context, state StateQuery) error {
	tracker := system.Tracker{KeepIncumbent: true}
	var errs []error
	update := t.routeUpdater(product.RouteLeader, func(ctx context.Context) []system.Seen {
		var states []*product.State
		states, errs = t.queryStates(ctx, state)
		if timedOutWithoutLeader(states, errs) { // the cause may be a pause of this process
			states, errs = t.queryStates(ctx, state)
		}
		return tracker.Observe(states)
	})
	if !update(ctx) {
		t.routes.Store(nil)
		t.readAtWriter()
		return cmp.Or(errs...)
	}

	t.keepUpdating(update)
	return nil
}

// timedOutWithoutLeader reports whether the leader may be among the nodes whose query timed out.
func timedOutWithoutLeader(states []*product.State, errs []error) bool {
	return errors.Is(errors.Join(errs...), context.DeadlineExceeded) &&
		!slices.ContainsFunc(states, func(s *product.State) bool { return s != nil && s.Leads })
}

// KnowsLeader reports whether the latest query of a routing found the leader.
func (t *Target) KnowsLeader() bool {
	r := t.routes.Load()
	return r != nil && r.leader >= 0
}

// queryStates queries all nodes concurrently. A node that does not answer has an error instead of a state.
func (t *Target) queryStates(ctx context.Context, state StateQuery) ([]*product.State, []error) {
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()

	states := make([]*product.State, len(t.nodes))
	errs := make([]error, len(t.nodes))
	var queries sync.WaitGroup
	for i, e := range t.nodes {
		queries.Go(func() {
			if s, err := state(ctx, e.node); err == nil || errors.Is(err, product.ErrBehind) {
				states[i] = &s
			} else {
				errs[i] = err
			}
		})
	}

	queries.Wait()
	return states, errs
}

// routeUpdater returns a function that sets the routes from the nodes' current roles, and reports whether the routing
// selects any node.
func (t *Target) routeUpdater(routing string, look func(context.Context) []system.Seen) func(context.Context) bool {
	return func(ctx context.Context) bool {
		seen := look(ctx)
		if t.open.Err() != nil { // Close has interrupted the query
			return false
		}

		r := t.routesOf(routing, seen)
		t.routes.Store(r)
		t.prefer(r.leader)
		return len(r.chosen) > 0 || (routing == product.RouteLeader && r.leader >= 0)
	}
}

// prefer makes the trackers prefer the node with the given index, or none if it is -1.
func (t *Target) prefer(index int) {
	for c, tracker := range t.trackers {
		if index >= 0 {
			tracker.Prefer(t.nodes[index].tracked[c])
		} else {
			tracker.Prefer(nil)
		}
	}
}

// keepUpdating starts the load at the reported leader. It then calls update periodically, and sooner after a failure,
// until the target is closed.
func (t *Target) keepUpdating(update func(context.Context) bool) {
	if i := t.routes.Load().leader; i >= 0 {
		for c, tracker := range t.trackers {
			tracker.Follow(t.nodes[i].tracked[c])
		}
	}

	t.updater.Go(func() {
		for last := t.clock.Now(); await.Pause(t.open, lookSoon) == nil; {
			if t.diverted.Swap(false) || t.clock.Now()-last >= lookEvery {
				update(t.open)
				last = t.clock.Now()
			}
		}
	})
}

func (t *Target) routesOf(routing string, seen []system.Seen) *routes {
	leads, _ := system.LeaderOf(seen) // 0 if no node is the leader
	r := &routes{leader: int(leads) - 1}
	if routing == product.RouteLeader {
		return r
	}

	for i := range t.nodes {
		node := uint64(i + 1)
		follows := slices.ContainsFunc(seen, func(s system.Seen) bool { return s.Node == node && !s.Leads })
		if follows || (routing == product.RouteAll && node == leads) {
			r.chosen = append(r.chosen, i)
		}
	}
	return r
}

// RouteFinalReads overrides the routing for a check for lost writes, which must not read from a follower that lags.
// All later attempts go to the leader or, if it is unknown, to the node that serves the writes.
func (t *Target) RouteFinalReads(leaderKnown bool) {
	t.final.Store(true)
	if !leaderKnown || t.routes.Load() == nil {
		t.readAtWriter()
		return
	}

	for _, tracker := range t.trackers {
		tracker.Confine()
	}
}

// routed returns the node for the first attempt of op, or nil if the tracker chooses it.
func (t *Target) routed(op *loadgen.Op) *leader.Node {
	r := t.routes.Load()
	if r == nil || len(r.chosen) == 0 || t.final.Load() {
		return nil
	}

	count := uint64(len(r.chosen))
	for skip := range count {
		if n := t.nodes[r.chosen[(op.Seq+skip)%count]].tracked[classOf(op)]; n.Usable() {
			return n
		}
	}
	t.diverted.Store(true)
	return nil
}
