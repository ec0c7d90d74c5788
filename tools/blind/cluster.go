package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// The indexes of the ports in the system files.
const clientPort, etcdPeerPort, adminPort = 0, 1, 2

// cluster is three running nodes of raftmark or etcd.
type cluster struct {
	*testbed.Cluster
	plant  plant
	nodes  []product.Node
	leader uint64   // before the faults
	args   []string // further arguments for each start of a node
}

// configured starts the nodes with further arguments.
type configured struct {
	product.Cluster
	args *[]string
}

// Commands implements product.Cluster.
func (c configured) Commands(n product.Node) ([]product.Command, error) {
	commands, err := c.Cluster.Commands(n)
	if err == nil {
		commands[0].Args = append(commands[0].Args, *c.args...)
	}
	return commands, err
}

// arguments returns the flags that a plant adds to the system file's command.
func (p plant) arguments() (args []string) {
	switch f := p.Outside; {
	case p.Via != viaMetrics:
		args = []string{"--election-max", fmt.Sprint(p.Election * 3 / 2)}
		for key, value := range p.settings() {
			args = append(args, "--set", fmt.Sprint(key, "=", value))
		}
	case f.Isolate > 0: // the default from 3.5; without it, the returning follower forces a real election
		args = []string{"--pre-vote"}
	case f.Unstarted || f.Replaced: // otherwise etcd refuses until its members have been connected for 5 s
		args = []string{"--strict-reconfig-check=false"}
	}
	return args
}

func (h harness) start(ctx context.Context, p plant) (*cluster, error) {
	file, err := systemfile.Load(p.system())
	if err == nil && p.Via != viaMetrics {
		file, err = file.WithServer(nil, h.raftmark)
	}
	if err != nil {
		return nil, err
	}

	vars := map[string]string{"election_timeout": fmt.Sprint(p.Election.Milliseconds())}
	if p.Via == viaMetrics {
		vars["api"] = "gateway" // the plants' rates and CPU limits are sized for it
	} else if p.Outside.Crash {
		vars["disconnect_hints"] = "false" // the planted cause is an election that takes a timeout
	}

	server, err := file.Product(vars)
	if err != nil {
		return nil, err
	}

	c := &cluster{plant: p, args: p.arguments()}
	place := server.New
	server.New = func(at product.Place) (product.Cluster, error) {
		c.nodes = at.Nodes
		servers, err := place(at)
		if err != nil {
			return nil, err
		}
		return configured{servers, &c.args}, nil
	}

	c.Cluster, err = testbed.Start(ctx, testbed.Options{
		Product: server,
		Dir:     h.work,
		Disks:   p.Outside.Fsync > 0,
		Hosts:   p.Outside.Link != relay.Link{} || p.Outside.Isolate > 0,
	})
	return c, err
}

func (c *cluster) members(r role) []uint64 {
	next := c.leader%3 + 1
	last := (c.leader+1)%3 + 1
	return map[role][]uint64{
		"":            c.Members(),
		leader:        {c.leader},
		follower:      {next},
		otherFollower: {last},
		followers:     {next, last},
	}[r]
}

func (c *cluster) addresses(port int, ids ...uint64) (addresses []string) {
	for _, id := range ids {
		addresses = append(addresses, c.nodes[id-1].Address(port))
	}
	return addresses
}

// measureCluster diagnoses a running cluster under load.
func (h harness) measureCluster(ctx context.Context, r *run, input string) (err error) {
	p := r.Plant
	c, err := h.start(ctx, p)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()

	pids, err := c.PIDs()
	if err != nil {
		return err
	}
	if c.leader, err = c.Leader(ctx); err != nil {
		return err
	}
	if p.Member != "" {
		r.Member = c.members(p.Member)[0]
	}

	cpus, err := c.warmUp(ctx, pids[c.leader-1])
	if err != nil {
		return err
	}

	if p.Outside.Quota > 0 {
		undo, limitErr := limitCPU(pids[c.leader-1], p.Outside.Quota*cpus, p.Outside.OnParent)
		defer func() { err = errors.Join(err, undo()) }()
		if limitErr != nil {
			return limitErr
		}
	}

	if err := c.prepareEtcd(ctx); err != nil {
		return err
	}

	before, err := c.revision(ctx)
	if err := errors.Join(err, c.inject(ctx)); err != nil {
		return err
	}

	var first, second samples
	var group errgroup.Group
	loading, stop := context.WithCancel(ctx)
	if p.Load.Rate > 0 {
		group.Go(func() error { return c.generate(loading, p.Load.options(p.Seed), &first) })
	}
	if p.Outside.Other.Rate > 0 {
		group.Go(func() error { return c.generate(loading, p.Outside.Other.options(p.Seed+1), &second) })
	}

	group.Go(func() error { return p.Outside.disturb(loading, h.work, func() error { return c.strike(ctx, pids) }) })
	group.Go(func() error { return c.occupyEtcd(loading) })
	_ = await.Pause(ctx, warmup) // the caller reports a canceled context
	r.Answer, r.Took = explain(ctx, h.raftmark, append(c.explainFlags(), "--save", input)...)
	stop()

	if err := errors.Join(group.Wait(), c.Err()); err != nil {
		return err
	}

	r.Client = first.latency()
	after, err := c.revision(ctx)
	if p.Via == viaMetrics {
		r.ExtraRevisions = after - before - first.written - second.written
		r.UnknownWrites = first.unknown + second.unknown
	}
	return err
}

