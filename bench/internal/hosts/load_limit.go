package hosts

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

const (
	// A first transfer lasts for transferFirst. If it is slower than fastBitsPerS, the congestion window may still have
	// been opening, or a retransmission timeout may have taken most of it. A longer one then replaces it. All transfers
	// together last for at most transfersMax.
	transferFirst, transfersMax = 150 * time.Millisecond, 7 * time.Second
	fastBitsPerS                = 800e6
	// A link is saturated if it carries at least linkFullMin of its measured bandwidth. Above linkFullMax, the
	// measurement has not found the limit of the link, but that of one new connection.
	linkFullMin, linkFullMax = 0.75, 2
	// cpuFullPercent is the use from which the CPUs of the load generator's host are saturated.
	cpuFullPercent = 90
)

// MeasureBandwidth adds the bandwidth between this host and each of the others to the hosts that [Hosts.Check] has
// described. It skips hosts on the loopback interface.
func (h *Hosts) MeasureBandwidth(ctx context.Context, paths Paths) error {
	endpoints, closeAll, err := h.claimEndpoints(paths)
	if err != nil {
		return err
	}
	defer closeAll()

	for i, c := range h.agents { // one at a time, because they share this host's link
		if c.IP().IsLoopback() {
			continue
		}

		measure := func(rateOf func(context.Context, string, string, time.Duration) (float64, error)) (float64, error) {
			address, key := endpoints[i][paths.Clients[0]], c.Hello().EchoKey
			rate, err := rateOf(ctx, address, key, transferFirst)
			if rest := transfersMax/time.Duration(2*len(h.agents)) - transferFirst; err == nil && rate < fastBitsPerS &&
				rest > transferFirst {
				return rateOf(ctx, address, key, rest)
			}
			return rate, err
		}

		host := &h.described[i]
		if host.FromLoadBitsPerS, err = measure(agent.UploadRate); err == nil {
			host.ToLoadBitsPerS, err = measure(agent.DownloadRate)
		}
		if err != nil {
			return fmt.Errorf("host %s: %w", c.Name(), err)
		}
	}
	return nil
}

// LoadLimit returns a finding if the load saturated its own host, or its link to the leader, during the window. If the
// leader is 0, any node's link counts. h may be nil.
func (h *Hosts) LoadLimit(w hostwatch.Window, leader uint64) []result.Finding {
	if h == nil {
		return nil
	}

	why := loadLimit(h.described, w.On(0).Usage(), leader)
	if why == "" {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.LoadLimited, 0, finding.Values{finding.Detail: why})}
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
	const link = "it %s %.1f Mbit/s, and the link %s node %d carries %.1f Mbit/s"
	for _, h := range nodes {
		switch {
		case leader != 0 && h.Node != leader:
		case fills(used.SentBitsPerS, h.FromLoadBitsPerS):
			return fmt.Sprintf(link, "sent", used.SentBitsPerS/1e6, "to", h.Node, h.FromLoadBitsPerS/1e6)
		case fills(used.ReceivedBitsPerS, h.ToLoadBitsPerS):
			return fmt.Sprintf(link, "received", used.ReceivedBitsPerS/1e6, "from", h.Node, h.ToLoadBitsPerS/1e6)
		}
	}

	if used.CPUPercent >= cpuFullPercent && !hasKernelOf(nodes, load) {
		return fmt.Sprintf("it used %.0f%% of the CPUs", used.CPUPercent)
	}
	return ""
}
