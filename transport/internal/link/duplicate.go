package link

import (
	"time"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// duplicatesMax limits the duplicate processes recorded per peer.
const duplicatesMax = 4

// refusalHold returns how long a refusal is remembered, 5s by default. This is long enough for a refused process that
// is still running to finish its backoff (refusedPause), redial and be refused again.
func (n *Node) refusalHold() time.Duration {
	return 2*refusedPause + attemptRoundTrips*n.options.RoundTripMax
}

// process identifies a peer's process by fields of its handshake, which are stable across reconnects. A restarted
// process has a new random instance number. It also has a higher incarnation (start counter), unless its disk was
// rolled back or copied.
type process struct {
	incarnation, instance uint64
	address               string
}

func processOf(h wire.Hello) process {
	return process{incarnation: h.Incarnation, instance: h.Instance, address: h.Address}
}

// duplicateProcess is a process that was refused because another one with the same incarnation was running.
type duplicateProcess struct {
	process
	refused time.Time
}

// checkDuplicate refuses the given process if another one with the same incarnation is connected, or was recently
// refused as a duplicate. There is no way to tell which one is the real node, so both are refused until one of them
// stops dialing or a newer incarnation connects. p.mu must be held.
func (p *Peer) checkDuplicate(by process) error {
	now := time.Now()
	var kept []duplicateProcess
	var other *process
	for _, r := range p.duplicates {
		if r.incarnation < by.incarnation || now.Sub(r.refused) > p.node.refusalHold() {
			continue
		}
		kept = append(kept, r)
		if r.incarnation == by.incarnation && r.process != by {
			other = &r.process
		}
	}

	p.duplicates = kept
	for _, live := range p.processes() {
		if live.incarnation == by.incarnation && live != by {
			other = &live
			p.note(live, now)
		}
	}

	if other == nil {
		return nil
	}

	p.note(by, now)
	p.disconnect(func(incarnation uint64) bool { return incarnation == by.incarnation })
	if n := p.node; n.duplicateLog.due() {
		n.options.Logger.Error("two processes are the same node: both are refused until one of them is stopped",
			"node", n.options.Self, "peer", p.id, "incarnation", by.incarnation,
			"address", by.address, "instance", by.instance, "other_address", other.address, "other_instance", other.instance)
	}

	return transport.Refused(transport.RefusedDuplicate, "two processes claim to be node %d in incarnation %d, at %s "+
		"and at %s",
		p.id, by.incarnation, by.address, other.address)
}

// note records that a process was refused. p.mu must be held.
func (p *Peer) note(who process, now time.Time) {
	for i := range p.duplicates {
		if p.duplicates[i].process == who {
			p.duplicates[i].refused = now
			return
		}
	}
	if len(p.duplicates) == duplicatesMax {
		p.duplicates = p.duplicates[1:]
	}
	p.duplicates = append(p.duplicates, duplicateProcess{process: who, refused: now})
}

// processes returns the processes that are connected in either direction. p.mu must be held.
func (p *Peer) processes() []process {
	var all []process
	for lane, in := range p.incoming {
		if in != nil {
			all = append(all, in.process)
		}
		if out := p.senders[lane].out; out != nil && out.Incarnation() == p.answered.incarnation {
			all = append(all, p.answered)
		}
	}
	return all
}

// disconnect closes the inbound and outbound connections whose incarnation matches the predicate. p.mu must be held.
func (p *Peer) disconnect(meant func(incarnation uint64) bool) {
	for i, in := range p.incoming {
		if in != nil && meant(in.incarnation) {
			p.incoming[i] = nil
			in.close()
			p.changed(false)
		}
	}
	for _, s := range p.senders {
		if out := s.out; out != nil && meant(out.Incarnation()) {
			p.node.Go(func() { _ = out.Close() }) // Close may block briefly; sender.run sees the close through Done
		}
	}
}

// foreign reports whether a handshake's cluster ID differs from this node's. Its sender is then not a duplicate of a
// peer, even if it has the same node ID. Options.Admit is responsible for refusing it.
func (n *Node) foreign(by transport.ClusterInfo) bool {
	own := n.localState().ClusterID
	return own != 0 && by.ClusterID != 0 && own != by.ClusterID
}

// checkProcess calls checkDuplicate for the sender of h, if it is already a peer.
func (n *Node) checkProcess(h wire.Hello) error {
	p := n.Peer(h.From)
	if p == nil || n.foreign(h.ClusterInfo) {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.checkDuplicate(processOf(h))
}

// checkDialedProcess calls checkDuplicate for a peer that this node dialed, and records the process that replied.
func (n *Node) checkDialedProcess(w wire.HandshakeReply) error {
	p := n.Peer(w.Node)
	if p == nil || n.foreign(w.ClusterInfo) {
		return nil
	}
	by := process{incarnation: w.Incarnation, instance: w.Instance, address: w.Address}
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.checkDuplicate(by); err != nil {
		return err
	}
	p.answered = by
	return nil
}
