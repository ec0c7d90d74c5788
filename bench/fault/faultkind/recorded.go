package faultkind

// recorded returns the traits of a kind that a result names. A later release may have added the kind; see [Find].
func recorded(name string) Traits {
	k, _ := Find(name)
	return k.Traits
}

// ElectionFollows reports whether this kind of fault must cause an election.
func ElectionFollows(name string) bool { return recorded(name).Election == ElectionSure }

// Survived reports whether the leader is expected to keep its leadership during this kind of fault.
func Survived(name string) bool { return recorded(name).Election == ElectionNone && name != NoOp }

// CutsLinks reports whether this kind of fault partitions the network.
func CutsLinks(name string) bool { return recorded(name).Links }

// HitsFollower reports whether this kind of fault targets a follower instead of the leader.
func HitsFollower(name string) bool { return recorded(name).Follower }

// TransfersLeadership reports whether this kind of fault transfers leadership, so that no failure detection is needed.
func TransfersLeadership(name string) bool { return recorded(name).Orderly }

// IsMixed reports whether this kind of fault has several steps, each of which may change the leader. Such trials are
// not split into failover phases.
func IsMixed(name string) bool { return recorded(name).Mixed }

// CrashesLeader reports whether this kind of fault ends the leader's process without a transfer, while its host still
// closes the connections. Disconnect hints shorten the outage of such a fault.
func CrashesLeader(name string) bool {
	t := recorded(name)
	return t.Kills && !t.Follower && !t.All && !t.Orderly && !t.Lab && !t.Power
}

// SilencesLeader reports whether this kind of fault causes an election that only a timeout can start.
func SilencesLeader(name string) bool {
	t := recorded(name)
	return t.Election == ElectionSure && !t.All && !t.Orderly && !CrashesLeader(name)
}
