package scenario

import (
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// LabPlan returns the network emulator's configuration for the links of nodes and clients.
func LabPlan(s Scenario, seed uint64) relay.Plan {
	var plan relay.Plan
	if len(s.Regions) > 0 {
		plan = s.regionPlan()
	} else {
		plan = s.nodePlan()
	}

	plan.Seed = seed
	if s.HostBandwidth > 0 {
		plan.HostRates = map[int]int64{}
		for node := range min(s.Nodes, nodesMax) {
			plan.HostRates[node+1] = int64(s.HostBandwidth)
		}
	}
	return plan
}

// nodePlan gives each pair of hosts its own link.
func (s Scenario) nodePlan() relay.Plan {
	plan := relay.Plan{All: s.Link.wire()}
	add := func(from, to int, link relay.Link) {
		plan.Pairs = append(plan.Pairs, relay.Pair{From: from, To: to, Link: link})
	}
	for _, pair := range s.Links {
		from, _ := strconv.Atoi(string(pair.From)) // Validate reports a name
		to, _ := strconv.Atoi(string(pair.To))     // 0 matches all hosts
		add(from, to, pair.wire())
		if !pair.OneWay {
			add(to, from, pair.wire())
		}
	}
	add(netlab.ClientHost, 0, s.ClientLink.wire()) // added last, so it takes precedence
	add(0, netlab.ClientHost, s.ClientLink.wire())
	return plan
}

// regionHosts returns the lab's hosts in each region: its nodes, and its clients' host.
func (s Scenario) regionHosts() map[string][]int {
	hosts := map[string][]int{}
	regions := s.Regions.byNode()
	for i, region := range regions[:min(len(regions), nodesMax)] { // Validate has not checked the number yet
		hosts[region] = append(hosts[region], i+1)
	}
	for origin, clients := range s.Clients.hosts() {
		hosts[clients.Name] = append(hosts[clients.Name], netlab.ClientHostOf(origin))
	}
	return hosts
}

// regionPlan connects each region to each other one by one line, which all of their hosts share.
func (s Scenario) regionPlan() (plan relay.Plan) {
	hosts := s.regionHosts()
	names := s.Regions.names()
	names = names[:min(len(names), regionsMax)] // Validate has not checked the number yet
	for _, from := range names {
		for _, to := range names {
			s.connectRegions(&plan, s.regionLink(from, to).wire(), hosts[from], hosts[to], from == to)
		}
	}
	return plan
}

// connectRegions adds the links from the hosts of one region to those of another, or of the same one.
func (s Scenario) connectRegions(plan *relay.Plan, link relay.Link, senders, receivers []int, inside bool) {
	if !inside {
		plan.Lines = append(plan.Lines, relay.Line{From: senders, To: receivers, Channel: link.Channel})
	}

	for _, from := range senders {
		for _, to := range receivers {
			if from == to {
				continue
			}

			var own relay.Link
			if ofClients := max(from, to) > nodesMax; ofClients {
				own = s.ClientLink.wire()
			}
			own.Delay = link.Delay
			own.Jitter = min(own.Jitter+link.Jitter, link.Delay)
			own.Reorder += link.Reorder
			plan.Pairs = append(plan.Pairs, relay.Pair{From: from, To: to, Link: own})

			if inside { // a switch gives each pair of hosts its own path
				plan.Lines = append(plan.Lines, relay.Line{From: []int{from}, To: []int{to}, Channel: link.Channel})
			}
		}
	}
}

// regionLink returns the conditions from one region to another, or inside one.
func (s Scenario) regionLink(from, to string) Link {
	link := s.givenRegionLink(from, to)
	trip, _ := s.RoundTrips.between(from, to) // Validate reports a missing one
	link.Delay = trip / 2
	link.Jitter = min(link.Jitter, link.Delay)
	return link
}

// givenRegionLink is [Scenario.regionLink] before the round trips apply. Each entry of s.Links changes only the values
// that it gives.
func (s Scenario) givenRegionLink(from, to string) (link Link) {
	if from != to {
		link = s.Link
	}
	for _, pair := range s.Links {
		if pair.covers(from, to) {
			link = pair.over(link)
		}
	}
	return link
}

func (l Link) wire() relay.Link {
	return relay.Link{
		Delay:   time.Duration(l.Delay),
		Jitter:  time.Duration(l.Jitter),
		Reorder: l.Reorder,
		Loss:    l.Loss,
		Burst:   l.Burst,
		Rate:    int64(l.Bandwidth),
		Queue:   int(l.Queue),
	}
}

// LossAndJitter returns the maximum packet loss and the maximum one-way jitter between two nodes.
func LossAndJitter(s Scenario) (loss float64, jitter time.Duration) {
	plan := LabPlan(s.profiled(), 0)
	for from := 1; from <= s.Nodes; from++ {
		for to := 1; to <= s.Nodes; to++ {
			if link := plan.Between(from, to); from != to {
				loss = max(loss, link.Loss, plan.Shared(from, to).Loss) // between nodes, one of the two is 0
				jitter = max(jitter, link.Jitter)
			}
		}
	}
	return loss, jitter
}
