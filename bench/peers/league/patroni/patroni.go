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
	"github.com/raftmark/raftmark/bench/peers/league/product"
	"github.com/raftmark/raftmark/loadgen"
)

//go:embed patroni.yml
var settings string

// Product returns PostgreSQL under Patroni.
func Product() product.Product {
	return product.Product{
		Name: "patroni", Title: "PostgreSQL under Patroni",
		Programs: []string{"patroni", programs() + "/postgres", "etcd"},
		Install:  "apt install patroni postgresql etcd-server",
		Version:  version, Nodes: 3, Ports: 4,
		Promise:    "synced to the disks of the primary and of one synchronous standby",
		Tuned:      "ttl 20, loop_wait 1, retry_timeout 3: the lowest that Patroni's documentation allows",
		TimeoutMin: 20 * time.Second,
		Hardened:   "`synchronous_mode`, `synchronous_mode_strict`",
		New:        newCluster,
	}
}

// programs returns the folder of the newest PostgreSQL, where Debian has it.
func programs() string {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin") // the pattern is a good one
	if len(found) == 0 {
		return "/usr/lib/postgresql/15/bin"
	}
	return slices.Max(found)
}

// version has Patroni's too, which decides how long an outage is.
func version(ctx context.Context) (string, error) {
	own, err := product.VersionOf(programs()+"/postgres", "--version")(ctx)
	if err != nil {
		return "", err
	}
	patroni, err := product.VersionOf("patroni", "--version")(ctx)
	return fmt.Sprintf("%s (patroni %s)", own, patroni), err
}

// cluster is the nodes. Ports are PostgreSQL's, Patroni's, and the two of the etcd that Patroni keeps its state in.
type cluster struct {
	place    product.Place
	password string
	asked    []*pgxpool.Pool // for their state, with one connection each
	store    product.Cluster
	records  []product.Conn // to the store
}

func newCluster(p product.Place) (product.Cluster, error) {
	c := &cluster{place: p, password: rand.Text()}
	var stores product.Place
	for _, n := range p.Nodes {
		stores.Nodes = append(stores.Nodes, storeOf(n))
	}
	var err error
	if c.store, err = etcd.Product().New(stores); err != nil {
		return nil, err
	}
	for _, n := range p.Nodes {
		pool, err := c.pool(n, 1)
		if err != nil {
			return nil, err
		}
		records, err := c.store.Dial(context.Background(), storeOf(n))
		if err != nil {
			return nil, err
		}
		c.asked, c.records = append(c.asked, pool), append(c.records, records)
	}
	return c, nil
}

func storeOf(n product.Node) product.Node {
	return product.Node{ID: n.ID, Dir: n.Path("etcd"), Host: n.Host, Ports: n.Ports[2:]}
}

// Commands starts the store first: Patroni ends before it.
func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	home := n.Path("patroni")
	var text bytes.Buffer
	err := template.Must(template.New("").Parse(settings)).Execute(&text, map[string]any{
		"Node": n, "Nodes": c.place.Nodes, "Tuned": c.place.Election > 0,
		"Home": home, "Programs": programs(), "Password": c.password,
	})
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(home, 0o700); err != nil {
		return nil, err
	}
	commands, err := c.store.Commands(storeOf(n))
	return append(commands, product.Command{
		Program: "patroni", Dir: home, User: "postgres",
		Env: []string{"PATRONI_CONFIGURATION=" + text.String(), "HOME=" + home},
	}), err
}

// Form makes the table, at whoever became the primary.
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
	errs := []error{c.store.Close()}
	for i, pool := range c.asked {
		pool.Close()
		errs = append(errs, c.records[i].Close())
	}
	return errors.Join(errs...)
}

// State counts a standby when it streams and Patroni has recorded a synchronous one: without that record nobody would
// replace the primary.
func (c *cluster) State(ctx context.Context, n product.Node) (s product.State, err error) {
	var streams bool
	err = c.asked[n.ID-1].QueryRow(ctx, `SELECT NOT pg_is_in_recovery(), EXISTS (SELECT FROM pg_stat_wal_receiver
		WHERE status = 'streaming' AND latest_end_lsn - flushed_lsn < 1048576)`).Scan(&s.Leads, &streams)
	if err != nil || !streams {
		return s, err
	}
	record := loadgen.Op{Kind: loadgen.Get, Key: []byte("/service/raftmark/sync")}
	if err = c.records[n.ID-1].Do(ctx, &record); err == nil {
		s.Follows, err = hasStandby(record.Value)
	}
	return s, err
}

// hasStandby says whether Patroni's record of who is synchronous names a standby.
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
