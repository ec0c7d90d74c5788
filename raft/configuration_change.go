package raft

import (
	"fmt"
	"slices"
)

// ChangeKind is the operation of a [Change]. Its values are neither stored nor sent.
type ChangeKind uint8

const (
	// AddLearner adds a non-voting member (thesis §4.2.1). Its ID must be higher than every ID used before.
	AddLearner ChangeKind = iota + 1
	// Promote makes a learner a voter.
	Promote
	// Demote makes a voter a learner.
	Demote
	// Remove removes a member permanently.
	Remove
	// Reprioritize sets a member's priority in elections.
	Reprioritize
	// NameCluster sets the ClusterID permanently. All members must support version 2 of the configuration encoding.
	NameCluster
	// Readdress replaces the address of a member.
	Readdress
)

// String returns the kind's name.
func (k ChangeKind) String() string {
	names := [...]string{
		AddLearner:   "add learner",
		Promote:      "promote",
		Demote:       "demote",
		Remove:       "remove",
		Reprioritize: "reprioritize",
		NameCluster:  "name cluster",
		Readdress:    "readdress",
	}
	if int(k) < len(names) && names[k] != "" {
		return names[k]
	}
	return fmt.Sprintf("ChangeKind(%d)", uint8(k))
}

// Change is one operation in a membership change.
type Change struct {
	Kind ChangeKind
	ID   NodeID
	// Address is the member's address, for AddLearner and Readdress.
	Address string
	// Priority is the member's election priority, for AddLearner and Reprioritize.
	Priority uint8
	// ClusterID is the non-zero cluster ID to assign, for NameCluster. The ID field must then be None.
	ClusterID uint64
}

// String returns the form "promote 4".
func (c Change) String() string { return fmt.Sprintf("%v %d", c.Kind, c.ID) }

// With returns the configuration that results from applying all changes at once. The result is a joint configuration if
// more than one voter is added or removed (§6), and a simple one otherwise (thesis §4.1). The receiver must not be
// joint. Errors wrap [ErrNotMember], [ErrMember], [ErrIDUsed] or [ErrBadChange].
func (c Configuration) With(changes []Change) (Configuration, error) {
	if c.Joint() {
		return Configuration{}, fmt.Errorf("%w: %v is joint", ErrChangePending, c)
	}
	if len(changes) == 0 {
		return Configuration{}, fmt.Errorf("%w: it changes nothing", ErrBadChange)
	}

	next := c
	next.Members = slices.Clone(c.Members)
	for i, change := range changes {
		if slices.ContainsFunc(changes[:i], func(o Change) bool { return o.ID == change.ID }) {
			return Configuration{}, fmt.Errorf("%w: it names server %d twice", ErrBadChange, change.ID)
		}
		if err := next.apply(c, change); err != nil {
			return Configuration{}, err
		}
	}

	next = next.sorted()
	if !slices.ContainsFunc(next.Members, func(m Member) bool { return m.Voter }) {
		return Configuration{}, fmt.Errorf("%w: it leaves no voter of %v", ErrBadChange, c)
	}
	if c.votersChanged(next) > 1 {
		next = c.joined(next)
	}
	if err := next.Validate(); err != nil {
		return Configuration{}, fmt.Errorf("%w: %w", ErrBadChange, err)
	}

	return next, nil
}

// apply applies one change to c, which is a working copy of old.
func (c *Configuration) apply(old Configuration, change Change) error {
	if change.Kind == NameCluster {
		if old.ClusterID != 0 || change.ClusterID == 0 || change.ID != None {
			return fmt.Errorf("%w: %v %016x with server %d; the cluster ID must be non-zero, set only once, and given "+
				"without a server",
				ErrBadChange, change.Kind, change.ClusterID, change.ID)
		}
		c.ClusterID = change.ClusterID
		return nil
	}

	i := slices.IndexFunc(c.Members, func(m Member) bool { return m.ID == change.ID })
	if change.Kind == AddLearner {
		switch {
		case i >= 0:
			return fmt.Errorf("%w: %v", ErrMember, change)
		case change.ID <= old.LastID:
			return fmt.Errorf("%w: %v; want an ID above %d", ErrIDUsed, change, old.LastID)
		}
		c.Members = append(c.Members,
			Member{ID: change.ID, Learner: true, Address: change.Address, Priority: change.Priority})
		return nil
	}

	if i < 0 {
		return fmt.Errorf("%w: %v; the members are %v", ErrNotMember, change, old)
	}

	m := &c.Members[i]
	switch {
	case change.Kind == Promote && m.Learner, change.Kind == Demote && m.Voter:
		m.Voter, m.Learner = m.Learner, m.Voter
	case change.Kind == Remove:
		c.Members = slices.Delete(c.Members, i, i+1)
	case change.Kind == Reprioritize:
		m.Priority = change.Priority
	case change.Kind == Readdress:
		m.Address = change.Address
	default:
		return fmt.Errorf("%w: %v of %v", ErrBadChange, change, old)
	}

	return nil
}

// votersChanged counts the servers that are voters in exactly one of c and next.
func (c Configuration) votersChanged(next Configuration) int {
	changed := 0
	for _, pair := range [2][2]Configuration{{c, next}, {next, c}} {
		for i := range pair[0].Members {
			m := &pair[0].Members[i]
			if other, _ := pair[1].Member(m.ID); m.Voter && !other.Voter {
				changed++
			}
		}
	}
	return changed
}

// joined returns the joint configuration C_old,new, where c is C_old and next is C_new (§6).
func (c Configuration) joined(next Configuration) Configuration {
	joint := next
	joint.Members = slices.Clone(next.Members)
	for _, m := range c.Members {
		if !m.Voter {
			continue
		}
		i := slices.IndexFunc(joint.Members, func(o Member) bool { return o.ID == m.ID })
		if i < 0 {
			m.Voter = false
			joint.Members = append(joint.Members, m)
			i = len(joint.Members) - 1
		}
		joint.Members[i].Outgoing = true
	}

	return joint.sorted()
}

// Left returns C_new, the configuration that replaces the joint configuration c once c is committed (§6).
func (c Configuration) Left() Configuration {
	next := c
	next.Members = nil
	for _, m := range c.Members {
		m.Outgoing = false
		if m.Voter || m.Learner {
			next.Members = append(next.Members, m)
		}
	}
	return next
}
