package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/internal/harness/nodehost"
	"github.com/raftmark/raftmark/internal/harness/product"
)

// logCopyBytes is the number of bytes that are copied from each end of a remote node's log.
const logCopyBytes = 1 << 20

// placeRemotely moves the nodes to their hosts, and finds ports for them there.
func (c *Cluster) placeRemotely() (err error) {
	if len(c.opts.Remote) < len(c.nodes) || c.opts.Disks || c.opts.Hosts {
		return fmt.Errorf("%d remote hosts: want one for each of the %d nodes, without FUSE disks and the network lab",
			len(c.opts.Remote), len(c.nodes))
	}

	var claims []io.Closer // held until all nodes have ports, because several names may refer to one host
	defer func() {
		for _, claim := range claims {
			err = errors.Join(err, claim.Close())
		}
	}()

	for i, n := range c.nodes {
		h := c.opts.Remote[i]
		ports, claim, err := h.Claim(h.Address, product.PreferredPorts(c.opts.Product.Ports)...)
		if err != nil {
			return err
		}
		claims = append(claims, claim)

		n.at.On = h
		n.at.Host = h.Address
		n.at.Ports = ports
		n.at.Dir = path.Join(h.Dir, filepath.Base(c.opts.Dir), filepath.Base(n.at.Dir))
	}
	return nil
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

	rest := log.Tail
	if omitted := log.Size - int64(len(log.Head)+len(log.Tail)); omitted > 0 {
		rest = slices.Concat(fmt.Appendf(nil, "\n[%d bytes omitted]\n", omitted), rest)
	} else {
		rest = rest[-omitted:]
	}
	return os.WriteFile(m.log, slices.Concat(log.Head, rest), 0o644)
}
