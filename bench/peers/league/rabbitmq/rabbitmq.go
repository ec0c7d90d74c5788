package rabbitmq

import (
	"cmp"
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/raftmark/raftmark/bench/system/product"
)

const (
	program = "rabbitmq-server"
	debian  = "/usr/lib/rabbitmq/bin" // Debian puts these commands only on root's PATH
	queue   = "raftmark"
	lagsMax = 2000 // maximum follower lag in entries; some versions update it only every 5 s
	// deliveriesMax is the queue's delivery limit. Each scan requeues all messages, and by default a message is dropped
	// after 20 requeues.
	deliveriesMax = 1 << 30
)

// stateProgram runs in each node and reports the node's role in the queue to any client that connects. RabbitMQ's own
// tools would start an Erlang VM for each query.
//
//go:embed state.erl
var stateProgram string

// Product returns the definition of RabbitMQ for the failover comparison.
func Product() product.Product {
	return product.Product{
		Name: "rabbitmq", Title: "RabbitMQ", Programs: []string{script()},
		Install: "apt install rabbitmq-server",
		Version: version, Nodes: 3, Ports: 5,
		Promise:   "synced to the disks of a majority",
		Tuned:     "raft.adaptive_failure_detector.poll_interval",
		Renewal:   5 * time.Second, // the default poll interval
		RenewalAt: func(election time.Duration) time.Duration { return election },
		New: func(p product.Place) (product.Cluster, error) {
			return &cluster{place: p, cookie: rand.Text()}, nil
		},
	}
}

// script returns the path of the rabbitmq-server script. The entry on PATH may be a symlink to a wrapper that switches
// users, so script looks in the directory of the symlink's target.
func script() string {
	found, err := exec.LookPath(program)
	if err == nil {
		found, err = filepath.EvalSymlinks(found)
	}
	if err != nil {
		return filepath.Join(debian, program)
	}
	return filepath.Join(filepath.Dir(found), program)
}

// version reads the version from file names, because RabbitMQ's tools start an Erlang VM and leave epmd running.
func version(context.Context) (string, error) {
	root := filepath.Dir(filepath.Dir(script()))
	for _, pattern := range []string{"plugins/rabbit-[0-9]*", "lib/rabbitmq_server-[0-9]*"} {
		if found, _ := filepath.Glob(filepath.Join(root, pattern)); len(found) > 0 { // the patterns are valid
			return found[0][strings.LastIndexByte(found[0], '-')+1:], nil
		}
	}
	return "", fmt.Errorf("no file below %s names RabbitMQ's version", root)
}

// cluster implements product.Cluster. A node has five ports: the client port, the state query port, the epmd port, the
// distribution port that RabbitMQ checks, and the distribution port that Erlang actually uses. The last one is the same
// for all nodes, each on its own address. Thus no node depends on another node's epmd, which is killed with that node.
type cluster struct {
	place    product.Place
	cookie   string
	applied  atomic.Int64 // the leader's applied index
	messages messages
}

func address(n product.Node) string { return cmp.Or(n.Host, fmt.Sprintf("127.0.0.%d", n.ID+1)) }

// tuple formats an IP address as an Erlang tuple.
func tuple(address string) string { return "{" + strings.ReplaceAll(address, ".", ",") + "}" }

