package live

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

const (
	// pollEvery is the interval of status requests. A node that takes longer to reply is shown as not replying.
	pollEvery = 500 * time.Millisecond
	// The log view shows the entries appended during the last spanPolls polls, and at least entriesMin entries.
	spanPolls, entriesMin = 10, 14
	// eventReadsMax bounds how often the event files are read for one term.
	eventReadsMax = 4
)

// Watch displays the nodes of a benchmark's cluster until stop is called. A diagnosis enables telemetry on the nodes,
// so the parameter diagnose must be false if the run is meant to be measured without telemetry.
func (b *Board) Watch(c *cluster.Cluster, diagnose bool) (stop func()) {
	b.change(func(s *state) { s.Diagnosis = nil }) // clear the previous run's diagnosis
	stopPolling := b.pollNodes(c, nil)
	if !diagnose {
		return stopPolling
	}
	// Diagnose rarely and briefly, because the diagnosis runs in the same process as the load generator.
	stopDiagnosing := every(10*time.Second, func(ctx context.Context) { b.Diagnose(ctx, c, time.Second) })
	return func() {
		stopPolling()
		stopDiagnosing()
	}
}

// ClearCluster removes the nodes, the leader and the diagnosis of the previous run, before a run of another system.
func (b *Board) ClearCluster() {
	b.change(func(s *state) {
		s.View = nil
		s.Leader = nil
		s.Diagnosis = nil
	})
}

// pollNodes updates the view until stop is called. faultOf returns the injected faults of a node, and may be nil.
func (b *Board) pollNodes(c *cluster.Cluster, faultOf func(*cluster.Node) nodeFaults) (stop func()) {
	w := &watcher{board: b, cluster: c, faultOf: faultOf, seen: map[raft.NodeID]server.Raft{}, began: b.now()}
	return every(pollEvery, w.poll)
}

// SetLeader records the leader that a benchmark run last observed; node 0 means no leader. If no cluster is being
// watched, a leader change within a run is displayed as an election.
func (b *Board) SetLeader(run int, node, term uint64) {
	b.change(func(s *state) {
		if node == 0 {
			return
		}
		now := &election{At: b.now().Seconds(), Node: node, Term: term, run: run}
		if old := s.Leader; s.View == nil && old != nil && old.run == run && (old.Node != node || old.Term != term) {
			s.Elections = keep(s.Elections, *now, listMax)
		}
		s.Leader = now
	})
}

// watcher converts the nodes' status replies into the cluster view that the page draws.
type watcher struct {
	board   *Board
	cluster *cluster.Cluster
	faultOf func(*cluster.Node) nodeFaults
	began   time.Duration

	seen  map[raft.NodeID]server.Raft // the last reply of each node
	ends  []raft.Index                // the cluster's highest log index at each recent poll
	terms terms
	// reads counts how often the event files were read for the term readFor.
	readFor raft.Term
	reads   int
}

func (w *watcher) poll(ctx context.Context) {
	within, cancel := context.WithTimeout(ctx, pollEvery)
	defer cancel()

	statuses := w.cluster.Statuses(within)
	if ctx.Err() != nil {
		return
	}

	before := w.seen
	replied := map[raft.NodeID]bool{}
	w.seen = map[raft.NodeID]server.Raft{}
	var leader *server.Status
	for i := range statuses {
		s := &statuses[i]
		w.seen[s.Node], replied[s.Node] = s.Raft, true
		if s.IsLeader() && (leader == nil || s.Raft.Term > leader.Raft.Term) {
			leader = s
		}
	}

	if leader != nil {
		w.readEvents(leader.Raft.Term)
	}

	nodes := w.cluster.Nodes()
	end := raft.Index(0)
	for _, n := range nodes {
		if !replied[n.ID()] {
			w.seen[n.ID()] = before[n.ID()]
		}
		now := w.seen[n.ID()]
		w.terms.extend(now.Term, now.CommitIndex)
		end = max(end, now.LastIndex)
	}

	w.ends = keep(w.ends, end, spanPolls)
	view := &clusterview.View{After: min(w.ends[0], end-min(end, entriesMin)), Upto: max(end, entriesMin)}
	for _, n := range nodes {
		w.addNode(view, n, replied[n.ID()])
	}

	if leader != nil {
		addProgress(view, leader, before[leader.Node])
	}
	w.board.change(func(s *state) { s.View = view })
}

