package server

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// Membership describes the members of the cluster.
type Membership struct {
	// Configuration is the membership as text, such as "1 2 3", "1 2 +4" with a learner, or "1 2 3 → 1 4 5" during joint
	// consensus.
	Configuration string `json:"configuration"`
	// Index is the log index of this configuration; 0 for the initial one.
	Index     raft.Index  `json:"index"`
	Committed bool        `json:"committed"`
	Joint     bool        `json:"joint"`
	LastID    raft.NodeID `json:"last_id"` // the highest node ID ever used
	Members   []Member    `json:"members"`
}

// Member is one node of a Membership.
type Member struct {
	ID   raft.NodeID `json:"id"`
	Role MemberRole  `json:"role"`
	Peer             // the member's addresses and priority
	// Only the leader sets the remaining fields. Match is the member's match index, Lag the number of entries that it
	// lacks, and SnapshotBytes the progress of a snapshot transfer to it.
	Match         raft.Index `json:"match,omitempty"`
	Lag           raft.Index `json:"lag,omitempty"`
	Active        bool       `json:"active,omitempty"` // the member responded recently
	Lost          bool       `json:"lost,omitempty"`   // the member lost acknowledged entries
	SnapshotBytes uint64     `json:"snapshot_bytes,omitempty"`
}

// MemberRole is a member's role in the configuration.
type MemberRole string

// The member roles.
const (
	RoleVoter   MemberRole = "voter"
	RoleLearner MemberRole = "learner"
	// RoleJoining is a member that votes only in the new configuration during joint consensus.
	RoleJoining MemberRole = "joining"
	// RoleLeaving is a member that votes only in the old configuration. It will be removed or become a learner.
	RoleLeaving MemberRole = "leaving"
)

func memberRole(m *raft.Member, joint bool) MemberRole {
	switch {
	case m.Outgoing && !m.Voter:
		return RoleLeaving
	case joint && m.Voter && !m.Outgoing:
		return RoleJoining
	case m.Voter:
		return RoleVoter
	default:
		return RoleLearner
	}
}

// membership converts the configuration and replication progress in s to a Membership.
func (n *Node) membership(s *raft.Status) Membership {
	c := s.Configuration
	m := Membership{
		Configuration: c.String(),
		Index:         s.ConfigurationIndex,
		Committed:     s.ConfigurationIndex <= s.CommitIndex,
		Joint:         c.Joint(),
		LastID:        c.LastID,
		Members:       make([]Member, 0, len(c.Members)),
	}

	peers := n.peersOf(c)
	progress := make(map[raft.NodeID]raft.PeerStatus, len(s.Peers))
	for _, p := range s.Peers {
		progress[p.ID] = p
	}

	for i := range c.Members {
		member := Member{ID: c.Members[i].ID, Role: memberRole(&c.Members[i], m.Joint), Peer: peers[c.Members[i].ID]}
		if p, ok := progress[member.ID]; ok {
			member.Match, member.Lag = p.Match, s.LastIndex-min(p.Match, s.LastIndex)
			member.Active = p.Active
			member.Lost = p.Lost
			member.SnapshotBytes = p.SnapshotBytes
		} else if member.ID == s.ID && s.Role == raft.Leader {
			member.Match = s.LastIndex
			member.Active = true
		}
		m.Members = append(m.Members, member)
	}

	return m
}

// roleName returns the node's role for display. A follower that is not a voter is a learner, joining or removed.
func (n *Node) roleName(s *raft.Status) string {
	m, member := s.Configuration.Member(s.ID)
	switch {
	case s.Role != raft.Follower:
		return s.Role.String()
	case member && memberRole(&m, s.Configuration.Joint()) == RoleLearner:
		return string(RoleLearner)
	case !member && s.Configuration.IsZero():
		return "joining"
	case !member:
		return "removed"
	default:
		return s.Role.String()
	}
}

// MemberChange is one operation of a [MembersRequest].
type MemberChange struct {
	// Op is add (as a learner), promote, demote, remove, priority or address.
	Op string      `json:"op"`
	ID raft.NodeID `json:"id"`
	// Peer holds the addresses for the "add" and "address" operations, and the priority for "add" and "priority".
	Peer
}

// change validates c and converts it to a raft.Change.
func (c MemberChange) change() (raft.Change, error) {
	kinds := map[string]raft.ChangeKind{
		"add":      raft.AddLearner,
		"promote":  raft.Promote,
		"demote":   raft.Demote,
		"remove":   raft.Remove,
		"priority": raft.Reprioritize,
		"address":  raft.Readdress,
	}
	change := raft.Change{Kind: kinds[c.Op], ID: c.ID, Priority: c.Priority}
	switch {
	case change.Kind == 0:
		return change, fmt.Errorf("op: %.40q, want add, promote, demote, remove, priority or address", c.Op)
	case c.ID == raft.None:
		return change, fmt.Errorf("id: 0, want at least 1")
	case change.Kind != raft.AddLearner && change.Kind != raft.Readdress:
		return change, nil
	}

	for _, a := range c.addresses() {
		if *a.address == "" && (a.kind != "peer" || change.Kind == raft.Readdress) {
			continue
		}
		if err := checkAddress(*a.address); err != nil {
			return change, fmt.Errorf("%s: %.200q, %w", a.kind, *a.address, err)
		}
		if err := transport.CheckReachable(*a.address); err != nil {
			return change, fmt.Errorf("%s: %w", a.kind, err)
		}
	}

	change.Address = c.Encode()
	got, err := DecodePeer(change.Address)
	got.Priority = c.Priority
	if err != nil || got != c.Peer {
		return change, fmt.Errorf("addresses: %.200q, want addresses without commas", change.Address)
	}
	return change, nil
}

// checkAdded returns an error if a node to be added has a duplicate address, or one that this node may not dial.
func (n *Node) checkAdded(changes []MemberChange) error {
	s := n.replica.Status()
	if s.Role != raft.Leader {
		return nil // only the leader has current addresses
	}

	owners := map[string]raft.NodeID{}
	for id, p := range n.peersOf(s.Configuration) {
		if slices.Contains(changes, MemberChange{Op: "remove", ID: id}) {
			continue
		}
		for _, a := range p.addresses() {
			owners[*a.address] = id
		}
	}

	for i, c := range changes {
		if _, member := s.Configuration.Member(c.ID); c.Op != "add" || member {
			continue
		}

		for _, a := range c.addresses() {
			if *a.address == "" {
				continue
			}
			if owner, taken := owners[*a.address]; taken {
				return fmt.Errorf("changes[%d].%s: %.200q is an address of node %d", i, a.kind, *a.address, owner)
			}
			owners[*a.address] = c.ID
		}

		if err := n.config.checkPlaintext(c.Peer.Peer); err != nil {
			return fmt.Errorf("changes[%d].peer: %w", i, err)
		}
	}

	return nil
}
