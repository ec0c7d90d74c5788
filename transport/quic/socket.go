package quic

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/net/ipv4"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// BufferBytesWanted is the requested size of each socket buffer, the same as in quic-go. A smaller buffer overflows
// during bursts that last only a few milliseconds.
const BufferBytesWanted = 7 << 20

// longHeader is the bit of a datagram's first byte that marks the packets of QUIC's handshake (RFC 9000 §17.2).
const longHeader = 0x80

func isHandshake(datagram []byte) bool { return len(datagram) > 0 && datagram[0]&longHeader != 0 }

// Gate injects link faults into this node's datagrams.
type Gate interface {
	// Active reports whether any fault is active.
	Active() bool
	// Datagram is called concurrently for each datagram while Active is true. The datagram is dropped if pass is false,
	// and otherwise delayed by the returned duration. peer is raft.None if the address is unknown.
	Datagram(peer raft.NodeID, outgoing bool, size int) (hold time.Duration, pass bool)
}

// socket is a transport's UDP socket. It implements quicgo.OOBCapablePacketConn and ReadBatch, so that quic-go can use
// segmentation offload, ECN and batched reads.
//
// ReadBatch must never return a temporary error or an empty batch, because quic-go would then process the previous
// batch again. The exception is the timeout error from the deadline that quic-go sets to stop reading.
type socket struct {
	*net.UDPConn
	inbox inbox
	joins bool // whether receive offload (GRO) is enabled
	gate  Gate // nil if fault injection is disabled
	late  late // datagrams delayed by fault injection

	icmp        *icmp // nil unless ICMP errors are received
	sendErrors  sendErrors
	gsoRejected atomic.Bool // a network device has refused a batch

	sends, sendSegments, sendBytes atomic.Uint64
	_                              [40]byte // padding to keep the send and receive counters on separate cache lines
	receives, receiveSegments      atomic.Uint64
	receiveBytes                   atomic.Uint64
	_                              [40]byte

	interruptible bool // whether an interrupted ReadBatch returns an empty batch; quic-go is then not its caller

	mu       sync.Mutex
	owners   map[netip.AddrPort]raft.NodeID // known peers by address
	deadline time.Time                      // read deadline set by quic-go
}

// ownersMax limits the size of socket.owners.
const ownersMax = 4 * transport.PeersMax

// listen binds a socket and makes its buffers as large as the system allows.
func listen(address string) (*socket, error) {
	at, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return nil, err
	}

	udp, err := net.ListenUDP("udp", at)
	if err != nil {
		return nil, err
	}

	s := &socket{UDPConn: udp, owners: map[netip.AddrPort]raft.NodeID{}}
	s.inbox.buffer = make([]byte, inboxBytes)
	s.inbox.oob = make([]byte, 128)
	s.inbox.senders = map[netip.AddrPort]*net.UDPAddr{}
	s.prepare()
	s.late.socket = s
	return s, nil
}

// prepare enables receive offload (GRO) and enlarges the buffers, beyond the kernel's limit if permitted.
func (s *socket) prepare() {
	_ = s.SetReadBuffer(BufferBytesWanted) // socket.status reports the size that the kernel granted
	_ = s.SetWriteBuffer(BufferBytesWanted)
	raw, err := s.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) {
		forceBuffers(int(fd))
		s.joins = joinDatagrams(int(fd))
	})
}

// owned records that the address belongs to peer.
func (s *socket) owned(at net.Addr, peer raft.NodeID) {
	udp, ok := at.(*net.UDPAddr)
	if !ok {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.owners) >= ownersMax {
		clear(s.owners)
	}
	s.owners[plain(udp.AddrPort())] = peer
}

func (s *socket) owner(at netip.AddrPort) raft.NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.owners[plain(at)]
}

// plain converts an IPv4-mapped IPv6 address to IPv4.
func plain(at netip.AddrPort) netip.AddrPort { return netip.AddrPortFrom(at.Addr().Unmap(), at.Port()) }

