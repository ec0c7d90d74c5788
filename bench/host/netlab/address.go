package netlab

import "net/netip"

// ClientHost is the number of the host on which this process runs. HostsMax is the maximum number of other hosts.
const (
	ClientHost = 250
	HostsMax   = ClientHost - 1
)

// ClientHostOf returns the number of the client host with the given index, from 0. The first one is [ClientHost].
func ClientHostOf(index int) int { return ClientHost - index }

// subnet is the third byte of a lab's addresses. Labs that are open at the same time have different subnets, because
// they share the client host.
type subnet byte

// Addr returns a host's address on the emulated network.
func (s subnet) Addr(host int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 77, byte(s), byte(host)})
}
