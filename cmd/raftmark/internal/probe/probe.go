package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/loadgen"
)

// DefaultDuration is the default of Options.Duration.
const DefaultDuration = 30 * time.Second

const (
	serveWithin   = time.Minute // timeout for the cluster to start or recover
	requestWithin = 5 * time.Second
	// value is the payload of each write. It contains only characters that all client drivers send unchanged.
	value   = "0123456789abcdef0123456789abcdef"
	readKey = "probe:read"
)

// Errors that Run returns if it cannot measure anything.
var (
	ErrCannotDelay = errors.New("cannot delay fsyncs or round trips")
	ErrUnstable    = errors.New("the cluster is not stable")
)

// Options configure a probe.
type Options struct {
	Product product.Product
	// Dir holds the nodes' data directories and logs. It must be new or empty.
	Dir string
	// Duration is the time spent on measurement rounds. The probe takes longer if it needs more rounds for a confidence
	// interval. Default: 30 s.
	Duration time.Duration
	// NoLab is the error that kept the caller from entering the network lab (network namespaces with emulated links). It
	// is reported in the result's notes. Default: the error from netlab.Ready.
	NoLab error
	// Progress receives the name of each phase. Default: none.
	Progress func(phase string)
}

type prober struct {
	Options
	*testbed.Cluster
	result       proberecord.Probe
	disks, links bool // whether fsyncs and links can be delayed
	// leader is the node that accepts writes. follower is one other node, or 0 if no follower is probed.
	leader, follower uint64
	conns            map[uint64]product.Conn
}

// Run starts a cluster, probes it and stops it.
func Run(ctx context.Context, o Options) (_ *proberecord.Probe, err error) {
	began := time.Now()
	o.Duration = cmp.Or(o.Duration, DefaultDuration)
	if o.Progress == nil {
		o.Progress = func(string) {}
	}

	p := &prober{
		Options: o,
		conns:   map[uint64]product.Conn{},
		result: proberecord.Probe{
			Schema:  proberecord.Schema,
			Started: began.UTC().Truncate(time.Second),
			System:  o.Product.Name,
			Title:   o.Product.Title,
			Nodes:   o.Product.Nodes,
			Promise: o.Product.Promise,
			Host:    fmt.Sprintf("%s/%s, %d CPUs", runtime.GOOS, runtime.GOARCH, runtime.NumCPU()),
		},
	}

	if err := p.start(ctx); err != nil {
		return nil, err
	}
	defer func() {
		p.disconnect()
		err = errors.Join(err, p.Close())
	}()

	if err := p.phase(ctx, "count the waits in series", p.count); err != nil {
		return nil, err
	}

	// The remaining phases are optional: the critical-path counts stay valid if they fail.
	optional := func(name string, run func(context.Context) error) {
		if err := p.phase(ctx, name, run); err != nil {
			p.result.Incomplete = true
			p.note("A phase failed: %.*s.", 2*replyMax, err)
		}
	}

	if p.disks {
		optional("count writes per fsync", p.groupCommit)
		optional("test a power loss", p.powerLoss)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}

	p.result.Estimate()
	p.result.TookS = time.Since(began).Round(time.Second).Seconds()
	return &p.result, nil
}