// WriteMsgUDP sends one datagram, or several if oob specifies a segment size (GSO).
func (s *socket) WriteMsgUDP(b, oob []byte, to *net.UDPAddr) (n, oobn int, err error) {
	size := segmentSize(oob)
	if s.gate != nil && s.gate.Active() {
		return s.writeGated(b, oob, size, to)
	}
	return s.write(b, oob, size, to)
}

func (s *socket) write(b, oob []byte, size int, to *net.UDPAddr) (n, oobn int, err error) {
	segments := 1
	if size > 0 && len(b) > size {
		segments = (len(b) + size - 1) / size
	}

	s.sends.Add(1)
	s.sendSegments.Add(uint64(segments))
	s.sendBytes.Add(uint64(len(b)))
	if s.icmp != nil {
		n, oobn, err = s.icmp.write(b, oob, size, to)
	} else {
		n, oobn, err = writeTo(s.UDPConn, b, oob, to)
	}
	if err != nil && s.tolerates(b, err) {
		return len(b), len(oob), nil
	}
	return n, oobn, err
}

// tolerates records the failure to send b, and reports whether it counts as packet loss.
func (s *socket) tolerates(b []byte, err error) bool {
	if errors.Is(err, syscall.EIO) {
		s.gsoRejected.Store(true)
	}
	if !isPacketLoss(err) || isHandshake(b) { // a dial fails at once, so that the log names the cause of a lasting error
		return false
	}
	s.sendErrors.add(err)
	return true
}

// writeTo is conn.WriteMsgUDP without its allocation.
func writeTo(conn *net.UDPConn, b, oob []byte, to *net.UDPAddr) (n, oobn int, err error) {
	if at := plain(to.AddrPort()); at.IsValid() && !at.Addr().IsUnspecified() {
		return conn.WriteMsgUDPAddrPort(b, oob, at)
	}
	return conn.WriteMsgUDP(b, oob, to) // it maps an unspecified address to the socket's address family
}

// ReadBatch reads at least one datagram. With GRO, one system call can return several.
func (s *socket) ReadBatch(ms []ipv4.Message, _ int) (int, error) {
	for {
		if n := s.late.arrived(ms); n > 0 {
			return n, nil
		}

		n := s.split(ms)
		if n == 0 {
			if err := s.read(); err != nil {
				if !s.again(err) {
					return 0, err
				}
				if s.interruptible {
					return 0, nil
				}
				continue
			}
			n = s.split(ms)
		}

		if s.gate != nil && s.gate.Active() {
			n = s.filter(ms[:n])
		}
		if n > 0 {
			return n, nil
		}
	}
}

// again reports whether to retry a read after err. It is true for temporary errors, ICMP errors and
// interruptions by socket.wake.
func (s *socket) again(err error) bool {
	if errors.Is(err, os.ErrDeadlineExceeded) { // a timeout is a temporary error, but quic-go uses it to stop reading
		return s.woken()
	}
	if s.icmp != nil && s.icmp.absorb(err) {
		return true
	}
	var passing interface{ Temporary() bool }
	return errors.As(err, &passing) && passing.Temporary()
}

// inbox holds the result of one read. With GRO, this can be several datagrams of equal size, of which the last may be
// shorter. Only the reading goroutine accesses it.
type inbox struct {
	buffer  []byte
	oob     []byte
	rest    []byte // unconsumed part of buffer
	restOOB []byte
	size    int // size of each datagram
	from    *net.UDPAddr
	senders map[netip.AddrPort]*net.UDPAddr // saves an allocation per read; at most ownersMax entries
}

// inboxBytes is the maximum size of a GRO batch.
const inboxBytes = 64 << 10

