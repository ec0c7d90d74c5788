package server

import (
	"errors"
	"log/slog"
	"maps"
	"sync"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/hookfs"
	"github.com/raftmark/raftmark/transport"
)

const (
	// refusedMax is the maximum number of refused nodes that a gate tracks.
	refusedMax = 64
	// nonMembersMax is the maximum number of non-members whose incarnation a gate tracks.
	nonMembersMax = 2 * raft.MembersMax
)

// Compile-time check that all previous incarnations stored in a data directory fit in a handshake.
const _ = uint(transport.PreviousMax - storage.PreviousMax)

// gate checks the identity of connecting peers. Each data directory has a disk ID and an incarnation number, which
// increases at every start. A peer must present the same disk ID as in its first handshake, and an incarnation no older
// than the latest one seen. This rejects a node whose data directory was wiped, rolled back or copied. The gate
// persists the identities of members only, because any process can attempt a handshake.
type gate struct {
	incarnations record // nil if the log is in memory
	node         raft.NodeID
	logger       *slog.Logger
	watch        *hookfs.Watch

	// mu guards the fields below. It is not held during disk I/O.
	mu      sync.Mutex
	refused map[raft.NodeID]RefusedPeer
	members map[raft.NodeID]bool
	// nonMembers holds the latest incarnation of each admitted node that is not yet a member. The incarnation is persisted
	// when the node becomes a member.
	nonMembers map[raft.NodeID]storage.IncarnationID
}

// record stores the peers' disk IDs and incarnations. *storage.PeerLives implements it.
type record interface {
	Admit(node raft.NodeID, incarnation storage.IncarnationID, member bool) error
	Failure() *storage.Failure
}

// RefusedPeer is a peer that this node refuses, because its data directory was wiped, copied or rolled back.
type RefusedPeer struct {
	Node        raft.NodeID `json:"node"`
	Disk        uint64      `json:"disk"`
	Incarnation uint64      `json:"incarnation"`
	Count       uint64      `json:"count"` // attempts to connect, in either direction
	Err         string      `json:"err"`
}

func openGate(c Config) (*gate, error) {
	g := &gate{
		node:       c.Node,
		logger:     c.Logger,
		refused:    map[raft.NodeID]RefusedPeer{},
		members:    membersOf(c.initialMembers()),
		nonMembers: map[raft.NodeID]storage.IncarnationID{},
	}

	if c.LogStorage == StorageMem {
		return g, nil
	}

	incarnations, err := storage.OpenPeerLives(c.DataDir, c.Logger)
	if err != nil {
		return nil, err
	}
	g.incarnations = incarnations
	return g, nil
}

// Failure returns the storage.Failure that records the gate's first write error, or nil if the gate persists nothing.
func (g *gate) Failure() *storage.Failure {
	if g == nil || g.incarnations == nil {
		return nil
	}
	return g.incarnations.Failure()
}

// admitHandshake checks the disk ID and the incarnation in a peer's handshake.
func (g *gate) admitHandshake(by transport.Handshake) error {
	incarnation := storage.IncarnationID{
		Disk:        by.Disk,
		Incarnation: by.Incarnation,
		Nonce:       by.Nonce,
		Previous:    by.Previous,
	}
	admit := g.admit
	if by.Proposed {
		admit = g.consider
	}

	switch err := admit(by.Node, incarnation); {
	case err == nil:
		return nil
	case errors.Is(err, storage.ErrOtherDisk):
		return transport.Refused(transport.RefusedDisk, "%v", err)
	case errors.Is(err, storage.ErrRolledBack):
		return transport.Refused(transport.RefusedIncarnation, "%v", err)
	default:
		return transport.Refused(transport.RefusedUndecided, "%v", err)
	}
}

func (g *gate) member(node raft.NodeID) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.members[node]
}

