package abcluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/adminhttp"
	"github.com/raftmark/raftmark/internal/commands/ab"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/server/control"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

const (
	// readyTimeout allows for three clusters that preallocate their logs at once on a slow disk.
	readyTimeout = 2 * time.Minute
	// adminTimeout limits a request to an admin port, in addition to the duration of a profile.
	adminTimeout = 30 * time.Second
	// delayRule names the link rule of Delay.
	delayRule = "ab"
)

// raftmark is a cluster of raftmark processes.
type raftmark struct {
	*cluster.Cluster
	control   *control.Client
	http      *http.Client
	target    *resp.Target
	diskRules []faultfs.Rule // the first one counts fsyncs
}

// A changed method signature must not silently drop an optional interface.
var _ interface {
	ab.Counter
	ab.Tracer
	ab.Delayer
	ab.Profiler
	ab.Diagnoser
} = (*raftmark)(nil)

// Raftmark returns a starter for the cluster of a scenario, with nodes that run executable.
func Raftmark(s bench.Scenario, executable string) ab.Starter {
	return func(ctx context.Context, dir string) (ab.Cluster, error) {
		o := bench.ClusterOptions(s, dir, executable)
		// This rule never acts, but the node counts the operations that match it: every fsync of its data files.
		counter := faultfs.Rule{Op: faultfs.Sync, Action: faultfs.Delay, Delay: 1, After: faultfs.CountMax}
		o.Config.EnableFaults, o.Config.DiskFaults = true, slices.Insert(o.Config.DiskFaults, 0, counter)
		o.ReadyTimeout = readyTimeout
		nodes, err := cluster.Start(ctx, o)
		if err != nil {
			return nil, err
		}
		c := &raftmark{
			Cluster: nodes, control: nodes.Control(), diskRules: o.Config.DiskFaults,
			http: &http.Client{Transport: &http.Transport{DisableCompression: true}},
		}
		if err := c.connect(ctx); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

func (c *raftmark) connect(ctx context.Context) (err error) {
	var addrs []string
	for _, n := range c.Nodes() {
		addrs = append(addrs, n.ClientAddr())
	}
	if c.target, err = resp.New(resp.Options{Addrs: addrs, Writes: true}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return c.target.WaitReady(ctx)
}

// Target implements ab.Cluster.
func (c *raftmark) Target() loadgen.Target { return c.target }

// PIDs implements ab.Cluster.
func (c *raftmark) PIDs() (pids []int) {
	for _, n := range c.Nodes() {
		if pid := n.Pid(); pid != 0 {
			pids = append(pids, pid)
		}
	}
	return pids
}

// Close implements ab.Cluster. It kills the nodes, because a graceful shutdown would only cost time.
func (c *raftmark) Close() (err error) {
	if c.target != nil {
		err = c.target.Close()
	}
	c.http.CloseIdleConnections()
	for _, n := range c.Nodes() {
		_, _, _ = n.Kill() // fails only if the node has exited
	}
	return errors.Join(err, c.Cluster.Close())
}

// Counts implements ab.Counter.
func (c *raftmark) Counts(ctx context.Context) (map[string]float64, error) {
	counts := map[string]float64{}
	for _, n := range c.Nodes() {
		text, err := c.get(ctx, n, "/metrics", 0)
		if err != nil {
			return nil, err
		}
		if err := addCounters(counts, text); err != nil {
			return nil, fmt.Errorf("parse the metrics of node %d: %w", n.ID(), err)
		}
		faults, err := c.control.Faults(ctx, n.AdminAddr())
		if err != nil {
			return nil, err
		}
		if len(faults.Rules) > 0 {
			counts[ab.Fsyncs] += float64(faults.Rules[0].Matched)
		}
	}
	return counts, nil
}

// addCounters adds one node's counters, given in the Prometheus text format, to counts.
func addCounters(counts map[string]float64, text []byte) error {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return err
	}
	for name, family := range map[string]string{
		ab.Messages:       "raftmark_transport_lane_messages_sent_total",
		ab.NetworkBytes:   "raftmark_transport_lane_bytes_sent_total",
		ab.Allocations:    "go_memstats_mallocs_total",
		ab.AllocatedBytes: "go_memstats_alloc_bytes_total",
	} {
		for _, m := range families[family].GetMetric() {
			counts[name] += m.GetCounter().GetValue()
		}
	}
	return nil
}

// Delay implements ab.Delayer.
func (c *raftmark) Delay(ctx context.Context, metric string, d time.Duration) (func() error, error) {
	if metric == ab.RoundTripsInSeries {
		oneWay := linkfaults.Rule{
			Name: delayRule, Direction: linkfaults.Out, Action: linkfaults.Delay, Delay: linkfaults.Duration(d / 2),
		}
		undo := func() error {
			return c.eachAdmin(func(admin string) error { return drop(c.control.ClearLinkFaults(ctx, admin, delayRule)) })
		}
		return undo, c.eachAdmin(func(admin string) error { return drop(c.control.AddLinkFaults(ctx, admin, oneWay)) })
	}
	slow := faultfs.Rule{Op: faultfs.Sync, Action: faultfs.Delay, Delay: faultfs.Duration(d)}
	undo := func() error {
		return c.eachAdmin(func(admin string) error { // disk rules can only be cleared all at once
			return errors.Join(drop(c.control.ClearFaults(ctx, admin)), drop(c.control.AddFaults(ctx, admin, c.diskRules...)))
		})
	}
	return undo, c.eachAdmin(func(admin string) error { return drop(c.control.AddFaults(ctx, admin, slow)) })
}

func (c *raftmark) eachAdmin(do func(admin string) error) error {
	for _, n := range c.Nodes() {
		if err := do(n.AdminAddr()); err != nil {
			return fmt.Errorf("change the delays of node %d: %w", n.ID(), err)
		}
	}
	return nil
}

func drop[T any](_ T, err error) error { return err }

// Profile implements ab.Profiler.
func (c *raftmark) Profile(ctx context.Context, d time.Duration) ([][]byte, error) {
	profiles := make([][]byte, len(c.Nodes()))
	var group errgroup.Group
	for i, n := range c.Nodes() {
		group.Go(func() (err error) {
			profiles[i], err = c.get(ctx, n, fmt.Sprintf("/debug/pprof/profile?seconds=%d", d/time.Second), d)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return profiles, nil
}

// get fetches a path from a node's admin port. takes is the request's expected duration.
func (c *raftmark) get(ctx context.Context, n *cluster.Node, path string, takes time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, takes+adminTimeout)
	defer cancel()
	data, err := adminhttp.Get(ctx, c.http, n.AdminAddr(), path)
	if err != nil {
		return nil, fmt.Errorf("query node %d for %s: %w", n.ID(), path, err)
	}
	return data, nil
}
