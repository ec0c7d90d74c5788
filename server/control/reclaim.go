package control

import (
	"context"
	"net/http"

	"github.com/raftmark/raftmark/server"
)

// Reclaim frees the disk space of deleted and overwritten data on the node at the given admin address.
func (c *Client) Reclaim(ctx context.Context, admin string) (server.ReclaimAnswer, error) {
	return ask[server.ReclaimAnswer](ctx, c, admin, http.MethodPost, "/reclaim", struct{}{})
}
