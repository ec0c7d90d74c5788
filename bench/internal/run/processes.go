package run

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/harness/cuts"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
)

// stagesTimeout bounds the question for stages.
const stagesTimeout = 2 * time.Second

// processes is a system of one operating system process a node.
type processes struct {
	cluster *cluster.Cluster
	clock   clock.Clock
	lab     *lab       // nil on loopback
	cuts    *cuts.Cuts // in the lab
}

// startProcesses starts the scenario's cluster in dir.
//
// Note: the nodes' election timeouts are not seeded from the scenario. A node that is started again would draw the same
// ones as after its last start, and the outages of a run would not be independent.
func startProcesses(
	ctx context.Context, e *experiment.Experiment, dir string, s scenario.Scenario, seed uint64,
) (System, error) {
	options := scenario.ClusterOptions(s, dir, e.Executable)
	options.ReadyTimeout, options.Niceness = experiment.BootMax, e.Niceness
	p := &processes{clock: e.Clock}
	var err error
	if s.Placement == scenario.PlacementNetns {
		if p.lab, err = openLab(e.Executable, s, seed); err != nil {
			return nil, err
		}
		options.Network, p.cuts = p.lab, cuts.New(p.lab.Lab)
	}
	if e.Hosts != nil {
		options.Network = e.Hosts.Place(filepath.Base(dir))
	}
	if p.cluster, err = cluster.Start(ctx, options); err != nil {
		if p.lab != nil {
			err = errors.Join(err, p.lab.Close())
		}
		return nil, err
	}
	return p, nil
}

func (p *processes) Client(clk loadgen.Clock) (system.Client, error) {
	return resp.New(resp.Options{Addrs: p.ClientAddrs(), Clock: clk})
}

func (p *processes) Look(ctx context.Context) (seen []system.Seen) {
	for _, s := range p.Status(ctx, false) {
		seen = append(seen, system.Seen{Node: s.Node, Leads: s.Leads, Term: s.Term})
	}
	return seen
}

func (p *processes) Leader(ctx context.Context) (uint64, error) {
	leader, err := p.cluster.Leader(ctx)
	if err != nil {
		return 0, err
	}
	return uint64(leader.ID()), nil
}

// node returns a node that the cluster has.
func (p *processes) node(id uint64) *cluster.Node {
	node := p.cluster.Node(raft.NodeID(id))
	invariant.Check(node != nil, "no node %d", id)
	return node
}

func (p *processes) Kill(_ context.Context, id uint64) (commanded, gone time.Duration, err error) {
	return p.node(id).Kill()
}

func (p *processes) Running(id uint64) bool { return p.node(id).Running() }

func (p *processes) Restart(ctx context.Context, id uint64) error {
	if err := p.cuts.Heal(id); err != nil { // its host had vanished
		return err
	}
	return p.node(id).Restart(ctx)
}

func (p *processes) ClientAddrs() []string {
	var addrs []string
	for _, node := range p.cluster.Nodes() {
		addrs = append(addrs, node.ClientAddr())
	}
	return addrs
}

func (p *processes) Status(ctx context.Context, hash bool) []NodeStatus {
	var answers []server.Status
	if !hash {
		answers = p.cluster.Statuses(ctx)
	}
	for _, node := range p.cluster.Nodes() {
		if !hash || !node.Running() {
			continue
		}
		if answer, err := node.StatusWithHash(ctx); err == nil {
			answers = append(answers, answer)
		}
	}
	statuses := make([]NodeStatus, 0, len(answers))
	for i := range answers {
		a := &answers[i]
		s := statusOf(a)
		if hash {
			s.Applied = uint64(a.StateIndex)
		}
		statuses = append(statuses, s)
	}
	return statuses
}