// read fills the inbox.
func (s *socket) read() error {
	in := &s.inbox
	n, oobn, _, from, err := s.UDPConn.ReadMsgUDPAddrPort(in.buffer, in.oob)
	if err != nil {
		return err
	}
	in.from = in.senders[from]
	if in.from == nil {
		if len(in.senders) >= ownersMax {
			clear(in.senders)
		}
		in.from = net.UDPAddrFromAddrPort(from)
		in.senders[from] = in.from
	}

	in.rest = in.buffer[:n]
	in.restOOB = in.oob[:oobn]
	in.size = joinedSize(in.restOOB)
	if in.size == 0 || in.size > n {
		in.size = n
	}

	segments := 1
	if in.size > 0 {
		segments = (n + in.size - 1) / in.size
	}

	s.receives.Add(1)
	s.receiveSegments.Add(uint64(segments))
	s.receiveBytes.Add(uint64(n))
	return nil
}

// split moves datagrams from the inbox to ms and returns how many it moved. Like the kernel, it truncates datagrams
// that exceed quic-go's buffers.
func (s *socket) split(ms []ipv4.Message) int {
	in := &s.inbox
	n := 0
	for n < len(ms) && len(in.rest) > 0 {
		size := min(in.size, len(in.rest))
		fill(&ms[n], in.rest[:size], in.restOOB, in.from)
		in.rest = in.rest[size:]
		n++
	}
	return n
}

// SetReadDeadline is called by quic-go to stop reading.
func (s *socket) SetReadDeadline(at time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deadline = at
	return s.UDPConn.SetReadDeadline(at)
}

// wake interrupts the reader, so that it picks up delayed datagrams.
func (s *socket) wake() {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.UDPConn.SetReadDeadline(time.Unix(1, 0)) // fails only when the socket is closed
}

// woken reports whether the expired read deadline was set by socket.wake, and if so clears it.
func (s *socket) woken() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.deadline.IsZero() {
		return false
	}
	return s.UDPConn.SetReadDeadline(time.Time{}) == nil
}

// Close closes the socket and discards delayed datagrams.
func (s *socket) Close() error {
	s.late.stop()
	return s.UDPConn.Close()
}

func (s *socket) metrics() transport.SocketMetrics {
	return transport.SocketMetrics{
		Sends:           s.sends.Load(),
		SendSegments:    s.sendSegments.Load(),
		SendBytes:       s.sendBytes.Load(),
		Receives:        s.receives.Load(),
		ReceiveSegments: s.receiveSegments.Load(),
		ReceiveBytes:    s.receiveBytes.Load(),
	}
}

// SocketStatus reports the socket's effective kernel settings.
type SocketStatus struct {
	// ReceiveBufferBytes and SendBufferBytes are the sizes that the kernel reports. Linux doubles the requested size.
	ReceiveBufferBytes, SendBufferBytes int
	// WantedBytes is the requested size of each buffer.
	WantedBytes int
	// GSO and GRO report whether segmentation offload and receive offload are in use. GSO is false if quic-go has turned
	// it off for any peer.
	GSO, GRO bool
}

// capped returns the name of the sysctl that limits a buffer, or "" if both have the requested size.
func (s SocketStatus) capped() string {
	switch {
	case s.ReceiveBufferBytes < bufferFactor*s.WantedBytes:
		return receiveBufferSetting
	case s.SendBufferBytes < bufferFactor*s.WantedBytes:
		return sendBufferSetting
	default:
		return ""
	}
}

// status queries the kernel for the socket's settings.
func (s *socket) status() (SocketStatus, error) {
	status := SocketStatus{WantedBytes: BufferBytesWanted, GRO: s.joins}
	raw, err := s.SyscallConn()
	if err != nil {
		return status, fmt.Errorf("inspect socket: %w", err)
	}
	var asked error
	if err := raw.Control(func(fd uintptr) { asked = inspect(int(fd), &status) }); err != nil {
		return status, fmt.Errorf("inspect socket: %w", err)
	}
	if asked != nil {
		return status, fmt.Errorf("inspect socket: %w", asked)
	}
	return status, nil
}
