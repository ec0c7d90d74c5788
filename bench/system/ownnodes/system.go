package ownnodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/partition"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/raft"
)

// System is a running cluster of raftmark processes. [fault.Cluster] documents the methods that inject faults.
type System struct {
	Cluster *cluster.Cluster
	// Rules is the name given to the link fault rules that this System adds, so that healing removes only those. Required
	// for link faults.
	Rules string
	// Cuts injects partitions if the nodes run in a network lab. If it is nil, the nodes' own fault injection is used.
	Cuts *partition.Cuts
	// AllFiles makes BreakDisk affect the fsyncs of all data files. By default, it affects only the log.
	AllFiles bool
	// Writes makes a client check readiness with a write instead of a read.
	Writes bool
}

// Check the optional interfaces at compile time, so that a changed method signature cannot silently disable a fault.
var _ interface {
	system.System
	system.Killer
	system.Stopper
	system.Restarter
	system.Pauser
	system.Transferrer
	system.DiskBreaker
	system.LinkCutter
	system.LinkDelayer
	system.AllKiller
	fault.HostLoser
	fault.PodDeleter
} = (*System)(nil)

// Members implements [system.System].
func (s *System) Members() (members []uint64) {
	for _, n := range s.Cluster.Nodes() {
		members = append(members, uint64(n.ID()))
	}
	return members
}

// Look implements [system.System].
func (s *System) Look(ctx context.Context) (seen []system.Seen) {
	for _, status := range s.Cluster.Statuses(ctx) {
		seen = append(seen, system.Seen{Node: uint64(status.Node), Leads: status.IsLeader(), Term: uint64(status.Raft.Term)})
	}
	return seen
}

// ClientAddrs returns the client address of each node.
func (s *System) ClientAddrs() (addrs []string) {
	for _, n := range s.Cluster.Nodes() {
		addrs = append(addrs, n.ClientAddr())
	}
	return addrs
}

// Client implements [system.System].
func (s *System) Client(clk loadgen.Clock, size connpool.Size) (system.Client, error) {
	return s.ClientFrom(nil, clk, size)
}

// ClientFrom is like Client. The client passes each of its sockets to control, unless that is nil.
func (s *System) ClientFrom(
	control firstcontact.Control, clk loadgen.Clock, size connpool.Size,
) (system.Client, error) {
	ids := map[string]uint64{}
	for _, n := range s.Cluster.Nodes() {
		ids[n.ClientAddr()] = uint64(n.ID())
	}

	o := s.ClientOptions(clk)
	o.Nodes = ids
	o.Control = control
	o.Writes = s.Writes
	o.Conns = size.Min
	o.ConnsMax = size.Max
	o.InflightPerConnMax = size.DepthMax
	return resp.New(o)
}

// ClientOptions returns the addresses and the credentials of the client ports.
func (s *System) ClientOptions(clk loadgen.Clock) resp.Options {
	config, password := s.Cluster.ClientCredentials()
	return resp.Options{Addrs: s.ClientAddrs(), TLS: config, Password: password, AllowPlaintext: true, Clock: clk}
}

// Release stops all nodes and waits for them.
func (s *System) Release() error { return s.Cluster.Close() }

// on calls a function with the given node. It returns an error if the node is not a member, which happens if another
// client has removed it.
func (s *System) on(id uint64, do func(*cluster.Node) error) error {
	n := s.Cluster.Node(raft.NodeID(id))
	if n == nil {
		return fmt.Errorf("node %d is not in the cluster", id)
	}
	return do(n)
}

// timed is like System.on, for an action that returns the times at which it was requested and took effect.
func (s *System) timed(id uint64, do func(*cluster.Node) (_, _ time.Duration, _ error)) (
	commanded, effective time.Duration, err error,
) {
	err = s.on(id, func(n *cluster.Node) (err error) {
		commanded, effective, err = do(n)
		return err
	})
	return commanded, effective, err
}

// Running implements [system.Restarter].
func (s *System) Running(id uint64) bool {
	n := s.Cluster.Node(raft.NodeID(id))
	return n != nil && n.Running()
}

// Restart implements [system.Restarter].
func (s *System) Restart(ctx context.Context, id uint64) error {
	if err := s.Cuts.Heal(id); err != nil { // reconnect the node after a simulated host failure
		return err
	}
	return s.on(id, func(n *cluster.Node) error { return n.Restart(ctx) })
}

// Kill implements [system.Killer].
func (s *System) Kill(_ context.Context, id uint64) (commanded, gone time.Duration, err error) {
	return s.timed(id, (*cluster.Node).Kill)
}

// KillAll sends SIGKILL to all nodes, and then waits for them to exit.
func (s *System) KillAll(context.Context) (commanded, gone time.Duration, err error) {
	return s.Cluster.KillAll()
}

// RestartAll restarts all nodes concurrently.
func (s *System) RestartAll(ctx context.Context) error { return s.Cluster.RestartAll(ctx) }

// Stop implements [system.Stopper].
func (s *System) Stop(ctx context.Context, id uint64) (commanded, gone time.Duration, err error) {
	commanded, gone, err = s.timed(id, func(n *cluster.Node) (_, _ time.Duration, _ error) { return n.Stop(ctx) })
	if err == nil && ctx.Err() != nil { // the node was killed at the deadline
		err = fmt.Errorf("node %d did not stop in time: %w", id, context.Cause(ctx))
	}
	return commanded, gone, err
}

// Pause implements [system.Pauser].
func (s *System) Pause(_ context.Context, id uint64) (commanded, stopped time.Duration, err error) {
	return s.timed(id, (*cluster.Node).Pause)
}

// Paused implements [system.Pauser].
func (s *System) Paused(id uint64) (paused bool, err error) {
	err = s.on(id, func(n *cluster.Node) (err error) {
		paused, err = n.Paused()
		return err
	})
	return paused, err
}

// Resume implements [system.Pauser].
func (s *System) Resume(_ context.Context, id uint64) error { return s.on(id, (*cluster.Node).Resume) }

// TransferLeadership implements [system.Transferrer].
func (s *System) TransferLeadership(ctx context.Context, id uint64) (uint64, error) {
	var to raft.NodeID
	err := s.on(id, func(n *cluster.Node) (err error) {
		to, err = n.TransferLeadership(ctx)
		return err
	})
	return uint64(to), err
}

// LoseHost implements [fault.HostLoser].
func (s *System) LoseHost(ctx context.Context, id uint64) (commanded, gone time.Duration, err error) {
	if s.Cuts == nil {
		return 0, 0, errors.New("host-loss needs the network lab (placement netns)")
	}
	return s.Cuts.Lose(id, s.Cluster.Now, func() error {
		_, _, err := s.Kill(ctx, id)
		return err
	})
}

// DeletePod implements [fault.PodDeleter].
func (s *System) DeletePod(ctx context.Context, id uint64) (commanded, gone time.Duration, err error) {
	return s.timed(id, func(n *cluster.Node) (_, _ time.Duration, _ error) { return n.DeleteMachine(ctx) })
}
