package faults

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/plot"
)

// roleTracker reconstructs the role of each node from its events.
type roleTracker struct {
	from, to, zero int64 // the diagram's time range and origin, in microseconds
	nodes          []uint64
	now            map[uint64]*nodeState
	spans          []plot.RoleSpan
	marks          []plot.SpaceMark
}

// nodeState is a node's current role, term and leader.
type nodeState struct {
	since  int64
	role   string
	term   uint64
	leader uint64
	broken map[uint64]bool // peers that the node has reported as down
}

func newRoleTracker(events []result.Event, from, to, zero int64) *roleTracker {
	l := &roleTracker{from: from, to: to, zero: zero, now: map[uint64]*nodeState{}}
	for _, e := range events {
		if e.Node != 0 && !slices.Contains(l.nodes, e.Node) {
			l.nodes = append(l.nodes, e.Node)
		}
	}

	slices.Sort(l.nodes)
	for _, id := range l.nodes {
		l.now[id] = &nodeState{since: from, broken: map[uint64]bool{}}
	}

	for i := range events {
		if e := &events[i]; e.TimeUs <= to {
			l.take(e)
		}
	}

	for _, id := range l.nodes {
		l.become(id, to, "", 0)
	}
	return l
}

func (l *roleTracker) ms(us int64) float64 { return float64(us-l.zero) / 1e3 }

// become ends a node's current role and starts another.
func (l *roleTracker) become(id uint64, at int64, role string, term uint64) {
	n := l.now[id]
	if n.role == role && n.term == term {
		return
	}

	if at > l.from && n.role != "" {
		l.spans = append(l.spans, plot.RoleSpan{
			Node: id,
			From: l.ms(max(n.since, l.from)),
			To:   l.ms(at),
			Role: n.role,
			Term: n.term,
		})
	}

	n.since = at
	n.role = role
	n.term = term
}

func (l *roleTracker) mark(e *result.Event, kind plot.MarkKind, format string, args ...any) {
	if e.TimeUs >= l.from {
		l.marks = append(l.marks, plot.SpaceMark{
			Node: e.Node,
			At:   l.ms(e.TimeUs),
			Kind: kind,
			Text: fmt.Sprintf(format, args...),
		})
	}
}

// take applies one event and reports whether its kind is known.
func (l *roleTracker) take(e *result.Event) bool {
	n := l.now[e.Node]
	if n == nil {
		return false
	}

	switch e.Kind {
	case result.EventPreCampaign:
		l.become(e.Node, e.TimeUs, plot.RolePreCandidate, n.term)
		l.mark(e, plot.MarkEvent, "pre-vote for term %d", e.Term)
	case result.EventCampaign:
		l.become(e.Node, e.TimeUs, plot.RoleCandidate, e.Term)
		l.mark(e, plot.MarkEvent, "campaigns in term %d", e.Term)
	case result.EventLeader:
		l.become(e.Node, e.TimeUs, plot.RoleLeader, e.Term)
		l.mark(e, plot.MarkElected, "elected in term %d", e.Term)
	case result.EventTermCommitted:
		l.mark(e, plot.MarkCommit, "first commit of term %d", e.Term)
	case result.EventFollower:
		l.takeFollower(n, e)
	case result.EventPeerDown:
		if !n.broken[e.Peer] {
			l.mark(e, plot.MarkEvent, "loses n%d", e.Peer)
		}
		n.broken[e.Peer] = true
	case result.EventPeerUp:
		delete(n.broken, e.Peer)
	case result.EventTransfer:
		l.mark(e, plot.MarkEvent, "transfers to n%d", e.Peer)
	case result.EventStart:
		l.become(e.Node, e.TimeUs, plot.RoleFollower, e.Term)
		clear(n.broken)
		l.mark(e, plot.MarkHeal, "up")
	case result.EventConfig, result.EventCompacted, result.EventSnapshotSent: // irrelevant to a failover
	default:
		said, ok := plainEvents[e.Kind]
		if ok && said.ends {
			l.become(e.Node, e.TimeUs, plot.RoleDown, 0)
		}
		if ok {
			l.mark(e, said.mark, "%s", said.text)
		}
		return ok
	}

	return true
}

// plainEvents maps events to their diagram labels. These events do not change a node's role, except that some of them
// terminate the process.
var plainEvents = map[string]struct {
	mark plot.MarkKind
	text string
	ends bool
}{
	result.EventKill:          {plot.MarkFault, "killed", true},
	result.EventStop:          {plot.MarkEvent, "stops", true},
	result.EventFail:          {plot.MarkFault, "exits with an error", true},
	result.EventStorageFailed: {plot.MarkFault, "exits: disk failure", true},

	result.EventOrderStop:     {plot.MarkFault, "shutdown requested", false},
	result.EventOrderTransfer: {plot.MarkFault, "transfer requested", false},
	result.EventBreakDisk:     {plot.MarkFault, "disk fault injected", false},
	result.EventCutLinks:      {plot.MarkFault, "links cut", false},
	result.EventSlow:          {plot.MarkFault, "slowed down", false},
	result.EventPause:         {plot.MarkFault, "paused", false},
	result.EventDiskStall:     {plot.MarkFault, "detects a disk stall", false},
	result.EventDiskFull:      {plot.MarkFault, "disk full: rejects writes", false},
	result.EventSilenced:      {plot.MarkFault, "quarantined", false},

	result.EventRestart:   {plot.MarkHeal, "restarted", false},
	result.EventHealDisk:  {plot.MarkHeal, "disk healed", false},
	result.EventHealLinks: {plot.MarkHeal, "links healed", false},
	result.EventDiskSpace: {plot.MarkHeal, "has disk space again", false},
	result.EventResume:    {plot.MarkHeal, "resumed", false},
	result.EventEndSlow:   {plot.MarkHeal, "slowdown ended", false},

	result.EventCaughtUp:          {plot.MarkEvent, "all caught up", false},
	result.EventSnapshotInstalled: {plot.MarkEvent, "snapshot installed", false},
}

func (l *roleTracker) takeFollower(n *nodeState, e *result.Event) {
	new := n.role != plot.RoleFollower || n.term != e.Term
	l.become(e.Node, e.TimeUs, plot.RoleFollower, e.Term)
	switch {
	case (e.Leader != 0 && e.Leader != n.leader) || (e.Leader != 0 && new):
		l.mark(e, plot.MarkEvent, "follows n%d", e.Leader)
	case new && e.Leader == 0:
		l.mark(e, plot.MarkEvent, "learns of term %d", e.Term)
	}
	n.leader = e.Leader
}
