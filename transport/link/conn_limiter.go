package link

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// doorway bounds the accepted connections: those of one address, and those that are not greeted yet.
//
// A quarter of the greetings is kept for addresses where a peer is: one of SetPeers that is named by its IP address, or
// one that is connected. Strangers cannot hold it, however many addresses they have.
type connLimiter struct {
	// hosts are the IP addresses among those of SetPeers; replaced, never changed.
	hosts atomic.Pointer[map[netip.Addr]bool]

	mu               sync.Mutex // the last to be locked
	handshakes, most int
	addressCounts    map[netip.Addr]addressCounts
}

// visitors are the connections of one address. There are entries only for those that have any.
type addressCounts struct{ connections, handshakes int }

// Visit is one accepted connection, greeted or not. Its methods are called by one goroutine at a time.
type Visit struct {
	limiter *connLimiter
	address netip.Addr
	greeted bool
	left    bool
}

// Enter counts an accepted connection, or refuses it (RefusedCrowd, RefusedAddressCrowd). The caller calls Leave when
// it ended.
func (n *Node) Enter(remote net.Addr) (*Visit, error) {
	return n.limiter.enter(addressOf(remote), &n.options)
}

func (d *connLimiter) enter(address netip.Addr, o *transport.Options) (*Visit, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	v := d.addressCounts[address]
	switch {
	case v.connections >= o.ConnectionsPerAddressMax:
		return nil, transport.Refused(transport.RefusedAddressCrowd, "%d connections", v.connections)
	case v.handshakes >= o.GreetingsPerAddressMax:
		return nil, transport.Refused(transport.RefusedAddressCrowd, "%d handshakes in progress", v.handshakes)
	case d.handshakes >= o.GreetingsMax,
		d.handshakes >= unknownHandshakesMax(o) && v.connections == v.handshakes && !d.expects(address):
		return nil, transport.Refused(transport.RefusedCrowd, "%d handshakes in progress", d.handshakes)
	}
	if d.addressCounts == nil {
		d.addressCounts = map[netip.Addr]addressCounts{}
	}
	d.addressCounts[address] = addressCounts{v.connections + 1, v.handshakes + 1}
	d.handshakes++
	d.most = max(d.most, d.handshakes)
	return &Visit{limiter: d, address: address}, nil
}

// strangersMax is how many greetings there may be when the next is of an address where no peer is known.
func unknownHandshakesMax(o *transport.Options) int { return o.GreetingsMax - o.GreetingsMax/4 }

// expects reports whether a peer of SetPeers is at that address.
func (d *connLimiter) expects(address netip.Addr) bool {
	hosts := d.hosts.Load()
	return hosts != nil && (*hosts)[address]
}

// expect replaces the addresses of SetPeers, of which only IP addresses count.
func (d *connLimiter) expect(addresses map[raft.NodeID]string) {
	hosts := make(map[netip.Addr]bool, len(addresses))
	for _, address := range addresses {
		if a, err := netip.ParseAddrPort(address); err == nil {
			hosts[limitKey(a.Addr())] = true
		}
	}
	d.hosts.Store(&hosts)
}

// Greeted says that the greeting ended well.
func (v *Visit) Greeted() {
	if v.greeted || v.left {
		return
	}
	v.greeted = true
	v.limiter.change(v.address, 0, -1)
}

// Leave says that the connection ended.
func (v *Visit) Leave() {
	if v.left {
		return
	}
	v.Greeted()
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

func (d *connLimiter) count() (handshakes, most int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.handshakes, d.most
}

// addressOf returns the IP address of a remote end, as it counts, or the zero value of one that has none.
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

// shareOf returns the address that counts in the place of another: of IPv6 a network of 64 bits, which whoever has one
// address of it has as a whole.
func limitKey(address netip.Addr) netip.Addr {
	address = address.Unmap().WithZone("")
	if address.Is6() {
		if prefix, err := address.Prefix(64); err == nil {
			return prefix.Addr()
		}
	}
	return address
}