func statusOf(a *server.Status) NodeStatus {
	s := NodeStatus{
		Node: uint64(a.Node), Leads: a.IsLeader(), Term: uint64(a.Raft.Term),
		Commit: uint64(a.Raft.CommitIndex), Applied: uint64(a.Raft.LastApplied), hash: a.StateHash,
		dropped: a.EventsDropped, First: uint64(a.Raft.FirstIndex), Last: uint64(a.Raft.LastIndex),
		SnapshotBytes: a.Metrics.SnapshotBytesReceived,
		writes:        a.Metrics.Writes,
	}
	if t := a.Transport; t != nil {
		s.socket = t.Socket
		for _, lane := range t.Lanes {
			s.messagesSent += lane.MessagesSent
		}
	}
	return s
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
	timed, err := p.cluster.TimedEvents()
	events := make([]observe.Event, 0, len(timed))
	for _, t := range timed {
		r := &t.Event
		events = append(events, observe.Event{
			At: time.Duration(r.TimeNs), ClockBound: t.ClockBound, Node: uint64(r.Node),
			Event: replica.Event{Kind: r.Kind, Term: r.Term, Leader: r.Leader, Peer: r.Peer, Index: r.Index,
				ConfigurationIndex: r.MembersIndex},
			Members: r.Members, Snapshot: uint64(r.SnapshotIndex),
		})
	}
	return events, err
}

func (p *processes) Failed() <-chan struct{} { return p.cluster.Failed() }

func (p *processes) Failure() error { return p.cluster.Err() }

// Release stops all processes and waits for them: the cluster belongs to one run.
func (p *processes) Release() error {
	err := p.cluster.Close()
	if p.lab != nil {
		err = errors.Join(err, p.lab.Close())
	}
	return err
}

// Stages asks all nodes; a cluster without a leader, or whose leader does not answer, has none. A follower that does
// not answer is left out.
func (p *processes) Stages(ctx context.Context) observe.StageSample {
	ctx, cancel := context.WithTimeout(ctx, stagesTimeout)
	defer cancel()
	leader, err := p.cluster.Leader(ctx)
	if err != nil {
		return observe.StageSample{}
	}
	own, err := leader.Stages(ctx)
	if err != nil {
		return observe.StageSample{}
	}
	var others []server.StagesAnswer
	for _, node := range p.cluster.Nodes() {
		if node.ID() == leader.ID() || !node.Running() {
			continue
		}
		if answer, err := node.Stages(ctx); err == nil {
			others = append(others, answer)
		}
	}
	return observe.JoinStages(own, others)
}

// NodeStatus is what a node says about itself.
type NodeStatus struct {
	Node    uint64
	Leads   bool // it leads, and has committed in its term
	Term    uint64
	Commit  uint64
	Applied uint64
	hash    string // of the state at applied; "" when the node does not say
	dropped uint64 // events that it could not note, since its start

	First, Last   uint64 // its log holds (first, last]
	SnapshotBytes uint64 // received in its life

	writes       uint64                  // of its log, synced, since its start
	messagesSent uint64                  // to other nodes, on all lanes
	socket       transport.SocketMetrics // zero when its transport does not count
}

// LeaderOf returns the node that leads with the highest term among statuses, or false.
func LeaderOf(statuses []NodeStatus) (leader NodeStatus, ok bool) {
	for _, s := range statuses {
		if s.Leads && (!ok || s.Term > leader.Term) {
			leader, ok = s, true
		}
	}
	return leader, ok
}

// FollowerOf returns one of the nodes among statuses that follow their leader.
func FollowerOf(statuses []NodeStatus) (node uint64, err error) {
	leader, ok := LeaderOf(statuses)
	if !ok {
		return 0, errors.New("no node is the leader")
	}
	for _, s := range statuses {
		if s.Node != leader.Node {
			return s.Node, nil
		}
	}
	return 0, errors.New("no follower responds")
}

// CaughtUp says whether all n nodes answered and have applied up to commit.
func CaughtUp(statuses []NodeStatus, n int, commit uint64) bool {
	if len(statuses) < n {
		return false
	}
	for _, s := range statuses {
		if s.Applied < commit {
			return false
		}
	}
	return true
}
