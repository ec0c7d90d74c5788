package cluster

import (
	"net/http"
	"time"
)

// AdminClient returns an HTTP client for the node's admin port. It also works if the node is in a network namespace or
// on another host. The client has no timeout.
func (n *Node) AdminClient() *http.Client { return &http.Client{Transport: n.cluster.http.Transport} }

// Clock returns a function that converts a time on the node's monotonic clock to this host's clock, with an error
// bound. It returns nil for a local node.
func (n *Node) Clock() func(at time.Duration) (here, bound time.Duration) {
	if m := n.cluster.options.machines(); m != nil {
		return m.Clock(n.id)
	}
	return nil
}