func (p *prober) phase(ctx context.Context, name string, run func(context.Context) error) error {
	p.Progress(name)
	err := p.connect(ctx)
	if err == nil {
		err = run(ctx)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// start starts the cluster with the delay mechanisms that this host supports.
func (p *prober) start(ctx context.Context) (err error) {
	if err := testbed.Installed(p.Product); err != nil {
		return err
	}

	noDisks := testbed.Unavailable(ctx, []string{faultkind.PowerLoss})
	noLab := cmp.Or(p.NoLab, netlab.Ready())
	if p.Product.Nodes == 1 {
		noLab = errors.New("the cluster has one node")
	}

	p.disks = noDisks == nil
	if !p.disks {
		p.note("Fsyncs and power loss were not measured: %v.", noDisks)
	}

	p.links = noLab == nil
	if !p.links {
		p.note("Round trips were not measured: %v.", noLab)
	}
	if !p.disks && !p.links {
		return fmt.Errorf("%w. %s", ErrCannotDelay, strings.Join(p.result.Notes, " "))
	}
	if p.Product.LeaderUnknown {
		p.note("The system does not identify its leader, so only the first node that accepts writes was probed.")
	}
	if p.result.Version, err = p.Product.Version(ctx); err != nil {
		return err
	}

	p.Progress("start the cluster")
	// Run the nodes at normal priority. The probe has no send schedule to protect, and a busy host would starve
	// low-priority nodes.
	p.Cluster, err = testbed.Start(ctx, testbed.Options{
		Product:     p.Product,
		Dir:         p.Dir,
		Disks:       p.disks,
		Hosts:       p.links,
		StartWithin: 2 * serveWithin,
	})

	return err
}

func (p *prober) note(format string, args ...any) {
	p.result.Notes = append(p.result.Notes, fmt.Sprintf(format, args...))
}

// connect waits until all nodes have caught up and the leader acknowledges a write. It also selects a follower.
func (p *prober) connect(ctx context.Context) error {
	err := p.reach(ctx, true)
	if err != nil && !product.IsFatal(err) && p.result.Rounds+p.result.Discarded > 0 { // the cluster was serving before
		return fmt.Errorf("%w: %w", ErrUnstable, err)
	}
	return err
}

// reach implements connect. It waits for all nodes or only for the leader, depending on the all parameter.
func (p *prober) reach(ctx context.Context, all bool) error {
	ctx, cancel := context.WithTimeout(ctx, serveWithin)
	defer cancel()

	p.leader = 0
	p.follower = 0
	return product.Until(ctx, func() (err error) {
		p.disconnect()
		if all && !p.Product.LeaderUnknown {
			if err := p.AwaitCaughtUp(ctx); err != nil {
				return err
			}
		}

		if p.Product.LeaderUnknown {
			p.leader = p.leader%uint64(p.Product.Nodes) + 1
		} else if p.leader, err = p.Leader(ctx); err != nil {
			return err
		} else if all && p.Product.Nodes > 1 {
			p.follower = p.leader%uint64(p.Product.Nodes) + 1
		}

		for _, node := range []uint64{p.leader, p.follower} {
			if node == 0 {
				continue
			}
			conn, err := p.Dial(ctx, node)
			if err != nil {
				return err
			}
			p.conns[node] = conn
		}

		return p.write(ctx, p.leader, readKey)
	})
}

// sameLeader returns an error if the leader has changed since connect.
func (p *prober) sameLeader(ctx context.Context) error {
	if p.Product.LeaderUnknown {
		return nil
	}
	if now, _ := p.Leader(ctx); now != p.leader {
		return fmt.Errorf("node %d is no longer the leader", p.leader)
	}
	return nil
}

func (p *prober) disconnect() {
	for _, conn := range p.conns {
		_ = conn.Close() // no request is in flight
	}
	clear(p.conns)
}

func (p *prober) write(ctx context.Context, node uint64, key string) error {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	return p.conns[node].Do(ctx, &loadgen.Op{Kind: loadgen.Set, Key: []byte(key), Value: []byte(value)})
}

// read reports whether key holds the value that the probe writes.
func (p *prober) read(ctx context.Context, node uint64, key string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	op := &loadgen.Op{Kind: loadgen.Get, Key: []byte(key)}
	err := p.conns[node].Do(ctx, op)
	return err == nil && string(op.Value) == value, err
}

// delay applies a delay, or removes it if d is 0.
func (p *prober) delay(ctx context.Context, what proberecord.Delayed, d time.Duration) error {
	nodes := p.Members()
	switch what {
	case proberecord.RoundTrips:
		return p.DelayLinks(ctx, d)
	case proberecord.LeaderFsyncs:
		nodes = []uint64{p.leader}
	case proberecord.FollowerFsyncs:
		nodes = slices.DeleteFunc(nodes, func(node uint64) bool { return node == p.leader })
	case proberecord.Fsyncs:
	}
	return system.DelayDisks(ctx, p, nodes, d)
}
