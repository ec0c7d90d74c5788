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
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/quantity"
)

const (
	defaultStartWithin = 10 * time.Minute // some servers take minutes on a busy host
	defaultStopWithin  = 15 * time.Second
	watchEvery         = 200 * time.Millisecond
)

// Options configure a cluster.
type Options struct {
	Product product.Product
	// Dir is the parent of the nodes' directories and logs. It must be new or empty.
	Dir string
	// Disks puts each node's directory on its own FUSE disk.
	Disks bool
	// SyncDelay is added to every sync on the FUSE disks, also after a power loss. HealDisk removes it.
	SyncDelay quantity.Spread
	// Hosts runs each node on its own emulated host in the network lab. The process must have been started by
	// netlab.Enter.
	Hosts bool
	// Lab is an optional network lab to use with Hosts, with one host per node. The cluster closes it. Default: a new lab
	// with a one-way delay of 50 µs.
	Lab *netlab.Lab
	// Remote, if not empty, has a host for each node, instead of Disks and Hosts. A node's directory is then in a
	// subdirectory of product.Host.Dir that is named like Dir. Close copies the logs to Dir.
	Remote []*product.Host
	// StartWithin limits each stage of a start, and a graceful shutdown. Default: 10 minutes, and 15 s for a shutdown.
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
	if err == nil {
		err = c.checkListeners(ctx)
	}
	if err == nil && o.Product.Position != nil {
		err = c.guarded(ctx, func(ctx context.Context) error {
			return product.Verify(ctx, o.Product, c.servers, c.places(), false)
		})
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", o.Product.Name, err), c.Close())
	}

	for _, seen := range c.Look(ctx) {
		c.found = append(c.found, system.Found{
			Node:    seen.Node,
			Address: c.nodes[seen.Node-1].at.Address(0),
			Program: withVersion(strings.ToLower(o.Product.Title), version),
			Leads:   seen.Leads,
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
	stopWithin := cmp.Or(o.StartWithin, defaultStopWithin)
	o.StartWithin = cmp.Or(o.StartWithin, defaultStartWithin)
	return &Cluster{opts: o, clock: clock.New(), lab: o.Lab, stopWithin: stopWithin, askWithin: stateWithin}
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
	if err := c.place(ctx); err != nil {
		return err
	}

	place := product.Place{Nodes: c.places(), StartWithin: c.opts.StartWithin}
	if c.servers, err = c.opts.Product.New(place); err != nil {
		return err
	}

	for _, n := range c.nodes { // in order: a node may need the steps that follow the start of the previous one
		if s, ok := c.servers.(product.Scripted); ok {
			n.hide = s.Hide
		}
		if err := c.start(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// start starts a node that is down, and runs the steps that follow every start.
func (c *Cluster) start(ctx context.Context, n *member) error {
	if n.runs() {
		return nil
	}
	if err := n.start(ctx, c.servers); err != nil {
		return err
	}

	s, ok := c.servers.(product.Scripted)
	if !ok || s.AfterStart(n.at) == nil {
		return nil
	}

	return c.guarded(ctx, func(ctx context.Context) error {
		if err := s.AfterStart(n.at)(ctx); err != nil {
			return n.failure(err)
		}
		return nil
	})
}

// place creates the directories of the nodes, and finds ports for them.
func (c *Cluster) place(ctx context.Context) error {
	for id := 1; id <= c.opts.Product.Nodes; id++ {
		at := product.Node{ID: id, Dir: filepath.Join(c.opts.Dir, fmt.Sprintf("node%d", id))}
		n := &member{log: at.Dir + ".log", delay: c.opts.SyncDelay}
		n.enter = func(start func() error) error { return start() }
		if c.lab != nil {
			at.Host = c.lab.Addr(id).String()
			n.enter = func(start func() error) error { return c.lab.On(id, start) }
		}

		n.at = at
		if c.opts.Disks {
			n.options = fusedisk.Options{Folder: at.Dir + "-disk", Mount: at.Dir}
		}
		c.nodes = append(c.nodes, n)
	}

	assign := c.placeLocally
	if len(c.opts.Remote) > 0 {
		assign = c.placeRemotely
	}
	if err := errors.Join(assign(), os.MkdirAll(c.opts.Dir, 0o755)); err != nil {
		return err
	}

	return c.each(func(n *member) error {
		_, err := nodehost.Prepare(ctx, n.at.On, nodehost.Directory{Path: n.at.Dir})
		return err
	})
}

// placeLocally finds ports on this host for the nodes.
func (c *Cluster) placeLocally() error {
	each := c.opts.Product.Ports
	addresses, err := c.ports.Addresses(len(c.nodes) * each)
	if err != nil {
		return err
	}

	for i, address := range addresses {
		port, err := strconv.Atoi(address[strings.LastIndexByte(address, ':')+1:])
		if err != nil {
			return err
		}
		n := c.nodes[i/each]
		n.at.Ports = append(n.at.Ports, port)
	}
	return nil
}

// form forms the cluster, and waits until all nodes serve.
func (c *Cluster) form(ctx context.Context) error {
	if err := c.servers.Form(ctx); err != nil {
		return fmt.Errorf("form the cluster: %w", err)
	}

	c.forming = true
	err := c.AwaitCaughtUp(ctx)
	c.forming = false
	if err != nil {
		return err
	}

	c.served = true
	if c.askWithin > stateWithin { // keep a longer timeout only if the running servers need it
		began := time.Now()
		c.ask(ctx)
		c.askWithin = max(stateWithin, 4*time.Since(began))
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
	if p := c.opts.Product; p.Position != nil && !c.served && errors.Is(err, syscall.ECONNREFUSED) {
		err = fmt.Errorf("%w; check that start (%s) listens on this port", err, p.Position("start"))
	}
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

// PIDs returns the process IDs of all nodes. All nodes must be running on this host.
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

// exited returns an error for the first node on which a process has exited unexpectedly, or whose host is lost.
func (c *Cluster) exited() error {
	for _, n := range c.nodes {
		if err := n.check(); errors.Is(err, product.ErrHostLost) {
			return err
		} else if err != nil {
			return product.Locate(c.opts.Product, "start", err)
		}
	}
	return nil
}