// warmUp writes the values that a second client reads. If the plant has a quota, it also measures how many CPUs a
// process uses under the load.
func (c *cluster) warmUp(ctx context.Context, pid int) (cpus float64, err error) {
	switch p := c.plant; {
	case p.Outside.Other.ReadShare > 0:
		o := p.Outside.Other.options(p.Seed + 1)
		o.Workload.Preload = true
		o.Duration = time.Millisecond
		err = c.generate(ctx, o, new(samples))
	case p.Outside.Quota > 0:
		o := p.Load.options(p.Seed)
		before := cpuTime(pid)
		o.Schedule = loadgen.ScheduleConst
		o.Duration = 2 * warmup
		err = c.generate(ctx, o, new(samples))
		cpus = (cpuTime(pid) - before).Seconds() / o.Duration.Seconds()
	}

	return cpus, err
}

// generate runs a load. Like etcd's own client, it spreads the requests to etcd over all members.
func (c *cluster) generate(ctx context.Context, o loadgen.Options, s *samples) error {
	if c.plant.Via != viaMetrics {
		target, err := resp.New(resp.Options{Addrs: c.addresses(clientPort, c.Members()...), Clock: o.Clock})
		if err != nil {
			return err
		}
		return s.generate(ctx, o, target)
	}

	target, err := c.Client(o.Clock, connpool.Size{})
	if err != nil {
		return err
	}
	if err := failover.Route(ctx, target, product.RouteAll, c.Look); err != nil {
		return errors.Join(err, target.Close())
	}

	o.Drain = 0 // wait for every reply, so that the number of writes is known
	return s.generate(ctx, o, target)
}

// inject starts the faults that last until the cluster is closed.
func (c *cluster) inject(ctx context.Context) (err error) {
	f := c.plant.Outside
	var links relay.Plan
	for _, id := range c.Members() {
		is := func(r role) bool { return slices.Contains(c.members(r), id) }
		switch {
		case f.Kill != "" && is(f.Kill):
			_, _, err = c.Kill(ctx, id)
		case f.Hang != "" && is(f.Hang):
			_, _, err = c.Pause(ctx, id)
		case f.Fsync > 0 && is(f.FsyncOn):
			err = c.BreakDisk(ctx, id, fault.DiskFault{Delay: f.Fsync})
		}
		if err != nil {
			return err
		}

		for _, to := range c.Members() {
			if to != id && (is(f.LinkOf) || (!f.OneWay && slices.Contains(c.members(f.LinkOf), to))) {
				links.Pairs = append(links.Pairs, relay.Pair{From: int(id), To: int(to), Link: f.Link})
			}
		}
	}

	if c.Lab() == nil {
		return nil
	}

	links.Seed = c.plant.Seed
	return c.Lab().Wire.Set(links)
}

// strike pauses or restarts the leader, or isolates a follower.
func (c *cluster) strike(ctx context.Context, pids []int) (err error) {
	id := c.leader
	f := c.plant.Outside
	if f.Isolate > 0 {
		id = c.members(follower)[0]
		err = c.CutLinks(ctx, id, fault.LinkCut{Send: true, Receive: true})
		return errors.Join(err, await.Pause(ctx, f.Isolate), c.HealLinks(ctx, id))
	}
	if f.Crash || f.Pause > c.plant.Election { // an earlier strike has replaced the leader
		_, _ = await.Until(ctx, observe, func() bool { id, err = c.Leader(ctx); return err == nil })
	}
	if err != nil {
		return err
	}

	if !f.Crash {
		return pause(pids[id-1], f.Pause)
	}
	if _, _, err := c.Kill(ctx, id); err != nil {
		return err
	}
	return c.Restart(ctx, id)
}

func (c *cluster) explainFlags() []string {
	ids := c.Members()
	switch c.plant.Via {
	case viaMetrics:
		targets := strings.Join(c.addresses(clientPort, ids...), ",")
		return []string{"--system", "etcd", "--targets", targets, "--duration", observeEtcd.String()}
	case viaLeader:
		ids = c.members(leader)
	case viaFollower:
		ids = c.members(otherFollower)
	default:
	}
	return []string{"--admin", strings.Join(c.addresses(adminPort, ids...), ","), "--duration", observe.String()}
}
