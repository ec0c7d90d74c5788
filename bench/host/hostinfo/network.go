package hostinfo

import (
	"net"
	"os"
	"strconv"
	"strings"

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
	n := result.HostNetwork{
		Congestion:    setting("ipv4/tcp_congestion_control"),
		ReceiveBuffer: number("core/rmem_max"),
		SendBuffer:    number("core/wmem_max"),
	}

	interfaces, _ := net.Interfaces()
	for _, i := range interfaces {
		addresses, _ := i.Addrs()
		for _, a := range addresses {
			if ip, ok := a.(*net.IPNet); ok && ip.IP.Equal(net.ParseIP(address)) {
				n.MTU = i.MTU
			}
		}
	}
	return n
}
