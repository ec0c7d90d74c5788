package launch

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

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/ownnodes"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/server/adminhttp"
)

const (
	// readyTimeout allows for three clusters that preallocate their logs at once on a slow disk.
	readyTimeout = 2 * time.Minute
	// adminTimeout limits a request to an admin port, in addition to the duration of a profile.
	adminTimeout = 30 * time.Second
)

// raftmark is a cluster of raftmark processes.
type raftmark struct {
	*cluster.Cluster
	session
	system *ownnodes.System
	http   *http.Client
}

// Assert the optional interfaces at compile time, so that a signature change cannot silently disable one.
var _ interface {
	ab.Counter
	ab.Tracer
	ab.Delayer
	ab.Profiler
	ab.Diagnoser
} = (*raftmark)(nil)

// Raftmark returns a function that starts the cluster of a scenario, using the given raftmark executable.
func Raftmark(s scenario.Scenario, executable string) ab.Starter {
	return func(ctx context.Context, dir string) (ab.Cluster, error) {
		o := scenario.ClusterOptions(s, dir, executable)
		o.Config.EnableFaults, o.Config.DiskFaults = true, slices.Insert(o.Config.DiskFaults, 0, ownnodes.SyncCounter())
		o.ReadyTimeout = readyTimeout
		nodes, err := cluster.Start(ctx, o)
		if err != nil {
			return nil, err
		}

		admin := adminhttp.NewTransport(&http.Transport{DisableCompression: true}, adminCredentials(nodes))
		c := &raftmark{
			Cluster: nodes,
			system:  &ownnodes.System{Cluster: nodes, Rules: "ab", AllFiles: true, Writes: true},
			http:    &http.Client{Transport: admin},
		}

		if err := c.connect(ctx, c.system, s.Load.Conns); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

// PIDs implements ab.Cluster.
func (c *raftmark) PIDs() (pids []int) {
	for _, n := range c.Nodes() {
		if pid := n.Pid(); pid != 0 {
			pids = append(pids, pid)
		}
	}
	return pids
}

// DiskBytes implements ab.Cluster.
func (c *raftmark) DiskBytes() (bytes float64) {
	for _, n := range c.Nodes() {
		bytes = max(bytes, usage.Of(nil, n.DataDir()).DiskBytes)
	}
	return bytes
}

// Close implements ab.Cluster. It kills the nodes, because a graceful shutdown would only cost time.
func (c *raftmark) Close() error {
	err := c.disconnect()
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
		syncs, err := c.system.Syncs(ctx, uint64(n.ID()))
		if err != nil {
			return nil, err
		}
		counts[metric.Fsyncs] += float64(syncs)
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
		metric.Messages:       "raftmark_transport_lane_messages_sent_total",
		metric.NetworkBytes:   "raftmark_transport_lane_bytes_sent_total",
		metric.Allocations:    "go_memstats_mallocs_total",
		metric.AllocatedBytes: "go_memstats_alloc_bytes_total",
	} {
		for _, m := range families[family].GetMetric() {
			counts[name] += m.GetCounter().GetValue()
		}
	}

	return nil
}

// Delay implements ab.Delayer.
func (c *raftmark) Delay(ctx context.Context, name string, d time.Duration) (func() error, error) {
	set := func(d time.Duration) error {
		if name == metric.RoundTripsInSeries {
			return c.system.DelayLinks(ctx, d)
		}
		return system.DelayDisks(ctx, c.system, c.system.Members(), d)
	}
	return func() error { return set(0) }, set(d)
}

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

// get fetches a path from a node's admin port. The takes parameter is the request's expected duration.
func (c *raftmark) get(ctx context.Context, n *cluster.Node, path string, takes time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, takes+adminTimeout)
	defer cancel()
	data, err := adminhttp.Get(ctx, c.http, n.AdminAddr(), path)
	if err != nil {
		return nil, fmt.Errorf("query node %d for %s: %w", n.ID(), path, err)
	}
	return data, nil
}

func adminCredentials(c *cluster.Cluster) access.Credentials {
	config, token := c.AdminCredentials()
	return access.Credentials{TLS: config, Secret: token, AllowPlaintext: true}
}
