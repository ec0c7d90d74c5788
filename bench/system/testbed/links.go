package testbed

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/host/partition"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/supervisor"
)

var errNoHosts = errors.New("the nodes are not in separate network namespaces")

// linkDelay is the default one-way delay between nodes. It is negligible, but nonzero because the packet relay measures
// its own timing error only on links with a delay.
const linkDelay = 50 * time.Microsecond

// openLab creates an emulated network (a lab) with one host per node, unless Options.Lab provides one.
func (c *Cluster) openLab() error {
	if c.lab != nil {
		c.cuts = partition.New(c.lab)
		return nil
	}

	own, err := program.Own()
	if err != nil {
		return err
	}

	if c.lab, err = netlab.Open(netlab.Options{
		Executable: own,
		Hosts:      c.opts.Product.Nodes,
		Plan:       relay.Plan{All: relay.Link{Delay: linkDelay}},
	}); err != nil {
		return err
	}

	c.cuts = partition.New(c.lab)
	return nil
}

// Lab returns the nodes' network lab, or nil if Options.Hosts is false. Use its Wire to change link delays.
func (c *Cluster) Lab() *netlab.Lab { return c.lab }

// LoseHost implements [fault.HostLoser].
func (c *Cluster) LoseHost(_ context.Context, id uint64) (commanded, gone time.Duration, err error) {
	if c.cuts == nil {
		return 0, 0, errNoHosts
	}
	defer c.changed.Store(true)
	return c.cuts.Lose(id, c.clock.Now, func() error { return c.nodes[id-1].end((*supervisor.Node).Kill) })
}

// CutLinks partitions a node from its peers. Clients still reach every node.
func (c *Cluster) CutLinks(_ context.Context, id uint64, links ...fault.LinkCut) error {
	if c.cuts == nil {
		return errNoHosts
	}
	return c.cuts.Cut(id, c.Members(), links...)
}

// LinkHits returns the number of packets that CutLinks has dropped.
func (c *Cluster) LinkHits(_ context.Context, id uint64) (uint64, error) { return c.cuts.Hits(id) }

// HealLinks undoes CutLinks.
func (c *Cluster) HealLinks(_ context.Context, id uint64) error { return c.cuts.Heal(id) }

// DelayLinks implements [system.LinkDelayer]. It replaces all link settings of the network lab.
func (c *Cluster) DelayLinks(_ context.Context, roundTrip time.Duration) error {
	if c.lab == nil {
		return errNoHosts
	}
	near := relay.Link{Delay: linkDelay}
	return c.lab.Wire.Set(relay.Plan{
		All:   relay.Link{Delay: linkDelay + roundTrip/2},
		Pairs: []relay.Pair{{From: netlab.ClientHost, Link: near}, {To: netlab.ClientHost, Link: near}},
	})
}
