package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
)

// logCopyBytes is the number of bytes that are copied from each end of a remote node's log.
const logCopyBytes = 1 << 20

// placeRemotely moves the nodes to their hosts, and finds ports for them there.
func (c *Cluster) placeRemotely() error {
	if len(c.opts.Remote) < len(c.nodes) || c.opts.Disks || c.opts.Hosts {
		return fmt.Errorf("%d remote hosts: want one for each of the %d nodes, without FUSE disks and the network lab",
			len(c.opts.Remote), len(c.nodes))
	}

	for i, n := range c.nodes {
		h := c.opts.Remote[i]
		ports, claim, err := h.Claim(cmp.Or(h.Listen, h.Address), product.PreferredPorts(c.opts.Product.Ports)...)
		if err != nil {
			return err
		}

		n.claim = claim
		n.at.On = h
		n.at.Host = h.Address
		n.at.Ports = ports
		n.at.Dir = path.Join(h.Dir, filepath.Base(c.opts.Dir), filepath.Base(n.at.Dir))
	}
	return nil
}

// checkListeners returns an error if a remote node listens on a forbidden address. A system file can ignore {{host}},
// and many servers then bind a wildcard.
func (c *Cluster) checkListeners(ctx context.Context) error {
	for _, n := range c.nodes {
		h := n.at.On
		if h == nil || len(h.Forbidden) == 0 {
			continue
		}

		sockets, err := nodehost.Sockets(ctx, h, n.pids())
		if err != nil {
			return err
		}
		for _, s := range sockets {
			if public, ok := exposedAt(s, n.at); ok {
				return product.Locate(c.opts.Product, "start", fmt.Errorf("node %d listens on %s, which exposes it at the "+
					"public address %s of host %s; bind only {{listen}}, or add --insecure if a firewall protects the ports",
					n.at.ID, &s.Local, public, h.Name))
			}
		}
	}
	return nil
}

// exposedAt returns a forbidden address at which a socket accepts connections for a node, if there is one.
func exposedAt(s nodehost.Socket, n product.Node) (netip.Addr, bool) {
	bound := s.Local.AddrPort().Addr().Unmap()
	isProxy := bound.IsUnspecified() && slices.Contains(n.Ports, s.Local.Port) // such as docker-proxy
	if !s.Listening || (!s.Own && !isProxy) {
		return netip.Addr{}, false
	}

	for _, ip := range n.On.Forbidden {
		if ip == bound || (bound.IsUnspecified() && (bound.Is6() || ip.Is4())) { // :: accepts IPv4 too
			return ip, true
		}
	}
	return netip.Addr{}, false
}

// ownLog returns the path of the node's log on its host.
func (m *member) ownLog() string { return m.at.Dir + ".log" }

// copyLog copies the log of a remote node to this host, where errors refer to it. It omits the middle of a long log.
func (m *member) copyLog() error {
	if m.at.On == nil {
		return nil
	}

	log, err := nodehost.ReadLog(context.Background(), m.at.On, m.ownLog(), logCopyBytes)
	if errors.Is(err, os.ErrNotExist) { // the node has never started
		return nil
	}
	if err != nil {
		return err
	}
	return os.WriteFile(m.log, log.Joined(), 0o644)
}

// LogFiles returns the local file with each node's log. That of a remote node exists once the cluster is closed.
func (c *Cluster) LogFiles() map[uint64]string {
	files := map[uint64]string{}
	for _, n := range c.nodes {
		files[uint64(n.at.ID)] = n.log
	}
	return files
}

// Hide masks the cluster's secrets in a text.
func (c *Cluster) Hide(text string) string {
	if s, ok := c.servers.(product.Scripted); ok {
		return s.Hide(text)
	}
	return text
}
