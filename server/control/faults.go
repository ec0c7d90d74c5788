package control

import (
	"context"
	"net/http"
	"net/url"

	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// Faults returns the disk and link fault injection rules of the node at the given admin address.
func (c *Client) Faults(ctx context.Context, admin string) (server.FaultsAnswer, error) {
	return ask[server.FaultsAnswer](ctx, c, admin, http.MethodGet, "/faults", nil)
}

// AddFaults adds disk rules atomically and returns the active rules.
func (c *Client) AddFaults(ctx context.Context, admin string, rules ...faultfs.Rule) (server.FaultsAnswer, error) {
	return ask[server.FaultsAnswer](ctx, c, admin, http.MethodPost, "/faults/disk", server.FaultsRequest{Rules: rules})
}

// ClearFaults removes all disk rules and resumes stalled operations.
func (c *Client) ClearFaults(ctx context.Context, admin string) (server.FaultsAnswer, error) {
	return ask[server.FaultsAnswer](ctx, c, admin, http.MethodDelete, "/faults/disk", nil)
}

// AddLinkFaults adds link rules atomically and returns the active rules.
func (c *Client) AddLinkFaults(
	ctx context.Context, admin string, rules ...linkfaults.Rule,
) (server.FaultsAnswer, error) {
	asked := server.LinkFaultsRequest{Rules: rules}
	return ask[server.FaultsAnswer](ctx, c, admin, http.MethodPost, "/faults/links", asked)
}

// ClearLinkFaults removes the link rules with the given name, or all if name is empty. Data that the rules were
// blocking is delivered.
func (c *Client) ClearLinkFaults(ctx context.Context, admin, name string) (server.FaultsAnswer, error) {
	path := "/faults/links"
	if name != "" {
		path += "?" + url.Values{"name": {name}}.Encode()
	}
	return ask[server.FaultsAnswer](ctx, c, admin, http.MethodDelete, path, nil)
}
