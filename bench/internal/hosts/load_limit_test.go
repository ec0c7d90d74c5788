package hosts

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/result"
)

func TestLoadIsLimitedByItsLinkToTheLeaderOrByItsOwnCPUs(t *testing.T) {
	hosts := func(loadMachine string) []result.Host {
		return []result.Host{
			{Node: 1, Machine: "a", FromLoadBitsPerS: 10e6, ToLoadBitsPerS: 100e6},
			{Node: 2, Machine: "b", FromLoadBitsPerS: 1e9, ToLoadBitsPerS: 1e9},
			{Machine: loadMachine},
		}
	}

	for _, c := range []struct {
		used    result.HostUsage
		leader  uint64
		machine string
		want    string
	}{
		{result.HostUsage{SentBitsPerS: 9.5e6}, 1, "c", "sent 9.5 Mbit/s, and the link to node 1 carries 10.0"},
		{result.HostUsage{SentBitsPerS: 9.5e6}, 0, "c", "node 1"},
		{result.HostUsage{SentBitsPerS: 9.5e6}, 2, "c", ""},
		{result.HostUsage{SentBitsPerS: 5e6, ReceivedBitsPerS: 10e6}, 1, "c", ""},
		{result.HostUsage{SentBitsPerS: 30e6}, 1, "c", ""},
		{result.HostUsage{ReceivedBitsPerS: 90e6}, 1, "c", "received 90.0 Mbit/s"},
		{result.HostUsage{CPUPercent: 95}, 1, "c", "95% of the CPUs"},
		{result.HostUsage{CPUPercent: 95}, 1, "a", ""},
	} {
		if got := loadLimit(hosts(c.machine), &c.used, c.leader); (got == "") != (c.want == "") ||
			!strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}

func TestNodesGiveTheTrafficOfALoadHostWithoutCounters(t *testing.T) {
	second := hostwatch.Span{To: time.Second}
	w := hostwatch.Window{
		{Span: second},
		{Span: second, Host: hostwatch.Host{Node: 1}, Received: 1010, Sent: 2000},
		{Span: second, Host: hostwatch.Host{Node: 2}, Received: 1000, Sent: 5},
		{Span: second, Host: hostwatch.Host{Node: 3}, Received: 1000, Sent: 5},
	}
	if got := loadUsage(w, 3); got.SentBitsPerS != 8000 || got.ReceivedBitsPerS != 0 {
		t.Errorf("got %+v, want 8,000 bit/s sent", got)
	}
}

// A transfer that ends during the slow start would make a fast link look saturated.
func TestTransferOutlastsTheSlowStartOrIsLeftOut(t *testing.T) {
	for _, c := range []struct {
		tripUs, rate float64
		left         time.Duration
		want         []time.Duration
	}{
		{100, 10e9, time.Minute, []time.Duration{transferShort}},
		{100, 10e6, time.Minute, []time.Duration{transferShort, transferLong}},
		{200e3, 10e9, time.Minute, []time.Duration{3 * time.Second}},
		{200e3, 10e9, 2 * time.Second, nil},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), c.left)
		var got []time.Duration
		rate := probe{tripUs: c.tripUs}.rate(ctx, func(_ context.Context, _, _ string, x agent.Transfer) (float64, error) {
			got = append(got, x.Length)
			if trips := float64(x.Omitted.Microseconds()) / c.tripUs; trips != 5 { // see agent.Transfer.Omitted
				t.Errorf("%+v: the transfer omits %v round trips, want 5 for any length", c, trips)
			}
			return c.rate, nil
		})
		cancel()
		if !slices.Equal(got, c.want) || (rate == 0) != (c.want == nil) {
			t.Errorf("%+v: got the transfers %v and the rate %v", c, got, rate)
		}
	}
}
