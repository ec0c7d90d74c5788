package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"
)

// KillAll sends SIGKILL to all nodes, which must be running, and waits for them to exit. It returns the times of the
// first signal and of the last exit. Unlike in a real power loss, unsynced data in the page cache survives.
func (c *Cluster) KillAll() (commanded, effective time.Duration, err error) {
	nodes := c.Nodes()
	running := make([]*incarnation, len(nodes))
	for i, n := range nodes {
		running[i] = n.current()
		if !running[i].running() {
			return 0, 0, fmt.Errorf("kill all nodes: node %d is not running", n.id)
		}
	}

	for _, p := range running {
		p.exitRequested.Store(true)
	}
	commanded = c.clock.Now()
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup // signal concurrently: on remote hosts each signal takes a round trip
	for i, p := range running {
		wg.Go(func() { errs[i] = p.Signal(syscall.SIGKILL) })
	}

	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return 0, 0, fmt.Errorf("kill all nodes: %w", err)
	}

	effective = commanded // clamp, because remote clocks are approximate
	for _, p := range running {
		<-p.Done()
		effective = max(effective, c.clock.At(p.End().At))
	}

	c.options.Logger.Info("all node processes killed", "nodes", len(nodes))
	return commanded, effective, nil
}

// RestartAll restarts all nodes concurrently, and returns when all their ports accept connections.
func (c *Cluster) RestartAll(ctx context.Context) error {
	nodes := c.Nodes()
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { errs[i] = n.Restart(ctx) })
	}
	wg.Wait()
	return errors.Join(errs...)
}
