package faultkind

import "time"

// Kind is one kind of fault.
type Kind struct {
	Name string
	Does string // what the fault does, as a clause
	// Order is the fault as an imperative, for titles.
	Order string
	needs []Ability
	Traits
	Made string // how the fault is injected, and its limits; may be empty
}

// Election says whether a fault causes a leader election.
type Election string

// The values of Election.
const (
	ElectionNone     Election = "none" // an election is unexpected
	ElectionPossible Election = "possible"
	ElectionSure     Election = "sure" // a trial without an election did not test a failover
)

// Traits describe a kind of fault.
type Traits struct {
	// Kills: Inject terminates processes, and Heal restarts them.
	Kills bool
	// All: the fault affects every node.
	All bool
	// Disk: the target's disk is slow or stalled until Heal.
	Disk bool
	// Links: some links between nodes are cut until Heal.
	Links bool
	// Pauses: the target's process is paused, continuously or periodically, until Heal.
	Pauses bool
	// Follower: the target is a follower, which stays down or slow until Heal.
	Follower bool
	// Orderly: the leader transfers leadership first. The fault takes effect when it is requested.
	Orderly bool
	// Mixed: Inject runs a sequence of faults, and heals each before the next. Results cover the whole sequence and
	// have no failover phases.
	Mixed bool
	// Lab: each node needs its own host in the network lab.
	Lab bool
	// Power: the target loses its unsynced data, so it needs a FUSE disk.
	Power bool
	// Pods: the nodes must run in pods that Kubernetes recreates.
	Pods bool
	// FaultPorts: the nodes must run with --enable-faults.
	FaultPorts bool
	// Seeded: the fault depends on Options.Seed.
	Seeded bool
	// Election says whether the fault causes a leader election.
	Election Election
	// WatchLeader: the observation window starts at the first reply of the new leader. Otherwise it starts when the
	// fault takes effect, and is the duration of the fault.
	WatchLeader bool
}

// Lasts reports whether the cluster serves clients while the fault is active. Results then include the throughput and
// latency during the fault, or during the whole sequence of a mixed fault.
func (t Traits) Lasts() bool { return t.Disk || t.Links || t.Pauses || t.Follower || t.Mixed }

// Majority reports whether the fault requires a cluster that keeps a quorum without one node.
func (t Traits) Majority() bool {
	return t.Links || t.Pauses || t.Follower || t.Orderly || t.Mixed || t.Kills && !t.All
}

// Heals reports whether Heal has anything to undo.
func (t Traits) Heals() bool { return t.Kills || t.Lasts() }

// The number of faults in a chaos trial, and the maximum duration of each.
const (
	ChaosFaults  = 3
	ChaosHoldMax = time.Second
)

// StepsTake estimates the duration of Inject in a cluster of the given size.
func (t Traits) StepsTake(nodes int) time.Duration {
	switch {
	case t.Mixed && t.All:
		return time.Duration(nodes) * time.Second
	case t.Mixed:
		return ChaosFaults * (ChaosHoldMax/2 + time.Second)
	default:
		return 0
	}
}

// Find returns the row of a kind. For an unknown kind, such as one from a later version, it returns false and a generic
// leader failure.
func Find(name string) (Kind, bool) {
	for _, k := range append(table[:len(table):len(table)], leaderStop) {
		if k.Name == name {
			return k, true
		}
	}
	return Kind{
		Name: name, Order: "Remove the leader", Traits: Traits{Kills: true, Election: ElectionSure},
	}, false
}

// Names returns the kinds that a scenario can use, in display order.
func Names() []string {
	var names []string
	for _, k := range table {
		names = append(names, k.Name)
	}
	return names
}
