package hosts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

const (
	// On a fast link nearby, a transfer of transferShort suffices. On a slow one, a retransmission timeout can take
	// most of that, and on a long one the congestion window needs transferTrips round trips to open.
	transferShort, transferLong, transferTrips = 150 * time.Millisecond, time.Second, 15
	// transfersMax bounds all transfers together.
	transfersMax = 8 * time.Second
	// A link is saturated if it carries at least linkFullMin of its measured bandwidth. Above linkFullMax, the
	// measurement has not found the limit of the link, but that of one new connection.
	linkFullMin, linkFullMax = 0.75, 2
	// cpuFullPercent is the use from which the CPUs of the load generator's host are saturated.
	cpuFullPercent = 90
)

// MeasureBandwidth adds the bandwidth between this host and each of the others to the hosts that [Hosts.Check] has
// described. It stays unknown for a host on the loopback interface, after an error, and once the time is used up.
func (h *Hosts) MeasureBandwidth(ctx context.Context, paths Paths) error {
	endpoints, closeAll, err := h.claimEndpoints(paths)
	if err != nil {
		return err
	}
	defer closeAll()

	within, cancel := context.WithTimeout(ctx, transfersMax)
	defer cancel()

	for i, c := range h.agents { // one at a time, because they share this host's link
		if c.IP().IsLoopback() {
			continue
		}

		host := &h.described[i]
		p := probe{endpoints[i][paths.Clients[0]], c.Hello().EchoKey, host.RoundTripsUs[len(h.agents)]}
		host.FromLoadBitsPerS = p.rate(within, agent.UploadRate)
		host.ToLoadBitsPerS = p.rate(within, agent.DownloadRate)
	}
	return context.Cause(ctx)
}

// probe measures the path to one echo port.
type probe struct {
	address, key string
	tripUs       float64
}

// rate returns the bits per second of one direction, or 0 if it is unknown.
func (p probe) rate(
	ctx context.Context, transfer func(ctx context.Context, address, key string, t agent.Transfer) (float64, error),
) float64 {
	opening := time.Duration(transferTrips * p.tripUs * float64(time.Microsecond))
	t := agent.Transfer{Omitted: opening / 3, Length: transferShort}
	if opening <= transferShort {
		if rate, err := transfer(ctx, p.address, p.key, t); err == nil && rate >= result.FastLinkBitsPerS {
			return rate
		}
	}

	t.Length = max(transferLong, opening)
	if end, ok := ctx.Deadline(); ok && time.Until(end) < t.Length {
		return 0
	}
	rate, err := transfer(ctx, p.address, p.key, t)
	if err != nil {
		return 0
	}
	return rate
}

// Unmeasured returns a warning if no link of the load has a known bandwidth, so that [Hosts.LoadLimit] cannot judge it.
// h may be nil.
func (h *Hosts) Unmeasured() []result.Finding {
	if h == nil || h.all()[0].IP().IsLoopback() || slices.ContainsFunc(h.described, hasBandwidth) {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.BandwidthUnknown, 0, nil)}
}

func hasBandwidth(h result.Host) bool { return h.FromLoadBitsPerS > 0 && h.ToLoadBitsPerS > 0 }

// LoadLimit returns a finding if the load saturated its own host, or its link to the leader, during the window. If that
// link is unknown, any node's link counts. h may be nil.
func (h *Hosts) LoadLimit(w hostwatch.Window, leader uint64) []result.Finding {
	if h == nil {
		return nil
	}

	why := loadLimit(h.described, loadUsage(w, len(h.described)-1), leader)
	if why == "" {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.LoadLimited, 0, finding.Values{finding.Detail: why})}
}

// loadUsage returns the usage of the load generator's host, or nil. Only Linux reports its traffic. Elsewhere, the
// nodes give a lower bound: what they send to each other cancels out, which leaves the load's net traffic.
func loadUsage(w hostwatch.Window, nodes int) *result.HostUsage {
	used := w.On(0).Usage()
	if used == nil || used.SentBitsPerS > 0 {
		return used
	}

	var net float64
	for node := 1; node <= nodes; node++ {
		u := w.On(node).Usage()
		if u == nil {
			return used
		}
		net += u.ReceivedBitsPerS - u.SentBitsPerS
	}
	used.SentBitsPerS = max(0, net)
	used.ReceivedBitsPerS = max(0, -net)
	return used
}

// loadLimit describes the resource of the last host that is saturated, or returns "".
func loadLimit(all []result.Host, used *result.HostUsage, leader uint64) string {
	if used == nil {
		return ""
	}

	nodes, load := all[:len(all)-1], all[len(all)-1]
	fills := func(rate, bandwidth float64) bool {
		return bandwidth > 0 && rate >= linkFullMin*bandwidth && rate <= linkFullMax*bandwidth
	}
	if i := int(leader) - 1; i >= 0 && i < len(nodes) && hasBandwidth(nodes[i]) {
		nodes = nodes[i : i+1]
	}

	const link = "it %s %.1f Mbit/s, and the link %s node %d carries %.1f Mbit/s"
	for _, h := range nodes {
		switch {
		case fills(used.SentBitsPerS, h.FromLoadBitsPerS):
			return fmt.Sprintf(link, "sent", used.SentBitsPerS/1e6, "to", h.Node, h.FromLoadBitsPerS/1e6)
		case fills(used.ReceivedBitsPerS, h.ToLoadBitsPerS):
			return fmt.Sprintf(link, "received", used.ReceivedBitsPerS/1e6, "from", h.Node, h.ToLoadBitsPerS/1e6)
		}
	}

	if used.CPUPercent >= cpuFullPercent && !hasKernelOf(all[:len(all)-1], load) {
		return fmt.Sprintf("it used %.0f%% of the CPUs", used.CPUPercent)
	}
	return ""
}
