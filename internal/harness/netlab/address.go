package netlab

import "net/netip"

// ClientHost is the number of the host on which this process runs. HostsMax is the maximum number of other hosts.
const (
	ClientHost = 250
	HostsMax   = ClientHost - 1
)

// Addr returns a host's address on the emulated network.
func Addr(host int) netip.Addr { return netip.AddrFrom4([4]byte{10, 77, 0, byte(host)}) }
