// Package cluster runs the nodes of one server product on this host, injects faults and finds the leader. Package
// internal/harness/testbed implements it.
package cluster

import (
	"context"

	"github.com/raftmark/raftmark/internal/harness/testbed"
)

type (
	// Options select which servers run, and where.
	Options = testbed.Options
	// Cluster is a running cluster. It implements bench.Servers.
	Cluster = testbed.Cluster
)

// Start starts the servers and waits until all are serving.
func Start(ctx context.Context, o Options) (*Cluster, error) { return testbed.Start(ctx, o) }
