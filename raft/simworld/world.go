package simworld

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
)

// World holds the servers of a cluster and their checker. The caller decides when events happen.
type World struct {
	Nodes []*Node // sorted by ID, starting at 1
	Check Checker
	// NewMachine returns an empty state machine.
	NewMachine func() Machine
	// Send passes a message to the network, after the checker has seen it.
	Send func(*Node, *raft.Message)
	// Trace, if not nil, receives one line per event.
	Trace func(string)
	// Events, if not nil, records events for a diagram.
	Events *chronicle.Recorder
}

// New returns a world without servers, for a cluster with the given initial configuration.
func New(bootstrap raft.Configuration, machine func() Machine, send func(*Node, *raft.Message)) *World {
	w := &World{NewMachine: machine, Send: send}
	w.Check = newChecker(w, bootstrap)
	return w
}

// Add adds a stopped server with an empty disk, and assigns it the next ID.
func (w *World) Add(n *Node, base raft.Configuration) {
	n.ID = raft.NodeID(len(w.Nodes) + 1)
	w.Nodes = append(w.Nodes, n)
	w.Format(n, base)
}

// Format erases a server's disk, and stores base as the server's initial configuration.
func (w *World) Format(n *Node, base raft.Configuration) {
	n.Disk = Disk{Log: Log{Configurations: []raft.ConfigurationAt{{Configuration: base}}}}
	n.Machine = w.NewMachine()
	n.Applied = 0
	n.Durable = State{}
	n.Store = Store{}
}

// Node returns the server with the given ID, or nil.
func (w *World) Node(id raft.NodeID) *Node {
	if id == raft.None || int(id) > len(w.Nodes) {
		return nil
	}
	return w.Nodes[id-1]
}

// Leader returns the leader of the newest term, or nil.
func (w *World) Leader() *Node {
	var leader *Node
	for _, n := range w.Nodes {
		if n.Leads() && (leader == nil || n.Core.Term() > leader.Core.Term()) {
			leader = n
		}
	}
	return leader
}

// Tracef writes a line to the trace, if tracing is enabled.
func (w *World) Tracef(format string, args ...any) {
	if w.Trace != nil {
		w.Trace(fmt.Sprintf(format, args...))
	}
}

// TraceChange traces changes to a core's role, term and commit index.
func (w *World) TraceChange(n *Node) {
	now := n.Observed()
	if now.Role != n.Seen.Role || now.Term != n.Seen.Term {
		w.Tracef("%d  is %v in term %d", n.ID, now.Role, now.Term)
		w.Events.Role(n.ID, now.Role, now.Term)
	}
	if now.Commit != n.Seen.Commit {
		w.Tracef("%d  commits up to %d", n.ID, now.Commit)
		w.Events.Commit(n.ID, now.Commit)
	}
}

// traceReady traces the work in a Ready, in the order in which a driver sees it.
func (w *World) traceReady(n *Node) {
	r := &n.Ready
	if r.Restore != nil {
		w.Tracef("%d  installs the snapshot of %v with %v", n.ID, r.Restore.Last, r.Restore.Configuration)
	}
	for _, want := range r.ReadChunks {
		w.Tracef("%d  wants %s from %d on, for %d", n.ID, nameOf(want.Of), want.Offset, want.To)
	}
	if r.Write != 0 {
		w.Tracef("%d  writes: %s", n.ID, describeWrite(&Write{Hard: r.HardState, Spans: r.Append}))
	}
	for _, f := range r.Fetch {
		w.Tracef("%d  wants (%d, %d] from its disk for %d", n.ID, f.After, f.Upto, f.To)
	}
}
