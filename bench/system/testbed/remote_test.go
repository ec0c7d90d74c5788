package testbed

import (
	"net"
	"net/netip"
	"testing"

	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
)

func TestWildcardExposesANodeAtTheHostsPublicAddress(t *testing.T) {
	for _, c := range []struct {
		public, bound string
		own, want     bool
	}{
		{"203.0.113.5", "10.0.0.5:7000", true, false},
		{"203.0.113.5", "203.0.113.5:9000", true, true},
		{"203.0.113.5", "0.0.0.0:9000", true, true},
		{"203.0.113.5", "[::]:7000", true, true},
		{"2001:db8::5", "[::]:7000", true, true},
		{"2001:db8::5", "0.0.0.0:7000", true, false},
		{"203.0.113.5", "0.0.0.0:7000", false, true}, // a proxy for the node
		{"203.0.113.5", "0.0.0.0:22", false, false},
	} {
		n := product.Node{Ports: []int{7000}, On: &product.Host{Forbidden: []netip.Addr{netip.MustParseAddr(c.public)}}}
		local := net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.bound))
		if _, got := exposedAt(nodehost.Socket{Own: c.own, Listening: true, Local: *local}, n); got != c.want {
			t.Errorf("%+v: got exposed = %v", c, got)
		}
	}
}