// admit returns an error if this incarnation of node is refused.
func (g *gate) admit(node raft.NodeID, incarnation storage.IncarnationID) error {
	if g.incarnations == nil {
		return nil
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	member := g.members[node]
	err := g.ask(node, incarnation, member)
	if err == nil && !member {
		if g.members[node] { // the node became a member while mu was released
			err = g.ask(node, incarnation, true)
		} else {
			g.remember(node, incarnation)
		}
	}

	if g.incarnations.Failure().Get() == nil { // a local disk failure stops this node, and is not the peer's fault
		g.note(node, incarnation, err)
	}
	return err
}

// consider is like admit, but records nothing unless the node is refused.
func (g *gate) consider(node raft.NodeID, incarnation storage.IncarnationID) error {
	if g.incarnations == nil || g.incarnations.Admit(node, incarnation, false) == nil {
		return nil
	}
	return g.admit(node, incarnation)
}

// ask calls incarnations.Admit, which may fsync. The caller holds mu, which ask releases during the call.
func (g *gate) ask(node raft.NodeID, incarnation storage.IncarnationID, member bool) error {
	g.mu.Unlock()
	defer g.mu.Lock()
	defer g.watch.End(g.watch.Begin("sync", "PEERS"))
	return g.incarnations.Admit(node, incarnation, member)
}

// note records whether node was refused, and logs any change. The caller holds mu.
func (g *gate) note(node raft.NodeID, incarnation storage.IncarnationID, err error) {
	before, known := g.refused[node]
	switch {
	case err == nil && known:
		delete(g.refused, node) // the peer is back with its original data directory
		g.logger.Info("peer admitted again", "node", uint64(g.node), "peer", uint64(node), "incarnation",
			incarnation.Incarnation)

	case err != nil && (known || len(g.refused) < refusedMax):
		now := RefusedPeer{
			Node:        node,
			Disk:        incarnation.Disk,
			Incarnation: incarnation.Incarnation,
			Count:       before.Count + 1,
			Err:         err.Error(),
		}
		g.refused[node] = now
		if now.Err != before.Err {
			g.logger.Error("peer refused", "node", uint64(g.node), "peer", uint64(node), "err", err)
		}
	}
}

// remember records the incarnation of a non-member, evicting an arbitrary one at the limit. The caller holds mu.
func (g *gate) remember(node raft.NodeID, incarnation storage.IncarnationID) {
	if _, known := g.nonMembers[node]; !known && len(g.nonMembers) >= nonMembersMax {
		for other := range g.nonMembers {
			delete(g.nonMembers, other)
			break
		}
	}
	g.nonMembers[node] = incarnation
}

// follow sets the members to the union of the configurations. If it returns nil, the incarnations of the nodes that
// have just become members are durable.
func (g *gate) follow(configurations ...raft.Configuration) error {
	if g.incarnations == nil {
		return nil
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	members := membersOf(configurations...)
	g.members = members
	var errs []error

	// If a node connects after the map is cloned, admit persists its incarnation.
	for node, incarnation := range maps.Clone(g.nonMembers) {
		if !members[node] {
			continue
		}
		err := g.ask(node, incarnation, true)
		if err == nil || errors.Is(err, storage.ErrOtherDisk) || errors.Is(err, storage.ErrRolledBack) {
			// After ErrOtherDisk or ErrRolledBack, the node's next handshake is refused.
			delete(g.nonMembers, node)
			continue
		}
		errs = append(errs, err)
	}

	return errors.Join(errs...)
}

func membersOf(configurations ...raft.Configuration) map[raft.NodeID]bool {
	ids := map[raft.NodeID]bool{}
	for _, c := range configurations {
		for i := range c.Members {
			ids[c.Members[i].ID] = true
		}
	}
	return ids
}

// list returns the refused nodes, sorted by ID.
func (g *gate) list() []RefusedPeer {
	g.mu.Lock()
	defer g.mu.Unlock()
	var list []RefusedPeer
	for _, id := range sortedIDs(g.refused) {
		list = append(list, g.refused[id])
	}
	return list
}
