package netlab

import "net/netip"

// ClientHost is the host that this process is itself, and HostsMax how many others there can be.
const (
	ClientHost = 250
	HostsMax   = ClientHost - 1
)

// Addr returns the address of a host on the network whose links are those of the plan.
func Addr(host int) netip.Addr { return netip.AddrFrom4([4]byte{10, 77, 0, byte(host)}) }
