package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// server queries the state of one server. [resp.Server] documents the methods.
type server interface {
	Role(ctx context.Context) (resp.Role, error)
	Alive(ctx context.Context) bool
	Program(ctx context.Context) string
	Close()
}

// Described is a running cluster whose protocol is defined by a system file.
type Described struct {
	Product product.Product
	Cluster product.Cluster
	Nodes   []product.Node // in the order of the targets
	Front   *Described     // the endpoint, as a cluster of one node; nil without one
}

// loaded returns the cluster that receives the load.
func (d *Described) loaded() *Described { return cmp.Or(d.Front, d) }

func (d *Described) close() error {
	if d.Front != nil {
		return errors.Join(d.Front.Cluster.Close(), d.Cluster.Close())
	}
	return d.Cluster.Close()
}

// Verify checks that the servers read what they have written, if a system file describes them.
func (s *Servers) Verify(ctx context.Context, within time.Duration) error {
	if s.described == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	d := s.described.loaded()
	return product.Verify(ctx, s.described.Product, d.Cluster, d.Nodes, false)
}

// Metrics implements [scrape.Exporter].
func (s *Servers) Metrics() *scrape.Source {
	if s.described == nil || s.opts.onlyEndpoint() { // a load balancer would mix the counters of several servers
		return nil
	}
	return scrape.SourceOf(s.described.Cluster)
}

// InfoServers implements [eviction.Lister].
func (s *Servers) InfoServers() []eviction.Server {
	if s.described != nil {
		return eviction.ServersOf(s.described.Cluster)
	}
	return eviction.At(s.opts.Targets, s.respOptions())
}

// afterStart runs the steps of the system file that follow every start of a server.
func (s *Servers) afterStart(ctx context.Context, node uint64) error {
	if d := s.described; d != nil {
		if c, ok := d.Cluster.(product.Scripted); ok && c.AfterStart(d.Nodes[node-1]) != nil {
			return c.AfterStart(d.Nodes[node-1])(ctx)
		}
	}
	return nil
}

func (d *Described) client(clk loadgen.Clock, size connpool.Size) system.Client {
	return failover.New(d.Nodes, product.Dialer(d.Cluster, size), clk)
}

// leaderUnknown reports whether the leader cannot be identified. Faults then target the servers round-robin.
func (s *Servers) leaderUnknown() bool {
	return s.opts.onlyEndpoint() || (s.described != nil && s.described.Product.LeaderUnknown && s.opts.LeaderOf == "")
}

// stateWithin is the initial timeout for querying the state of a server.
const stateWithin = time.Second

// firstStates sets up the state queries, and returns their first results. While a server accepts connections but
// replies too late, it doubles the timeout of all queries, up to a total of within.
func (s *Servers) firstStates(ctx context.Context, within time.Duration) []state {
	late := func(one state) bool {
		failed, ok := errors.AsType[*net.OpError](one.err)
		return (errors.Is(one.err, context.DeadlineExceeded) && !ok) || (ok && failed.Op != "dial" && failed.Timeout())
	}
	for timeout := stateWithin; ; timeout = min(2*timeout, within) {
		s.asked = nil
		for i, target := range s.opts.Targets {
			s.asked = append(s.asked, s.newServer(s.described, i, target, timeout))
		}

		states := s.ask(ctx)
		within -= timeout
		if within <= timeout || ctx.Err() != nil || !slices.ContainsFunc(states, late) {
			return states
		}

		for _, server := range s.asked {
			server.Close()
		}
	}
}

// newServer returns the queries for node i of d, or for the Redis server at address if d is nil.
func (s *Servers) newServer(d *Described, i int, address string, timeout time.Duration) server {
	if d != nil {
		return describedServer{d, d.Nodes[i], timeout}
	}

	o := s.respOptions()
	o.DialTimeout = timeout
	return resp.NewServer(address, o)
}

// checkEndpoint refuses an endpoint that speaks another protocol, before each client of the benchmark connects to it.
// It ignores other errors, because an endpoint need not report a role.
func (s *Servers) checkEndpoint(ctx context.Context) error {
	if s.opts.Endpoint == "" {
		return nil
	}

	d := s.described
	if d != nil {
		d = d.loaded()
	}
	endpoint := s.newServer(d, 0, s.opts.Endpoint, stateWithin)
	defer endpoint.Close()

	_, err := endpoint.Role(ctx)
	if err != nil { // only the request after such a reply has the same error in every driver
		_, err = endpoint.Role(ctx)
	}
	if errors.Is(err, firstcontact.ErrOtherProtocol) {
		return fmt.Errorf("endpoint %s: %w", s.opts.Endpoint, err)
	}
	return nil
}

type describedServer struct {
	*Described
	node    product.Node
	timeout time.Duration
}

func (d describedServer) Role(ctx context.Context) (resp.Role, error) {
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	state, err := d.Cluster.State(ctx, d.node)
	if errors.Is(err, product.ErrBehind) {
		err = nil
	}
	return resp.Role{Leads: state.Leads, Follows: state.Follows}, err
}

func (d describedServer) Alive(ctx context.Context) bool {
	_, err := d.Role(ctx)
	return err == nil
}

// Program returns the system's name without a version, because the locally installed version may differ from the
// server's.
func (d describedServer) Program(context.Context) string { return d.Product.Title }

func (describedServer) Close() {}
