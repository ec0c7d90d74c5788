package link

import (
	"fmt"
	"net"
	"net/netip"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// openConnections opens count connections from an address. It returns a Visit (the handle for a connection's slot in
// the limiter) for each admitted connection, and the reason for the last refusal.
func openConnections(
	limiter *connLimiter, o *transport.Options, address string, count int,
) (visits []*Visit, reason transport.Refusal) {
	for range count {
		v, err := limiter.enter(limitKey(netip.MustParseAddr(address)), o)
		if err != nil {
			reason = transport.OwnReasonOf(err)
			continue
		}
		visits = append(visits, v)
	}
	return visits, reason
}

// The Greetings options limit the number of handshakes in progress, in total and per address.
func TestHandshakesAreLimitedPerAddress(t *testing.T) {
	o := &transport.Options{HandshakesMax: 8, HandshakesPerAddressMax: 4, ConnectionsPerAddressMax: 5}
	limiter := &connLimiter{}
	visits, reason := openConnections(limiter, o, "192.0.2.1", 10)
	if len(visits) != 4 || reason != transport.RefusedAddressConnLimit {
		t.Fatalf("got %d admitted connections and refusal reason %v; want 4 and %v", len(visits), reason,
			transport.RefusedAddressConnLimit)
	}
	if otherVisits, _ := openConnections(limiter, o, "192.0.2.2", 1); len(otherVisits) != 1 {
		t.Error("another address was refused")
	}

	// HandshakeDone marks the handshake as complete, which frees its slot.
	visits[0].HandshakeDone()
	visits[0].HandshakeDone() // the second call has no effect
	extraVisits, reason := openConnections(limiter, o, "192.0.2.1", 1)
	if len(extraVisits) != 1 || reason != transport.RefusedNone {
		t.Errorf("after one handshake completed: got %d more admitted connections and refusal reason %v; want 1 and none",
			len(extraVisits), reason)
	}

	extraVisits[0].HandshakeDone()
	if extraVisits, reason := openConnections(limiter, o, "192.0.2.1", 1); len(extraVisits) != 0 ||
		reason != transport.RefusedAddressConnLimit {
		t.Errorf("at the per-address limit of 5: got %d more admitted connections (refusal reason %v), want 0",
			len(extraVisits), reason)
	}

	for _, v := range append(visits, extraVisits...) {
		v.Leave()
		v.Leave() // the second call has no effect
	}
	if handshakes, peak := limiter.count(); handshakes != 1 || peak != 5 {
		t.Errorf("got %d handshakes in progress and a peak of %d, want 1 and 5", handshakes, peak)
	}
	if len(limiter.addressCounts) != 1 {
		t.Errorf("the limiter tracks the addresses %v, want only the address that is still connected", limiter.addressCounts)
	}
}

func TestHandshakeSlotsAreReservedForPeers(t *testing.T) {
	o := &transport.Options{HandshakesMax: 8, HandshakesPerAddressMax: 4, ConnectionsPerAddressMax: 100}
	limiter := &connLimiter{}
	limiter.expect(map[raft.NodeID]string{1: "192.0.2.1:7000", 2: "example.org:7000", 3: "[2001:db8::1]:7000"})
	// An address that has completed a handshake also counts as a peer.
	knownPeerVisits, _ := openConnections(limiter, o, "192.0.2.9", 1)
	knownPeerVisits[0].HandshakeDone()
	admittedCount := 0
	for i := range 100 {
		visits, _ := openConnections(limiter, o, fmt.Sprintf("198.51.100.%d", i), 1)
		admittedCount += len(visits)
	}
	if admittedCount != 6 {
		t.Errorf("%d unknown addresses were admitted, want 6, because 2 of the 8 handshake slots are reserved for peers",
			admittedCount)
	}

	for _, address := range []string{"192.0.2.1", "192.0.2.9"} {
		if visits, reason := openConnections(limiter, o, address, 1); len(visits) != 1 {
			t.Errorf("peer address %s was refused: %v", address, reason)
		}
	}
	if visits, reason := openConnections(limiter, o, "2001:db8::2", 1); len(visits) != 0 ||
		reason != transport.RefusedConnLimit {
		t.Errorf("with all 8 slots in use: got %d admitted connections (refusal reason %v), want 0", len(visits),
			reason)
	}
}

func TestAddressesAreGroupedForLimits(t *testing.T) {
	for remote, want := range map[net.Addr]string{
		&net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 5}:                  "192.0.2.1",
		&net.UDPAddr{IP: net.ParseIP("::ffff:192.0.2.1")}:                  "192.0.2.1",
		&net.TCPAddr{IP: net.ParseIP("2001:db8:1:2:3:4:5:6")}:              "2001:db8:1:2::",
		&net.TCPAddr{IP: net.ParseIP("fe80::1"), Zone: "eth0"}:             "fe80::",
		&net.UnixAddr{Name: "somewhere"}:                                   "invalid IP",
		&net.UDPAddr{IP: net.ParseIP("2001:db8:1:2:ffff::1"), Port: 65535}: "2001:db8:1:2::",
	} {
		if got := addressOf(remote).String(); got != want {
			t.Errorf("%v is grouped under the address %s, want %s", remote, got, want)
		}
	}
}
