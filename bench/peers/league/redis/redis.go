package redis

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/peers/league/product"
	"github.com/raftmark/raftmark/bench/peers/league/redisconn"
)

// downAfter is how long a primary may be silent, as in the sentinel.conf that comes with Redis.
const downAfter = 30 * time.Second

// Product returns Redis with Sentinel.
func Product() product.Product {
	return product.Product{
		Name: "redis", Title: "Redis Sentinel", Programs: []string{"redis-server", "redis-sentinel"},
		Install: "apt install redis-server redis-sentinel",
		Version: product.VersionOf("redis-server", "--version"), Nodes: 3, Ports: 2,
		Promise:  "synced by the primary and one of two replicas; before Redis 7.2 the replica has only received it",
		Tuned:    "down-after-milliseconds",
		Hardened: "`appendonly yes`, `appendfsync always`, `min-replicas-to-write 1`, `WAITAOF` after each write",
		New: func(p product.Place) (product.Cluster, error) {
			return &cluster{place: p, Nodes: redisconn.NewNodes()}, nil
		},
	}
}

// cluster is a Redis server and a Sentinel on each node. Ports are theirs, in this order.
type cluster struct {
	*redisconn.Nodes
	place product.Place
}

func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	primary, down := c.place.Nodes[0], downAfter
	if t := c.place.Election; t > 0 {
		down = t
	}
	server := fmt.Sprintf(`bind %s
protected-mode no
port %d
appendonly yes
appendfsync always
min-replicas-to-write 1
min-replicas-max-lag 10
`, n.IP(), n.Ports[0])
	if n.ID != primary.ID {
		server += fmt.Sprintf("replicaof %s %d\n", primary.IP(), primary.Ports[0])
	}
	sentinel := fmt.Sprintf(`bind %s
protected-mode no
port %d
sentinel monitor league %s %d 2
sentinel down-after-milliseconds league %d
sentinel failover-timeout league 180000
sentinel parallel-syncs league 1
`, n.IP(), n.Ports[1], primary.IP(), primary.Ports[0], down.Milliseconds())
	return []product.Command{
		{Program: "redis-server", Args: []string{"redis.conf"}},
		{Program: "redis-sentinel", Args: []string{"sentinel.conf"}},
	}, errors.Join(writeOnce(n.Path("redis.conf"), server), writeOnce(n.Path("sentinel.conf"), sentinel))
}

// writeOnce writes a file that is not there yet: afterwards it is the servers' own, who keep in it whom they follow.
func writeOnce(name, text string) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Sync(), f.Close())
}

// Form waits until the Sentinels know each other and the replicas: before that, none of them could replace the primary.
func (c *cluster) Form(ctx context.Context) error {
	for _, n := range c.place.Nodes {
		if err := product.Until(ctx, func() error {
			info, err := c.Info(ctx, sentinelOf(n), "sentinel")
			if err == nil && !complete(info, len(c.place.Nodes)) {
				err = fmt.Errorf("sentinel %d does not know all nodes: %s", n.ID, info["master0"])
			}
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// complete says whether a Sentinel knows all replicas, and all Sentinels.
func complete(info redisconn.Info, nodes int) bool {
	return strings.HasSuffix(info["master0"], fmt.Sprintf(",slaves=%d,sentinels=%d", nodes-1, nodes))
}

func sentinelOf(n product.Node) product.Node {
	n.Ports = n.Ports[1:]
	return n
}

// State counts a replica when its Sentinel can take part in the next failover: one that has stood still trusts no clock
// for 30 s, and does not agree that a primary is down.
func (c *cluster) State(ctx context.Context, n product.Node) (product.State, error) {
	info, err := c.Info(ctx, n, "replication")
	s := info.State()
	if err != nil || !s.Follows {
		return s, err
	}
	info, err = c.Info(ctx, sentinelOf(n), "sentinel")
	s.Follows = err == nil && info["sentinel_tilt"] == "0"
	return s, nil
}

func (*cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	return redisconn.Dial(ctx, n, redisconn.Options{Replicas: 1})
}
