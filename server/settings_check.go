package server

import (
	"hash/fnv"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// settingsCheck compares each peer's handshake with this node's cluster ID, initial voters and maximum lease.
type settingsCheck struct {
	node   raft.NodeID
	lease  time.Duration // this node's lease as leader; 0 if leases are off
	logger *slog.Logger

	// addresses holds the addresses that this node and its peers announce in handshakes. The map is copy-on-write, because
	// the replica's loop reads it and must not wait for mu. The moved channel has capacity 1, and signals that the map was
	// replaced.
	addresses atomic.Pointer[announcements]
	moved     chan struct{}

	mu  sync.Mutex
	own transport.ClusterInfo
	// leaseMax holds the longest lease that each peer honors, from its latest handshake. It has at most nonMembersMax
	// entries in addition to the members.
	leaseMax map[raft.NodeID]time.Duration
	// trust tells the replica whether all peers honor this node's lease. It is nil until the replica has started.
	trust   func(bool) error
	trusted bool // the last value passed to trust
}

// LeaseDispute describes a peer that does not withhold its vote for as long as this node's lease lasts. While there is
// such a peer, this node serves reads with ReadIndex.
type LeaseDispute struct {
	Node raft.NodeID `json:"node"`
	// LeaseMax is the longest lease that the peer honors. Lease is this node's lease.
	LeaseMax time.Duration `json:"lease_max_ns"`
	Lease    time.Duration `json:"lease_ns"`
}

func newSettingsCheck(c Config, of storage.Cluster) *settingsCheck {
	own := transport.ClusterInfo{ClusterID: of.ID, Founders: of.Founders, Addresses: c.ownAddresses()}
	if c.Lease > 0 {
		own.LeaseMax = c.leaseMax()
	}

	s := &settingsCheck{
		node:     c.Node,
		lease:    c.Lease,
		logger:   c.Logger,
		own:      own,
		leaseMax: map[raft.NodeID]time.Duration{},
		trusted:  true,
		moved:    make(chan struct{}, 1),
	}

	// If this node is an initial member, its peers use the addresses in its settings. If it joined later, they use the
	// addresses that the operator specified when adding it, which may differ. In that case, only another node that is the
	// leader can detect that this node has moved.
	s.addresses.Store(&announcements{c.Node: {Peer: c.Peers[c.Node].dialable(), preferred: !of.Joined}})
	return s
}

// votersDigest returns a digest of the voters. It is 0 only for an empty configuration.
func votersDigest(c raft.Configuration) uint64 {
	if c.IsZero() {
		return 0
	}
	sum := fnv.New64a()
	_, _ = sum.Write([]byte(c.String())) // never fails
	return max(1, sum.Sum64())
}

// now implements transport.Options.ClusterInfo.
func (s *settingsCheck) now() transport.ClusterInfo {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.own
}

// name sets the cluster ID in this node's handshakes. If keeps is true, the node has durable storage and continues to
// send the digest of its initial members. The digest reveals a peer from another cluster with overlapping nodes, even
// if that peer does not know its cluster ID yet.
func (s *settingsCheck) name(id uint64, keeps bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.own.ClusterID = id
	if !keeps { // without a durable log, peers bootstrap from their current settings at each start
		s.own.Founders = 0
	}
}

// compare returns an error if the peer belongs to another cluster. A value is not compared if either side does not know
// it yet.
func (s *settingsCheck) compare(by transport.Handshake) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch own := s.own; {
	case own.ClusterID != 0 && own.ClusterID == by.ClusterID:
	case own.ClusterID != 0 && by.ClusterID != 0 && own.ClusterID != by.ClusterID:
		return transport.Refused(transport.RefusedCluster, "cluster ID %016x, want %016x", by.ClusterID, own.ClusterID)
	case own.Founders != 0 && by.Founders != 0 && own.Founders != by.Founders:
		return transport.Refused(transport.RefusedCluster,
			"initial members differ: start all initial members with the same peers")
	}

	if !compatibleMachines(s.own.Machine, by.Machine) {
		return transport.Refused(transport.RefusedMachine, "state machine %q, want %q", by.Machine, s.own.Machine)
	}
	return nil
}

// announced returns the addresses that nodes have announced. The caller must not change the map.
func (s *settingsCheck) announced() announcements { return *s.addresses.Load() }

