package sut

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/partition"
	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/ownnodes"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// stagesTimeout bounds the requests for stage traces.
const stagesTimeout = 2 * time.Second

// processes is a system with one raftmark process per node. It implements the optional introspection interfaces.
type processes struct {
	ownnodes.System
	lab   *lab         // nil if the nodes use loopback
	place *hosts.Place // nil if the nodes run on this host
	// disposable is set if the run has passed its checks, so that its data will be deleted.
	disposable bool
	deleteSoon func(dir string)
	// namedProgram is set if the axis program chose the executable.
	namedProgram bool
	polled       turns.Polled // see reportedCPU
}

var _ interface {
	reporter
	tracer
	logHasher
	meter
	supervisor
	Nodes
	system.LeaderFinder
	system.Waiter
} = (*processes)(nil)

// startProcesses starts the scenario's cluster in dir.
//
// Note: the nodes' election timeouts are not seeded from the scenario. A restarted node would repeat the timeouts of
// its previous start, and the outages of a run would not be independent.
func startProcesses(
	ctx context.Context, e *experiment.Experiment, dir string, s scenario.Scenario, seed uint64,
) (system.System, error) {
	options := scenario.ClusterOptions(s, dir, cmp.Or(s.Program, e.Executable))
	options.ReadyTimeout = experiment.BootMax
	options.Config.WALPrimeBytes = cmp.Or(options.Config.WALPrimeBytes, prefillFor(s))
	p := &processes{Rules: "trial", namedProgram: s.Program != "", deleteSoon: e.DeleteSoon}
	var err error
	if s.Placement == scenario.PlacementNetns {
		p.lab, err = openLab(e.Executable, s, seed)
		if err != nil {
			return nil, err
		}
		options.Network = p.lab
		p.Cuts = partition.New(p.lab.Lab)
	}

	if e.Hosts != nil {
		p.place = e.Hosts.Place(filepath.Base(dir))
		options.Network = p.place
	}

	p.Cluster, err = cluster.Start(ctx, options)
	if err != nil {
		p.place.Close()
		if p.lab != nil {
			err = errors.Join(err, p.lab.Close())
		}
		return nil, err
	}
	return p, nil
}

func (p *processes) Leader(ctx context.Context) (uint64, error) {
	leader, err := p.Cluster.Leader(ctx)
	if err != nil {
		return 0, err
	}
	return uint64(leader.ID()), nil
}

// node returns the node with the given ID, which must exist.
func (p *processes) node(id uint64) *cluster.Node {
	node := p.Cluster.Node(raft.NodeID(id))
	invariant.Check(node != nil, "no node %d", id)
	return node
}

func (p *processes) Status(ctx context.Context, hash bool) (statuses []NodeStatus) {
	if hash {
		return p.hashes(ctx)
	}
	for _, answer := range p.Cluster.Statuses(ctx) {
		statuses = append(statuses, statusOf(&answer))
	}
	return statuses
}

// hashes returns the statuses with state hashes. The nodes work concurrently, because each reads its whole state.
func (p *processes) hashes(ctx context.Context) []NodeStatus {
	nodes := p.Cluster.Nodes()
	statuses := make([]NodeStatus, len(nodes))
	var wg sync.WaitGroup
	for i, node := range nodes {
		if !node.Running() {
			continue
		}
		wg.Go(func() {
			if answer, err := node.StatusWithHash(ctx); err == nil {
				statuses[i] = statusOf(&answer)
				statuses[i].Applied = uint64(answer.StateIndex)
			}
		})
	}

	wg.Wait()
	return slices.DeleteFunc(statuses, func(s NodeStatus) bool { return s.Node == 0 })
}

func (p *processes) LogChain(ctx context.Context, id, after, upto uint64) (string, error) {
	answer, err := p.node(id).LogChain(ctx, raft.Index(after), raft.Index(upto))
	return answer.Sum, err
}

func (p *processes) NodeStatus(ctx context.Context, id uint64) (NodeStatus, error) {
	answer, err := p.node(id).Status(ctx)
	return statusOf(&answer), err
}

