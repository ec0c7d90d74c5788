package hosts

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/internal/agent"
)

// Unprotected describes the ports that must not listen on a public address.
type Unprotected struct {
	// Risk says what the ports would expose. It is empty if every port is protected.
	Risk string
	// Settings are the flags that protect the ports, if there are any.
	Settings string
}

// RefusePublic returns an error if unprotected ports would listen on a public address. Call it before any port is
// claimed. The rule then also applies to a pod that replaces a deleted one, and to the sockets that the nodes of a
// system file open.
func (h *Hosts) RefusePublic(ports Unprotected) error {
	if ports.Risk == "" {
		return nil
	}

	h.unprotected = ports
	for i, c := range h.agents {
		private := func(ip netip.Addr) bool { return !isPublic(ip) }
		h.nodeHosts[i].Forbidden = slices.DeleteFunc(slices.Clone(c.Hello().Addresses), private)
	}
	return ports.check(h.agents...)
}

// check returns an error that names the hosts whose nodes would listen on a public address, and the ways to avoid that.
func (u Unprotected) check(agents ...*agent.Client) error {
	var public []string
	var example string
	for _, c := range agents {
		ip := c.IP()
		if listen, err := netip.ParseAddr(c.ListenAddress()); err == nil && isPublic(listen) && !isPublic(ip) {
			ip = listen
		}
		if isPublic(ip) {
			public = append(public, fmt.Sprintf("%s=%s", c.Name(), ip))
			example = c.Name() + "=10.0.0.5"
		}
	}
	if u.Risk == "" || len(public) == 0 {
		return nil
	}

	fixes := "give private addresses, as in " + example
	if u.Settings != "" {
		fixes += ", or add " + u.Settings
	}
	return fmt.Errorf("listen on a public address (%s): %s; %s, or add --insecure if a firewall protects the ports",
		strings.Join(public, ", "), u.Risk, fixes)
}

// unrouted are the ranges that the Internet does not route, in addition to those of [netip.Addr.IsPrivate]. VPNs and
// pod networks use them.
var unrouted = []netip.Prefix{
	netip.MustParsePrefix("100.64.0.0/10"), // RFC 6598
	netip.MustParsePrefix("198.18.0.0/15"), // RFC 2544
	netip.MustParsePrefix("240.0.0.0/4"),   // RFC 1112
}

// isPublic reports whether the Internet may reach a port on ip. That includes a wildcard, and the zero address.
func isPublic(ip netip.Addr) bool {
	ip = ip.Unmap()
	if ip.IsLoopback() || ip.IsPrivate() || ip.IsLinkLocalUnicast() {
		return false
	}
	return !slices.ContainsFunc(unrouted, func(p netip.Prefix) bool { return p.Contains(ip) })
}
