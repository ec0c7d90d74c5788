package cuts

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/internal/harness/netlab"
	"github.com/raftmark/raftmark/internal/harness/netlab/wire"
)

// Cuts are what faults have cut in a lab, by the node that each names. Nil has none.
type Cuts struct {
	lab *netlab.Lab

	mu  sync.Mutex
	all map[uint64]cut
}

type cut struct {
	ways []wire.Way
	from int64 // packets that cuts had lost before
}

// New returns the cuts of a lab in which nothing is cut.
func New(lab *netlab.Lab) *Cuts { return &Cuts{lab: lab, all: map[uint64]cut{}} }

// Cut has the wire lose what the cuts at a node say, in the place of those of before. Clients reach all nodes.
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

// Heal undoes what was cut at a node, if anything was.
func (c *Cuts) Heal(node uint64) error {
	if !c.Has(node) {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hold(node, cut{})
}

// Lose takes a node's host off the network, and has kill end its processes then, of which nobody hears. It returns the
// instants of the order, and from which on no packet arrives, by a clock.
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

// separate loses no time with counting.
func (c *Cuts) separate(node uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hold(node, cut{ways: []wire.Way{{From: int(node)}, {To: int(node)}}})
}

// hold has the wire lose what a cut says beside those at other nodes. c.mu is held.
func (c *Cuts) hold(node uint64, one cut) error {
	if c.all[node] = one; len(one.ways) == 0 {
		delete(c.all, node)
	}
	var ways []wire.Way
	for _, each := range c.all {
		ways = append(ways, each.ways...)
	}
	return c.lab.Wire.CutWays(ways...)
}

// Has says whether something is cut at a node.
func (c *Cuts) Has(node uint64) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	_, ok := c.all[node]
	return ok
}

// Hits returns how many packets have met what is cut at a node.
func (c *Cuts) Hits(node uint64) (uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, err := c.lab.Wire.Report()
	one := c.all[node]
	return uint64(lostToCuts(now, one.ways) - one.from), err
}

func lostToCuts(r wire.Report, ways []wire.Way) (packets int64) {
	for _, p := range r.Pairs {
		if slices.Contains(ways, p.Way) {
			packets += p.Cut.Packets
		}
	}
	return packets
}

// waysOf returns the directions that cuts at a node close: those between nodes.
func waysOf(node uint64, members []uint64, cuts []fault.LinkCut) (ways []wire.Way) {
	for _, cut := range cuts {
		for _, peer := range members {
			if peer == node || cut.Peer != 0 && cut.Peer != peer {
				continue
			}
			if cut.Send {
				ways = append(ways, wire.Way{From: int(node), To: int(peer)})
			}
			if cut.Receive {
				ways = append(ways, wire.Way{From: int(peer), To: int(node)})
			}
		}
	}
	return ways
}
