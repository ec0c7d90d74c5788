package server

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
)

// EventSilenced: the node is quarantined, because a peer reports its data directory as wiped, copied or rolled back.
const EventSilenced replica.EventKind = "silenced"

// muzzle is the transport as the replica has it. It passes no message, either way, from the moment at which a peer
// refuses this node for its disk, or the state of that. What the node has promised to that peer may be forgotten;
// others that have not heard of it would count its votes, and with them could undo what that peer and this node had
// made safe.
//
// Nodes greet each other as before, and the silence ends when all members have accepted this node anew, and nobody has
// refused it for some seconds: it was refused by a process of another cluster, left behind on a port of this one, say.
// This takes nothing from the protection. Whoever counts a vote or an acknowledgement of a node has made that node's
// life durable before, so a member that counted one that is forgotten refuses the node for as long as it has its own
// disk; that it cannot be reached is no consent. And a member that is silent itself is no help to another: it consents
// only when it knows nothing, and then the others must consent, too.
type quarantine struct {
	replica.Transport
	peers  refusalSource
	claims *claims
	// forgiven is how many refusals do not count any more.
	forgiven atomic.Uint64
}

// doubtful is a transport that says what the peers make of this node's disk.
type refusalSource interface {
	TimesRefused(reason transport.Refusal) uint64
	Doubters() []raft.NodeID
	Reconnect()
}

// newMuzzle returns one for t, which lets everything pass when t says nothing about refusals.
func newQuarantine(t replica.Transport, claims *claims) *quarantine {
	peers, _ := t.(refusalSource)
	return &quarantine{Transport: t, peers: peers, claims: claims}
}

func (m *quarantine) refusals() uint64 {
	if m.peers == nil {
		return 0
	}
	return m.peers.TimesRefused(transport.RefusedLife) + m.peers.TimesRefused(transport.RefusedDisk) +
		m.claims.count.Load()
}

// reason returns why the node is quarantined, and what to do. last is its last log index.
func (m *quarantine) reason(last raft.Index) (transport.Refusal, string) {
	for _, refusal := range []transport.Refusal{transport.RefusedLife, transport.RefusedDisk} {
		if m.peers.TimesRefused(refusal) > 0 {
			return refusal, refusal.Advice()
		}
	}
	return transport.RefusedCluster, m.claims.describe(last)
}

func (m *quarantine) silent() bool { return m.refusals() > m.forgiven.Load() }

// Start implements replica.Transport.
func (m *quarantine) Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error {
	return m.Transport.Start(func(message raft.Message) {
		if !m.silent() {
			deliver(message)
		}
	}, peer)
}

// Send implements replica.Transport.
func (m *quarantine) Send(message raft.Message) bool { return !m.silent() && m.Transport.Send(message) }

// watchRefusals says when the node turns silent, and ends that, until the replica stops.
func (n *Node) watchRefusals() {
	look := time.NewTicker(n.config.Heartbeat)
	defer look.Stop()
	for {
		select {
		case <-n.replica.Done():
			return
		case <-look.C:
		case <-n.claims.arrived:
		}
		refusals := n.quarantine.refusals() // before it is asked who doubts
		if refusals == n.quarantine.forgiven.Load() {
			continue
		}
		if !n.quarantined.Load() {
			n.enterQuarantine()
		} else if n.cleared() {
			n.quarantine.forgiven.Store(refusals)
			n.quarantined.Store(false)
			_ = n.replica.Abstain(false) // it fails only if the replica has stopped
			n.config.Logger.Info("quarantine ended: node takes part again, because all peers accept it",
				"node", uint64(n.config.Node))
		}
	}
}

// cleared reports whether the quarantine can end. A joining node does not know whom to ask. A sole member has no peer
// that could accept it: it resumes only if its data directory had a cluster ID before this start.
func (n *Node) cleared() bool {
	members := len(n.members.Load().configuration.Members)
	return (members > 1 || members == 1 && n.cluster.ID != 0) && len(n.quarantine.peers.Doubters()) == 0 &&
		!n.claims.recent()
}

// silence has all peers greet this node anew, and says why.
func (n *Node) enterQuarantine() {
	_ = n.replica.Abstain(true) // it fails only if the replica has stopped
	reason, advice := n.quarantine.reason(n.replica.Status().LastIndex)
	n.quarantine.peers.Reconnect()
	n.quarantined.Store(true)
	err := transport.Refused(reason, "%s", advice)
	n.config.Logger.Error("node quarantined: it takes part no more until all peers accept it",
		"node", uint64(n.config.Node), "err", err)
	n.recorder.record(EventRecord{Kind: EventSilenced, Err: err.Error()})
}

// awaited says whose consent a silent node waits for.
func (n *Node) awaited() string {
	rejecting := slices.DeleteFunc(n.quarantine.peers.Doubters(), func(id raft.NodeID) bool { return id == raft.None })
	if len(rejecting) == 0 {
		return ""
	}
	return fmt.Sprintf("; the quarantine ends when all peers accept it; waiting for %v", rejecting)
}

// claimHold is how long a claim counts. A peer that is still running repeats it at least once per second.
const claimHold = 5 * time.Second

// claims counts the handshakes in which another cluster addresses this node as its member, while this node is the sole
// member of a cluster that it founded. That is what the founder of a cluster that has grown sees after it lost its data
// directory and was started with its usual flags. A claim quarantines the node like a refusal for its disk. Peers
// cannot send that refusal once the node has drawn a new cluster ID, because the handshake fails on the ID first.
//
// A single node sees the same if an operator tries to grow its cluster by listing it in the peers of new nodes, which
// then found an empty cluster. The node cannot tell the two apart, and in both, two clusters would accept writes.
type claims struct {
	alone   atomic.Bool // the node is the sole member of a cluster that it founded
	count   atomic.Uint64
	last    atomic.Pointer[claim]
	arrived chan struct{} // capacity 1
}

type claim struct {
	at      time.Time
	by      raft.NodeID
	cluster ClusterID
}

func newClaims() *claims { return &claims{arrived: make(chan struct{}, 1)} }

// check counts a handshake if it is a claim. own is this node's cluster ID, or 0.
func (c *claims) check(by transport.Greeting, own uint64) {
	if !c.alone.Load() || !by.Proposed || by.ClusterID == 0 || by.ClusterID == own {
		return
	}
	c.last.Store(&claim{at: time.Now(), by: by.Node, cluster: ClusterID(by.ClusterID)})
	c.count.Add(1)
	select {
	case c.arrived <- struct{}{}:
	default:
	}
}

func (c *claims) recent() bool {
	last := c.last.Load()
	return last != nil && time.Since(last.at) < claimHold
}

// describe names the latest claim and its two possible causes. The advice is safe for both.
func (c *claims) describe(entries raft.Index) string {
	last := c.last.Load()
	if last == nil {
		return ""
	}
	return fmt.Sprintf("node %d of cluster %v dials this single-node cluster as a member. "+
		"Keep this node's data directory: its %d entries may be the only copy. "+
		"If you edited --peer to grow this cluster, stop the other nodes, start them with --join and new data "+
		"directories, and run raftmark ctl members add for each. "+
		"If this node lost its data and belonged to that cluster, run raftmark ctl members replace there",
		last.by, last.cluster, entries)
}
