package systemfile

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/harness/driver"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// attemptTimeout limits one attempt of a step in a system file's "form" section, which forms the cluster.
	attemptTimeout = 30 * time.Second
	// blockingConns is the default number of RESP connections for writes with follow-up ("then") requests. It is high
	// because a command such as WAIT blocks its connection.
	blockingConns = 256
)

// cluster implements [product.Cluster].
type cluster struct {
	*binding
	tls   *tls.Config
	usage driver.Usage

	mu          sync.Mutex
	clients     map[clientKey]driver.Client // client processes, and clients for "form", "leader" and "ready"
	initialized map[int]bool                // by node ID
	closed      bool
}

type clientKey struct {
	kind       string
	node, port int
}

// step is one entry of the "form" section.
type step struct {
	request *request
	nodes   string
	toFirst bool
	timeout time.Duration
}

func (c *cluster) scope(n product.Node) scope { return scope{binding: c.binding, node: n} }

// Form implements [product.Cluster].
func (c *cluster) Form(ctx context.Context) error {
	for _, st := range c.form {
		nodes := c.nodes[:1]
		switch st.nodes {
		case "each":
			nodes = c.nodes
		case "others":
			nodes = c.nodes[1:]
		}
		for _, n := range nodes {
			if err := c.step(ctx, st, n); err != nil {
				return fmt.Errorf("node %d: %w", n.ID, err)
			}
		}
	}
	return nil
}

// step retries a request until it succeeds.
func (c *cluster) step(ctx context.Context, st step, n product.Node) error {
	if applies, err := st.request.applies(c.scope(n)); !applies {
		return err
	}
	to := n
	if st.toFirst {
		to = c.nodes[0]
	}
	ctx, cancel := context.WithTimeoutCause(ctx, st.timeout, fmt.Errorf("no success within %v", st.timeout))
	defer cancel()
	var last error
	return product.Until(ctx, func() error {
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		defer cancel()
		// Keep the previous error if the step's deadline interrupted this attempt, because it is more informative.
		if err := c.succeeds(attempt, st.request, n, to); err == nil || last == nil || ctx.Err() == nil {
			last = err
		}
		return last
	})
}

// ask renders a request with the placeholder values of node n, and sends it to the node "to".
func (c *cluster) ask(ctx context.Context, r *request, n, to product.Node) (exchange, error) {
	x, err := r.prepare(c.scope(n))
	if err != nil {
		return x, err
	}
	client, err := c.shared(r.kind, to, r.port)
	if err == nil {
		err = client.With(ctx, func(s driver.Sender) error { return x.send(ctx, s) })
	}
	return x, x.failure(err)
}

func (c *cluster) succeeds(ctx context.Context, r *request, n, to product.Node) error {
	x, err := c.ask(ctx, r, n, to)
	if err != nil {
		return err
	}
	return x.failure(x.check())
}

// State implements [product.Cluster]. If the node is neither a leader nor a follower, the error includes the request
// and the reply.
func (c *cluster) State(ctx context.Context, n product.Node) (product.State, error) {
	var err error
	switch {
	case c.leader != nil:
		var leads bool
		if leads, err = c.role(ctx, n); leads {
			return product.State{Leads: true}, nil
		}
	case c.ready == nil:
		var conn net.Conn
		if conn, err = new(net.Dialer).DialContext(ctx, "tcp", n.Address(0)); err == nil {
			_ = conn.Close() // nothing was sent
		}
	}
	if err == nil && c.ready != nil {
		err = c.succeeds(ctx, c.ready, n, n)
	}
	return product.State{Follows: err == nil}, err
}

// role reports whether a node is the leader. It returns an error if the node is neither a leader nor a follower.
func (c *cluster) role(ctx context.Context, n product.Node) (leads bool, err error) {
	x, err := c.ask(ctx, c.leader, n, n)
	if err != nil {
		return false, err
	}
	failed := x.check()
	switch {
	case x.is(c.leads), c.leads == nil && failed == nil:
		return true, nil
	case x.is(c.follows), c.follows == nil && (failed == nil || c.leads == nil):
		return false, nil
	case failed == nil:
		failed = x.unexpected(", which meets neither leads nor follows")
	}
	return false, x.failure(failed)
}

