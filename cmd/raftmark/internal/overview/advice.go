package overview

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/raftmark/raftmark/bench/election"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/advise"
	"github.com/raftmark/raftmark/reports/format"
)

// assumedFsync is the default of raftmark advise. The disks of the planned cluster are not those of this host.
const assumedFsync = time.Millisecond

// Advice holds the election settings that suit a deployment's network, as far as the user has not set them.
type Advice struct {
	Reasons []string // one sentence for each setting

	timeouts   election.Timeouts // zero to keep the scenario's
	priorities map[string]int
}

// Advise returns the advice for the network of a part. If its arms differ, the timeouts suit the worst of them.
func Advise(ctx context.Context, part scenario.Scenario) (a Advice, err error) {
	if scenario.Foreign(part) {
		a.Reasons = []string{"No transports are compared, and no node settings are advised. The nodes of a system " +
			"file keep their own transport and election timeouts, and have no election priorities."}
		return a, nil
	}
	if part.Nodes < 2 {
		return a, nil
	}

	if !setsTimeouts(part) {
		if err := a.chooseTimeouts(ctx, part); err != nil {
			return a, err
		}
	}
	if len(part.Priorities) == 0 {
		a.choosePriorities(part)
	}
	return a, nil
}

func setsTimeouts(s scenario.Scenario) bool {
	for _, axis := range []string{"heartbeat", "election", "election.min", "election.max"} {
		if s.Axes[axis] != nil {
			return true
		}
	}
	return scenario.HasOwnTimeouts(s) || s.Election.RoundTrips != 0
}

func (a *Advice) chooseTimeouts(ctx context.Context, part scenario.Scenario) error {
	o := advise.Options{SpuriousPerDay: 1, Trials: 1} // the overview measures the outage itself
	o.Network.RoundTrip = advise.RoundTripMin
	arms, _ := scenario.Arms(part) // the caller has validated them
	for _, arm := range arms {
		s := arm.Scenario
		_, _, slowest := scenario.SlowestLink(s)
		o.Network.RoundTrip = max(o.Network.RoundTrip, slowest)
		o.Sync = max(o.Sync, assumedFsync+s.SyncDelay.Max)

		loss, jitter := scenario.LossAndJitter(s)
		o.Network.Loss = max(o.Network.Loss, loss)
		o.Network.Jitter = min(max(o.Network.Jitter, 2*jitter), o.Network.RoundTrip)
	}

	network := fmt.Sprintf("a round trip of %s and %.3g%% packet loss",
		format.Time(float64(o.Network.RoundTrip.Microseconds())), 100*o.Network.Loss)
	answer, err := advise.For(ctx, o)
	if ctx.Err() != nil {
		return err
	}
	if err != nil || answer.Best < 0 { // the network is beyond the limits of the simulation
		a.Reasons = append(a.Reasons, "`raftmark advise` has no election timeouts for "+network+
			", so they are ten round trips, which may cause spurious elections.")
		return nil
	}

	a.timeouts = answer.Prices[answer.Best].Timeouts
	a.Reasons = append(a.Reasons, "The election timeouts are those of `raftmark advise` for "+network+
		". On quiet hosts, they cause at most one spurious election per day.")
	return nil
}

// choosePriorities ranks the nodes by the time that a write spends on the links under them. The highest priority has at
// least two nodes, because otherwise every failure of the best node would cost a second election timeout.
func (a *Advice) choosePriorities(s scenario.Scenario) {
	nodes := scenario.NodesByWriteTrip(s)
	levels := make([]int, len(nodes)) // 0 is the highest
	for i := 2; i < len(nodes); i++ {
		levels[i] = levels[i-1]
		if scenario.WriteTrip(s, nodes[i]) != scenario.WriteTrip(s, nodes[i-1]) {
			levels[i]++
		}
	}

	lowest := levels[len(levels)-1]
	if lowest == 0 {
		return
	}

	a.priorities = map[string]int{}
	for i, node := range nodes {
		a.priorities[string(scenario.PlaceOf(s, node))] = lowest - levels[i]
	}
	a.Reasons = append(a.Reasons, "The priorities make elections prefer the leader's place, and then the places with "+
		"the fastest writes. A node with a lower priority wins if it has a longer log, or if all others are down, after "+
		"one more election timeout. Leadership returns to the highest priority once that node has caught up.")
}

// Apply gives a part the advised settings.
func (a Advice) Apply(s *scenario.Scenario) {
	if a.priorities != nil {
		s.Priorities = maps.Clone(a.priorities)
	}
	if a.timeouts == (election.Timeouts{}) {
		return
	}

	s.Heartbeat = scenario.Duration(a.timeouts.Heartbeat())
	s.Election = scenario.Election{Min: scenario.Duration(a.timeouts.Min), Max: scenario.Duration(a.timeouts.Max)}
	if len(s.Faults) > 0 { // a node with the lowest priority waits several timeouts
		s.Trial.Recover = max(s.Trial.Recover, 10*s.Election.Max)
	} else {
		s.Trial.Recover = max(s.Trial.Recover, s.Election.Max)
	}
}
