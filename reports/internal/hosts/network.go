package hosts

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// withClients returns all hosts in the order of the manifest.
func (h *Hosts) withClients() []result.Host {
	if h.Clients == nil {
		return h.All
	}
	return append(slices.Clone(h.All), *h.Clients)
}

// placeName names a host by its role, which also distinguishes hosts with the same name.
func placeName(h result.Host) string {
	if h.Node == 0 {
		return "clients"
	}
	return fmt.Sprintf("%d: %s", h.Node, h.Name)
}

// Topology returns the round trips between the hosts, or nil if they were not measured.
func (h *Hosts) Topology() *result.Topology {
	return result.TopologyOfHosts(h.withClients(), placeName)
}

// roundTripUs returns the round trip from the i-th node to the j-th, or to the clients if j is the number of nodes. It
// is 0 if it is unknown: 0.5.0 stored only those to the clients.
func (h *Hosts) roundTripUs(i, j int) float64 {
	switch host := &h.All[i]; {
	case j < len(host.RoundTripsUs):
		return host.RoundTripsUs[j]
	case j == len(h.All) && host.RoundTripUs.P50 != nil:
		return *host.RoundTripUs.P50
	}
	return 0
}

// NetworkDifferences returns the round trips and bandwidths that differ between two results with the same number of
// hosts.
func NetworkDifferences(was, now *Hosts) []Difference {
	return slices.Concat(roundTripDifferences(was, now), bandwidthDifferences(was, now))
}

// bandwidthDifferences returns the links of the load whose bandwidth differs by more than one transfer can err.
func bandwidthDifferences(was, now *Hosts) (all []Difference) {
	const factorMax = 2
	for i := range min(len(was.All), len(now.All)) {
		a, b := &was.All[i], &now.All[i]
		add := func(what string, before, after float64) {
			if low := min(before, after); low > 0 && low < result.FastLinkBitsPerS && max(before, after) > factorMax*low {
				all = append(all, Difference{
					What: fmt.Sprintf(what, i+1),
					Was:  bandwidth(before),
					Now:  bandwidth(after),
				})
			}
		}
		add("bandwidth from the clients to node %d", a.FromLoadBitsPerS, b.FromLoadBitsPerS)
		add("bandwidth from node %d to the clients", a.ToLoadBitsPerS, b.ToLoadBitsPerS)
	}
	return all
}

func roundTripDifferences(was, now *Hosts) (all []Difference) {
	nodes := min(len(was.All), len(now.All))
	jitterUs := result.JitterUs(was.withClients(), now.withClients())
	for i := range nodes {
		for j := i + 1; j <= nodes; j++ {
			a, b := was.roundTripUs(i, j), now.roundTripUs(i, j)
			if a == 0 || b == 0 || result.SameRoundTrip(a, b, jitterUs) {
				continue
			}

			to := fmt.Sprint("node ", j+1)
			if j == nodes {
				to = "the clients"
			}
			what := fmt.Sprintf("round trip from node %d to %s", i+1, to)
			all = append(all, Difference{What: what, Was: format.Time(a), Now: format.Time(b)})
		}
	}
	return all
}

// RoundTripRange describes the shortest and the longest round trip, or returns "" if they were not measured.
func (h *Hosts) RoundTripRange() string {
	var all []float64
	for _, host := range h.All {
		all = append(all, host.RoundTripsUs...)
	}

	all = slices.DeleteFunc(all, func(us float64) bool { return us == 0 })
	if len(all) == 0 {
		return ""
	}
	return "round trips of " + format.Span(format.Time(slices.Min(all)), " to ", format.Time(slices.Max(all)))
}

// SlowLinks describes the bandwidths of the load's links that are below [result.FastLinkBitsPerS], or returns "".
func (h *Hosts) SlowLinks() string {
	var all []float64
	for _, host := range h.All {
		all = append(all, host.FromLoadBitsPerS, host.ToLoadBitsPerS)
	}

	all = slices.DeleteFunc(all, func(bitsPerS float64) bool {
		return bitsPerS == 0 || bitsPerS >= result.FastLinkBitsPerS
	})
	if len(all) == 0 {
		return ""
	}
	return "client links of " + format.Span(bandwidth(slices.Min(all)), " to ", bandwidth(slices.Max(all)))
}

func bandwidth(bitsPerS float64) string { return fmt.Sprintf("%.1f Mbit/s", bitsPerS/1e6) }
