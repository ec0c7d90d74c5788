package link

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// connLimiter limits inbound connections per address, and pending handshakes.
//
// A quarter of the handshake slots is reserved for IP addresses that were passed to SetPeers or have an established
// connection. Unauthenticated peers cannot take these slots, however many addresses they use.
type connLimiter struct {
	// hosts is the copy-on-write set of the IP addresses passed to SetPeers.
	hosts atomic.Pointer[map[netip.Addr]bool]

	mu                         sync.Mutex // no other lock is acquired while mu is held
	handshakes, handshakesPeak int
	addressCounts              map[netip.Addr]addressCounts
}

// addressCounts counts the connections of one address. Addresses without connections have no entry.
type addressCounts struct{ connections, handshakes int }

// Visit tracks one inbound connection, before and after its handshake. It is not safe for concurrent use.
type Visit struct {
	limiter       *connLimiter
	address       netip.Addr
	handshakeDone bool
	left          bool
}

// Enter counts an inbound connection, or refuses it (RefusedConnLimit, RefusedAddressConnLimit). The caller must call
// Leave when the connection closes.
func (n *Node) Enter(remote net.Addr) (*Visit, error) {
	return n.limiter.enter(addressOf(remote), &n.options)
}

func (d *connLimiter) enter(address netip.Addr, o *transport.Options) (*Visit, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	v := d.addressCounts[address]
	switch {
	case v.connections >= o.ConnectionsPerAddressMax:
		return nil, transport.Refused(transport.RefusedAddressConnLimit, "%d connections", v.connections)
	case v.handshakes >= o.HandshakesPerAddressMax:
		return nil, transport.Refused(transport.RefusedAddressConnLimit, "%d handshakes in progress", v.handshakes)
	case d.handshakes >= o.HandshakesMax,
		d.handshakes >= unknownHandshakesMax(o) && v.connections == v.handshakes && !d.expects(address):
		return nil, transport.Refused(transport.RefusedConnLimit, "%d handshakes in progress", d.handshakes)
	}

	if d.addressCounts == nil {
		d.addressCounts = map[netip.Addr]addressCounts{}
	}

	d.addressCounts[address] = addressCounts{v.connections + 1, v.handshakes + 1}
	d.handshakes++
	d.handshakesPeak = max(d.handshakesPeak, d.handshakes)
	return &Visit{limiter: d, address: address}, nil
}

// unknownHandshakesMax returns the limit on pending handshakes that applies to addresses without a known peer.
func unknownHandshakesMax(o *transport.Options) int { return o.HandshakesMax - o.HandshakesMax/4 }

// expects reports whether a configured peer has this address.
func (d *connLimiter) expects(address netip.Addr) bool {
	hosts := d.hosts.Load()
	return hosts != nil && (*hosts)[address]
}

// expect replaces the addresses of the configured peers. It ignores host names.
func (d *connLimiter) expect(addresses map[raft.NodeID]string) {
	hosts := make(map[netip.Addr]bool, len(addresses))
	for _, address := range addresses {
		if a, err := netip.ParseAddrPort(address); err == nil {
			hosts[limitKey(a.Addr())] = true
		}
	}
	d.hosts.Store(&hosts)
}

// HandshakeDone records that the handshake succeeded.
func (v *Visit) HandshakeDone() {
	if v.handshakeDone || v.left {
		return
	}
	v.handshakeDone = true
	v.limiter.change(v.address, 0, -1)
}

// Leave records that the connection closed.
func (v *Visit) Leave() {
	if v.left {
		return
	}
	v.HandshakeDone()
	v.left = true
	v.limiter.change(v.address, -1, 0)
}

func (d *connLimiter) change(address netip.Addr, connections, handshakes int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.handshakes += handshakes
	v := d.addressCounts[address]
	v.connections += connections
	v.handshakes += handshakes
	if v == (addressCounts{}) {
		delete(d.addressCounts, address)
	} else {
		d.addressCounts[address] = v
	}
}

func (d *connLimiter) count() (handshakes, peak int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.handshakes, d.handshakesPeak
}

// addressOf returns the limitKey of remote, or the zero value if remote has no IP address.
func addressOf(remote net.Addr) netip.Addr {
	switch remote := remote.(type) {
	case *net.TCPAddr:
		return limitKey(remote.AddrPort().Addr())
	case *net.UDPAddr:
		return limitKey(remote.AddrPort().Addr())
	default:
		return netip.Addr{}
	}
}

// limitKey returns the key under which connections from address are counted. For IPv6 it is the /64 prefix, because one
// host typically controls a whole /64.
func limitKey(address netip.Addr) netip.Addr {
	address = address.Unmap().WithZone("")
	if address.Is6() {
		if prefix, err := address.Prefix(64); err == nil {
			return prefix.Addr()
		}
	}
	return address
}
