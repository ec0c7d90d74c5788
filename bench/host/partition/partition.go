package partition

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// Cuts tracks the partitions injected into an emulated network, per target node. A nil *Cuts has no partitions.
type Cuts struct {
	lab *netlab.Lab

	mu  sync.Mutex
	all map[uint64]cut
}

type cut struct {
	ways []relay.Way
	from int64 // packets already dropped before this cut
}

// New returns a Cuts for an emulated network that has no partitions yet.
func New(lab *netlab.Lab) *Cuts { return &Cuts{lab: lab, all: map[uint64]cut{}} }

// Cut partitions a node from its peers as specified, replacing the node's earlier partitions. Clients can still reach
// all nodes.
func (c *Cuts) Cut(node uint64, members []uint64, cuts ...fault.LinkCut) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, err := c.lab.Wire.Report()
	if err != nil {
		return err
	}
	ways := waysOf(node, members, cuts)
	return c.hold(node, cut{ways: ways, from: lostToCuts(now, ways)})
}

// Heal removes a node's partitions, if it has any.
func (c *Cuts) Heal(node uint64) error {
	if !c.Has(node) {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hold(node, cut{})
}

// Lose simulates a host failure. It disconnects the node's host before it calls kill, so peers do not see the
// connections close. It returns the start time and the time after which no packet is delivered. Both are read from the
// clock function now.
func (c *Cuts) Lose(node uint64, now func() time.Duration, kill func() error) (
	commanded, gone time.Duration, err error,
) {
	commanded = now()
	if err := c.separate(node); err != nil {
		return 0, 0, err
	}
	gone = now()
	return commanded, gone, errors.Join(kill(), c.lab.Forget(int(node)))
}

// separate disconnects a host. Unlike Cut, it does not spend time reading the packet counters.
func (c *Cuts) separate(node uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hold(node, cut{ways: []relay.Way{{From: int(node)}, {To: int(node)}}})
}

// hold replaces a node's partitions, and sends the partitions of all nodes to the packet relay. c.mu must be held.
func (c *Cuts) hold(node uint64, one cut) error {
	c.all[node] = one
	if len(one.ways) == 0 {
		delete(c.all, node)
	}
	var ways []relay.Way
	for _, each := range c.all {
		ways = append(ways, each.ways...)
	}
	return c.lab.Wire.CutWays(ways...)
}

// Has reports whether any partition is injected for a node.
func (c *Cuts) Has(node uint64) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	_, ok := c.all[node]
	return ok
}

// Hits returns the number of packets that a node's partitions have dropped.
func (c *Cuts) Hits(node uint64) (uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, err := c.lab.Wire.Report()
	one := c.all[node]
	return uint64(lostToCuts(now, one.ways) - one.from), err
}

func lostToCuts(r relay.Report, ways []relay.Way) (packets int64) {
	for _, p := range r.Pairs {
		if slices.Contains(ways, p.Way) {
			packets += p.Cut.Packets
		}
	}
	return packets
}

// waysOf returns the link directions that the given cuts block.
func waysOf(node uint64, members []uint64, cuts []fault.LinkCut) (ways []relay.Way) {
	for _, cut := range cuts {
		for _, peer := range members {
			if peer == node || (cut.Peer != 0 && cut.Peer != peer) {
				continue
			}
			if cut.Send {
				ways = append(ways, relay.Way{From: int(node), To: int(peer)})
			}
			if cut.Receive {
				ways = append(ways, relay.Way{From: int(peer), To: int(node)})
			}
		}
	}
	return ways
}
