package service

import (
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
}

// OpenDescribed is like [Open], for servers of any protocol. The returned Servers takes ownership of d.Cluster.
func OpenDescribed(ctx context.Context, o Options, d Described) (*Servers, error) {
	if err := o.Validate(); err != nil {
		return nil, errors.Join(err, d.Cluster.Close())
	}
	s := newServers(o)
	s.described = &d
	for _, n := range d.Nodes {
		s.asked = append(s.asked, describedServer{&d, n})
	}
	return s.open(ctx)
}

func (d *Described) client(clk loadgen.Clock) system.Client {
	return failover.New(d.Nodes, d.Cluster.Dial, clk)
}

// leaderUnknown reports whether the leader cannot be identified. Faults then target the servers round-robin.
func (s *Servers) leaderUnknown() bool {
	return s.described != nil && s.described.Product.LeaderUnknown && s.opts.LeaderOf == ""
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
