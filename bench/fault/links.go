package fault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Bounds of the interval at which a flapping link changes state.
const (
	flapMin = 50 * time.Millisecond
	flapMax = 500 * time.Millisecond
)

// links is a network fault that cuts links of the current leader, and possibly of other nodes. Each cut is installed at
// only one end of the link, where it can block both directions. The fault takes effect when the last node acknowledges
// its rules.
type links struct {
	plan func(leader uint64, members []uint64) (map[uint64][]LinkCut, error)

	victim
	cuts map[uint64][]LinkCut // keyed by the ID of the node that applies the cuts
}

// isolate cuts the leader's links to all other nodes.
func isolate(cut LinkCut) func(uint64, []uint64) (map[uint64][]LinkCut, error) {
	return func(leader uint64, _ []uint64) (map[uint64][]LinkCut, error) {
		return map[uint64][]LinkCut{leader: {cut}}, nil
	}
}

// loseOne cuts the link between the leader and the follower with the lowest ID.
func loseOne(leader uint64, members []uint64) (map[uint64][]LinkCut, error) {
	followers := followersOf(leader, members)
	if len(followers) == 0 {
		return nil, errors.New("partial-partition needs at least two nodes")
	}
	return map[uint64][]LinkCut{leader: {{Peer: followers[0], Send: true, Receive: true}}}, nil
}

// bridge splits the cluster into two sides that are connected only through the follower with the highest ID. Including
// that follower, the leader's side is a majority.
func bridge(leader uint64, members []uint64) (map[uint64][]LinkCut, error) {
	followers := followersOf(leader, members)
	if len(followers) < 2 {
		return nil, errors.New("bridge needs at least three nodes")
	}
	sides := followers[:len(followers)-1]
	beside := (len(sides) - 1) / 2 // number of followers on the leader's side
	cuts := map[uint64][]LinkCut{}
	for _, here := range append([]uint64{leader}, sides[:beside]...) {
		for _, there := range sides[beside:] {
			cuts[here] = append(cuts[here], LinkCut{Peer: there, Send: true, Receive: true})
		}
	}
	return cuts, nil
}

// Prepare chooses the target and plans the cuts.
func (f *links) Prepare(ctx context.Context, c Cluster) (err error) {
	if err := f.victim.Prepare(ctx, c); err != nil {
		return err
	}
	f.cuts, err = f.plan(f.node, c.Members())
	return err
}

// nodes returns the sorted IDs of the nodes that apply cuts.
func (f *links) nodes() []uint64 { return slices.Sorted(maps.Keys(f.cuts)) }

func (f *links) Inject(ctx context.Context, c Cluster) (Injection, error) {
	commanded := c.Now()
	for _, node := range f.nodes() {
		if err := c.CutLinks(ctx, node, f.cuts[node]...); err != nil {
			return Injection{}, errors.Join(fmt.Errorf("cut links of node %d: %w", node, err), f.Heal(ctx, c))
		}
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: c.Now()}, nil
}

// Check waits until the cuts have affected traffic at each node.
func (f *links) Check(ctx context.Context, c Cluster) error {
	for _, node := range f.nodes() {
		if err := awaitHit(ctx, node, c.LinkHits); err != nil {
			return err
		}
	}
	return nil
}

func (f *links) Heal(ctx context.Context, c Cluster) error {
	var errs []error
	for _, node := range f.nodes() {
		if err := c.HealLinks(ctx, node); err != nil {
			errs = append(errs, fmt.Errorf("heal the links of node %d: %w", node, err))
		}
	}
	return errors.Join(errs...)
}
