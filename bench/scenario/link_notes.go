package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/loadgen"
)

// linkNotes returns at most one note about the bandwidth and one about the jitter, each for the first arm concerned.
func linkNotes(s Scenario) (notes []string) {
	arms, _ := validArms(s) // Arms reports the error
	for _, noteOf := range []func(Scenario) string{Scenario.bandwidthNote, Scenario.jitterNote} {
		for _, arm := range arms {
			note := noteOf(arm.Scenario.profiled())
			if note == "" {
				continue
			}
			if len(arms) > 1 {
				note = "arm " + arm.Name + ": " + note
			}
			notes = append(notes, note)
			break
		}
	}
	return notes
}

// bottleneck is a line, a link, or one direction of a host's interface.
type bottleneck struct {
	name      string
	bandwidth Bandwidth
}

// bandwidthNote names the bottleneck that the payload of the steady load exceeds by the largest factor, if any. Unless
// the scenario places the leader, any node can lead.
func (s Scenario) bandwidthNote() (note string) {
	if !HasSteady(s) || s.Steady <= 0 {
		return ""
	}

	plan := LabPlan(s, 0)
	placed := NodesAt(s, LeaderPlace(s))
	worst := 1.0
	for leader := 1; leader <= s.Nodes; leader++ {
		if placed != nil && !slices.Contains(placed, uint64(leader)) {
			continue
		}

		traffic := s.payloadTraffic(plan, leader)
		byName := func(a, b bottleneck) int { return strings.Compare(a.name, b.name) }
		for _, b := range slices.SortedFunc(maps.Keys(traffic), byName) {
			if factor := traffic[b] / float64(b.bandwidth); factor > worst {
				worst = factor
				note = fmt.Sprintf("the load exceeds %s: its payload alone needs %s of %s if node %d leads; "+
					"lower load.rate or load.payload, or raise the bandwidth",
					b.name, roundedAbove(traffic[b], b.bandwidth), b.bandwidth, leader)
			}
		}
	}
	return note
}

// roundedAbove rounds a rate to whole kB/s, unless it would then no longer exceed the limit.
func roundedAbove(bytesPerS float64, limit Bandwidth) Bandwidth {
	if rounded := Bandwidth(math.Round(bytesPerS/1e3) * 1e3); rounded > limit {
		return rounded
	}
	return Bandwidth(math.Ceil(bytesPerS))
}

// payloadTraffic returns the mean bytes per second of written values at each bottleneck. It is a lower bound of the
// traffic: it omits headers, and reads, which may miss or go to another node. With compression, only the random bytes
// of a value count between nodes.
func (s Scenario) payloadTraffic(plan relay.Plan, leader int) map[bottleneck]float64 {
	steady := time.Duration(s.Steady)
	writeShare := 1 - s.Load.ReadShare - s.Load.IncrShare - s.Load.CASShare
	writes := s.Load.operations(0, steady) / steady.Seconds() * writeShare
	workload := s.Workload()
	written := writes * float64(workload.PayloadMean())
	replicated := written
	switch {
	case s.Compression && cmp.Or(workload.Filler, loadgen.FillerRandom) == loadgen.FillerRandom:
		replicated -= writes * loadgen.IDBytes
	case s.Compression:
		replicated = 0
	}

	traffic := map[bottleneck]float64{}
	send := func(from, to int, bytesPerS float64) {
		for _, b := range s.bottlenecks(plan, from, to) {
			traffic[b] += bytesPerS
		}
	}
	for origin, clients := range s.Clients.hosts() {
		send(netlab.ClientHostOf(origin), leader, clients.Share*written)
	}
	for follower := 1; follower <= s.Nodes; follower++ {
		if follower != leader {
			send(leader, follower, replicated)
		}
	}
	return traffic
}

// bottlenecks returns the limits of the bandwidth from one host to another.
func (s Scenario) bottlenecks(plan relay.Plan, from, to int) []bottleneck {
	sender, senderRegion := s.describeHost(from)
	receiver, receiverRegion := s.describeHost(to)
	pair := "from " + sender + " to " + receiver
	line := pair
	if senderRegion != receiverRegion {
		line = "from " + senderRegion + " to " + receiverRegion
	}

	return slices.DeleteFunc([]bottleneck{
		{"the line " + line, Bandwidth(plan.Shared(from, to).Rate)},
		{"the link " + pair, Bandwidth(plan.Between(from, to).Rate)},
		{"the outgoing host_bandwidth of " + sender, Bandwidth(plan.HostRates[from])},
		{"the incoming host_bandwidth of " + receiver, Bandwidth(plan.HostRates[to])},
	}, func(b bottleneck) bool { return b.bandwidth == 0 })
}

// describeHost returns the name of a host of the lab, and its region if it has one.
func (s Scenario) describeHost(host int) (name, region string) {
	for r, hosts := range s.regionHosts() {
		if slices.Contains(hosts, host) {
			region = r
		}
	}

	switch {
	case host <= nodesMax:
		return fmt.Sprint("node ", host), region
	case region != "":
		return "the clients in " + region, region
	default:
		return "the clients", ""
	}
}

// jitterNote names the largest reduction of a jitter to the delay between two regions, if any.
func (s Scenario) jitterNote() (note string) {
	hasClients := func(region string) bool { return s.Clients.index(region) >= 0 }
	hasNodes := func(region string) bool { return NodesAt(s, region) != nil }

	var worst Duration
	for _, from := range s.Regions.names() {
		for _, to := range s.Regions.names() {
			given := s.givenRegionLink(from, to).Jitter
			if (hasClients(from) && hasNodes(to)) || (hasNodes(from) && hasClients(to)) {
				given += s.ClientLink.Jitter
			}

			if delay := s.regionLink(from, to).Delay; given-delay > worst {
				worst = given - delay
				note = fmt.Sprintf("jitter is limited to each line's delay, which is half of its round trip: "+
					"from %s to %s, it is %s instead of %s", from, to, delay, given)
			}
		}
	}
	return note
}
