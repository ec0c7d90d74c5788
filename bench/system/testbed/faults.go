package testbed

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/supervisor"
)

// Lacks returns the reason why a kind of fault is unavailable, or "".
func (c *Cluster) Lacks(kind string) string {
	switch {
	case NeedsDisks(kind) && kind != faultkind.PowerLoss && !c.opts.Disks:
		return errNoDisks.Error()
	case NeedsHosts(kind) && !c.opts.Hosts:
		return errNoHosts.Error()
	}
	return Unsupported(c.opts.Product, kind)
}

var errNoDisks = errors.New("the nodes have no fault-injecting disks")

// Members returns all nodes.
func (c *Cluster) Members() []uint64 { return system.Numbered(len(c.nodes)) }

// Now returns the current time on the clock that is used to timestamp faults.
func (c *Cluster) Now() time.Duration { return c.clock.Now() }

// Running reports whether a node is up.
func (c *Cluster) Running(id uint64) bool { return c.nodes[id-1].runs() }

// Kill sends SIGKILL to all processes of a node.
func (c *Cluster) Kill(_ context.Context, id uint64) (commanded, gone time.Duration, err error) {
	return c.timed(func() error { return c.nodes[id-1].end((*supervisor.Node).Kill) })
}

// KillAll kills all nodes at once, and discards the unsynced data on their FUSE disks. It stalls the disks first:
// otherwise a sync in progress would complete while the nodes are being stopped, and hide a reply that preceded it.
// It signals the nodes to stop before it cuts the disks, but a node that is blocked in a sync may briefly see an
// I/O error.
func (c *Cluster) KillAll(context.Context) (commanded, gone time.Duration, err error) {
	commanded, gone, err = c.timed(func() error {
		freeze := func(m *member) error { return m.does((*supervisor.Node).Freeze) }
		if err := errors.Join(c.each((*member).stall), c.each(freeze), c.each((*member).powerOff)); err != nil {
			return err
		}
		return c.each(func(m *member) error { return m.off.Kill() })
	})
	if err == nil {
		err = c.each((*member).discard)
	}
	return commanded, gone, err
}

// CutPower simulates a power loss on one node, and discards its unsynced data. It pauses the node first, so that the
// node cannot react to the resulting I/O errors. The node counts as down from that moment, but its connections stay
// open until it restarts.
func (c *Cluster) CutPower(_ context.Context, id uint64) (commanded, gone time.Duration, err error) {
	if !c.opts.Disks {
		return 0, 0, errNoDisks
	}
	m := c.nodes[id-1]
	if commanded, gone, err = c.timed(func() error { return m.does((*supervisor.Node).Pause) }); err != nil {
		return 0, 0, err
	}
	return commanded, gone, m.powerOff()
}

// Stop shuts a node down with SIGTERM.
func (c *Cluster) Stop(ctx context.Context, id uint64) (commanded, gone time.Duration, err error) {
	within := c.stopWithin
	if end, ok := ctx.Deadline(); ok {
		within = time.Until(end)
	}
	return c.timed(func() error {
		return c.nodes[id-1].end(func(n *supervisor.Node) error { return n.Stop(within) })
	})
}

// Pause suspends a node with SIGSTOP.
func (c *Cluster) Pause(_ context.Context, id uint64) (commanded, stopped time.Duration, err error) {
	return c.timed(func() error { return c.nodes[id-1].does((*supervisor.Node).Pause) })
}

// Paused reports whether a node is suspended.
func (c *Cluster) Paused(id uint64) (paused bool, err error) {
	err = c.nodes[id-1].does(func(n *supervisor.Node) (err error) {
		paused, err = n.Paused()
		return err
	})
	return paused, err
}

// Resume continues a suspended node.
func (c *Cluster) Resume(_ context.Context, id uint64) error {
	return c.nodes[id-1].does((*supervisor.Node).Resume)
}

// timed runs an action that takes nodes out of service, and returns its start and end times.
func (c *Cluster) timed(do func() error) (commanded, done time.Duration, err error) {
	defer c.changed.Store(true)
	commanded = c.clock.Now()
	err = do()
	return commanded, c.clock.Now(), err
}

// Restart starts a node that is down.
func (c *Cluster) Restart(ctx context.Context, id uint64) error {
	if err := c.cuts.Heal(id); err != nil { // reconnect the node after a host loss
		return err
	}
	return c.start(ctx, c.nodes[id-1])
}

// RestartAll starts all nodes that are down.
func (c *Cluster) RestartAll(ctx context.Context) error {
	return c.each(func(m *member) error { return c.start(ctx, m) })
}

// Release undoes the faults of an interrupted trial.
func (c *Cluster) Release() error {
	for _, id := range c.Members() {
		if err := c.cuts.Heal(id); err != nil {
			return err
		}
	}
	return c.RestartAll(context.Background())
}

// BreakDisk stalls or delays the syncs of a node.
func (c *Cluster) BreakDisk(_ context.Context, id uint64, f fault.DiskFault) error {
	return c.nodes[id-1].breakDisk(f)
}

// DiskHits returns the number of syncs that BreakDisk has affected.
func (c *Cluster) DiskHits(_ context.Context, id uint64) (uint64, error) {
	m := c.nodes[id-1]
	counts, err := m.disk.Counts()
	return counts.HeldSyncs - m.held, err
}

// DiskCounts returns the operation counters of a node's disk since it was mounted.
func (c *Cluster) DiskCounts(id uint64) (fusedisk.Counts, error) {
	if c.nodes[id-1].disk == nil {
		return fusedisk.Counts{}, errNoDisks
	}
	return c.nodes[id-1].disk.Counts()
}

// HealDisk undoes BreakDisk.
func (c *Cluster) HealDisk(_ context.Context, id uint64) error { return c.nodes[id-1].disk.Heal() }