// readEvents reads the nodes' event files to find the time and log index at which each new term began.
func (w *watcher) readEvents(term raft.Term) {
	if term != w.readFor {
		w.readFor = term
		w.reads = 0
	}
	if w.terms.last() >= term || w.reads == eventReadsMax {
		return
	}

	w.reads++
	events, _ := w.cluster.Events() // on error, the page shows the terms as unknown
	for _, e := range events {
		switch {
		case e.Term <= w.terms.last():
		case e.Kind == replica.EventLeader:
			w.terms.extend(w.terms.last(), e.Index)
		case e.Kind == replica.EventTermCommitted:
			w.terms = keep(w.terms, clusterview.Run{After: e.Index - 1, Upto: e.Index, Term: e.Term}, listMax)
			now := w.board.now()
			if at := now - (w.cluster.Now() - time.Duration(e.TimeNs)); at > w.began && at <= now {
				w.board.elected(election{At: at.Seconds(), Node: uint64(e.Node), Term: uint64(e.Term)})
			}
		}
	}
}

func (w *watcher) addNode(view *clusterview.View, n *cluster.Node, replied bool) {
	s := w.seen[n.ID()]
	v := clusterview.Node{
		ID:      n.ID(),
		Role:    s.Role,
		Term:    s.Term,
		Log:     w.terms.logOf(s, view.After),
		Last:    s.LastIndex,
		Durable: s.DurableIndex,
		Commit:  s.CommitIndex,
		Applied: s.LastApplied,
	}

	var faults nodeFaults
	if w.faultOf != nil {
		faults = w.faultOf(n)
	}

	switch {
	case !n.Running():
		v.Role = clusterview.Down
	case faults.paused:
		v.Role = clusterview.Paused
	case !replied:
		v.Role = clusterview.NoReply
	}

	if faults.slow {
		v.Fault = "slow disk"
	}

	for _, other := range w.cluster.Nodes() {
		if faults.isolated && other != n {
			v.Fault = "isolated"
			view.Links = append(view.Links, clusterview.Link{From: n.ID(), To: other.ID(), State: clusterview.LinkCut})
		}
	}

	if replied && s.Members.Joint {
		v.Facts = []string{fmt.Sprint("members ", s.Members.Configuration)}
	}
	view.Nodes = append(view.Nodes, v)
}

// addProgress adds the leader's replication state for each follower. The parameter before is the leader's state at the
// previous poll.
func addProgress(view *clusterview.View, leader *server.Status, before server.Raft) {
	for _, p := range leader.Raft.Peers {
		if i := slices.IndexFunc(view.Nodes, func(n clusterview.Node) bool { return n.ID == p.ID }); i >= 0 {
			view.Nodes[i].Progress = clusterview.ProgressOf(p, leader.Raft.LastIndex)
		}
		if slices.ContainsFunc(before.Peers, func(o raft.PeerStatus) bool { return o.ID == p.ID && o.Match < p.Match }) {
			view.Links = append(view.Links, clusterview.Link{From: leader.Node, To: p.ID, State: clusterview.LinkFlow})
		}
	}
}

// terms lists, in order, the ranges of the committed log whose term is known. Nodes do not report the terms of their
// entries, so the terms are inferred from the commit index: a leader only advances it to an entry of its own term
// (§5.4.2).
type terms []clusterview.Run

func (t terms) last() raft.Term {
	if len(t) == 0 {
		return 0
	}
	return t[len(t)-1].Term
}

// extend extends a term's range to the given commit index, unless that would overlap the next term's range.
func (t terms) extend(term raft.Term, commit raft.Index) {
	for i := range t {
		if t[i].Term == term && (i+1 == len(t) || commit <= t[i+1].After) {
			t[i].Upto = max(t[i].Upto, commit)
		}
	}
}

// logOf returns the ranges of a node's log after the given index. Ranges whose term cannot be inferred have term 0.
func (t terms) logOf(s server.Raft, after raft.Index) (log []clusterview.Run) {
	add := func(upto raft.Index, term raft.Term) {
		if upto > after {
			log = append(log, clusterview.Run{After: after, Upto: upto, Term: term})
			after = upto
		}
	}

	for _, run := range t {
		add(min(run.After, s.CommitIndex), 0)
		if run.Term == s.Term && s.CommitIndex > run.After {
			add(s.LastIndex, run.Term) // terms in a log never decrease or exceed the node's current term
		}
		add(min(run.Upto, s.CommitIndex), run.Term)
	}

	add(s.LastIndex, 0)
	return log
}
