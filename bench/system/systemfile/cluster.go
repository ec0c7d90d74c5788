package systemfile

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// blockingConns is the default number of RESP connections for writes with follow-up ("then") requests. It is high
// because a command such as WAIT blocks its connection.
const blockingConns = 256

// cluster implements [product.Cluster].
type cluster struct {
	*binding
	tls   *tls.Config
	usage driver.Usage

	refusesPlaintext bool   // the nodes were running already, and the user has not asked for plaintext
	scheme           string // of the first target, such as "https://"; "" if it has none

	within time.Duration // the default time limit of a step or an init command

	mu       sync.Mutex
	clients  map[clientKey]driver.Client // client processes, and clients for "form", "leader" and "ready"
	starts   map[int]int                 // by node ID
	closed   bool
	leading  *product.Node    // the node that last reported that it leads
	progress map[int]progress // by node ID
}

var _ interface {
	product.Scripted
	product.Pooled
	product.LeaderQuerier
	product.Maintainer
	eviction.Lister
	space.Lister
	scrape.Exporter
} = (*cluster)(nil)

type clientKey struct {
	kind       string
	node, port int
}

// scope returns the placeholder values of a node, for use on its host.
func (c *cluster) scope(n product.Node) scope { return scope{binding: c.binding, node: n, on: n.On} }

// clientScope returns the placeholder values of a node, for use on this host.
func (c *cluster) clientScope(n product.Node) scope { return scope{binding: c.binding, node: n} }

// ask renders a request with the placeholder values of scope s, and sends it to a node. It repeats the request after an
// expired login, which would otherwise make the node appear to be down.
func (c *cluster) ask(ctx context.Context, r *request, s scope, to product.Node) (exchange, error) {
	if x, err := c.askOnce(ctx, r, s, to); !errors.Is(err, errExpired) {
		return x, err
	}
	return c.askOnce(ctx, r, s, to)
}

func (c *cluster) askOnce(ctx context.Context, r *request, s scope, to product.Node) (exchange, error) {
	if err := c.logIn(ctx, r, to); err != nil {
		return exchange{}, err
	}
	s.on = to.On
	x, err := r.prepare(s)
	if err != nil {
		return x, err
	}
	client, err := c.shared(c.kindOf(r), to, r.port)
	if err == nil {
		err = client.With(ctx, nil, func(s driver.Sender) error { return x.send(ctx, s) })
	}
	return x, x.failure(err)
}

func (c *cluster) succeeds(ctx context.Context, r *request, s scope, to product.Node) error {
	x, err := c.ask(ctx, r, s, to)
	if err != nil {
		return err
	}
	return x.failure(x.capture())
}

// locate prefixes an error with the request's position in the file.
func (r *request) locate(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", r.position, err)
}

// Hide implements [product.Scripted].
func (c *cluster) Hide(text string) string { return c.hide(text) }

// InfoServers implements [eviction.Lister].
func (c *cluster) InfoServers() []eviction.Server {
	if c.Driver(c.vars) != kindRESP {
		return nil
	}
	return eviction.At(c.respAddresses(), c.respOptions())
}

// respAddresses returns the addresses to which a RESP driver sends its writes.
func (c *cluster) respAddresses() (addresses []string) {
	port := c.operations[loadgen.Set].request.port
	for _, n := range c.nodes {
		addresses = append(addresses, n.Address(min(port, len(n.Ports)-1))) // the driver reports a missing port
	}
	return addresses
}

// respOptions returns the login for queries to RESP servers.
func (c *cluster) respOptions() resp.Options {
	// The nodes have passed the check for plaintext, but the servers that they name have not.
	o := resp.Options{TLS: c.tls, Password: c.password, AllowPlaintext: !c.refusesPlaintext}
	if c.spec.Credentials != nil && c.password != "" {
		o.User = c.spec.Credentials.User
	}
	return o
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
		n.Control = nil // the client also serves the benchmark's own queries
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
	o.Control = n.Control
	if c.login != nil && (kind == kindHTTP || kind == kindGRPC) {
		o.Password = "" // the requests carry a token instead
	} else if c.spec.Credentials != nil && c.password != "" {
		o.User = c.spec.Credentials.User
	}

	switch kind {
	case kindHTTP:
		return driver.NewHTTP(o), nil
	case kindGRPC:
		o.Metadata = c.readsHeaders()
		return driver.NewGRPC(o), nil
	case kindRESP:
		return driver.NewRESP(o), nil
	}

	if kind == kindRun {
		env, err := c.environment(c.scope(n))
		return nodehost.Command{On: n.On, Dir: n.On.Mirror(c.here), Env: env}, err
	}

	env, err := c.environment(c.clientScope(n))
	if err != nil {
		return nil, err
	}

	args, err := c.client.render(c.clientScope(n))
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

// Dial implements [product.Cluster]. HTTP, gRPC and RESP connections are opened lazily.
func (c *cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	return c.DialPool(ctx, n, connpool.Size{})
}

// DialPool implements [product.Pooled].
func (c *cluster) DialPool(ctx context.Context, n product.Node, size connpool.Size) (product.Conn, error) {
	if c.client != nil && size.Max > 0 {
		return nil, product.Fatal(errors.New("--conns: the system's client process manages its own connections"))
	}
	if c.client != nil && n.Control != nil {
		return nil, product.Fatal(errors.New("clients is several regions: must be one region with a system whose " +
			"client process opens its own connections"))
	}
	if c.client != nil {
		return c.dialProcess(ctx, n)
	}

	size.Max = cmp.Or(size.Max, c.connections(n))
	if size.Limit > 0 && size.Largest() == size.Limit { // only RESP servers report a limit
		size.Max = size.Limit
	}
	conn, err := c.dial(n, size.Max)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// connections returns the number of connections that the file asks for, or 0 for the driver's default.
func (c *cluster) connections(n product.Node) int {
	if c.spec.Connections != nil {
		return *c.spec.Connections
	}

	write := c.operations[loadgen.Set]
	blocks := slices.ContainsFunc(write.then, func(r *request) bool {
		applies, _ := r.applies(c.scope(n)) // an error is reported later, when the operation runs
		return applies
	})
	if blocks && write.request.kind == kindRESP {
		return blockingConns
	}
	return 0
}

// dial returns a client with at most conns connections. If conns is 0, the driver decides.
func (c *cluster) dial(n product.Node, conns int) (*conn, error) {
	write := c.operations[loadgen.Set]
	client, err := c.newClient(c.kindOf(write.request), n, write.request.port, conns)
	if err != nil {
		return nil, product.Fatal(err)
	}
	to := &conn{Client: client, scope: c.scope(n), login: c.logIn}
	if conns == 1 && write.request.kind == kindRESP {
		if to.spare, err = c.newClient(kindRESP, n, write.request.port, 1); err != nil {
			return nil, product.Fatal(err)
		}
	}
	return to, nil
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
