package fault

import (
	"context"
	"errors"
	"slices"
	"sync"
)

// regionLoss is a host loss of several nodes at once.
type regionLoss struct {
	victim // the leader
	nodes  []uint64
}

func (f *regionLoss) Prepare(ctx context.Context, c Cluster) error {
	if len(f.nodes) == 0 {
		return errors.New("the lost region has no nodes")
	}
	return f.victim.Prepare(ctx, c)
}

// Inject attributes the fault to the leader if it is lost, and otherwise to the first node.
func (f *regionLoss) Inject(ctx context.Context, c Cluster) (Injection, error) {
	all := Injection{Node: f.node, Commanded: c.Now(), SparedLeader: !slices.Contains(f.nodes, f.node)}
	if all.SparedLeader {
		all.Node = f.nodes[0]
	}

	var mu sync.Mutex
	err := f.eachHost(func(host *hostLoss) error {
		one, err := host.Inject(ctx, c)

		mu.Lock()
		defer mu.Unlock()
		all.Effective = max(all.Effective, one.Effective)
		return err
	})
	return all, err
}

func (f *regionLoss) Check(ctx context.Context, c Cluster) error {
	return f.eachHost(func(host *hostLoss) error { return host.Check(ctx, c) })
}

func (f *regionLoss) Heal(ctx context.Context, c Cluster) error {
	return f.eachHost(func(host *hostLoss) error { return host.Heal(ctx, c) })
}

// eachHost calls do for the loss of each host, concurrently.
func (f *regionLoss) eachHost(do func(*hostLoss) error) error {
	errs := make([]error, len(f.nodes))
	var hosts sync.WaitGroup
	for i, node := range f.nodes {
		hosts.Go(func() { errs[i] = do(&hostLoss{kill{victim{node: node}}}) })
	}
	hosts.Wait()
	return errors.Join(errs...)
}
