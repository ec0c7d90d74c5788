package hosts

import (
	"strings"
	"testing"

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
