// Package cluster runs the nodes of one server product on this host, injects faults and finds the leader. Package
// internal/harness/testbed implements it.
package cluster

import (
	"context"
	"errors"

	"github.com/raftmark/raftmark/internal/harness/testbed"
)

// Options select which servers run, and where.
type Options = testbed.Options

// Cluster is a running cluster. It implements bench.Servers.
type Cluster struct{ *testbed.Cluster }

// HandOver is required by bench.Servers, but always fails. Faults that need a leadership transfer are rejected
// beforehand, by [Cluster.Lacks].
func (*Cluster) HandOver(context.Context, uint64) (uint64, error) { return 0, errors.ErrUnsupported }

// Start starts the servers and waits until all are serving.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	c, err := testbed.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	return &Cluster{c}, nil
}
