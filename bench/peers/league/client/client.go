// Package client is the client that the league (the failover comparison) uses for all servers. Only the code that sends
// a single request is specific to a server. Package internal/harness/failover implements and documents the client.
package client

import (
	"github.com/raftmark/raftmark/internal/harness/failover"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

// SuspectAfter is how long the client waits for a reply from a node before it tries other nodes.
const SuspectAfter = failover.SuspectAfter

// ErrClosed is the error of operations that were in flight when the client was closed.
var ErrClosed = failover.ErrClosed

type (
	// Dial connects to a node.
	Dial = failover.Dial
	// Target sends each operation to the node that is serving.
	Target = failover.Target
)

// New returns a client for the nodes.
func New(nodes []product.Node, dial Dial, clk loadgen.Clock) *Target {
	return failover.New(nodes, dial, clk)
}
