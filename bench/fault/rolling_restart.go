package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// turnWithin bounds the restart of one node, including the wait for all nodes to catch up.
const turnWithin = 60 * time.Second

// rollingRestart gracefully restarts each node in ID order, as an upgrade would, and waits for all nodes to catch up in
// between. Inject runs the whole sequence.
type rollingRestart struct {
	victim
	done map[uint64]bool // nodes that exited and restarted
}

func (f *rollingRestart) Inject(ctx context.Context, c Cluster) (Injection, error) {
	injection := Injection{Node: f.node}
	f.done = map[uint64]bool{}
	for i, node := range c.Members() {
		steps, err := f.turn(ctx, c, node)
		if err != nil {
			return Injection{}, fmt.Errorf("rolling restart of node %d: %w", node, err)
		}
		if i == 0 {
			injection.Commanded = steps[0].At
			injection.Effective = injection.Commanded
		}
		injection.Steps = append(injection.Steps, steps...)
	}
	return injection, nil
}

func (f *rollingRestart) turn(ctx context.Context, c Cluster, node uint64) ([]Step, error) {
	ctx, cancel := context.WithTimeout(ctx, turnWithin)
	defer cancel()

	commanded, gone, err := c.Stop(ctx, node)
	if err != nil {
		return nil, err
	}

	wasGone := !c.Running(node)
	again := c.Now()
	if err := errors.Join(c.Restart(ctx, node), c.AwaitCaughtUp(ctx)); err != nil {
		return nil, err
	}

	f.done[node] = wasGone && c.Running(node)
	return []Step{
		{At: commanded, Node: node, Kind: result.EventOrderStop}, {At: gone, Node: node, Kind: result.EventStop},
		{At: again, Node: node, Kind: result.EventRestart}, {At: c.Now(), Node: node, Kind: result.EventCaughtUp},
	}, nil
}

// Check verifies that each node exited and is running again.
func (f *rollingRestart) Check(_ context.Context, c Cluster) error {
	var errs []error
	for _, node := range c.Members() {
		if !f.done[node] || !c.Running(node) {
			errs = append(errs, fmt.Errorf("node %d was not restarted", node))
		}
	}
	return errors.Join(errs...)
}

func (*rollingRestart) Heal(context.Context, Cluster) error { return nil }
