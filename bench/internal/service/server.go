package service

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/internal/harness/failover"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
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

// OpenDescribed is like [Open], for servers of any protocol. The returned Servers takes ownership of d.Cluster.
func OpenDescribed(ctx context.Context, o Options, d Described) (*Servers, error) {
	if err := o.Validate(); err != nil {
		return nil, errors.Join(err, d.close())
	}
	s := newServers(o)
	s.described = &d
	for _, n := range d.Nodes {
		s.asked = append(s.asked, describedServer{&d, n})
	}
	return s.open(ctx)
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

// afterStart runs the steps of the system file that follow every start of a server.
func (s *Servers) afterStart(ctx context.Context, node uint64) error {
	if d := s.described; d != nil {
		if c, ok := d.Cluster.(product.Scripted); ok && c.AfterStart(d.Nodes[node-1]) != nil {
			return c.AfterStart(d.Nodes[node-1])(ctx)
		}
	}
	return nil
}

func (d *Described) client(clk loadgen.Clock) system.Client {
	return failover.New(d.Nodes, d.Cluster.Dial, clk)
}

// leaderUnknown reports whether the leader cannot be identified. Faults then target the servers round-robin.
func (s *Servers) leaderUnknown() bool {
	return s.opts.onlyEndpoint() || s.described != nil && s.described.Product.LeaderUnknown && s.opts.LeaderOf == ""
}

// stateWithin is the timeout for querying the state of a server through its system file.
const stateWithin = time.Second

type describedServer struct {
	*Described
	node product.Node
}

func (d describedServer) Role(ctx context.Context) (resp.Role, error) {
	ctx, cancel := context.WithTimeout(ctx, stateWithin)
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