// LeaderQuery implements [product.LeaderQuerier].
func (c *cluster) LeaderQuery(ctx context.Context, n product.Node) (request, reply string) {
	if c.leader == nil {
		return "", ""
	}
	x, err := c.ask(ctx, c.leader, n, n)
	if err != nil {
		return c.excerpt(x.sent.String()), ""
	}
	return c.excerpt(x.sent.String()), c.excerpt(x.reply.String())
}

// shared returns the cached client for a node's port or client process, and creates it on first use.
func (c *cluster) shared(kind string, n product.Node, port int) (driver.Client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, errors.New("the cluster is closed")
	}
	key := clientKey{kind, n.ID, port}
	if c.clients[key] == nil {
		client, err := c.newClient(kind, n, port, 0)
		if err != nil {
			return nil, product.Fatal(err)
		}
		c.clients[key] = client
	}
	return c.clients[key], nil
}

func (c *cluster) newClient(kind string, n product.Node, port, conns int) (driver.Client, error) {
	address, err := c.address(n, port)
	if err != nil {
		return nil, err
	}
	o := driver.Options{Address: address, TLS: c.tls, Password: c.password, Conns: conns, Usage: &c.usage}
	if c.spec.Credentials != nil && c.password != "" {
		o.User = c.spec.Credentials.User
	}
	switch kind {
	case kindHTTP:
		return driver.NewHTTP(o), nil
	case kindRESP:
		return driver.NewRESP(o), nil
	}
	env, err := c.environment(c.scope(n))
	if err != nil || kind == kindRun {
		return driver.Command{Dir: c.here, Env: env}, err
	}
	args, err := c.client.render(c.scope(n))
	if err != nil {
		return nil, err
	}
	init := driver.Message{NodeID: nodeName(n), Address: address}
	for _, member := range c.nodes {
		init.NodeIDs = append(init.NodeIDs, nodeName(member))
	}
	command := driver.Command{Dir: c.here, Env: env}
	return driver.StartProcess(driver.ProcessOptions{Command: command, Args: args, Init: init})
}

// Dial implements [product.Cluster]. HTTP and RESP connections are opened lazily.
func (c *cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	if c.client != nil {
		return c.dialProcess(ctx, n)
	}
	conn, err := c.dial(n)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

func (c *cluster) dial(n product.Node) (*conn, error) {
	write, conns := c.operations[loadgen.Set], 0
	if c.spec.Connections != nil {
		conns = *c.spec.Connections
	} else if write.request.kind == kindRESP && slices.ContainsFunc(write.then, func(r *request) bool {
		applies, _ := r.applies(c.scope(n)) // an error is reported later, when the operation runs
		return applies
	}) {
		conns = blockingConns
	}
	client, err := c.newClient(write.request.kind, n, write.request.port, conns)
	if err != nil {
		return nil, product.Fatal(err)
	}
	return &conn{Client: client, scope: c.scope(n)}, nil
}

// dialProcess connects to a node's client process. It first waits until the client processes of all nodes are ready, so
// that their startup time cannot affect a failover.
func (c *cluster) dialProcess(ctx context.Context, n product.Node) (product.Conn, error) {
	var all []*driver.Process
	for _, member := range append([]product.Node{n}, c.nodes...) {
		client, err := c.shared(kindMessage, member, 0)
		if err != nil {
			return nil, err
		}
		all = append(all, client.(*driver.Process))
	}
	for _, p := range all {
		if err := p.Ready(ctx); err != nil {
			return nil, c.sanitize(err)
		}
	}
	conn := &processConn{process: all[0], binding: c.binding}
	conn.open, conn.close = context.WithCancel(context.Background())
	return conn, nil
}

// Close implements [product.Cluster]. It also kills the client processes.
func (c *cluster) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	var errs []error
	for _, client := range c.clients {
		errs = append(errs, client.Close())
	}
	return errors.Join(errs...)
}
