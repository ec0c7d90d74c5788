package testbed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/harness/fusedisk"
	"github.com/raftmark/raftmark/internal/harness/netlab"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/supervisor"
	"github.com/raftmark/raftmark/internal/harness/system"
)

const (
	defaultStartWithin = 10 * time.Minute // some servers take minutes on a busy host
	watchEvery         = 200 * time.Millisecond
)

// Options configure a cluster.
type Options struct {
	Product product.Product
	// Dir is the parent of the nodes' directories and logs. It must be new or empty.
	Dir string
	// Election is the failure-detection timeout; see [product.Place].
	Election time.Duration
	// Disks puts each node's directory on its own FUSE disk.
	Disks bool
	// Hosts runs each node on its own emulated host in the network lab. The process must have been started by
	// netlab.Enter.
	Hosts bool
	// Lab is an optional network lab to use with Hosts, with one host per node. The cluster closes it. Default: a new lab
	// with a one-way delay of 50 µs.
	Lab *netlab.Lab
	// SamePriority runs the nodes at this process's priority. By default they run at a lower priority, so that they do not
	// delay an open-loop load generator.
	SamePriority bool
	// StartWithin limits the time until all nodes serve for the first time. Default 10 minutes.
	StartWithin time.Duration
}

// Start starts the servers, and returns when all of them are serving.
func Start(ctx context.Context, o Options) (*Cluster, error) {
	c := newCluster(o)
	version, err := o.Product.Version(ctx)
	if err == nil {
		err = c.launch(ctx)
	}
	if err == nil {
		err = c.guarded(ctx, c.form)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", o.Product.Name, err), c.Close())
	}
	for _, seen := range c.Look(ctx) {
		c.found = append(c.found, system.Found{
			Node: seen.Node, Address: c.nodes[seen.Node-1].at.Address(0),
			Program: withVersion(strings.ToLower(o.Product.Title), version), Leads: seen.Leads,
		})
	}
	return c, nil
}

// withVersion appends the version to a server's name, if it is known.
func withVersion(name, version string) string {
	if version == product.VersionUnknown {
		return name
	}
	return name + " " + version
}

func newCluster(o Options) *Cluster {
	o.StartWithin = cmp.Or(o.StartWithin, defaultStartWithin)
	return &Cluster{opts: o, clock: clock.New(), lab: o.Lab}
}

// launch starts the processes of all nodes for the first time.
func (c *Cluster) launch(ctx context.Context) (err error) {
	if c.opts.Dir, err = filepath.Abs(c.opts.Dir); err != nil { // the servers run in other working directories
		return err
	}
	if c.opts.Hosts {
		if err := c.openLab(); err != nil {
			return err
		}
	}
	if err := c.place(); err != nil {
		return err
	}
	if c.servers, err = c.opts.Product.New(product.Place{Nodes: c.places(), Election: c.opts.Election}); err != nil {
		return err
	}
	for _, n := range c.nodes { // start sequentially, so that an error in the system file is reported only once
		if err := n.start(ctx, c.servers); err != nil {
			return err
		}
	}
	return nil
}

// place creates the directories of the nodes, and finds ports for them.
func (c *Cluster) place() error {
	p := c.opts.Product
	addresses, err := c.ports.Addresses(p.Nodes * p.Ports)
	if err != nil {
		return err
	}
	for id := 1; id <= p.Nodes; id++ {
		at := product.Node{ID: id, Dir: filepath.Join(c.opts.Dir, fmt.Sprintf("node%d", id))}
		for _, address := range addresses[(id-1)*p.Ports : id*p.Ports] {
			port, err := strconv.Atoi(address[strings.LastIndexByte(address, ':')+1:])
			if err != nil {
				return err
			}
			at.Ports = append(at.Ports, port)
		}
		n := &member{log: at.Dir + ".log", niceness: niceness}
		if c.opts.SamePriority {
			n.niceness = 0
		}
		n.enter = func(start func() error) error { return start() }
		if c.lab != nil {
			at.Host = netlab.Addr(id).String()
			n.enter = func(start func() error) error { return c.lab.On(id, start) }
		}
		n.at = at
		if c.opts.Disks {
			n.options = fusedisk.Options{Folder: at.Dir + "-disk", Mount: at.Dir}
		}
		c.nodes = append(c.nodes, n)
		if err := os.MkdirAll(at.Dir, 0o755); err != nil {
			return err
		}
	}
	return nil
}

// form forms the cluster, and waits until all nodes serve.
func (c *Cluster) form(ctx context.Context) error {
	if err := c.servers.Form(ctx); err != nil {
		return fmt.Errorf("form the cluster: %w", err)
	}
	if err := c.AwaitCaughtUp(ctx); err != nil {
		return err
	}
	return c.each((*member).age)
}

// guarded runs a callback with a context that is canceled after StartWithin, or when a node's process exits. If a
// process exited, guarded reports the exit instead of the callback's error, because the exit is the root cause.
func (c *Cluster) guarded(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, c.opts.StartWithin,
		fmt.Errorf("timed out after %v", c.opts.StartWithin))
	exited := make(chan error, 1)
	go func() {
		exited <- c.Watch(ctx)
		cancel()
	}()
	err := do(ctx)
	cancel()
	return cmp.Or(<-exited, c.exited(), err)
}

// Watch blocks until a node's process exits unexpectedly, and returns an error. It returns nil if ctx is done first.
func (c *Cluster) Watch(ctx context.Context) error {
	for await.Pause(ctx, watchEvery) == nil {
		if err := c.exited(); err != nil {
			return err
		}
	}
	return nil
}

// Err returns an error if a node's process has exited unexpectedly.
func (c *Cluster) Err() error { return c.exited() }

// PIDs returns the process IDs of all nodes. All nodes must be running.
func (c *Cluster) PIDs() (pids []int, err error) {
	for _, n := range c.nodes {
		err = errors.Join(err, n.does(func(run *supervisor.Node) error {
			own, err := run.PIDs()
			pids = append(pids, own...)
			return err
		}))
	}
	return pids, err
}

// exited returns an error for the first node on which a process has exited unexpectedly.
func (c *Cluster) exited() error {
	for _, n := range c.nodes {
		if err := n.check(); err != nil {
			return err
		}
	}
	return nil
}
