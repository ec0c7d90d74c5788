package patroni

import (
	"bytes"
	"context"
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"text/template"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/raftmark/raftmark/bench/peers/league/etcd"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

//go:embed patroni.yml
var settings string

// databases is the number of nodes that run PostgreSQL. etcd runs on an additional node, so that leader faults do not
// affect it.
const databases = 3

// Product returns the definition of PostgreSQL under Patroni for the failover comparison.
func Product() product.Product {
	p := with(true)
	p.Promise = "synced to the disks of the primary and of one synchronous standby"
	p.Hardened = "`synchronous_mode`, `synchronous_mode_strict`"
	p.AsShipped = func() product.Product { return with(false) }
	return p
}

func with(synchronous bool) product.Product {
	return product.Product{
		Name: "patroni", Title: "PostgreSQL under Patroni",
		Programs: []string{"patroni", programs() + "/postgres", "etcd"},
		Install:  "apt install patroni postgresql etcd-server",
		Version:  version, Nodes: databases + 1, Ports: 2,
		Promise:       "synced to the primary's disk; replication is asynchronous",
		Documentation: "https://patroni.readthedocs.io/en/latest/replication_modes.html",
		Tuned:         "ttl 20, loop_wait 1, retry_timeout 3: the lowest that Patroni's documentation allows",
		TimeoutMin:    20 * time.Second,
		Renewal:       10 * time.Second, // Patroni's default loop_wait
		RenewalAt:     func(time.Duration) time.Duration { return time.Second },
		New:           func(p product.Place) (product.Cluster, error) { return newCluster(p, synchronous) },
	}
}

// programs returns the bin directory of the newest PostgreSQL in Debian's layout.
func programs() string {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin") // the pattern is valid
	if len(found) == 0 {
		return "/usr/lib/postgresql/15/bin"
	}
	return slices.Max(found)
}

// version returns the versions of PostgreSQL and Patroni. Patroni is included because it controls the failover.
func version(ctx context.Context) (string, error) {
	own, err := product.VersionOf(programs()+"/postgres", "--version")(ctx)
	if err != nil {
		return "", err
	}
	patroni, err := product.VersionOf("patroni", "--version")(ctx)
	return fmt.Sprintf("%s (patroni %s)", own, patroni), err
}

// cluster implements product.Cluster. A database node has one port for PostgreSQL and one for Patroni. The last node
// uses its ports for etcd.
type cluster struct {
	place       product.Place
	synchronous bool
	password    string
	asked       []*pgxpool.Pool // one connection per node, for state queries
	store       product.Cluster
	storeNode   product.Node // the last node, which is etcd's only member
	records     product.Conn // connection to etcd
}

func newCluster(p product.Place, synchronous bool) (product.Cluster, error) {
	if len(p.Nodes) < 2 {
		return nil, fmt.Errorf("%d nodes, want at least one for PostgreSQL and one for etcd", len(p.Nodes))
	}
	last := len(p.Nodes) - 1
	c := &cluster{place: p, synchronous: synchronous, password: rand.Text(), storeNode: p.Nodes[last]}
	c.storeNode.ID = 1
	var err error
	if c.store, err = etcd.Product().New(product.Place{Nodes: []product.Node{c.storeNode}}); err != nil {
		return nil, err
	}
	if c.records, err = c.store.Dial(context.Background(), c.storeNode); err != nil {
		return nil, errors.Join(err, c.store.Close())
	}
	for _, n := range p.Nodes[:last] {
		pool, err := c.pool(n, 1)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		c.asked = append(c.asked, pool)
	}
	return c, nil
}

func (c *cluster) isStore(n product.Node) bool { return n.ID == len(c.place.Nodes) }

func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	if c.isStore(n) {
		return c.store.Commands(c.storeNode)
	}
	home := n.Path("patroni")
	var text bytes.Buffer
	err := template.Must(template.New("").Parse(settings)).Execute(&text, map[string]any{
		"Node": n, "Store": c.storeNode, "Tuned": c.place.Election > 0, "Synchronous": c.synchronous,
		"Home": home, "Programs": programs(), "Password": c.password,
	})
	if err != nil {
		return nil, err
	}
	return []product.Command{{
		Program: "patroni", Dir: home, User: "postgres",
		Env: []string{"PATRONI_CONFIGURATION=" + text.String(), "HOME=" + home},
	}}, os.MkdirAll(home, 0o700)
}

// Form creates the table on whichever node became the primary.
func (c *cluster) Form(ctx context.Context) error {
	return product.Until(ctx, func() (err error) {
		for _, pool := range c.asked {
			_, err = pool.Exec(ctx, "CREATE TABLE IF NOT EXISTS raftmark (key text PRIMARY KEY, value bytea NOT NULL)")
			if err == nil {
				return nil
			}
		}
		return err
	})
}

func (c *cluster) Close() error {
	for _, pool := range c.asked {
		pool.Close()
	}
	return errors.Join(c.records.Close(), c.store.Close())
}

// State reports a standby as a follower if it is streaming WAL. In synchronous mode, Patroni must also have recorded a
// synchronous standby, because it promotes only that standby. The etcd node counts as a follower while etcd is serving.
func (c *cluster) State(ctx context.Context, n product.Node) (s product.State, err error) {
	if c.isStore(n) {
		s, err = c.store.State(ctx, c.storeNode)
		return product.State{Follows: s.Leads}, err
	}
	var streams bool
	err = c.asked[n.ID-1].QueryRow(ctx, `SELECT NOT pg_is_in_recovery(), EXISTS (SELECT FROM pg_stat_wal_receiver
		WHERE status = 'streaming' AND latest_end_lsn - flushed_lsn < 1048576)`).Scan(&s.Leads, &streams)
	if err != nil || !streams || !c.synchronous {
		s.Follows = err == nil && streams
		return s, err
	}
	record := loadgen.Op{Kind: loadgen.Get, Key: []byte("/service/raftmark/sync")}
	if err = c.records.Do(ctx, &record); err == nil {
		s.Follows, err = hasStandby(record.Value)
	}
	return s, err
}

// hasStandby reports whether Patroni's sync record names a standby.
func hasStandby(record []byte) (bool, error) {
	if len(record) == 0 {
		return false, nil
	}
	var sync struct {
		Standby string `json:"sync_standby"`
	}
	err := json.Unmarshal(record, &sync)
	return sync.Standby != "", err
}
