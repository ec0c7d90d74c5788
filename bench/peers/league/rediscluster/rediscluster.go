package rediscluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/peers/league/redisconn"
	"github.com/raftmark/raftmark/bench/system/product"
)

const (
	shard = 3 // number of nodes in the shard that holds the workload's keys
	// tag is the hash tag that prefixes all keys and maps them to slot 3409.
	tag = "{raftmark}"

	defaultTimeout = 15 * time.Second // cluster-node-timeout
)

// Product returns the definition of Redis Cluster for the failover comparison.
func Product() product.Product {
	p := with(true)
	p.Promise = "synced by the master and one of two replicas; before Redis 7.2 the replica has only received it"
	p.Hardened = "`appendonly yes`, `appendfsync always`, `WAITAOF` after each write"
	p.AsShipped = func() product.Product { return with(false) }
	return p
}

func with(hardened bool) product.Product {
	return product.Product{
		Name: "rediscluster", Title: "Redis Cluster", Programs: []string{"redis-server"},
		Install: "apt install redis-server",
		Version: product.VersionOf("redis-server", "--version"), Nodes: shard + 2, Ports: 2,
		Promise:       "in the master's memory; replication and snapshots are asynchronous",
		Documentation: "https://github.com/redis/docs/blob/main/content/operate/oss_and_stack/management/scaling.md",
		Tuned:         "cluster-node-timeout",
		// A node pings each other node at least twice per timeout.
		Renewal:   defaultTimeout / 2,
		RenewalAt: func(election time.Duration) time.Duration { return election / 2 },
		New: func(p product.Place) (product.Cluster, error) {
			return &cluster{place: p, hardened: hardened, Nodes: redisconn.NewNodes()}, nil
		},
	}
}

// cluster implements product.Cluster. A node's ports are for clients and for the cluster bus.
type cluster struct {
	*redisconn.Nodes
	place    product.Place
	hardened bool
}

func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	args := []string{
		"--bind", n.IP(), "--protected-mode", "no",
		"--port", strconv.Itoa(n.Ports[0]), "--cluster-port", strconv.Itoa(n.Ports[1]),
		"--cluster-enabled", "yes", "--cluster-allow-replica-migration", "no",
	}
	if c.hardened {
		args = append(args, "--appendonly", "yes", "--appendfsync", "always")
	}
	if t := c.place.Election; t > 0 {
		args = append(args, "--cluster-node-timeout", strconv.FormatInt(t.Milliseconds(), 10))
	}
	return []product.Command{{Program: "redis-server", Args: args}}, nil
}

// Form joins the nodes with CLUSTER MEET, assigns the slots to the masters, and attaches the replicas to the first
// master.
func (c *cluster) Form(ctx context.Context) error {
	first, slots := c.place.Nodes[0], [][2]int{{0, 5460}, {5461, 10922}, {10923, 16383}}
	for i, n := range c.place.Nodes {
		if err := c.until(ctx, n, "cluster_known_nodes", "1"); err != nil {
			return err
		}
		at := c.At(n)
		if err := at.Do(ctx, "CLUSTER", "SET-CONFIG-EPOCH", n.ID).Err(); err != nil {
			return fmt.Errorf("set the config epoch of node %d: %w", n.ID, err)
		}
		if i == 0 || i >= shard {
			own := slots[max(0, i-shard+1)]
			if err := at.ClusterAddSlotsRange(ctx, own[0], own[1]).Err(); err != nil {
				return fmt.Errorf("assign slots to node %d: %w", n.ID, err)
			}
		}
		if i > 0 {
			if err := at.Do(ctx, "CLUSTER", "MEET", first.IP(), first.Ports[0], first.Ports[1]).Err(); err != nil {
				return fmt.Errorf("introduce node %d to the first node: %w", n.ID, err)
			}
		}
	}
	id, err := c.At(first).ClusterMyID(ctx).Result()
	if err != nil {
		return err
	}
	for i, n := range c.place.Nodes {
		if err := c.until(ctx, n, "cluster_state", "ok"); err != nil {
			return err
		}
		if i > 0 && i < shard {
			at := c.At(n)
			if err := at.ClusterReplicate(ctx, id).Err(); err != nil {
				return fmt.Errorf("make node %d a replica: %w", n.ID, err)
			}
			// Redis writes the new role without syncing it, so an early power loss would discard it.
			if err := at.ClusterSaveConfig(ctx).Err(); err != nil {
				return fmt.Errorf("save the cluster configuration of node %d: %w", n.ID, err)
			}
		}
	}
	return nil
}

// until waits until a field of the node's CLUSTER INFO has the wanted value.
func (c *cluster) until(ctx context.Context, n product.Node, name, want string) error {
	return product.Until(ctx, func() error {
		info, err := c.info(ctx, n)
		if err == nil && info[name] != want {
			err = fmt.Errorf("node %d says %s:%s, want %s", n.ID, name, info[name], want)
		}
		return err
	})
}

func (c *cluster) info(ctx context.Context, n product.Node) (redisconn.Info, error) {
	text, err := c.At(n).ClusterInfo(ctx).Result()
	return redisconn.ParseInfo(text), err
}

// State reports a node's role in the shard that holds the keys. A master of another shard counts as a follower while
// its cluster_state is ok.
func (c *cluster) State(ctx context.Context, n product.Node) (s product.State, err error) {
	whole, err := c.info(ctx, n)
	if err != nil || whole["cluster_state"] != "ok" {
		return s, err
	}
	if n.ID > shard {
		return product.State{Follows: true}, nil
	}
	info, err := c.Info(ctx, n, "replication")
	return info.State(), err
}

func (c *cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	o := redisconn.Options{Prefix: tag}
	if c.hardened {
		o.Replicas = 1
	}
	return redisconn.Dial(ctx, n, o)
}
