package hostinfo

import (
	"os"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
)

// Network returns the kernel's network settings, and the MTU of the interface with the given address.
func Network(address string) result.HostNetwork {
	setting := func(name string) string {
		text, _ := os.ReadFile("/proc/sys/net/" + name) // exists only on Linux
		return strings.TrimSpace(string(text))
	}
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(setting(name), 10, 64)
		return n
	}
	return result.HostNetwork{
		Congestion:    setting("ipv4/tcp_congestion_control"),
		ReceiveBuffer: number("core/rmem_max"),
		SendBuffer:    number("core/wmem_max"),
		MTU:           hostwatch.InterfaceWith(address).MTU,
	}
}
