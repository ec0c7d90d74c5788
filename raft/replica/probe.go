package replica

import "github.com/raftmark/raftmark/raft"

// Prober detects the exit of a peer's process for a transport whose connections do not break then, such as QUIC. The
// replica uses it only with Core.DisconnectHints.
type Prober interface {
	// WatchPorts is called once, before Transport.Start. The prober calls closed whenever a peer's port appears to be
	// closed. The evidence need not be authenticated, because a report only starts a pre-vote. closed does not block.
	WatchPorts(closed func(id raft.NodeID))
	// ProbePort checks whether the port of a peer is closed, without blocking.
	ProbePort(id raft.NodeID)
}

// closedPortTicks is how long a report of the leader's closed port applies. The report can overtake the leader's last
// messages, which cancel the hint, and hosts limit the rate of ICMP messages, so another report may not follow.
const closedPortTicks = 2

// probing is the loop's state for Options.Prober.
type probing struct {
	prober Prober      // nil without disconnect hints
	closed raft.NodeID // the leader whose port was last reported closed
	term   raft.Term   // the term of that leader
	ticks  int         // ticks until that report expires
}

// portClosed queues a report of a Prober. Unlike peerHint, it does not change the number of connections.
func (in *inbox) portClosed(id raft.NodeID) {
	in.post(func(w *work) {
		if len(w.closedPorts) < peerHintsMax {
			w.closedPorts = append(w.closedPorts, id)
		}
	})
}

// observePorts passes a report of the leader's closed port to the core as a disconnect hint.
func (l *loop) observePorts() {
	p := &l.probing
	for _, id := range l.work.closedPorts {
		if id == l.core.Leader() {
			l.logger.Info("the leader's port is unreachable", "peer", id, "term", l.core.Term())
			p.closed, p.term, p.ticks = id, l.core.Term(), closedPortTicks
		}
	}
	if p.ticks > 0 && p.term == l.core.Term() {
		l.core.Disconnected(p.closed)
	}
}

// tickProbe expires the last report and probes a silent leader. It also runs while the core's timers are suspended.
func (l *loop) tickProbe() {
	p := &l.probing
	p.ticks = max(0, p.ticks-1)
	if p.prober != nil && l.core.ProbeDue() {
		p.prober.ProbePort(l.core.Leader())
	}
}