func (p *processes) Events() ([]observe.Event, error) {
	timed, err := p.Cluster.TimedEvents()
	events := make([]observe.Event, 0, len(timed))
	for _, t := range timed {
		r := &t.Event
		events = append(events, observe.Event{
			At:         time.Duration(r.TimeNs),
			ClockBound: t.ClockBound,
			Node:       uint64(r.Node),
			Event: replica.Event{
				Kind:               r.Kind,
				Term:               r.Term,
				Leader:             r.Leader,
				Peer:               r.Peer,
				Index:              r.Index,
				ConfigurationIndex: r.MembersIndex,
			},
			Members:  r.Members,
			Snapshot: uint64(r.SnapshotIndex),
		})
	}

	return events, err
}

func (p *processes) Usage(id uint64) usage.Node {
	return p.charged(usage.Of([]int{p.node(id).Pid()}, p.node(id).DataDir()))
}

// charged returns the part of a node's usage that the result reports.
func (p *processes) charged(u usage.Node) usage.Node {
	if p.namedProgram { // the page cache decides how much of an executable is resident, so even two copies differ
		u.PeakMemoryBytes -= u.MappedBytes
	}
	return u
}

func (p *processes) Failed() <-chan struct{} { return p.Cluster.Failed() }

func (p *processes) Failure() error { return p.Cluster.Err() }

// AwaitCaughtUp implements fault.Cluster. It waits until all nodes have applied the commit index of the first leader
// that it observes.
func (p *processes) AwaitCaughtUp(ctx context.Context) error {
	commit := uint64(0)
	for {
		statuses := p.Status(ctx, false)
		if leader, ok := LeaderOf(statuses); ok {
			commit = cmp.Or(commit, leader.Commit)
			if CaughtUp(statuses, len(p.Cluster.Nodes()), commit) {
				return nil
			}
		}
		if err := await.Pause(ctx, await.Every); err != nil {
			return fmt.Errorf("wait for all nodes to catch up: %w", err)
		}
	}
}

func (p *processes) AddNode(ctx context.Context) (uint64, error) {
	node, err := p.Cluster.StartJoining(ctx)
	if err != nil {
		return 0, err
	}
	return uint64(node.ID()), nil
}

func (p *processes) Change(ctx context.Context, changes ...server.MemberChange) error {
	for i, c := range changes {
		if c.Op == "add" {
			changes[i].Peer = p.node(uint64(c.ID)).Config().Peers[c.ID]
		}
	}
	return p.Cluster.Control().Promote(ctx, nil, changes...)
}

// Release stops all processes and waits for them to exit, because a cluster is used for only one run. It kills
// disposable nodes, because a graceful shutdown transfers leadership and flushes the state machine.
func (p *processes) Release() error {
	if p.disposable {
		var nodes sync.WaitGroup
		for _, node := range p.Cluster.Nodes() {
			nodes.Go(func() { p.discard(node) })
		}
		nodes.Wait()
	}
	err := p.System.Release()
	p.place.Close()
	if p.lab != nil {
		err = errors.Join(err, p.lab.Close())
	}
	return err
}

// discard kills a node and deletes its local data, which is faster for all nodes at once. After an error, the node is
// stopped with its cluster, and its data is deleted with the run's directory.
func (p *processes) discard(node *cluster.Node) {
	_, _, err := node.Kill()
	if err == nil && filepath.Dir(node.DataDir()) == node.Dir() {
		p.deleteSoon(node.DataDir())
	}
}

// Stages collects the traces of all nodes. The sample is empty if there is no leader or it does not respond.
// Unresponsive followers are omitted.
func (p *processes) Stages(ctx context.Context) observe.StageSample {
	ctx, cancel := context.WithTimeout(ctx, stagesTimeout)
	defer cancel()

	leader, err := p.Cluster.Leader(ctx)
	if err != nil {
		return observe.StageSample{}
	}

	own, err := leader.Stages(ctx)
	if err != nil {
		return observe.StageSample{}
	}

	var others []server.StagesAnswer
	for _, node := range p.Cluster.Nodes() {
		if node.ID() == leader.ID() || !node.Running() {
			continue
		}
		if answer, err := node.Stages(ctx); err == nil {
			others = append(others, answer)
		}
	}
	return observe.JoinStages(own, others)
}
