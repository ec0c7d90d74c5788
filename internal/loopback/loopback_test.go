package loopback

import (
	"net/netip"
	"testing"
)

func TestAddressesAreDistinctLoopbackPorts(t *testing.T) {
	var p Ports
	defer func() { _ = p.Close() }()
	addresses, err := p.Addresses(15)
	if err != nil || len(addresses) != 15 {
		t.Fatalf("got %v, %v, want 15 addresses", addresses, err)
	}
	seen := map[uint16]bool{}
	for _, address := range addresses {
		a, err := netip.ParseAddrPort(address)
		if err != nil || !a.Addr().IsLoopback() {
			t.Fatalf("got %s, %v, want an address of the loopback interface", address, err)
		}
		if seen[a.Port()] || a.Port() < portMin || a.Port() >= portMax {
			t.Errorf("port %d is a duplicate or out of range; addresses: %v", a.Port(), addresses)
		}
		seen[a.Port()] = true
	}
}
