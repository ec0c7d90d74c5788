// Package client is the league's client. It is the same for all servers, except for how a single request is sent.
// Package internal/harness/failover implements it and describes its behavior.
package client

import (
	"github.com/raftmark/raftmark/internal/harness/failover"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

// SuspectAfter is how long a node may be silent before the client tries the others.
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
