package quic

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"golang.org/x/net/ipv4"
	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

// icmpFixture is a socket that receives ICMP errors, a running peer and a closed port.
type icmpFixture struct {
	*socket
	t        *testing.T
	peer     *net.UDPConn
	closed   *net.UDPAddr
	reported []netip.AddrPort
}

func newICMPFixture(t *testing.T, listenAddr, peerIP string) *icmpFixture {
	at := &net.UDPAddr{IP: net.ParseIP(peerIP)}
	peer, err := net.ListenUDP("udp", at)
	if err != nil {
		t.Skipf("this host lacks the address: %v", err)
	}
	t.Cleanup(func() { _ = peer.Close() })

	// A connected socket keeps its port reserved, but the kernel answers all other senders with port unreachable.
	reserved, err := net.DialUDP("udp", at, peer.LocalAddr().(*net.UDPAddr))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = reserved.Close() })

	f := &icmpFixture{t: t, peer: peer, closed: reserved.LocalAddr().(*net.UDPAddr)}
	if f.socket, err = listen(listenAddr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })

	if err := f.receiveICMP(func(at netip.AddrPort) { f.reported = append(f.reported, at) }); err != nil {
		t.Fatal(err)
	}
	deadline := time.Now().Add(15 * time.Second)
	_, _ = peer.SetReadDeadline(deadline), f.SetReadDeadline(deadline)
	return f
}

// provoke sends data to the closed port with write, and waits until the ICMP error is pending.
func (f *icmpFixture) provoke(write func(b, oob []byte, to *net.UDPAddr) (int, int, error), data, oob []byte) {
	f.t.Helper()
	if _, _, err := write(data, oob, f.closed); err != nil {
		f.t.Fatal(err)
	}
	raw, _ := f.SyscallConn()
	_ = raw.Control(func(fd uintptr) {
		n := 0
		err := error(unix.EINTR)
		for err == unix.EINTR { //nolint:errorlint // a bare error number
			n, err = unix.Poll([]unix.PollFd{{Fd: int32(fd)}}, 15000)
		}
		if n != 1 {
			f.t.Errorf("no ICMP error is pending: %v", err)
		}
	})
}

// send checks that a datagram reaches the running peer, and returns its source.
func (f *icmpFixture) send() net.Addr {
	f.t.Helper()
	if _, _, err := f.WriteMsgUDP([]byte("out"), nil, f.peer.LocalAddr().(*net.UDPAddr)); err != nil {
		f.t.Fatalf("send to a running peer: %v", err)
	}
	_, from, err := f.peer.ReadFrom(make([]byte, 8))
	if err != nil {
		f.t.Fatalf("the running peer received nothing: %v", err)
	}
	return from
}

func TestICMPErrorsFailNeitherSendsNorReads(t *testing.T) {
	for _, c := range [][2]string{
		{"127.0.0.1:0", "127.0.0.1"}, {"[::1]:0", "::1"}, {":0", "127.0.0.1"}, {":0", "::1"},
	} {
		t.Run(c[0]+" to "+c[1], func(t *testing.T) {
			f := newICMPFixture(t, c[0], c[1])
			f.provoke(f.WriteMsgUDP, []byte("short"), nil)
			self := f.send()
			f.provoke(f.WriteMsgUDP, bytes.Repeat([]byte("batch"), 600), segmentControlMessage(1200))
			if _, err := f.peer.WriteTo([]byte("in"), self); err != nil {
				t.Fatal(err)
			}
			ms := []ipv4.Message{{Buffers: [][]byte{make([]byte, 8)}}}
			if n, err := f.ReadBatch(ms, 0); n != 1 || err != nil || ms[0].N != 2 {
				t.Fatalf("read after an ICMP error: %d datagrams, %v; want the peer's datagram", n, err)
			}
			closed := plain(f.closed.AddrPort())
			if want := []netip.AddrPort{closed, closed}; !slices.Equal(f.reported, want) {
				t.Errorf("reported %v, want %v", f.reported, want)
			}
		})
	}
}

// A send that bypasses the icmp layer causes the same message as an off-path sender who guesses the ports.
func TestICMPMessageMustQuoteASentDatagramOnce(t *testing.T) {
	f := newICMPFixture(t, "127.0.0.1:0", "127.0.0.1")
	f.provoke(f.WriteMsgUDP, []byte("sent"), nil)
	f.send()
	for _, quoted := range []string{"guessed", "", "sent", "out"} { // "out" was sent to another address
		f.provoke(f.UDPConn.WriteMsgUDP, []byte(quoted), nil)
		f.send()
		if len(f.reported) != 1 {
			t.Fatalf("after a message that quotes %q: got %d reports, want only the first", quoted, len(f.reported))
		}
	}
}

// A long header echoes connection IDs that an unauthenticated sender chose, as in a Version Negotiation packet.
func TestICMPMessageMustNotQuoteALongHeader(t *testing.T) {
	f := newICMPFixture(t, "127.0.0.1:0", "127.0.0.1")
	f.provoke(f.WriteMsgUDP, append([]byte{0xc0, 0, 0, 0, 0, quoteBytes}, make([]byte, quoteBytes)...), nil)
	f.send()
	if len(f.reported) != 0 {
		t.Errorf("reported %v, want nothing", f.reported)
	}
}

func TestSocketReceivesNoICMPErrorsWithoutHints(t *testing.T) {
	s := openSocket(t)
	raw, _ := s.SyscallConn()
	_ = raw.Control(func(fd uintptr) {
		if on, err := unix.GetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_RECVERR); on != 0 || err != nil {
			t.Errorf("IP_RECVERR = %d, %v; want 0", on, err)
		}
	})
}

// droppingGate drops all datagrams.
type droppingGate struct{}

func (droppingGate) Active() bool { return true }

func (droppingGate) Datagram(raft.NodeID, bool, int) (time.Duration, bool) { return 0, false }

func TestInjectedFaultsDropICMPMessages(t *testing.T) {
	authority, err := identity.NewAuthority("gate")
	if err != nil {
		t.Fatal(err)
	}

	id, err := authority.Issue(1)
	if err != nil {
		t.Fatal(err)
	}

	node, err := New(transport.Options{Self: 1, Cluster: "gate", Identity: id})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close() })

	closed := make(chan raft.NodeID, 2)
	node.socket.gate = droppingGate{}
	node.reportClosed(2, func(id raft.NodeID) { closed <- id })
	node.socket.gate = nil
	node.reportClosed(3, func(id raft.NodeID) { closed <- id })
	first := <-closed
	_ = node.Close()
	if first != 3 || len(closed) != 0 {
		t.Errorf("got a report of node %d and %d more, want only node 3", first, len(closed))
	}
}
