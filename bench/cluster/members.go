package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/control"
)

// Control returns a client for the admin ports of all nodes.
func (c *Cluster) Control() *control.Client {
	var admins []string
	for _, n := range c.Nodes() {
		admins = append(admins, n.AdminAddr())
	}
	client := control.New(admins...).Secure(c.AdminCredentials()).AllowPlaintext(true)
	if network := c.options.Network; network != nil {
		client.Through(network.DialAdmin)
	}
	return client
}

// Members returns the leader's view of the membership.
func (c *Cluster) Members(ctx context.Context) (server.MembersAnswer, error) {
	return c.Control().Members(ctx)
}

// Missing returns the members whose data directories were deleted. They are not started, because their peers would
// reject them. Remove them and add new nodes.
func (c *Cluster) Missing(ctx context.Context) (ids []raft.NodeID, err error) {
	now, err := c.Members(ctx)
	for _, m := range now.Members {
		if c.Node(m.ID) == nil {
			ids = append(ids, m.ID)
		}
	}
	return ids, err
}

// Transfer transfers leadership to the given node and returns the new leader. If that node is raft.None, the current
// leader chooses the target.
func (c *Cluster) Transfer(ctx context.Context, to raft.NodeID) (raft.NodeID, error) {
	return c.Control().Transfer(ctx, to)
}

// AddNode starts a node with an unused ID, adds it to the cluster, and waits until it is a voter. On failure, it stops
// the node, tries to remove it from the membership, and marks it as removed.
func (c *Cluster) AddNode(ctx context.Context) (*Node, error) {
	c.changing.Lock()
	defer c.changing.Unlock()
	n, err := c.startJoining(ctx)
	if err != nil {
		return nil, fmt.Errorf("add node: %w", err)
	}
	if err := c.Control().Add(ctx, server.MemberChange{ID: n.id, Peer: n.Addresses()}, nil); err != nil {
		return nil, errors.Join(fmt.Errorf("add node %d: %w", n.id, err), c.giveUp(n))
	}
	return n, nil
}

// giveUp rolls back a failed attempt to add n.
func (c *Cluster) giveUp(n *Node) error {
	ctx, cancel := context.WithTimeout(context.Background(), c.options.StopGrace)
	defer cancel()
	if now, err := c.Members(ctx); err == nil && now.LastID >= n.id {
		if _, err := c.Control().Change(ctx, server.MemberChange{Op: "remove", ID: n.id}); err != nil {
			c.options.Logger.Warn("failed to remove a partly added member", "node", uint64(n.id), "err", err)
		}
	}
	return c.retire(ctx, n)
}

// StartJoining starts a node with an unused ID, and returns when its ports accept connections. The node is neither a
// member nor ready until it is added through Control.
func (c *Cluster) StartJoining(ctx context.Context) (*Node, error) {
	c.changing.Lock()
	defer c.changing.Unlock()
	return c.startJoining(ctx)
}

func (c *Cluster) startJoining(ctx context.Context) (*Node, error) {
	now, err := c.Members(ctx)
	if err != nil {
		return nil, err
	}

	c.mu.Lock()
	id := now.LastID
	for _, n := range slices.Concat(c.nodes, c.gone) {
		id = max(id, n.id)
	}
	c.mu.Unlock()

	for { // skip directories left by nodes that were never added
		id++
		if _, err := os.Stat(c.options.nodeDir(id)); os.IsNotExist(err) {
			break
		}
	}

	free, err := c.options.freshPeers(id)
	if err != nil {
		return nil, err
	}

	peers := map[raft.NodeID]server.Peer{id: free[0]}
	for _, n := range c.Nodes() {
		peers[n.id] = n.Addresses()
	}

	config := c.options.joinConfig(id, peers)
	if err := c.options.issueCertificates(config); err != nil {
		return nil, err
	}

	n, err := c.newNode(config)
	if err != nil {
		return nil, err
	}

	c.mu.Lock()
	c.nodes = append(slices.Clip(c.nodes), n)
	slices.SortFunc(c.nodes, func(a, b *Node) int { return cmp.Compare(a.id, b.id) })
	c.mu.Unlock()

	if err := n.run(ctx, "start"); err != nil {
		return nil, errors.Join(err, c.retire(ctx, n))
	}
	return n, nil
}

// RemoveNode permanently removes a member. It then retires the member's node (see [Cluster.Retire]), unless
// [Cluster.Missing] lists it. The node's data is kept.
func (c *Cluster) RemoveNode(ctx context.Context, id raft.NodeID) error {
	c.changing.Lock()
	defer c.changing.Unlock()

	n := c.Node(id)
	if n == nil {
		if missing, err := c.Missing(ctx); err != nil || !slices.Contains(missing, id) {
			return errors.Join(fmt.Errorf("remove node %d: no such node", id), err)
		}
	}
	if _, err := c.Control().Change(ctx, server.MemberChange{Op: "remove", ID: id}); err != nil {
		return fmt.Errorf("remove node %d: %w", id, err)
	}
	if n == nil {
		return nil
	}

	return c.retire(ctx, n)
}

// Retire stops a node that is no longer a member, and prevents it from being started again. Its data is kept.
func (c *Cluster) Retire(ctx context.Context, id raft.NodeID) error {
	n := c.Node(id)
	if n == nil {
		return fmt.Errorf("retire node %d: no such node", id)
	}
	return c.retire(ctx, n)
}

func (c *Cluster) retire(ctx context.Context, n *Node) error {
	c.mu.Lock()
	c.nodes = slices.DeleteFunc(slices.Clone(c.nodes), func(o *Node) bool { return o == n })
	c.gone = append(c.gone, n)
	c.mu.Unlock()
	err := os.WriteFile(filepath.Join(n.Dir(), removedName), []byte("removed from the cluster\n"), 0o644)
	return errors.Join(err, n.stop(ctx.Done()))
}

// Addresses returns the node's addresses, in the form needed to add it through Control.
func (n *Node) Addresses() server.Peer { return n.config.Peers[n.id] }
