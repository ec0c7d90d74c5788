package learn

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// slowDiskSteps is the number of steps that a flush takes on a slow disk.
const slowDiskSteps = 8

// simulation advances a simworld.World in discrete steps.
type simulation struct {
	scene   *scene
	world   *simworld.World
	nodes   []*node
	step    int
	packets []packet
	sent    int
	cut     map[link]bool
	free    bool     // a user action has ended the scripted sequence
	events  []string // events of the current step
	writes  int      // number of writes proposed so far
	batches int      // number of AppendEntries messages with entries
}

type node struct {
	simworld.Node
	starts   uint64
	slow     bool
	flushing int // number of writes in the current flush
	flushDue int
}

// link is an unordered pair of nodes.
type link [2]raft.NodeID

func between(a, b raft.NodeID) link { return link{min(a, b), max(a, b)} }

type packet struct {
	raft.Message
	id, sent, due int
	sum           uint64
	lost          bool
}

// newSimulation returns a simulation in the scene's initial state.
func newSimulation(c *scene) (*simulation, error) {
	s := &simulation{scene: c, cut: map[link]bool{}}
	bootstrap := votersUpto(c.voters)
	s.world = simworld.New(bootstrap, simworld.NewSums, s.send)
	for i := range c.voters + c.joining {
		n := &node{}
		base := bootstrap
		if i >= c.voters {
			base = raft.Configuration{}
		}
		s.nodes = append(s.nodes, n)
		s.world.Add(&n.Node, base)
		if i < len(c.disks) {
			n.Disk.Hard = c.disks[i].hard
			if err := n.Disk.Log.Store(raft.Span{Entries: c.disks[i].entries}); err != nil {
				return nil, fmt.Errorf("fill the disk of node %d: %w", n.ID, err)
			}
			s.world.Check.Given(&n.Node)
		}
	}

	for _, n := range s.nodes {
		s.start(n)
	}
	if c.leader != raft.None {
		s.timeOut(s.node(c.leader))
		for s.step < storyStepsMax && !(settled(s) && len(s.packets) == 0) {
			s.advance()
		}
	}

	s.step = 0
	s.batches = 0
	s.events = nil
	return s, nil
}

func votersUpto(n int) raft.Configuration {
	var ids []raft.NodeID
	for id := range raft.NodeID(n) {
		ids = append(ids, id+1)
	}
	return raft.NewConfiguration(ids...)
}

func (s *simulation) node(id raft.NodeID) *node { return s.nodes[id-1] }

func (s *simulation) stopped() bool { return s.world.Check.Violation != nil }

func (s *simulation) note(format string, args ...any) {
	s.events = append(s.events, fmt.Sprintf(format, args...))
}

func (s *simulation) start(n *node) {
	config := s.scene.config
	config.ID = n.ID
	config.Incarnation = n.starts
	config.ElectionTicksMin = cmp.Or(config.ElectionTicksMin, 14)
	config.HeartbeatTicks = cmp.Or(config.HeartbeatTicks, 6)
	config.InflightMessagesMax = cmp.Or(config.InflightMessagesMax, 8)
	n.starts++
	if err := s.world.Start(&n.Node, config); err != nil {
		s.world.Check.Breach(simworld.RuleDriver, "node %d does not start: %v", n.ID, err)
		return
	}
	s.process(n)
}

func (s *simulation) send(_ *simworld.Node, m *raft.Message) {
	s.sent++
	if len(m.Span.Entries) > 0 {
		s.batches++
	}
	pair := between(m.From, m.To)
	delay := cmp.Or(s.scene.delays[pair], s.scene.delay, 1)
	s.packets = append(s.packets, packet{
		Message: *m,
		id:      s.sent,
		sent:    s.step,
		due:     s.step + delay,
		sum:     simworld.SumMessage(m),
		lost:    s.cut[pair],
	})
}

// advance runs one step.
func (s *simulation) advance() {
	s.step++
	s.events = nil
	arrived := slices.Clone(s.packets)
	s.packets = slices.DeleteFunc(s.packets, func(p packet) bool { return p.lost || p.due <= s.step })

	for _, p := range arrived {
		if n := s.node(p.To); !p.lost && p.due <= s.step && n.Up() && !s.stopped() {
			s.world.Receive(&n.Node, &p.Message, p.sum)
			s.process(n)
		}
	}

	for _, n := range s.nodes {
		if n.Up() && n.flushing > 0 && n.flushDue <= s.step && !s.stopped() {
			s.finishFlush(n)
		}
		if n.Up() && (n.Leads() || s.free || !s.scene.HeldTimers) && !s.stopped() {
			n.Core.Tick()
			s.process(n)
		}
	}
}

func (s *simulation) finishFlush(n *node) {
	var last simworld.Write
	for ; n.flushing > 0; n.flushing-- {
		last, _ = s.world.Persist(&n.Node) // the checker records a failure
	}
	n.Core.Synced(last.ID)
	s.process(n)
}

// process handles a node's Ready after a call to its core, runs the checker, and applies committed entries.
func (s *simulation) process(n *node) {
	for {
		before, commit := n.Seen, s.world.Check.Committed()
		for n.Core.Ready(&n.Ready) {
			if spans := n.Ready.Append; len(spans) > 0 && spans[0].Prev.Index < n.Log.LastIndex() {
				s.note("Node %d deletes its conflicting entries after index %d.", n.ID, spans[0].Prev.Index)
			}
			s.world.Take(&n.Node)
		}

		s.world.Check.Observe(&n.Node)
		if n.Seen.Role != before.Role || n.Seen.Term != before.Term {
			s.note("Node %d is %v in term %d.", n.ID, n.Seen.Role, n.Seen.Term)
		}
		if now := s.world.Check.Committed(); now > commit {
			s.note("Node %d commits up to index %d.", n.ID, now)
		}
		if len(n.Jobs) == 0 || s.stopped() {
			break
		}

		job := simworld.Pop(&n.Jobs).Apply
		if span, ok := s.world.ToApply(&n.Node, job); ok && s.world.Apply(&n.Node, span, nil) {
			s.world.Check.SameState(&n.Node)
		}
		n.Core.Applied(job.Upto)
	}

	if n.flushing == 0 && len(n.Disk.Writes) > 0 {
		n.flushing = len(n.Disk.Writes)
		n.flushDue = s.step + 1
		if n.slow {
			n.flushDue = s.step + slowDiskSteps
		}
	}
}

// timeOut advances one node's clock until its election timer expires. Raft's safety does not depend on clocks.
func (s *simulation) timeOut(n *node) {
	if !n.Up() || n.Leads() {
		return
	}
	s.note("The election timer of node %d expires.", n.ID)
	elapsed, timeout := n.Core.ElectionTimer()
	for range max(1, timeout-elapsed) {
		n.Core.Tick()
	}
	s.process(n)
}
