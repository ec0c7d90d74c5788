package simworld

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
)

// World is the servers of a cluster, and the checker that watches them. When something happens is the business of a
// schedule, which calls it.
type World struct {
	Nodes []*Node // by name, from 1 on
	Check Checker
	// NewMachine returns an empty state machine.
	NewMachine func() Machine
	// Send puts a message on its way. What it promises has been checked.
	Send func(*Node, *raft.Message)
	// Trace takes what happens, one line each. Nil: nobody looks.
	Trace func(string)
	// Events, when not nil, keeps it for a diagram.
	Events *chronicle.Recorder
}

// New returns a world without servers, for a cluster that begins with these members.
func New(bootstrap raft.Configuration, machine func() Machine, send func(*Node, *raft.Message)) *World {
	w := &World{NewMachine: machine, Send: send}
	w.Check = newChecker(w, bootstrap)
	return w
}

// Add takes a server that has not started, with an empty disk. Its name follows that of the one before.
func (w *World) Add(n *Node, base raft.Configuration) {
	n.ID = raft.NodeID(len(w.Nodes) + 1)
	w.Nodes = append(w.Nodes, n)
	w.Format(n, base)
}

// Format empties a server's disk, but for whom the cluster began with.
func (w *World) Format(n *Node, base raft.Configuration) {
	n.Disk = Disk{Log: Log{Configurations: []raft.ConfigurationAt{{Configuration: base}}}}
	n.Machine, n.Applied, n.Durable, n.Store = w.NewMachine(), 0, State{}, Store{}
}

// Node returns a server by its name, or nil.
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

// Tracef traces what happens, when anybody looks.
func (w *World) Tracef(format string, args ...any) {
	if w.Trace != nil {
		w.Trace(fmt.Sprintf(format, args...))
	}
}

// TraceChange traces what is new of a core's role, term and commit index.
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

// traceDebts traces what a Ready owes, in the order in which a driver sees it.
func (w *World) traceDebts(n *Node) {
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
