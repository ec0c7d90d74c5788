package faultkind

import "time"

// Kind is one kind of fault.
type Kind struct {
	Name string
	Does string // description, such as "kills a follower"
	// Order describes the fault in the imperative, such as "Kill the leader". It is used in titles.
	Order string
	needs []Ability
	Traits
	Made string // injection method and its limitations; may be empty
}

// Election says whether a fault causes a leader election.
type Election string

// The values of Election.
const (
	ElectionNone     Election = "none" // an election is unexpected
	ElectionPossible Election = "possible"
	ElectionSure     Election = "sure" // an election is required; a trial without one tested no failover
)

// Traits describe a kind of fault.
type Traits struct {
	// Kills is set if injecting the fault terminates processes, and healing it restarts them.
	Kills bool
	// All is set if the fault affects every node.
	All bool
	// Region is set if the fault affects all nodes of one region, whether or not the leader is among them.
	Region bool
	// Disk is set if the target's disk is slow or stalled until the fault is healed.
	Disk bool
	// Links is set if some links between nodes are cut until the fault is healed.
	Links bool
	// Pauses is set if the target's process is paused, continuously or periodically, until the fault is healed.
	Pauses bool
	// Follower is set if the target is a follower, which stays down or slow until the fault is healed.
	Follower bool
	// Orderly is set if the leader transfers leadership first. Such a fault is timed from the moment it is requested.
	Orderly bool
	// Mixed is set if the fault is a sequence of faults, each of which is healed before the next. The results cover the
	// whole sequence and have no failover phases.
	Mixed bool
	// Ongoing is set if the fault keeps acting until it is healed, so that it can cause a gap at any time.
	Ongoing bool
	// Lab is set if each node needs its own emulated host in the network lab.
	Lab bool
	// Power is set if the target loses its unsynced data, which requires a FUSE disk.
	Power bool
	// Pods is set if the nodes must run in pods that Kubernetes recreates.
	Pods bool
	// FaultPorts is set if the nodes must run with --enable-faults.
	FaultPorts bool
	// Seeded is set if the fault depends on the random seed.
	Seeded bool
	// Election says whether the fault causes a leader election.
	Election Election
	// WatchLeader is set if the observation window starts at the new leader's first reply. Otherwise the window starts
	// when the fault takes effect, and the fault stays active until the window ends.
	WatchLeader bool
}

// Lasts reports whether the cluster serves clients while the fault is active. Results then include the throughput and
// latency during the fault, or during the whole sequence of a mixed fault.
func (t Traits) Lasts() bool {
	return t.Disk || t.Links || t.Pauses || t.Follower || t.Mixed || t.Region
}

// OfTrial returns the traits of one trial. The loss of a region is a failure of the leader or of followers, depending
// on where the leader was.
func (t Traits) OfTrial(sparedLeader bool) Traits {
	switch {
	case t.Region && sparedLeader:
		t.Follower = true
		t.Election = ElectionNone
	case t.Region:
		t.WatchLeader = true
		t.Election = ElectionSure
	}
	return t
}

// Majority reports whether the fault requires a cluster that is large enough to keep a quorum with one node down.
func (t Traits) Majority() bool {
	return t.Links || t.Pauses || t.Follower || t.Orderly || t.Mixed || (t.Kills && !t.All)
}

// Heals reports whether the fault must be undone after a trial.
func (t Traits) Heals() bool { return t.Kills || t.Lasts() }

// The number of faults in a chaos trial, and the maximum duration of each.
const (
	ChaosFaults  = 3
	ChaosHoldMax = time.Second
)

// StepsTake estimates how long it takes to inject the fault into a cluster of the given size.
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

// Find returns the kind with the given name. For an unknown name, such as one from a later version, it returns a
// generic leader failure and false.
func Find(name string) (Kind, bool) {
	for _, k := range append(table[:len(table):len(table)], leaderStop) {
		if k.Name == name {
			return k, true
		}
	}
	return Kind{
		Name:  name,
		Order: "Remove the leader",
		Kills: true, Election: ElectionSure,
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

// Describe returns a short description of a kind.
func Describe(name string) string {
	if k, ok := Find(name); ok {
		return k.Does
	}
	return "unknown"
}

// TraitsOf returns the traits of a kind that is to be injected. An unknown kind has the traits of [NoOp].
func TraitsOf(name string) Traits {
	k, ok := Find(name)
	if !ok {
		k, _ = Find(NoOp)
	}
	return k.Traits
}
