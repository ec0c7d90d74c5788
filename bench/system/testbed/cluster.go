package testbed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/partition"
	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

const (
	stateWithin  = 500 * time.Millisecond // the minimum timeout of a state query
	askEvery     = 100 * time.Millisecond // minimum interval between state queries, which compete with clients for CPU
	leaderWithin = 5 * time.Second        // how long a maintenance task waits for a leader
)

// Cluster is a running cluster. It implements [system.Service].
type Cluster struct {
	opts    Options
	clock   clock.Clock
	servers product.Cluster
	nodes   []*member
	ports   loopback.Ports
	lab     *netlab.Lab // set if Options.Hosts is true
	cuts    *partition.Cuts
	found   []system.Found

	stopWithin time.Duration
	// askWithin is the timeout of a state query. While the cluster is forming, it doubles after each timeout.
	askWithin time.Duration
	forming   bool
	served    bool // all nodes have served, so their ports are right

	changed atomic.Bool // a node was killed, stopped or paused since the last query began

	mu      sync.Mutex
	seen    []system.Seen // result of the last query
	asked   time.Duration
	errs    []error // errors of the last query, by node
	leaders int     // number of nodes that claimed to lead in the last query
	heard   system.Tracker
	turns   system.Turns
}

// Check the optional interfaces at compile time, so that a changed method signature cannot silently disable a fault.
var _ interface {
	system.Service
	system.Limited
	system.Killer
	system.Stopper
	system.Restarter
	system.Pauser
	system.DiskBreaker
	system.LinkCutter
	system.LinkDelayer
	system.LeaderFinder
	system.Waiter
	system.AllKiller
	system.Timer
	fault.HostLoser
	fault.PowerCutter
	eviction.Lister
	scrape.Exporter
} = (*Cluster)(nil)

// Found describes the servers' state just after Start.
func (c *Cluster) Found() []system.Found { return c.found }

// Renewal returns the period of the servers' heartbeat or lease renewal, or 0 if it is unknown.
func (c *Cluster) Renewal() time.Duration { return c.opts.Product.Renewal }

// Client returns a client that finds the serving node automatically.
func (c *Cluster) Client(clk loadgen.Clock, size connpool.Size) (system.Client, error) {
	return c.ClientFrom(nil, clk, size)
}

// ClientFrom is like Client. The client passes each of its sockets to control, unless that is nil.
func (c *Cluster) ClientFrom(
	control firstcontact.Control, clk loadgen.Clock, size connpool.Size,
) (system.Client, error) {
	nodes := c.places()
	for i := range nodes {
		nodes[i].Control = control
	}
	return failover.New(nodes, product.Dialer(c.servers, size), clk), nil
}

// Dial connects to one node.
func (c *Cluster) Dial(ctx context.Context, id uint64) (product.Conn, error) {
	return c.servers.Dial(ctx, c.nodes[id-1].at)
}

func (c *Cluster) places() []product.Node {
	places := make([]product.Node, len(c.nodes))
	for i, n := range c.nodes {
		places[i] = n.at
	}
	return places
}

// Look returns the serving nodes. It returns a recent cached result, unless a node has been taken down since then.
func (c *Cluster) Look(ctx context.Context) []system.Seen {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.changed.Swap(false) || c.asked == 0 || c.clock.Now()-c.asked >= askEvery {
		states, errs := c.ask(ctx)
		if c.errs == nil || !await.Expired(ctx) { // ignore errors caused by the cancellation of ctx
			c.errs, c.leaders = errs, len(leadersOf(states))
		}
		c.asked, c.seen = c.clock.Now(), c.heard.Observe(states)
	}
	if c.opts.Product.LeaderUnknown {
		return c.turns.Mark(c.seen, len(c.nodes))
	}
	return c.seen
}

// leadersOf returns the IDs of the nodes that report that they lead.
func leadersOf(states []*product.State) (ids []uint64) {
	for i, s := range states {
		if s != nil && s.Leads {
			ids = append(ids, uint64(i+1))
		}
	}
	return ids
}

// ask queries all running nodes concurrently. A node that does not answer has an error instead of a state.
func (c *Cluster) ask(ctx context.Context) ([]*product.State, []error) {
	ctx, cancel := context.WithTimeout(ctx, c.askWithin)
	defer cancel()

	states := make([]*product.State, len(c.nodes))
	errs := make([]error, len(c.nodes))
	var all sync.WaitGroup
	for i, n := range c.nodes {
		if !n.runs() {
			continue
		}
		all.Go(func() {
			var state product.State
			state, errs[i] = c.servers.State(ctx, n.at)
			if errs[i] == nil || errors.Is(errs[i], product.ErrBehind) {
				states[i] = &state
			}
		})
	}

	all.Wait()
	if c.forming && await.Expired(ctx) {
		c.askWithin *= 2
	}
	return states, errs
}

