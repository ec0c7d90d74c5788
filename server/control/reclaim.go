package control

import (
	"context"
	"net/http"

	"github.com/raftmark/raftmark/server"
)

// Reclaim frees the disk space of deleted and overwritten data on the node with that admin port.
func (c *Client) Reclaim(ctx context.Context, admin string) (server.ReclaimAnswer, error) {
	return ask[server.ReclaimAnswer](ctx, c, admin, http.MethodPost, "/reclaim", struct{}{})
}
