package raft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/valid"
)

// MembersMax is the maximum number of members, including learners.
const MembersMax = 64

// AddressBytesMax is the maximum length of [Member.Address].
const AddressBytesMax = 1 << 10

// Configuration is the cluster membership (§6). During a change of more than one voter, it is the joint configuration
// C_old,new, in which every decision needs a majority of both the old and the new voters. Treat it as immutable: do not
// modify Members.
type Configuration struct {
	// Members lists the servers in ascending order of ID.
	Members []Member
	// LastID is the highest ID ever assigned. An ID up to LastID that belongs to no member counts as removed. IDs are
	// never reused, so a server with an empty disk cannot be mistaken for a former member.
	LastID NodeID
	// ClusterID distinguishes this cluster from others with the same name. A leader assigns it once ([NameCluster]), and
	// it never changes. It is 0 until then.
	ClusterID uint64
}

// Member is one server of a configuration. At least one of Voter, Outgoing and Learner is set.
type Member struct {
	ID NodeID
	// Voter is set if the member votes in this configuration, or in C_new of a joint configuration.
	Voter bool
	// Outgoing is set if the member votes in C_old of a joint configuration.
	Outgoing bool
	// Learner is set if the member receives the log but counts toward no quorum (thesis §4.2.1). If Outgoing is also set,
	// the member becomes a learner when the joint configuration ends. Learner and Voter are mutually exclusive.
	Learner bool
	// Priority is the member's election priority. Before campaigning, a server waits one additional election timeout for
	// each higher priority level among the voters. See also [Config.ReturnTicks].
	Priority uint8
	// Address is the server's address, which is opaque to this package. At most AddressBytesMax bytes.
	Address string
}

// ConfigurationAt is a configuration and the index of its log entry.
type ConfigurationAt struct {
	Index         Index
	Configuration Configuration
}

// counts reports whether the member is a voter in C_old or in C_new.
func (m *Member) counts() bool { return m.Voter || m.Outgoing }

// NewConfiguration returns a configuration of the given voters, without addresses. Their order does not matter.
func NewConfiguration(voters ...NodeID) Configuration {
	var c Configuration
	for _, id := range voters {
		c.Members = append(c.Members, Member{ID: id, Voter: true})
	}
	return c.sorted()
}

// sorted returns c with its members sorted by ID, and LastID raised to at least the highest ID.
func (c Configuration) sorted() Configuration {
	slices.SortFunc(c.Members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	if n := len(c.Members); n > 0 {
		c.LastID = max(c.LastID, c.Members[n-1].ID)
	}
	return c
}

// IsZero reports whether the configuration is empty, as on a server that waits to be added.
func (c Configuration) IsZero() bool { return len(c.Members) == 0 }

// Joint reports whether this is C_old,new (§6).
func (c Configuration) Joint() bool {
	return slices.ContainsFunc(c.Members, func(m Member) bool { return m.Outgoing })
}

// Member returns the member with the given ID.
func (c Configuration) Member(id NodeID) (Member, bool) {
	i, ok := slices.BinarySearchFunc(c.Members, id, func(m Member, id NodeID) int { return cmp.Compare(m.ID, id) })
	if !ok {
		return Member{}, false
	}
	return c.Members[i], true
}

// IsVoter reports whether id is a voter in C_old or in C_new.
func (c Configuration) IsVoter(id NodeID) bool {
	m, ok := c.Member(id)
	return ok && m.counts()
}

// Removed reports whether id was removed from the cluster.
func (c Configuration) Removed(id NodeID) bool {
	_, ok := c.Member(id)
	return !ok && id <= c.LastID
}

// Equal reports whether two configurations are identical.
func (c Configuration) Equal(other Configuration) bool {
	return c.LastID == other.LastID && c.ClusterID == other.ClusterID && slices.Equal(c.Members, other.Members)
}

// String returns the form "1 2 3", "1 2 +4" with a learner, or "1 2 3 → 1 4 5" when joint.
func (c Configuration) String() string {
	var now, next []string
	for i := range c.Members {
		m := &c.Members[i]
		name := fmt.Sprint(uint64(m.ID))
		if m.Outgoing {
			now = append(now, name)
		}
		if m.Voter {
			next = append(next, name)
		} else if m.Learner {
			next = append(next, "+"+name)
		}
	}

	if len(now) > 0 {
		return strings.Join(now, " ") + " → " + strings.Join(next, " ")
	}
	return strings.Join(next, " ")
}

// Validate returns all validation errors.
func (c Configuration) Validate() error {
	var errs valid.Errors
	fault := errs.Check
	voters := 0
	for i := range c.Members {
		m := &c.Members[i]
		fault(m.ID != None, "Members: %d is not a valid server ID; want at least 1", m.ID)
		fault(i == 0 || c.Members[i-1].ID <= m.ID, "Members: %d after %d; want ascending IDs", m.ID,
			c.Members[max(i-1, 0)].ID)
		fault(i == 0 || c.Members[i-1].ID != m.ID, "Members: %d is listed twice", m.ID)
		fault(m.counts() || m.Learner, "Members: %d is neither voter nor learner", m.ID)
		fault(!m.Voter || !m.Learner, "Members: %d is both voter and learner", m.ID)
		fault(m.ID <= c.LastID, "LastID: %d is below the member %d", c.LastID, m.ID)
		fault(len(m.Address) <= AddressBytesMax, "Members: address of %d has %d bytes; want at most %d",
			m.ID, len(m.Address), AddressBytesMax)
		if m.Voter {
			voters++
		}
	}

	fault(len(c.Members) <= MembersMax, "Members: %d servers; want at most %d", len(c.Members), MembersMax)
	fault(voters > 0 || len(c.Members) == 0, "Members: none of the %d is a voter", len(c.Members))
	return errs.Err()
}