// Leader returns the leader. If the product does not report its leader, successive calls cycle through the nodes.
func (c *Cluster) Leader(ctx context.Context) (uint64, error) {
	if c.opts.Product.LeaderUnknown {
		return c.turns.Take(len(c.nodes)), nil
	}
	return system.LeaderOf(c.Look(ctx))
}

// Maintain runs one of the product's maintenance tasks. If the leader is unknown, the first node takes its place.
func (c *Cluster) Maintain(ctx context.Context, task string) (err error) {
	leader := uint64(1)
	if !c.opts.Product.LeaderUnknown {
		// A node that is busy with an earlier task can miss one query.
		_, _ = await.Until(ctx, leaderWithin, func() bool { leader, err = c.Leader(ctx); return err == nil })
	}
	if err != nil {
		return err
	}
	return c.servers.(product.Maintainer).Maintain(ctx, task, c.nodes[leader-1].at)
}

// Usage returns the resource usage of a node, or zeros if it is down.
func (c *Cluster) Usage(id uint64) usage.Node {
	n := c.nodes[id-1]
	used, _ := nodehost.Usage(context.Background(), n.at.On, n.pids(), n.at.Dir) // Watch reports a lost host
	return used
}

// Process identifies a process among those of all hosts.
type Process struct{ Node, PID int }

// CPUTimes returns the CPU time of each process of the running nodes.
func (c *Cluster) CPUTimes(ctx context.Context) map[Process]time.Duration {
	var mu sync.Mutex
	all := map[Process]time.Duration{}
	_ = c.each(func(n *member) error { // Watch reports a lost host
		times, err := nodehost.CPUTimes(ctx, n.at.On, n.pids())

		mu.Lock()
		defer mu.Unlock()
		for pid, used := range times {
			all[Process{Node: n.at.ID, PID: pid}] = used
		}
		return err
	})
	return all
}

// InfoServers implements [eviction.Lister].
func (c *Cluster) InfoServers() []eviction.Server { return eviction.ServersOf(c.servers) }

// Metrics implements [scrape.Exporter].
func (c *Cluster) Metrics() *scrape.Source {
	s := scrape.SourceOf(c.servers)
	if s != nil {
		s.Proc = func(ctx context.Context, i int) scrape.Values {
			values, _ := nodehost.ProcMetrics(ctx, c.nodes[i].at.On, c.nodes[i].pids()) // they are optional
			return values
		}
	}
	return s
}

// AwaitCaughtUp blocks until all nodes are serving.
func (c *Cluster) AwaitCaughtUp(ctx context.Context) error {
	var last error
	for {
		err := c.notServing(c.Look(ctx))
		if err == nil || product.IsFatal(err) {
			return err
		}
		if last == nil || !await.Expired(ctx) {
			last = err
		}
		if err := c.exited(); err != nil {
			return err
		}
		if err := await.Pause(ctx, askEvery); err != nil {
			return fmt.Errorf("wait until all nodes serve: %w: %w", err, last)
		}
	}
}

// notServing returns an error if any node is not serving or if there is no leader.
func (c *Cluster) notServing(seen []system.Seen) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	leaders := fmt.Sprintf("%d of %d nodes report that they lead", c.leaders, len(c.nodes))
	for i, n := range c.nodes {
		switch {
		case slices.ContainsFunc(seen, func(s system.Seen) bool { return s.Node == uint64(i+1) }):
		case c.errs[i] != nil:
			return n.failure(c.errs[i])
		default:
			return n.failure(product.Locate(c.opts.Product, "leader.leads",
				errors.New("it is neither the only leader nor a follower that is ready: "+leaders)))
		}
	}

	if _, err := system.LeaderOf(seen); err != nil {
		return c.nodes[0].failure(product.Locate(c.opts.Product, "leader.leads", fmt.Errorf("%w: %s", err, leaders)))
	}
	return nil
}

// Close kills all nodes. It does not delete their directories.
func (c *Cluster) Close() error {
	err := c.each(func(n *member) error { return n.close() })
	if c.servers != nil {
		err = errors.Join(err, c.servers.Close())
	}
	if c.lab != nil {
		err = errors.Join(err, c.lab.Close())
	}
	return errors.Join(err, c.ports.Close())
}

// each calls a function for all nodes concurrently.
func (c *Cluster) each(do func(*member) error) error {
	return system.Each(c.Members(), func(id uint64) error { return do(c.nodes[id-1]) })
}