func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	var members []string
	for _, m := range c.place.Nodes {
		members = append(members, fmt.Sprintf("'rabbit@%s'", address(m)))
	}
	settings := fmt.Sprintf(`{rabbit, [{loopback_users, []}, {tcp_listeners, [{"%s", %d}]}, {cluster_nodes, {[%s], disc}}]}`,
		n.IP(), n.Ports[0], strings.Join(members, ", "))
	if t := c.place.Election; t > 0 {
		settings += fmt.Sprintf(", {aten, [{poll_interval, %d}]}", t.Milliseconds())
	}
	cookie := n.Path(".erlang.cookie") // in the node's home; peers must have the same cookie
	if err := os.Remove(cookie); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := errors.Join(os.WriteFile(cookie, []byte(c.cookie), 0o400),
		os.WriteFile(n.Path("rabbitmq.config"), []byte("["+settings+"]."), 0o600)); err != nil {
		return nil, err
	}
	everywhere := strconv.Itoa(c.place.Nodes[0].Ports[4])
	return []product.Command{{
		Program: script(),
		Args: []string{
			"-erl_epmd_port", everywhere,
			"-env", "ERL_ZFLAGS", "-erl_epmd_port " + everywhere + " -dist_listen false", // for peer discovery
			"-kernel", "inet_dist_use_interface", tuple(address(n)),
			"-eval", strings.NewReplacer("PORT", strconv.Itoa(n.Ports[1]), "ADDRESS", tuple(n.IP())).Replace(stateProgram),
		},
		Env: []string{
			"HOME=" + n.Dir, "RABBITMQ_NODENAME=rabbit@" + address(n), "RABBITMQ_USE_LONGNAME=true",
			"ERL_EPMD_ADDRESS=" + address(n), fmt.Sprintf("ERL_EPMD_PORT=%d", n.Ports[2]),
			fmt.Sprintf("RABBITMQ_DIST_PORT=%d", n.Ports[3]),
			"RABBITMQ_CONF_ENV_FILE=" + n.Path("none"), "RABBITMQ_CONFIG_FILE=" + n.Path("rabbitmq.config"),
			"RABBITMQ_ADVANCED_CONFIG_FILE=" + n.Path("none.config"), "RABBITMQ_GENERATED_CONFIG_DIR=" + n.Path("config"),
			"RABBITMQ_ENABLED_PLUGINS_FILE=" + n.Path("plugins"), "RABBITMQ_MNESIA_BASE=" + n.Path("mnesia"),
			"RABBITMQ_LOG_BASE=" + n.Path("log"), "RABBITMQ_LOGS=-",
		},
	}}, nil
}

// Form waits for all nodes to join and then declares the queue, so that each node gets a replica.
func (c *cluster) Form(ctx context.Context) error {
	for _, n := range c.place.Nodes {
		if err := product.Until(ctx, func() error {
			a, err := ask(ctx, n)
			if err == nil && a.nodes != len(c.place.Nodes) {
				err = fmt.Errorf("node %d sees %d nodes, want %d", n.ID, a.nodes, len(c.place.Nodes))
			}
			return err
		}); err != nil {
			return err
		}
	}
	one, err := dial(ctx, c.place.Nodes[0])
	if err != nil {
		return err
	}
	channel, err := one.Channel()
	if err == nil {
		_, err = channel.QueueDeclare(queue, true, false, false, false, amqp.Table{
			amqp.QueueTypeArg: amqp.QueueTypeQuorum, "x-delivery-limit": deliveriesMax,
		})
	}
	if err != nil {
		return fmt.Errorf("declare the queue: %w", err)
	}
	return one.Close()
}

// answer is a node's reply to a state query.
type answer struct {
	role    string // role of the node's queue replica
	applied int64
	nodes   int // number of running nodes; reported only before the queue exists
}

func ask(ctx context.Context, n product.Node) (a answer, err error) {
	said, err := n.Ask(ctx, 1, "")
	if err == nil {
		_, err = fmt.Sscan(said, &a.role, &a.applied, &a.nodes)
	}
	return a, err
}

// Close does nothing, because the cluster keeps no connections.
func (*cluster) Close() error { return nil }

func (c *cluster) State(ctx context.Context, n product.Node) (product.State, error) {
	a, err := ask(ctx, n)
	if err != nil {
		return product.State{}, err
	}
	if a.role == "leader" {
		c.applied.Store(a.applied)
	}
	return product.State{
		Leads: a.role == "leader", Follows: a.role == "follower" && a.applied+lagsMax >= c.applied.Load(),
	}, nil
}