// noteAddresses records the addresses that an admitted node announces.
func (s *settingsCheck) noteAddresses(by transport.Handshake, member bool) {
	p, _ := DecodePeer(by.Addresses) // addresses that cannot be decoded are not used
	p = p.dialable()
	s.mu.Lock()
	defer s.mu.Unlock()
	before, known := s.announced()[by.Node]
	if p == before.Peer || (!known && !member && len(s.announced()) >= nonMembersMax+raft.MembersMax) {
		return
	}
	announced := announcement{Peer: p, preferred: before.preferred}
	if known {
		announced.former = append([]Peer{before.Peer}, before.former[:min(len(before.former), formerMax-1)]...)
	}
	s.setAnnouncement(by.Node, announced)
}

// switchAddress toggles between a member's addresses from the log and those from its handshake.
func (s *settingsCheck) switchAddress(id raft.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if announced, known := s.announced()[id]; known {
		announced.preferred = !announced.preferred
		s.setAnnouncement(id, announced)
	}
}

// setAnnouncement stores a node's announced addresses and signals s.moved. The caller holds mu.
func (s *settingsCheck) setAnnouncement(id raft.NodeID, announced announcement) {
	next := maps.Clone(s.announced())
	next[id] = announced
	s.addresses.Store(&next)
	select {
	case s.moved <- struct{}{}:
	default:
	}
}

// note records the maximum lease of an admitted node.
func (s *settingsCheck) note(by transport.Handshake, member bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.leaseMax[by.Node]; !known && !member && len(s.leaseMax) >= nonMembersMax+raft.MembersMax {
		return transport.Refused(transport.RefusedConnLimit, "too many unknown nodes: %d have connected", len(s.leaseMax))
	}
	s.leaseMax[by.Node] = by.LeaseMax
	return s.compareLeases()
}

// compareLeases tells the replica whether all peers honor its lease. The caller holds mu. The handshake completes only
// after the replica has been told, so a peer's reply never extends a lease that the peer does not honor.
func (s *settingsCheck) compareLeases() error {
	trusted := len(s.disputes()) == 0
	if s.lease == 0 || trusted == s.trusted {
		return nil
	}
	if s.trust == nil {
		return transport.Refused(transport.RefusedUndecided, "this node is still starting")
	}
	if err := s.trust(trusted); err != nil {
		return transport.Refused(transport.RefusedUndecided, "%v", err)
	}

	s.trusted = trusted
	if trusted {
		s.logger.Info("lease reads resumed: all peers honor the lease", "node", uint64(s.node), "lease", s.lease)
		return nil
	}

	s.logger.Warn("lease reads suspended: a peer does not honor the lease; check its reads and election_min",
		"node", uint64(s.node), "lease", s.lease, "disputes", s.disputes())
	return nil
}

// disputes returns the peers that do not honor the lease, sorted by ID. The caller holds mu.
func (s *settingsCheck) disputes() []LeaseDispute {
	var list []LeaseDispute
	for _, id := range sortedIDs(s.leaseMax) {
		if maximum := s.leaseMax[id]; maximum < s.lease {
			list = append(list, LeaseDispute{Node: id, LeaseMax: maximum, Lease: s.lease})
		}
	}
	return list
}

func (s *settingsCheck) leaseDisputes() []LeaseDispute {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.disputes()
}

// start sets the callback that reports the result of compareLeases to the replica.
func (s *settingsCheck) start(trust func(bool) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.trust = trust
}

// follow drops the settings and addresses of removed members.
func (s *settingsCheck) follow(committed raft.Configuration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.leaseMax {
		if committed.Removed(id) {
			delete(s.leaseMax, id)
		}
	}
	kept := maps.Clone(s.announced())
	maps.DeleteFunc(kept, func(id raft.NodeID, _ announcement) bool { return committed.Removed(id) })
	s.addresses.Store(&kept)
	_ = s.compareLeases() // a later call retries
}

// forgetFormer drops the earlier announcements of members whose addresses are up to date in the latest, committed
// configuration. An operator may then assign one of those addresses again.
func (s *settingsCheck) forgetFormer(committed raft.Configuration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := maps.Clone(s.announced())
	for id, announced := range kept {
		m, _ := committed.Member(id)
		logged, _ := DecodePeer(m.Address)
		if announced.Peer.Peer == logged.Peer && kept.resolve(id, logged, Peer{}).or(logged) == logged {
			announced.former = nil
			kept[id] = announced
		}
	}
	s.addresses.Store(&kept)
}
