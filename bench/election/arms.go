package election

import (
	"fmt"
	"time"
)

// Timeouts are the bounds of an election timeout.
type Timeouts struct{ Min, Max time.Duration }

// String formats the range in the style of the Raft paper, such as "150–300 ms".
func (t Timeouts) String() string {
	return fmt.Sprintf("%d–%d ms", t.Min.Milliseconds(), t.Max.Milliseconds())
}

// Heartbeat returns the heartbeat interval, which is half of the minimum timeout, as in the Raft paper.
func (t Timeouts) Heartbeat() time.Duration { return t.Min / 2 }

func ms(low, high int) Timeouts {
	return Timeouts{Min: time.Duration(low) * time.Millisecond, Max: time.Duration(high) * time.Millisecond}
}

// Randomness returns the timeouts of the first panel of Figure 16 in the Raft paper.
func Randomness() []Timeouts {
	return []Timeouts{ms(150, 150), ms(150, 151), ms(150, 155), ms(150, 175), ms(150, 200), ms(150, 300)}
}

// Scale returns the timeouts of the second panel of Figure 16 in the Raft paper.
func Scale() []Timeouts {
	return []Timeouts{ms(12, 24), ms(25, 50), ms(50, 100), ms(100, 200), ms(150, 300)}
}

// Protocol selects the election extensions.
type Protocol struct {
	PreVote     bool // thesis §9.6
	CheckQuorum bool // thesis §6.2, §4.2.3
}

// paper returns the basic protocol of the Raft paper. product returns raftmark's default protocol.
func paper() Protocol   { return Protocol{} }
func product() Protocol { return Protocol{PreVote: true, CheckQuorum: true} }

// String names the protocol.
func (p Protocol) String() string {
	switch {
	case p.PreVote && p.CheckQuorum:
		return "pre-vote and check-quorum"
	case p.PreVote:
		return "pre-vote"
	case p.CheckQuorum:
		return "check-quorum"
	default:
		return "paper"
	}
}

// Ending is how the leader stops.
type Ending string

// The ways in which the leader can stop.
const (
	Crash    Ending = "crash"
	Shutdown Ending = "shutdown" // the leader transfers leadership first (thesis §3.10)
)

// Priorities selects the preferred leader.
type Priorities string

// The priorities.
const (
	Equal         Priorities = "equal"
	LeaderFirst   Priorities = "leader first"   // the initial leader has the highest priority
	FollowerFirst Priorities = "follower first" // one follower has the highest priority
)

// Group is a set of arms that are compared with each other.
type Group string

// The groups.
const (
	GroupRandomness  Group = "randomness"  // first panel of Figure 16
	GroupScale       Group = "scale"       // second panel of Figure 16
	GroupProtocol    Group = "protocol"    // pre-vote and check-quorum on and off
	GroupOperations  Group = "operations"  // load, priorities and graceful shutdown
	GroupSensitivity Group = "sensitivity" // other splits of the broadcast time between network and disk
	// GroupProductRandomness and GroupProductScale repeat the two panels with pre-vote and check-quorum enabled.
	GroupProductRandomness Group = "product randomness"
	GroupProductScale      Group = "product scale"
)

// Arm is one configuration under study.
type Arm struct {
	Name       string
	Groups     []Group
	Timeouts   Timeouts
	Protocol   Protocol
	Ending     Ending
	Priorities Priorities
	Load       bool  // run under load instead of starting from worst-case unequal logs
	Model      Model // network and disk latencies

	servers   int           // cluster size; 0 means five
	heartbeat time.Duration // 0 means half of the minimum timeout
	adaptive  bool
	// afterCrash, if not nil, delays messages after the leader has stopped.
	afterCrash *Disturbance
}

// arms returns the arms in which the leader crashes or shuts down.
func (o Options) arms() []Arm {
	var all []Arm
	add := func(a Arm, groups ...Group) {
		a.Groups, a.Name = groups, a.name()
		for i := range all {
			if all[i].Name == a.Name {
				all[i].Groups = append(all[i].Groups, groups...)
				return
			}
		}
		all = append(all, a)
	}

	base := Arm{Ending: Crash, Priorities: Equal, Model: o.Model}
	of := func(t Timeouts, p Protocol, change ...func(*Arm)) Arm {
		a := base
		a.Timeouts = t
		a.Protocol = p
		for _, f := range change {
			f(&a)
		}
		return a
	}

	for _, t := range Randomness() {
		add(of(t, paper()), GroupRandomness)
	}
	for _, t := range Scale() {
		add(of(t, paper()), GroupScale)
	}

	for _, p := range []Protocol{paper(), {PreVote: true}, {CheckQuorum: true}, product()} {
		add(of(ms(150, 300), p), GroupProtocol)
	}
	for _, t := range Randomness() {
		add(of(t, product()), GroupProductRandomness)
	}

	for _, t := range Scale() {
		add(of(t, product()), GroupProductScale)
	}
	load := func(a *Arm) { a.Load = true }
	add(of(ms(150, 300), paper(), load), GroupOperations)
	add(of(ms(150, 300), product(), load), GroupOperations)
	for _, p := range []Priorities{LeaderFirst, FollowerFirst} {
		add(of(ms(150, 300), product(), load, func(a *Arm) { a.Priorities = p }), GroupOperations)
	}

	add(of(ms(150, 300), product(), load, func(a *Arm) { a.Ending = Shutdown }), GroupOperations)
	for _, m := range append([]Model{o.Model}, Models()...) {
		for _, t := range []Timeouts{ms(12, 24), ms(150, 155), ms(150, 300)} {
			add(of(t, paper(), func(a *Arm) { a.Model = m }), GroupSensitivity)
		}
	}
	return all
}

// steadyArms returns the arms in which no leader crashes.
func (o Options) steadyArms() []Arm {
	var all []Arm
	for _, p := range []Protocol{paper(), product()} {
		for _, t := range Scale() {
			a := Arm{Timeouts: t, Protocol: p, Ending: Crash, Priorities: Equal, Model: o.Model}
			a.Name = a.name()
			all = append(all, a)
		}
	}
	return all
}

// name returns a name that uniquely identifies the arm.
func (a Arm) name() string {
	name := fmt.Sprintf("election=%v..%v,protocol=%s", a.Timeouts.Min, a.Timeouts.Max, a.Protocol)
	if a.Load {
		name += ",load=yes"
	}
	if a.Priorities != Equal && a.Priorities != "" {
		name += ",priority=" + string(a.Priorities)
	}
	if a.Ending != Crash {
		name += ",ending=" + string(a.Ending)
	}
	if a.Model.Name != PaperModel().Name {
		name += ",model=" + a.Model.Name
	}
	return name
}
