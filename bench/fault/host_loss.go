package fault

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// HostLoser is a [Cluster] that can disconnect the hosts of its nodes.
type HostLoser interface {
	// LoseHost disconnects the node's host and then kills its process, so that peers see no connection reset. It returns
	// the time of the request, and the time after which no packet is delivered.
	LoseHost(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
}

// hostLoss disconnects the leader's host without resetting its connections.
type hostLoss struct{ kill }

func (f *hostLoss) Inject(ctx context.Context, c Cluster) (Injection, error) {
	hosts, ok := c.(HostLoser)
	if !ok {
		return Injection{}, errors.New("the cluster cannot disconnect hosts")
	}
	commanded, gone, err := hosts.LoseHost(ctx, f.node)
	if err != nil {
		return Injection{}, fmt.Errorf("disconnect the host of node %d: %w", f.node, err)
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: gone}, nil
}
