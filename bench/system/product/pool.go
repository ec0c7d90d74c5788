package product

import (
	"context"

	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Pooled is a [Cluster] whose number of client connections can be set.
type Pooled interface {
	// DialPool is like Cluster.Dial. A size other than zero overrides the system's own setting.
	DialPool(ctx context.Context, n Node, size connpool.Size) (Conn, error)
}

// Dialer returns the Dial method of c, with the given number of connections if c is [Pooled].
func Dialer(c Cluster, size connpool.Size) func(context.Context, Node) (Conn, error) {
	pooled, ok := c.(Pooled)
	if !ok {
		return c.Dial
	}
	return func(ctx context.Context, n Node) (Conn, error) { return pooled.DialPool(ctx, n, size) }
}
