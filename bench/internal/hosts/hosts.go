package hosts

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"sync"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Hosts are the hosts of an experiment, with an agent on each. Its methods are safe for concurrent use.
type Hosts struct {
	mu     sync.Mutex
	agents []*agent.Client // copy-on-write
	kept   map[string]bool // directories to keep, as HOST:DIR

	findings [][]result.Finding // per agent; set by Check, and replaced by Busy

	endpoints []endpoint      // set once, by Check
	nodeHosts []*product.Host // set once, by Open

	unprotected Unprotected // set once, by RefusePublic

	described []result.Host    // set once, by Check; the load generator's host is the last
	meter     *hostwatch.Meter // set once, by Watch
}

// Open starts an agent on each of the named hosts; see [agent.ParseHost].
func Open(ctx context.Context, names []string, o agent.Options) (*Hosts, error) {
	all, err := Parse(names)
	if err != nil {
		return nil, err
	}
	agents, err := agent.ReachAll(ctx, all, o)
	if err != nil {
		return nil, err
	}

	h := &Hosts{agents: agents, kept: map[string]bool{}, findings: make([][]result.Finding, len(agents))}
	for _, c := range agents {
		h.nodeHosts = append(h.nodeHosts, c.NodeHost())
	}
	return h, nil
}

// Parse parses host names, and returns all validation errors.
func Parse(names []string) (all []agent.Host, err error) {
	seen := map[string]bool{}
	for _, name := range names {
		h, one := agent.ParseHost(name)
		if one == nil && seen[h.Name] && h.Name != agent.Local {
			one = fmt.Errorf("host %s: named twice; each node needs its own host", h.Name)
		}
		seen[h.Name] = true
		all, err = append(all, h), errors.Join(err, one)
	}
	return all, err
}

// all returns the current agents.
func (h *Hosts) all() []*agent.Client {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.agents
}

// of returns the agent of the host that runs a node.
func (h *Hosts) of(node uint64) *agent.Client {
	all := h.all()
	return all[(node-1)%uint64(len(all))]
}

// each calls do for all hosts concurrently.
func (h *Hosts) each(do func(i int, c *agent.Client) error) error {
	agents := h.all()
	errs := make([]error, len(agents))
	var all sync.WaitGroup
	for i, c := range agents {
		all.Go(func() { errs[i] = do(i, c) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// ExpectReturn verifies that all hosts are pods that are recreated after a deletion; see [agent.Client.ExpectReturn].
func (h *Hosts) ExpectReturn(ctx context.Context) error {
	return h.each(func(_ int, c *agent.Client) error { return c.ExpectReturn(ctx) })
}

// Remove deletes a run's files from all hosts.
func (h *Hosts) Remove(run string) error {
	return h.each(func(_ int, c *agent.Client) error { return c.Remove(path.Join(c.Hello().Dir, run)) })
}

// Keep tells the hosts to keep the remaining run directories on exit. It skips disconnected hosts.
func (h *Hosts) Keep() error {
	return h.each(func(_ int, c *agent.Client) error {
		err := c.Keep()
		if errors.Is(err, product.ErrHostLost) && !c.Deleted() {
			return nil
		}
		if c.Deleted() { // a deleted pod keeps its directory
			err = nil
		}
		if err == nil {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.kept[c.Name()+":"+c.Hello().Dir] = true
		}
		return err
	})
}

// Lost reports whether the connection to a host was lost, other than by the deletion of its pod.
func (h *Hosts) Lost() bool {
	return slices.ContainsFunc(h.all(), func(c *agent.Client) bool { return c.IsLost() && !c.Deleted() })
}

// Kept returns the kept directories as HOST:DIR, the format of scp.
func (h *Hosts) Kept() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Sorted(maps.Keys(h.kept))
}

// Busy updates the given host descriptions with the interference that each host has observed.
func (h *Hosts) Busy(known []result.Host) error {
	return h.each(func(i int, c *agent.Client) error {
		now, err := c.Facts()
		if err != nil {
			return err
		}
		known[i].Environment.StealPercent = now.Host.Environment.StealPercent
		known[i].Environment.ThrottledPercent = now.Host.Environment.ThrottledPercent
		known[i].Notes = now.Host.Notes // the old notes covered only the time until Check
		h.findings[i] = now.Findings
		return nil
	})
}

// Findings returns the warnings that the hosts gave to Check, or later to Busy. h may be nil.
func (h *Hosts) Findings() []result.Finding {
	if h == nil {
		return nil
	}
	return slices.Concat(h.findings...)
}

// FullestDisk returns the host with the minimum of free disk space, among those that answer.
func (h *Hosts) FullestDisk() (name string, freeBytes float64) {
	free := slices.Repeat([]float64{math.Inf(1)}, len(h.all()))
	_ = h.each(func(i int, c *agent.Client) error { // the run reports a lost host
		space, err := c.Space()
		if err == nil {
			free[i] = float64(space.FreeBytes)
		}
		return err
	})
	return h.all()[slices.Index(free, slices.Min(free))].Name(), slices.Min(free)
}

// Close stops all agents and their processes.
func (h *Hosts) Close() {
	_ = h.each(func(_ int, c *agent.Client) error { c.Close(); return nil })
}
